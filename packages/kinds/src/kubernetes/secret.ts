import type { MakeGossipSecret } from '@clarion/core'
import * as z from 'zod'
import { base64, namespacedMeta } from '../fields.ts'
import type { PlainObject } from '../plain.ts'
import type { V1Secret, Written } from './core-types.ts'

/** The password of a BGPPeer from its Secret, or why there is none. */
export type PasswordRead =
  /** An empty password becomes undefined, and the peer is dialled without one. */
  | { readonly password: string | undefined }
  | { readonly fault: 'SecretNotRead' | 'SecretForbidden' }
  | { readonly fault: 'SecretInvalid'; readonly lacks: 'type' | 'password' }

/** core/v1 Secret. This schema keeps only the gossip key's entry, so that its result cannot leak another secret. */
export const secretSchema = z.object({
  metadata: namespacedMeta,
  data: z.object({ secretkey: base64.optional() }).default({}),
  stringData: z.object({ secretkey: z.string().optional() }).default({}),
})

export type SecretObject = z.output<typeof secretSchema>

/** The default name of the Secret with the gossip key, as in MetalLB's manifests. The chart uses a name of its own. */
export const GOSSIP_SECRET_NAME = 'memberlist'

/** Returns the bytes of the gossip key, which need not be text. `stringData` wins over `data`, as at the API server. */
export function viewGossipSecret({ data, stringData }: SecretObject): Uint8Array | undefined {
  if (stringData.secretkey !== undefined) return new TextEncoder().encode(stringData.secretkey)
  return data.secretkey === undefined ? undefined : new Uint8Array(Buffer.from(data.secretkey, 'base64'))
}

const passwordSchema = z.object({
  type: z.literal('kubernetes.io/basic-auth'),
  data: z.object({ password: base64.optional() }).optional(),
  stringData: z.object({ password: z.string().optional() }).optional(),
})

/**
 * Reads the password from a BGPPeer's Secret, which must be of type basic-auth. A trailing line break is removed: `echo … |
 * base64` adds one, and such a Secret works with MetalLB, whose FRR takes it for the end of the configuration line.
 */
export function readPassword(secret: unknown): PasswordRead {
  const parsed = passwordSchema.safeParse(secret).data
  if (parsed === undefined) return { fault: 'SecretInvalid', lacks: 'type' }
  const encoded = parsed.data?.password
  const text = parsed.stringData?.password ?? (encoded === undefined ? undefined : Buffer.from(encoded, 'base64').toString())
  if (text === undefined) return { fault: 'SecretInvalid', lacks: 'password' }
  return { password: text.replace(/\r?\n$/, '') || undefined }
}

/** Builds the gossip Secret. The Deployment becomes its owner if `deploymentUid` is known. */
export function gossipSecretObject(
  { name, secret, deployment }: MakeGossipSecret,
  namespace: string,
  deploymentUid: string | undefined,
): PlainObject {
  const owners =
    deployment === undefined || deploymentUid === undefined
      ? {}
      : { ownerReferences: [{ apiVersion: 'apps/v1', kind: 'Deployment', name: deployment, uid: deploymentUid }] }
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'Opaque',
    metadata: { name, namespace, ...owners },
    data: { secretkey: Buffer.from(secret, 'utf8').toString('base64') },
  } satisfies Written<V1Secret>
}
