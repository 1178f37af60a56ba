/** Parses and answers the two requests that an API server sends to webhooks: AdmissionReview and ConversionReview. */
import { convertBgpPeer, isPlainObject, type PlainObject, parseAs } from '@clarion/kinds'
import * as z from 'zod'

/** The `request` of an AdmissionReview, with which an API server asks a validating webhook about a change. */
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

/** A webhook's decision. The change is allowed unless `refused` is set. */
export interface AdmissionVerdict {
  readonly refused?: { readonly code: 403 | 500; readonly message: string } | undefined
  /** Warnings of one line each, which kubectl prints. */
  readonly warnings: readonly string[]
}

const API_VERSION = 'admission.k8s.io/v1'
const admissionReviewSchema = z.object({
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

const namedObjectSchema = z.object({ metadata: z.object({ name: z.string() }) })

export function readAdmissionReview(body: unknown): AdmissionRequest | { readonly invalid: string } {
  const parsed = parseAs(admissionReviewSchema, body)
  if ('invalid' in parsed) return parsed
  const { uid, kind, operation, namespace, name, object, oldObject, dryRun } = parsed.object.request
  // With `generateName`, the name is in the object but not in the request.
  const named = namedObjectSchema.safeParse(object ?? oldObject)
  return {
    uid,
    kind: kind.kind,
    operation,
    namespace,
    name: named.success ? named.data.metadata.name : name,
    object: object ?? undefined,
    oldObject: oldObject ?? undefined,
    dryRun: dryRun === true,
  }
}

/** API servers may truncate longer warnings, and drop those beyond 4096 characters in total. */
const MAX_WARNING_LENGTH = 256
const MAX_WARNINGS = 16

export function admissionAnswer(uid: string, { refused, warnings }: AdmissionVerdict): PlainObject {
  const status = refused && {
    code: refused.code,
    reason: refused.code === 403 ? 'Forbidden' : 'InternalError',
    message: refused.message,
  }
  const response = {
    uid,
    allowed: refused === undefined,
    ...(status && { status }),
    ...(warnings.length > 0 && { warnings: truncateWarnings(warnings) }),
  }
  return { apiVersion: API_VERSION, kind: 'AdmissionReview', response }
}

function truncateWarnings(warnings: readonly string[]): readonly string[] {
  const shownCount = warnings.length > MAX_WARNINGS ? MAX_WARNINGS - 1 : warnings.length
  const lines = warnings
    .slice(0, shownCount)
    .map((line) => (line.length > MAX_WARNING_LENGTH ? `${line.slice(0, MAX_WARNING_LENGTH - 1)}…` : line))
  if (shownCount < warnings.length) lines.push(`and ${warnings.length - shownCount} more`)
  return lines
}

/** A ConversionReview has the same fields in both versions. MetalLB's CRD asks for v1beta1. */
const CONVERSION_API_VERSIONS = ['apiextensions.k8s.io/v1', 'apiextensions.k8s.io/v1beta1'] as const

const conversionReviewSchema = z.object({
  apiVersion: z.enum(CONVERSION_API_VERSIONS),
  kind: z.literal('ConversionReview'),
  request: z.object({
    uid: z.string().min(1).max(128),
    desiredAPIVersion: z.string(),
    objects: z.array(z.custom<PlainObject>(isPlainObject)),
  }),
})

/** The answer to a ConversionReview: every object in the requested version, or none and the reason. */
export function answerConversion(body: unknown): PlainObject | { readonly invalid: string } {
  const parsed = parseAs(conversionReviewSchema, body)
  if ('invalid' in parsed) return parsed
  const { apiVersion, request } = parsed.object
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
