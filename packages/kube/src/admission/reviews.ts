import { convertBgpPeer, isPlainObject, type PlainObject, parseAs } from '@clarion/kinds'
import * as z from 'zod'

/** The question of an API server to a validating webhook: admission.k8s.io/v1, request of an AdmissionReview. */
export interface AdmissionRequest {
  readonly uid: string
  readonly kind: string
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE'
  /** Empty for a cluster-scoped object. */
  readonly namespace: string
  readonly name: string
  /** The object after the change; undefined when it is deleted. */
  readonly object: unknown
  /** The object before the change; undefined when it is created. */
  readonly oldObject: unknown
  /** A dry run: nothing is stored. */
  readonly dryRun: boolean
}

/** The answer; a refusal has a message. */
export interface AdmissionVerdict {
  readonly refused?: { readonly code: 403 | 500; readonly message: string } | undefined
  /** A line each, shown to the client. */
  readonly warnings: readonly string[]
}

const API_VERSION = 'admission.k8s.io/v1'
const admission = z.object({
  apiVersion: z.literal(API_VERSION),
  kind: z.literal('AdmissionReview'),
  request: z.object({
    uid: z.string().min(1).max(128),
    kind: z.object({ kind: z.string() }),
    operation: z.enum(['CREATE', 'UPDATE', 'DELETE']),
    namespace: z.string().default(''),
    name: z.string().default(''),
    object: z.unknown(),
    oldObject: z.unknown(),
    dryRun: z.boolean().nullish(),
  }),
})

const named = z.object({ metadata: z.object({ name: z.string() }) })

export function readAdmissionReview(body: unknown): AdmissionRequest | { readonly invalid: string } {
  const read = parseAs(admission, body)
  if ('invalid' in read) return read
  const { uid, kind, operation, namespace, name, object, oldObject, dryRun } = read.object.request
  const own = named.safeParse(object ?? oldObject) // a name that the server generates stands only there
  return {
    uid,
    kind: kind.kind,
    operation,
    namespace,
    name: own.success ? own.data.metadata.name : name,
    object: object ?? undefined,
    oldObject: oldObject ?? undefined,
    dryRun: dryRun === true,
  }
}

/** API servers cut longer ones, and drop all after 4096 characters. */
const LONGEST_WARNING = 256
const MAX_WARNINGS = 16

export function admissionAnswer(uid: string, { refused, warnings }: AdmissionVerdict): PlainObject {
  const shown = warnings.length > MAX_WARNINGS ? MAX_WARNINGS - 1 : warnings.length
  const lines = warnings
    .slice(0, shown)
    .map((line) => (line.length > LONGEST_WARNING ? `${line.slice(0, LONGEST_WARNING - 1)}…` : line))
  if (shown < warnings.length) lines.push(`and ${warnings.length - shown} more`)
  const status =
    refused === undefined
      ? {}
      : { status: { code: refused.code, reason: refused.code === 403 ? 'Forbidden' : 'InternalError', message: refused.message } }
  const response = { uid, allowed: refused === undefined, ...status, ...(lines.length === 0 ? {} : { warnings: lines }) }
  return { apiVersion: API_VERSION, kind: 'AdmissionReview', response }
}

/** Both look the same; MetalLB's CRD requests the older one. */
const VERSIONS = ['apiextensions.k8s.io/v1', 'apiextensions.k8s.io/v1beta1'] as const

const conversion = z.object({
  apiVersion: z.enum(VERSIONS),
  kind: z.literal('ConversionReview'),
  request: z.object({
    uid: z.string().min(1).max(128),
    desiredAPIVersion: z.string(),
    objects: z.array(z.custom<PlainObject>(isPlainObject)),
  }),
})

/** The answer to a ConversionReview: every object in the requested version, or none and the reason. */
export function answerConversion(body: unknown): PlainObject | { readonly invalid: string } {
  const read = parseAs(conversion, body)
  if ('invalid' in read) return read
  const { apiVersion, request } = read.object
  const { uid, desiredAPIVersion, objects } = request
  const converted: PlainObject[] = []
  for (const object of objects) {
    const conversion = convertBgpPeer(object, desiredAPIVersion)
    if ('invalid' in conversion) return answer({ result: { status: 'Failure', message: conversion.invalid } })
    converted.push(conversion.object)
  }
  return answer({ convertedObjects: converted, result: { status: 'Success' } })

  function answer(response: PlainObject): PlainObject {
    return { apiVersion, kind: 'ConversionReview', response: { uid, ...response } }
  }
}
