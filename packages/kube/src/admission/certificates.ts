import { DONE } from '@clarion/cluster'
import type { Outcome } from '@clarion/core'
import { at, findOtherWriter, isPlainObject, type PlainObject, textAt } from '@clarion/kinds'
import { outcomeOf } from '../client/failure.ts'
import { type Follower, type WatchNamed, watchNamed } from '../watch/watch-named.ts'

/** The Secret of the webhooks' certificates: its entries as text, and the version that a write replaces. */
export interface CertificateSecret {
  readonly texts: Readonly<Record<string, string>>
  readonly version: string
}

export interface CertificateSecretPort {
  readonly watch: WatchNamed<CertificateSecret>
  /** Replaces these entries if the Secret still has the version that was read; creates it if there was none. */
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
    watch: watchNamed({ ...follower, path, name, view: secretOf }),
    async write(texts, seen) {
      const data = Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString('base64')]))
      const kind = { apiVersion: 'v1', kind: 'Secret' }
      const answer =
        seen === undefined
          ? await client.request({ method: 'POST', path, body: { ...kind, type: 'Opaque', metadata: { name, namespace }, data } })
          : await client.request({
              method: 'PATCH',
              path: `${path}/${name}`,
              patch: 'merge',
              body: { metadata: { resourceVersion: seen.version }, data },
            })
      return answer.ok ? DONE : outcomeOf(answer)
    },
  }
}

function secretOf(object: unknown): CertificateSecret {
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

/** One clientConfig of it, and the authorities that it trusts, as PEM. */
export interface CallerClient {
  readonly name: string
  /** namespace/name; undefined if it calls a URL. */
  readonly service: string | undefined
  readonly caBundle: string
}

export interface CallerSeen {
  readonly clients: readonly CallerClient[]
  readonly version: string
  /** The other program that wrote the object last. */
  readonly otherWriter?: string | undefined
}

export interface CallerPort {
  readonly watch: WatchNamed<CallerSeen>
  /** Makes these clients trust `caBundle`, if the object still has the version that was read. */
  trust(clients: readonly CallerClient[], caBundle: string, seen: CallerSeen): Promise<Outcome>
}

const GROUPS = {
  ValidatingWebhookConfiguration: '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations',
  CustomResourceDefinition: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
}

export function callerPort({ kind, name }: Caller, follower: Follower): CallerPort {
  const path = GROUPS[kind]
  const isCrd = kind === 'CustomResourceDefinition'
  const clientsOf = isCrd ? conversionClient : webhookClients
  return {
    watch: watchNamed({ ...follower, path, name, view: seenOf }),
    async trust(clients, text, { version }) {
      const clientConfig = { caBundle: Buffer.from(text).toString('base64') }
      const body: PlainObject = isCrd
        ? { spec: { conversion: { webhook: { clientConfig } } } }
        : { webhooks: clients.map((client) => ({ name: client.name, clientConfig })) }
      const answer = await follower.client.request({
        method: 'PATCH',
        path: `${path}/${name}`,
        patch: isCrd ? 'merge' : 'strategic', // webhooks are a list by name
        body: { metadata: { resourceVersion: version }, ...body },
      })
      return answer.ok ? DONE : outcomeOf(answer)
    },
  }

  function seenOf(object: unknown): CallerSeen {
    const version = textAt(object, 'metadata', 'resourceVersion') ?? ''
    return { clients: clientsOf(object), version, otherWriter: findOtherWriter(object) }
  }
}

/** A CRD whose versions are converted without a webhook calls none. */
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
