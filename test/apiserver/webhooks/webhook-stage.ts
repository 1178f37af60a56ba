/** Webhooks at a real API server: the manifest's configuration, called by URL, because there is no network of Services here. */

import { OWN_CPU_SHARE } from '@clarion/lab/cluster/programs'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'
import { at } from '../../../packages/kinds/src/plain.ts'
import type { ApiServerAnswer } from '../support/bare-client.ts'
import { freePorts } from '../support/free-port.ts'
import { type ApiServerLane, eventually, MERGE, METALLB_AT, objectOf } from '../support/lane.ts'
import { inManifest } from '../support/manifest.ts'
import type { ApiPrograms, RunningProgram } from '../support/programs.ts'

export const WEBHOOK_CONFIGURATION = inManifest('ValidatingWebhookConfiguration', 'metallb-webhook-configuration')
const CONFIGURATIONS_AT = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations'
export const CONFIGURATION_AT = `${CONFIGURATIONS_AT}/metallb-webhook-configuration`
export const PEER_CRD_AT = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/bgppeers.metallb.io'

const READY_WITHIN_MS = 120_000

export interface WebhookStage {
  readonly port: number
  /** The webhooks' configuration from the manifest, without caBundles. */
  readonly configuration: PlainObject
  /** A controller that serves them, there or at a port of its own; by default it ends at once after SIGTERM. */
  start(args?: readonly string[], at?: number): Promise<RunningProgram>
  /** Resolves when /readyz succeeds. */
  ready(controller: RunningProgram): Promise<unknown>
}

export async function openWebhooks(lane: ApiServerLane, programs: ApiPrograms): Promise<WebhookStage> {
  const [port = 0] = await freePorts(1)
  const urlOf = (path: string) => `https://localhost:${port}${path}`
  const configuration = {
    ...WEBHOOK_CONFIGURATION,
    webhooks: webhooksOf(WEBHOOK_CONFIGURATION).map((one) => ({
      ...one,
      clientConfig: { url: urlOf(String(at(one, 'clientConfig', 'service', 'path'))) },
    })),
  }
  await lane.admin('POST', CONFIGURATIONS_AT, configuration)
  const clientConfig = { service: null, url: urlOf('/convert') }
  await lane.admin('PATCH', PEER_CRD_AT, { spec: { conversion: { webhook: { clientConfig } } } }, MERGE)
  return {
    port,
    configuration,
    start: (args = [], at = port) => {
      const served = ['--webhook-mode', 'enabled', '--webhook-port', String(at), '--webhook-extra-names', 'localhost']
      // The API server gives up a call after 10 s, however long the controller has waited for a core.
      return programs.controller({ args: [...served, '--shutdown-delay-seconds', '0', ...args], inside: OWN_CPU_SHARE })
    },
    ready: (controller) =>
      eventually(
        'the controller to be ready',
        async () => (await controller.ready().catch(() => ({ status: 0 }))).status === 200,
        READY_WITHIN_MS,
      ),
  }
}

export function webhooksOf(configuration: unknown): readonly PlainObject[] {
  const webhooks = at(configuration, 'webhooks')
  return Array.isArray(webhooks) ? webhooks.map(objectOf) : []
}

/** Sends the API server an object of MetalLB's, or of clarion.dev. */
export function asking(lane: ApiServerLane) {
  const path = (plural: string, version = 'v1beta1') => METALLB_AT.replace('v1beta1', version).concat(`/${plural}`)
  const make = (kind: string, plural: string, version = 'v1beta1') => {
    return (name: string, spec: PlainObject, query = ''): Promise<ApiServerAnswer> =>
      lane.ask('POST', path(plural, version) + query, { apiVersion: `metallb.io/${version}`, kind, metadata: { name }, spec })
  }
  const operators = (plural: string) => `/apis/clarion.dev/v1alpha1/${plural}`
  const write = (kind: string, plural: string) => {
    return (name: string, spec: PlainObject, query = ''): Promise<ApiServerAnswer> =>
      lane.ask('POST', operators(plural) + query, { apiVersion: 'clarion.dev/v1alpha1', kind, metadata: { name }, spec })
  }
  return {
    path,
    reservation: write('AddressReservation', 'addressreservations'),
    quota: write('AddressQuota', 'addressquotas'),
    removeReservation: (name: string, query = '') => lane.ask('DELETE', `${operators('addressreservations')}/${name}${query}`),
    pool: make('IPAddressPool', 'ipaddresspools'),
    l2Advertisement: make('L2Advertisement', 'l2advertisements'),
    peer: make('BGPPeer', 'bgppeers', 'v1beta2'),
    oldPeer: make('BGPPeer', 'bgppeers'),
    bgpAdvertisement: make('BGPAdvertisement', 'bgpadvertisements'),
    profile: make('BFDProfile', 'bfdprofiles'),
    community: make('Community', 'communities'),
    remove: (plural: string, name: string, query = '') => lane.ask('DELETE', `${path(plural)}/${name}${query}`),
  }
}
