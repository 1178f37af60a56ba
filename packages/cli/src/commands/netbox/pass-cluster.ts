/** The cluster's side of a pass. The role in kustomize/components/netbox permits exactly these requests. */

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

export const CLUSTER_ID_LENGTH = 8
const KINDS: readonly WatchedKind[] = ['Service', 'IPAddressPool', 'AddressClaim', 'AddressReservation']
const RESERVATIONS = '/apis/clarion.dev/v1alpha1/addressreservations'
const CONTROLLER_WITHIN_MS = 10_000
const LOOK_EVERY_MS = 250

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
  const ask = async (what: string, request: ApiRequest): Promise<unknown> => {
    const answer = await client.request(request)
    if (!answer.ok) throw new CommandRefused(`Clarion cannot ${what}: ${answer.message}.`)
    return answer.body
  }
  // The CronJob names both, so that its account needs no right to list pods.
  const isLocated = options.given.has('namespace') && options.given.has('lbClass')
  const found = isLocated ? undefined : await locateInstallation(client, options)
  const { namespace, lbClass } = found?.settings ?? options
  const system = await ask('read the namespace kube-system', { method: 'GET', path: '/api/v1/namespaces/kube-system' })
  const { facts, unread } = await readApi({ client, kinds: KINDS, namespace, speakerSelector: '' })
  if (unread[0] !== undefined) throw new CommandRefused(whyUnread(unread[0], found?.installation))

  const awaitController = async (name: string) => {
    for (let waited = 0; waited < CONTROLLER_WITHIN_MS; waited += LOOK_EVERY_MS) {
      const object = await ask(`read the AddressReservation ${name}`, { method: 'GET', path: `${RESERVATIONS}/${name}` })
      const { metadata, status } = reservationObject.parse(object)
      if (status?.conditions?.some(({ observedGeneration }) => observedGeneration === metadata.generation)) return
      await sleep(LOOK_EVERY_MS)
    }
    throw new CommandRefused(`No controller has seen the AddressReservation ${name}, so its pool does not grow.`)
  }

  return {
    id: namespaceObject.parse(system).metadata.uid.slice(0, CLUSTER_ID_LENGTH),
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
      const path = `${RESERVATIONS}/${name}?fieldManager=clarion-netbox&force=true`
      await ask(`write the AddressReservation ${name}`, { method: 'PATCH', patch: 'apply', path, body })
    },
    async growPool({ name, written }, addresses) {
      await awaitController(exclusionNameOf(name))
      // The controller has written the pool's status since the pass began, so the version must be read again.
      const path = `/apis/metallb.io/v1beta1/namespaces/${encodeURIComponent(namespace)}/ipaddresspools/${name}`
      const { metadata, spec } = poolObject.parse(await ask(`read the pool ${name}`, { method: 'GET', path }))
      if (spec.addresses.join() !== written.join()) throw new CommandRefused(`The pool ${name} changed during the pass.`)
      const body = { metadata, spec: { addresses: [...written, ...addresses.map(poolEntryOf)] } }
      await ask(`grow the pool ${name}`, { method: 'PATCH', patch: 'merge', path, body })
    },
  }
}

/** A pool accepts a single address only as a CIDR. */
const poolEntryOf = (span: Span): string => `${spanText(span)}${span.first === span.last ? `/${BITS[span.family]}` : ''}`

export type Misfits = [Fits<MisfitsOf<typeof namespaceObject, V1Namespace>>]
