/** A node with pods of Traefik and of an application loses power. One cluster serves all runs of a subject, and the node boots in between. */
import { loadavg } from 'node:os'
import { join } from 'node:path'
import type { KubeCluster, KubeNode } from '../../test/kubernetes/cluster.ts'
import { restorePower, UNTIL_NOTICED_MS } from '../../test/kubernetes/connections/power-cut.ts'
import { TRAEFIK_VERSION } from '../../test/kubernetes/connections/traefik.ts'
import {
  crowdNode,
  LISTED,
  measureVisits,
  openWebsite,
  REQUESTS_PER_SECOND,
  UNLISTED,
  type Visits,
} from '../../test/kubernetes/connections/website.ts'
import { markMissed, replaceRow } from '../results/rows.ts'
import { findLeadingController } from './leaders.ts'

export interface WebsiteScene {
  /** The subjects that run unless the command line names some. */
  readonly subjects: readonly string[]
  /** The number of further pods on the dying node. */
  readonly crowd?: number
  readonly killsLeader?: true
}

export const WEBSITES: Readonly<Record<string, WebsiteScene>> = {
  website: { subjects: ['off', 'applications', 'metallb'] },
  'website-leader': { subjects: ['applications'], killsLeader: true },
  'website-crowded': { subjects: ['applications'], crowd: 100 },
}

const GOAL_MS = 3_000
const FILE = join(import.meta.dirname, '..', 'results', 'website.md')
const HEAD = `# A website while a node dies

\`npm run bench -- connections websites --runs 5\` measures all rows again, and \`connections [SUBJECT…] SCENE…\` some. \`connections deaths\` includes them.
The cluster is that of [connections.md](connections.md). Traefik ${TRAEFIK_VERSION} runs on all three workers, with its default timers. Behind it is an application with a
ClusterIP Service, and a pod on each worker. A visitor behind a router sends ${REQUESTS_PER_SECOND} requests a second, each on a new connection, and waits 5 s for an answer.
The node that owns Traefik's address loses power, and the visitor is watched for ${UNTIL_NOTICED_MS / 1_000} s. The node boots again before the next run.

- Subjects: \`off\` has the chart's defaults, and \`metallb\` is MetalLB's chart without FRR. \`applications\` has marking, and lists the namespace of the
  application \`${LISTED}\` in \`clusterIPNamespaces\`. Its second application, \`${UNLISTED}\`, is not listed, and shows what marking does without that value.
- Scenes: in \`website\` the node n1 dies. In \`website-leader\` it is the node of the leading controller. In \`website-crowded\` n1 has 100 further pods,
  each with a ClusterIP Service of its own in the listed namespace.
- The policy is the \`externalTrafficPolicy\` of Traefik's Service. One death shows both.

The outage lasts from the power cut until the request after the last one that failed or took over a second. Cells have one figure for each run, and
the median of an even number is the longer one. The load
is the machine's, over the minute after the cut. The goal for \`${LISTED}\` with \`applications\` is a median of ${GOAL_MS / 1_000} s.

| scene | subject | policy | application | median outage (s) | outage (s) | failed | over a second | load | measured |
|---|---|---|---|---|---|---|---|---|---|
`

interface Run {
  readonly visits: readonly Visits[]
  readonly load: number
}

/** Plays each scene `count` times, in the order of WEBSITES, because a crowd stays on its node. */
export async function playWebsiteScenes(
  cluster: KubeCluster,
  subject: string,
  scenes: readonly (readonly [name: string, WebsiteScene])[],
  count: number,
): Promise<void> {
  const installed = subject === 'applications' ? [LISTED, UNLISTED] : [LISTED]
  await openWebsite(cluster, installed)
  let dead: KubeNode | undefined
  for (const [name, { crowd, killsLeader }] of scenes) {
    if (crowd !== undefined) await crowdNode(cluster, cluster.node('n1'), crowd)
    const runs: Run[] = []
    while (runs.length < count) {
      if (dead !== undefined) await restorePower(cluster, dead)
      dead = killsLeader ? await findLeadingController(cluster) : cluster.node('n1')
      const visits = await measureVisits(cluster, dead, name === 'website' ? installed : [LISTED])
      runs.push({ visits, load: loadavg()[0] ?? 0 })
      console.log(`${subject}, ${name}, run ${runs.length}: ${JSON.stringify(runs.at(-1))}`)
      keepRows(name, subject, runs)
    }
  }
}

function keepRows(scene: string, subject: string, runs: readonly Run[]): void {
  const inSeconds = (ms: number): string => (ms / 1_000).toFixed(1)
  for (const [i, { policy, namespace }] of (runs[0]?.visits ?? []).entries()) {
    const all = runs.flatMap(({ visits }) => visits[i] ?? [])
    const outages = all.map(({ outageMs }) => outageMs)
    const medianMs = outages.toSorted((a, b) => a - b)[Math.floor(outages.length / 2)] ?? 0 // of an even number, the longer one
    const isMissed = subject === 'applications' && namespace === LISTED && medianMs > GOAL_MS
    const lists = [
      outages.map(inSeconds),
      all.map(({ failed }) => failed),
      all.map(({ slow }) => slow),
      runs.map(({ load }) => load.toFixed(1)),
    ]
    const cells = [markMissed(inSeconds(medianMs), isMissed), ...lists.map((list) => list.join(', '))]
    replaceRow({ file: FILE, head: HEAD }, [scene, subject, policy, namespace], cells)
  }
}
