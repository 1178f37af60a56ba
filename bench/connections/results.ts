/** The tables in bench/results/connections.md and deaths.md. A new measurement replaces the line of its event and subject. */

import { join } from 'node:path'
import { RELEASED } from '@clarion/lab/cluster/release'
import { UNTIL_NOTICED_MS } from '../../test/kubernetes/connections/power-cut.ts'
import { TRAEFIK_VERSION } from '../../test/kubernetes/connections/traefik.ts'
import { type Harm, HELD_PER_ADDRESS, NEW_PER_SECOND } from '../../test/kubernetes/connections/traffic.ts'
import { markMissed, replaceRow } from '../results/rows.ts'
import type { HarmOfKind } from './deaths.ts'
import { RETURN_WITHIN_MS } from './events.ts'
import { WEEK } from './week.ts'

const FILE = join(import.meta.dirname, '..', 'results', 'connections.md')
const HEAD = `# Connections

\`npm run bench -- connections [SUBJECT…] [EVENT…]\` measures rows again. Three kubelets run with Kubernetes' default timers, kube-proxy in
iptables mode, and one echo pod each. A client behind a Linux router uses three addresses: IPv4, IPv6, and IPv4 with policy Local. To each it
holds ${HELD_PER_ADDRESS} connections, and opens ${NEW_PER_SECOND} new ones a second, with a deadline of 1 s. Every attempt has a fresh source port: a client that
soon reuses the port of a failed attempt can fail again later than the table says.

- Subjects: \`on\` is Clarion with early marking. \`off\` has the chart's defaults. \`metallb\` is MetalLB's chart without FRR.
  \`released\` is the last release with its defaults; its rows name its commit. \`bgp\` is the example of docs/bgp.md, with BIRD as the router.
- \`death\`: the node that owns the addresses loses power.
- \`drain\`: that node is drained and uncordoned. It is not rebooted, and its echo pod stays.
- \`update\`: the speakers are replaced one by one.

A run is watched for 60 s. If a drain or an update has moved addresses, it is also watched until they return, for up to 160 s after its end.
Cells have one figure for each run. The goal for \`on\`: the last failed connection starts ≤ 3 s after a death. The goal for both: an update breaks none.

The word \`week\` names the events below. Their client uses one IPv4 address of Traefik ${TRAEFIK_VERSION}, with policy Local. It speaks HTTP, and also starts four
transfers of 3 s each second. A held connection that Traefik closes between two requests counts as no break. The benchmark builds Traefik's workload from
the values in docs/recipes.md, with the readiness probe of its chart. A run ends with its event, so it can miss a later failback.
The week's rows of \`off\` from commit f19f3d9b were measured with \`moveOnCordon: false\`, which is the default.

- \`recipe\`: the DaemonSet of the manual is updated.
- \`one-replica\`, \`two-replicas\`: a Deployment is updated, and each new pod starts on another node. \`scale-down\`: the owner's pod of two is removed.
  With \`-abrupt\` the pods have no preStop sleep.
- \`speakers\`: the speakers are updated. \`cordon\`: the owner is cordoned and uncordoned.
- \`reboots\`: each node in turn is drained, all its processes get SIGTERM, and after 5 s it is off for 10 s. With \`-excluded\` it first gets the
  label that excludes it from load balancers.

| event | subject | new connections failed, worst address | last one started after (s) | open connections broken | times each, at most | transfers cut | measured |
|---|---|---|---|---|---|---|---|
`

const UPKEEP_FILE = join(import.meta.dirname, '..', 'results', 'upkeep.md')
const UPKEEP_HEAD = `# Upkeep of nodes

\`npm run bench -- connections upkeep\` measures all rows again, and \`connections [SUBJECT…] EVENT…\` some. The cluster, the client and the subjects are
those of [connections.md](connections.md): \`off\` is Clarion with its defaults. The client holds ${HELD_PER_ADDRESS} connections to each of six addresses with policy Local,
one for each order of the three nodes, and opens a broken one again. It is watched until ${RETURN_WITHIN_MS / 1_000} s after the event.

- \`cordons\`: each node in turn is cordoned and uncordoned.
- \`join\`: the third node joins a cluster of two.
- \`round\`: each node in turn is drained, all its processes get SIGTERM, and after 5 s it is off for 10 s.

Cells have one figure for each run. The goals: \`cordons\` and \`join\` break no connection, and \`round\` breaks fewer than with MetalLB.

| event | subject | connections broken | new connections failed, worst address | measured |
|---|---|---|---|---|
`

const DEATHS_FILE = join(import.meta.dirname, '..', 'results', 'deaths.md')
const DEATHS_HEAD = `# Deaths of a node

\`npm run bench -- connections deaths\` measures all rows again, and \`connections [SUBJECT…] DEATH…\` some. The cluster and the client are those of
[connections.md](connections.md), without held connections. A node with an echo pod loses power, and the client is watched for ${UNTIL_NOTICED_MS / 1_000} s.

- Subjects: \`off\` has the chart's defaults, \`marking\` is manifests/clarion-marking.yaml, and \`metallb\` is MetalLB's chart without FRR.
- \`worker\`: one of three workers dies, and \`one-of-two\`: one of two. The control plane is on a machine of its own.
- \`control-plane\`: each of three nodes has etcd, an API server, kube-controller-manager and the scheduler, and all its programs use its own API server.
  The dead one leads etcd, and runs Clarion's leading controller. In \`control-plane-and-manager\` it leads kube-controller-manager too.
- Services: \`local\` has the policy Local, and pods on two nodes. \`same-node\` has the policy Cluster and \`trafficDistribution: PreferSameNode\`,
  and \`cluster\` has the defaults. Both have a pod on every node.

Each kind of Service has an address that the dead node owned, and one of another node. A cell has the seconds from the first failed new connection to the
attempt after the last one, and in brackets the number that failed, for each run. The goals are 0.5 s for \`local\` and \`same-node\`. For \`cluster\` with
\`marking\` they are 2 s for a worker, 5 s for a control plane, and 20 s with the manager.

| death | Service | subject | the owner dies | another node dies | measured |
|---|---|---|---|---|---|
`

const MARKING_GOALS_MS: Readonly<Record<string, number>> = {
  worker: 2_000,
  'control-plane': 5_000,
  'control-plane-and-manager': 20_000,
}

function findGoalMs(death: string, kind: string, subject: string): number | undefined {
  if (subject === 'metallb') return undefined
  if (kind !== 'cluster') return 500
  return subject === 'marking' ? MARKING_GOALS_MS[death] : undefined
}

export function keepDeathRows(death: string, subject: string, runs: readonly (readonly HarmOfKind[])[]): void {
  const describe = ({ failed, failingMs }: Harm) => (failed === 0 ? '–' : `${(failingMs / 1_000).toFixed(2)} (${failed})`)
  for (const [kind, harms] of Map.groupBy(runs.flat(), ({ kind }) => kind)) {
    const goalMs = findGoalMs(death, kind, subject) ?? Number.POSITIVE_INFINITY
    const isTooLong = ({ failingMs }: Harm): boolean => failingMs > goalMs
    const columns = [harms.map(({ owner }) => owner), harms.map(({ other }) => other)]
    const cells = columns.map((column) => markMissed(column.map(describe).join(', '), column.some(isTooLong)))
    replaceRow({ file: DEATHS_FILE, head: DEATHS_HEAD }, [death, kind, subject], cells)
  }
}

const nameSubject = (subject: string): string => (subject === 'released' ? `released ${RELEASED}` : subject)

export function keepUpkeepRow(event: string, subject: string, runs: readonly Harm[]): void {
  const mustBreakNone = event !== 'round' && ['on', 'off'].includes(subject)
  const breaks = markMissed(runs.map((run) => run.breaks).join(', '), mustBreakNone && runs.some((run) => run.breaks > 0))
  replaceRow(
    { file: UPKEEP_FILE, head: UPKEEP_HEAD },
    [event, nameSubject(subject)],
    [breaks, runs.map(({ failed }) => failed).join(', ')],
  )
}

export function keepRow(event: string, subject: string, runs: readonly Harm[]): void {
  const list = (figure: (harm: Harm) => string | number): string => runs.map(figure).join(', ')
  const lastFailures = list(({ failed, lastFailureMs }) => (failed === 0 ? '–' : (lastFailureMs / 1_000).toFixed(1)))
  const breaks = list(({ broken }) => broken)
  const failsTooLong = event === 'death' && subject === 'on' && runs.some(({ lastFailureMs }) => lastFailureMs > 3_000)
  const breaksInUpdate = event === 'update' && ['on', 'off'].includes(subject) && runs.some(({ broken }) => broken > 0)
  const cells = [
    list(({ failed }) => failed),
    markMissed(lastFailures, failsTooLong),
    markMissed(breaks, breaksInUpdate),
    list(({ breaksEach }) => breaksEach),
    event in WEEK ? list(({ cut }) => cut) : '–',
  ]
  replaceRow({ file: FILE, head: HEAD }, [event, nameSubject(subject)], cells)
}
