/** MetalLB's three BGP modes do more than their objects of metallb.io say. The plan names the parts that Clarion lacks. */

import type { BgpObjects } from '@clarion/core'
import type { InstalledProgram } from '@clarion/diagnosis'
import type { Fits, MisfitsOf, V1ConfigMap } from '@clarion/kinds'
import type { ApiClient } from '@clarion/kube'
import * as z from 'zod'
import { someOf } from '../render.ts'
import type { PlanReport } from '../report.ts'

export type Caveats = Pick<PlanReport, 'warnings' | 'unchecked'>

export async function checkBgpMode(speaker: InstalledProgram, bgp: BgpObjects | undefined, client: ApiClient): Promise<Caveats> {
  switch (speaker.env.get('METALLB_BGP_TYPE')) {
    case 'frr':
      return checkObject(
        client,
        `/api/v1/namespaces/${speaker.namespace}/configmaps/bgpextras`,
        'ConfigMap bgpextras',
        warnOfExtras,
      )
    case 'frr-k8s':
      return checkObject(client, '/apis/frrk8s.metallb.io/v1beta1/frrconfigurations', 'FRRConfigurations', warnOfFrrK8s)
    default:
      return { warnings: bgp === undefined ? [] : warnOfPreference(bgp), unchecked: [] }
  }
}

async function checkObject(
  client: ApiClient,
  path: string,
  what: string,
  warn: (body: unknown) => readonly string[],
): Promise<Caveats> {
  const answer = await client.request({ method: 'GET', path })
  if (answer.ok) return { warnings: warn(answer.body), unchecked: [] }
  return { warnings: [], unchecked: answer.status === 404 ? [] : [`${what}: ${answer.message}`] }
}

function warnOfPreference({ advertisements, peers }: BgpObjects): readonly string[] {
  const internal = peers.filter(({ spec }) => spec.myASN === spec.peerASN)
  const why =
    "MetalLB's native mode sends preference 0 to internal peers and Clarion 100, so the first moved node would draw all traffic"
  return advertisements
    .filter(({ spec }) => !spec.localPref && internal.some(({ name }) => spec.peers.length === 0 || spec.peers.includes(name)))
    .map(({ name }) => `BGPAdvertisement/${name}: set spec.localPref before you move: ${why}`)
}

const extras = z.object({ data: z.object({ extras: z.string().trim().min(1) }) })

function warnOfExtras(body: unknown): readonly string[] {
  return extras.safeParse(body).success
    ? ['ConfigMap/bgpextras: its FRR configuration ends with the move, because Clarion runs no FRR']
    : []
}

const frrConfiguration = z.object({
  metadata: z.object({ name: z.string() }),
  spec: z
    .object({
      nodeSelector: z.object({ matchLabels: z.record(z.string(), z.string()).optional() }).optional(),
      bgp: z.object({ routers: z.array(z.unknown()).nullish() }).optional(),
    })
    .default({}),
})

/** MetalLB writes one FRRConfiguration for each node, named after it. */
function warnOfFrrK8s(body: unknown): readonly string[] {
  const all = z.object({ items: z.array(frrConfiguration) }).parse(body).items
  const { generated = [], handwritten = [] } = Object.groupBy(all, ({ metadata, spec }) =>
    metadata.name === `metallb-${spec.nodeSelector?.matchLabels?.['kubernetes.io/hostname']}` ? 'generated' : 'handwritten',
  )
  const names = someOf(handwritten.map(({ metadata }) => `FRRConfiguration/${metadata.name}`))
  return [
    ...(generated.some(({ spec }) => spec.bgp?.routers?.length) ? [FROZEN_ROUTES] : []),
    ...(names === '' ? [] : [`${names}: not written by MetalLB, so Clarion does not replace these sessions and routes`]),
  ]
}

const FROZEN_ROUTES =
  'frr-k8s keeps its sessions and its last routes after the move: hand them over node by node (docs/bgp.md#move-from-metallb)'

export type Misfits = [Fits<MisfitsOf<typeof extras, V1ConfigMap>>]
