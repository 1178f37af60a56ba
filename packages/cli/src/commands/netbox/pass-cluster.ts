/** The Kubernetes requests of one sync with NetBox (a "pass"). A new request needs a rule in kustomize/components/netbox. */

import { setTimeout as sleep } from 'node:timers/promises'
import { exclusionNameOf, type Span, spanText } from '@clarion/core'
import { locateInstallation, whyUnread } from '@clarion/diagnosis'
import { BITS } from '@clarion/inet'
import type { Fits, MisfitsOf, V1Namespace } from '@clarion/kinds'
import { NETBOX_REPORT, netBoxReportText, type WatchedKind } from '@clarion/kinds'
import { type ApiClient, type ApiRequest, readApi } from '@clarion/kube'
import type { PassCluster } from '@clarion/netbox'
import { CommandRefused } from '@clarion/program'
import * as z from 'zod'
import type { CommonOptions } from '../../options.ts'

/** A cluster is identified in NetBox by this many characters of the UID of its namespace kube-system. */
export const CLUSTER_ID_LENGTH = 8
const KINDS: readonly WatchedKind[] = ['Service', 'IPAddressPool', 'AddressClaim', 'AddressReservation']
const RESERVATIONS_PATH = '/apis/clarion.dev/v1alpha1/addressreservations'
const CONTROLLER_TIMEOUT_MS = 10_000
const POLL_INTERVAL_MS = 250

const namespaceObject = z.object({ metadata: z.object({ uid: z.string() }) })
const poolObject = z.object({
  metadata: z.object({ resourceVersion: z.string() }),
  spec: z.object({ addresses: z.array(z.string()) }),
})
const reservationObject = z.object({
  metadata: z.object({ generation: z.int() }),
  status: z.object({ conditions: z.array(z.object({ observedGeneration: z.int().optional() })).optional() }).optional(),
})

export async function openPassCluster(client: ApiClient, options: CommonOptions): Promise<PassCluster> {
  const requestOrRefuse = async (action: string, request: ApiRequest): Promise<unknown> => {
    const answer = await client.request(request)
    if (!answer.ok) throw new CommandRefused(`Clarion cannot ${action}: ${answer.message}.`)
    return answer.body
  }
  // The CronJob passes --namespace and --lb-class, so that its ServiceAccount needs no permission to list pods.
  const isLocated = options.given.has('namespace') && options.given.has('lbClass')
  const location = isLocated ? undefined : await locateInstallation(client, options)
  const { namespace, lbClass } = location?.settings ?? options
  const kubeSystem = await requestOrRefuse('read the namespace kube-system', {
    method: 'GET',
    path: '/api/v1/namespaces/kube-system',
  })
  const { facts, unread } = await readApi({ client, kinds: KINDS, namespace, speakerSelector: '' })
  if (unread[0] !== undefined) throw new CommandRefused(whyUnread(unread[0], location?.installation))

  const waitUntilObserved = async (name: string) => {
    for (let waitedMs = 0; waitedMs < CONTROLLER_TIMEOUT_MS; waitedMs += POLL_INTERVAL_MS) {
      const object = await requestOrRefuse(`read the AddressReservation ${name}`, {
        method: 'GET',
        path: `${RESERVATIONS_PATH}/${name}`,
      })
      const { metadata, status } = reservationObject.parse(object)
      if (status?.conditions?.some(({ observedGeneration }) => observedGeneration === metadata.generation)) return
      await sleep(POLL_INTERVAL_MS)
    }
    throw new CommandRefused(`No controller has seen the AddressReservation ${name}, so its pool does not grow.`)
  }

  return {
    id: namespaceObject.parse(kubeSystem).metadata.uid.slice(0, CLUSTER_ID_LENGTH),
    namespace,
    lbClass,
    facts,
    async writeExclusion(name, addresses, report) {
      const metadata = { name, annotations: { [NETBOX_REPORT]: netBoxReportText(report) } }
      const body = {
        apiVersion: 'clarion.dev/v1alpha1',
        kind: 'AddressReservation',
        metadata,
        spec: { mode: 'Exclude', addresses },
      }
      const path = `${RESERVATIONS_PATH}/${name}?fieldManager=clarion-netbox&force=true`
      await requestOrRefuse(`write the AddressReservation ${name}`, { method: 'PATCH', patch: 'apply', path, body })
    },
    async growPool({ name, written }, addresses) {
      // The controller must know the excluded addresses before the pool grows, or it could assign one of them.
      await waitUntilObserved(exclusionNameOf(name))
      // The controller may have written the pool's status since the sync began, so the resourceVersion is read again.
      const path = `/apis/metallb.io/v1beta1/namespaces/${encodeURIComponent(namespace)}/ipaddresspools/${name}`
      const { metadata, spec } = poolObject.parse(await requestOrRefuse(`read the pool ${name}`, { method: 'GET', path }))
      if (spec.addresses.join() !== written.join()) throw new CommandRefused(`The pool ${name} changed during the pass.`)
      const body = { metadata, spec: { addresses: [...written, ...addresses.map(poolEntryOf)] } }
      await requestOrRefuse(`grow the pool ${name}`, { method: 'PATCH', patch: 'merge', path, body })
    },
  }
}

/** A pool accepts a single address only as a CIDR. */
const poolEntryOf = (span: Span): string => `${spanText(span)}${span.first === span.last ? `/${BITS[span.family]}` : ''}`

/** Fails to compile if the schema disagrees with Kubernetes' type of a Namespace. */
export type Misfits = [Fits<MisfitsOf<typeof namespaceObject, V1Namespace>>]
