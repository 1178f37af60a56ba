/** Wires up the webhooks: the HTTPS server, its certificate, and the handlers with their view of the cluster. */

import { X509Certificate } from 'node:crypto'
import { networksIn, staleKinds } from '@clarion/cluster'
import { callerPort, certificateSecret, listConfig } from '@clarion/kube'
import { type Clock, followKeyPair, type KeyPair, type Log, pause, tlsOptions } from '@clarion/program'
import { createMaker, keepCertificates } from '../certificates/keep-certificates.ts'
import type { Context } from '../cluster.ts'
import type { ValidatedObjects } from '../configuration/verdict.ts'
import { sha256 } from '../context.ts'
import type { Probes } from '../probes.ts'
import type { Part } from '../program.ts'
import { createForewarner, isOnlyWarned } from './forewarn.ts'
import { createReviewer, type Known } from './review.ts'
import { findHandler, type ReviewRequest } from './routes.ts'
import { serveHttps } from './serve-https.ts'

/** The timeout of the webhook's own lists. It is well below the ten seconds for which the API server waits for a webhook. */
const LIST_WITHIN_MS = 3_000
/** This CRD has a conversion webhook, and so a caBundle of its own. */
const CONVERTED_CRD = 'bgppeers.metallb.io'

/** `findValidated` returns the allocator's last validation. There is none before it has started, or with the mode `onlywebhook`. */
export function runWebhooks(
  context: Context,
  probes: Probes,
  findValidated: () => ValidatedObjects | undefined,
): Part | undefined {
  const { flags, namespace, clock, random, lead, leads, log, metrics, wallNow } = context
  if (context.client === undefined || flags['webhook-mode'] === 'disabled') return undefined
  const client = context.client.sibling() // A client of its own keeps the webhook's lists from queueing behind the allocator's writes.
  const isSynced = (): boolean => !probes.unfinished.has('NotSynced')
  const isCacheComplete = (): boolean => isSynced() && hasEveryObject(context)
  const known = () => readKnown(context, isSynced())
  const stored = () => (isCacheComplete() ? findValidated() : undefined)
  const configuration = flags['webhook-configuration']
  const listOptions = { client, namespace, within: LIST_WITHIN_MS }
  const reviewer = createReviewer({
    namespace,
    list: (kinds) => listConfig(kinds, listOptions),
    known,
    stored,
    isCacheComplete,
    clock,
  })
  const forewarn = createForewarner(known, wallNow)
  const review: ReviewRequest = (kind, request) => (isOnlyWarned(kind) ? forewarn(kind, request) : reviewer(kind, request))
  let isListening = false
  const server = serveHttps({
    host: undefined,
    port: flags['webhook-port'],
    http2: flags['webhook-http2'],
    tls: tlsOptions(flags),
    findHandler: (path) =>
      findHandler(path, review, (fields) =>
        log[fields.refused === undefined ? 'debug' : 'info']('reviewed', { op: 'webhook', ...fields }),
      ),
    clock,
    onListening: (port) => {
      isListening = true
      log.info('webhooks are served', { op: 'webhook', port })
    },
    onFault: (error) => log.warn('webhooks are not served', { op: 'webhook', error }),
  })
  const serve = (pair: KeyPair): void => {
    server.useCertificate(pair)
    metrics.webhookCertificate(Date.parse(new X509Certificate(pair.cert).validTo))
  }
  const certificates = flags['disable-cert-rotation']
    ? followCertificate(flags['cert-dir'], serve, { clock, log })
    : keepCertificates({
        secret: certificateSecret({ client, namespace, name: flags['webhook-secret'], clock, random }),
        callers: new Map([
          [configuration, callerPort({ kind: 'ValidatingWebhookConfiguration', name: configuration }, { client, clock, random })],
          [CONVERTED_CRD, callerPort({ kind: 'CustomResourceDefinition', name: CONVERTED_CRD }, { client, clock, random })],
        ]),
        service: `${namespace}/${flags['cert-service-name']}`,
        names: [`${flags['cert-service-name']}.${namespace}.svc`, ...flags['webhook-extra-names'].split(',').filter(Boolean)],
        make: createMaker(flags['webhook-authority-seconds'] * 1_000, flags['webhook-certificate-seconds'] * 1_000),
        leads,
        clock,
        wallNow, // This is the API server's time, by which it checks the certificate's validity.
        random,
        serve,
        log,
        record: context.perform,
      })
  probes.checks.push(certificates.whyNotReady, () => (isListening ? [] : ['WebhooksNotServed']))
  lead?.onChange(certificates.reconcile)
  // After SIGTERM the server keeps answering for a while, because API servers call this pod until they see that it is terminating.
  const drained = context.stopped.then(async () => {
    certificates.stop()
    server.drain()
    if (isListening) await pause(flags['shutdown-delay-seconds'] * 1_000, clock)
    await server.close()
    client.close()
  })
  return { stop: () => drained }
}

/** Whether the watch cache has every object. It has only the last readable version of an unreadable one. */
function hasEveryObject({ cluster }: Context): boolean {
  return staleKinds(cluster).length === 0 && cluster.facts.faults.length === 0
}

function readKnown({ cluster: { facts }, lbClass, namespace, wallNow }: Context, isSynced: boolean): Known {
  const { config, reservations, namespaces } = facts
  const claims = isSynced ? facts.claims.values() : undefined
  const allocator = isSynced ? { facts, lbClass, namespace, hash: sha256, now: wallNow() } : undefined
  return { config, networks: networksIn(facts, lbClass), reservations, namespaces, claims, allocator }
}

/** Serves the certificate that another program, such as cert-manager, writes into `--cert-dir`. */
function followCertificate(folder: string, serve: (pair: KeyPair) => void, { clock, log }: { clock: Clock; log: Log }) {
  let isShown = false
  const stop = followKeyPair({
    folder,
    clock,
    changed(pair) {
      isShown = true
      serve(pair)
    },
    onFault: (error) => log.warn('certificate not readable', { op: 'webhook', error }),
  })
  return { whyNotReady: () => (isShown ? [] : ['NoWebhookCertificate']), reconcile() {}, stop }
}
