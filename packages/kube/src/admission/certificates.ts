/** Watches and writes the objects behind the webhooks' TLS: the Secret with the certificates, and each caBundle that trusts them. */
import { DONE } from '@clarion/cluster'
import type { Outcome } from '@clarion/core'
import { at, findOtherWriter, isPlainObject, type PlainObject, textAt } from '@clarion/kinds'
import { outcomeOf } from '../client/failure.ts'
import { type Follower, type WatchNamed, watchNamed } from '../watch/watch-named.ts'

/** The Secret with the webhooks' certificates: its decoded `data`, and its resourceVersion. */
export interface CertificateSecret {
  readonly texts: Readonly<Record<string, string>>
  readonly version: string
}

export interface CertificateSecretPort {
  readonly watch: WatchNamed<CertificateSecret>
  /** Writes these entries, unless the Secret has changed since `seen`. Creates the Secret if `seen` is undefined. */
  write(texts: Readonly<Record<string, string>>, seen: CertificateSecret | undefined): Promise<Outcome>
}

export interface CertificateSecretOptions extends Follower {
  readonly namespace: string
  readonly name: string
}

export function certificateSecret({ namespace, name, ...follower }: CertificateSecretOptions): CertificateSecretPort {
  const { client } = follower
  const path = `/api/v1/namespaces/${namespace}/secrets`
  return {
    watch: watchNamed({ ...follower, path, name, view: viewSecret }),
    async write(texts, current) {
      const data = Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString('base64')]))
      const typeMeta = { apiVersion: 'v1', kind: 'Secret' }
      const answer =
        current === undefined
          ? await client.request({
              method: 'POST',
              path,
              body: { ...typeMeta, type: 'Opaque', metadata: { name, namespace }, data },
            })
          : await client.request({
              method: 'PATCH',
              path: `${path}/${name}`,
              patch: 'merge',
              body: { metadata: { resourceVersion: current.version }, data },
            })
      return answer.ok ? DONE : outcomeOf(answer)
    },
  }
}

function viewSecret(object: unknown): CertificateSecret {
  const data = at(object, 'data')
  const texts = Object.entries(isPlainObject(data) ? data : {}).map(([key, value]) => [
    key,
    Buffer.from(String(value), 'base64').toString('utf8'),
  ])
  return { texts: Object.fromEntries(texts), version: textAt(object, 'metadata', 'resourceVersion') ?? '' }
}

/** An object that makes API servers call a webhook: a ValidatingWebhookConfiguration, or the CRD of a kind that is converted. */
export interface Caller {
  readonly kind: 'ValidatingWebhookConfiguration' | 'CustomResourceDefinition'
  readonly name: string
}

/** One `clientConfig` of a `Caller`. */
export interface CallerClient {
  /** The name of the webhook, or of the CRD. */
  readonly name: string
  /** The Service that the API server calls, as `namespace/name`. Undefined if it calls a URL. */
  readonly service: string | undefined
  /** The CAs that the API server trusts for this call, as PEM. */
  readonly caBundle: string
}

/** The state of a `Caller` at one resourceVersion. */
export interface CallerSeen {
  readonly clients: readonly CallerClient[]
  readonly version: string
  /** The field manager other than Clarion that wrote the object last. */
  readonly otherWriter?: string | undefined
}

export interface CallerPort {
  readonly watch: WatchNamed<CallerSeen>
  /** Makes these clients trust `caBundle`, if the object still has the version that was read. */
  trust(clients: readonly CallerClient[], caBundle: string, seen: CallerSeen): Promise<Outcome>
}

const COLLECTION_PATHS = {
  ValidatingWebhookConfiguration: '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations',
  CustomResourceDefinition: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
}

export function callerPort({ kind, name }: Caller, follower: Follower): CallerPort {
  const path = COLLECTION_PATHS[kind]
  const isCrd = kind === 'CustomResourceDefinition'
  const clientsOf = isCrd ? conversionClient : webhookClients
  return {
    watch: watchNamed({ ...follower, path, name, view: viewCaller }),
    async trust(clients, caBundle, { version }) {
      const clientConfig = { caBundle: Buffer.from(caBundle).toString('base64') }
      const body: PlainObject = isCrd
        ? { spec: { conversion: { webhook: { clientConfig } } } }
        : { webhooks: clients.map((client) => ({ name: client.name, clientConfig })) }
      const answer = await follower.client.request({
        method: 'PATCH',
        path: `${path}/${name}`,
        // A strategic patch merges the webhooks by name, where a merge patch would replace the whole list.
        patch: isCrd ? 'merge' : 'strategic',
        body: { metadata: { resourceVersion: version }, ...body },
      })
      return answer.ok ? DONE : outcomeOf(answer)
    },
  }

  function viewCaller(object: unknown): CallerSeen {
    const version = textAt(object, 'metadata', 'resourceVersion') ?? ''
    return { clients: clientsOf(object), version, otherWriter: findOtherWriter(object) }
  }
}

/** Returns the clientConfig of the CRD's conversion webhook, or an empty list if it has none. */
function conversionClient(crd: unknown): readonly CallerClient[] {
  const config = at(crd, 'spec', 'conversion', 'webhook', 'clientConfig')
  return config === undefined ? [] : [clientOf(textAt(crd, 'metadata', 'name'), config)]
}

function webhookClients(configuration: unknown): readonly CallerClient[] {
  const webhooks = at(configuration, 'webhooks')
  return Array.isArray(webhooks) ? webhooks.map((webhook) => clientOf(textAt(webhook, 'name'), at(webhook, 'clientConfig'))) : []
}

function clientOf(name = '', config: unknown): CallerClient {
  const service = [textAt(config, 'service', 'namespace'), textAt(config, 'service', 'name')]
  return {
    name,
    service: at(config, 'service') === undefined ? undefined : service.join('/'),
    caBundle: Buffer.from(textAt(config, 'caBundle') ?? '', 'base64').toString('utf8'),
  }
}
