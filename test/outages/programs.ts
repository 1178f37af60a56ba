/** Keeps the controllers and a speaker on each node running, as their Deployment and DaemonSet do. */
import { textAt } from '@clarion/kinds'
import type { ApiNode, ControllerProcess, SimApiCluster, SpeakerProcess } from '@clarion/lab/sim/api/cluster'

const MARKING_ARGS = {
  controller: ['--mark-pods-of-lost-nodes'],
  // By default an IP would return to its node only when the cluster should be at rest.
  speaker: ['--report-lost-nodes', '--failover-profile=steady', '--failover-return-after=never'],
}
/** Heartbeats would take most of the CPU time, and only marking needs them. */
const PLAIN_ARGS = { controller: [], speaker: ['--fast-failure-detection=false'] }

export const isController = (program: string): boolean => program.startsWith('controller')

export class Programs {
  readonly controllers = new Set<ControllerProcess>()
  readonly speakers = new Map<ApiNode, SpeakerProcess>()
  readonly #cluster: SimApiCluster
  readonly #args: Readonly<Record<'controller' | 'speaker', readonly string[]>>

  constructor(cluster: SimApiCluster, { replicas, marksPods }: { readonly replicas: number; readonly marksPods: boolean }) {
    this.#cluster = cluster
    this.#args = marksPods ? MARKING_ARGS : PLAIN_ARGS
    for (let i = 0; i < replicas; i++) this.#startController()
    for (const node of cluster.nodes) this.#startSpeaker(node)
  }

  /** Ends the holder of the Lease, or any controller if it is free. */
  restartLeader(how: 'kill' | 'terminate', downMs: number): void {
    const running = [...this.controllers]
    const leader = running.find(({ name }) => name === this.findHolder()) ?? running[0]
    if (leader === undefined) return
    leader[how]()
    this.controllers.delete(leader)
    this.#cluster.clock.after(downMs, () => this.#startController())
  }

  findHolder(): string | undefined {
    return textAt(this.#cluster.server.all('leases')[0], 'spec', 'holderIdentity')
  }

  /** Kills the node's speaker. If the whole node dies, its link is down meanwhile. */
  crash(what: 'speaker' | 'node', node: ApiNode, downMs: number): void {
    const speaker = this.speakers.get(node)
    if (speaker === undefined) return
    if (what === 'node') node.port.cut()
    speaker.kill()
    this.speakers.delete(node)
    this.#cluster.clock.after(downMs, () => {
      if (what === 'node') node.port.heal()
      this.#startSpeaker(node)
    })
  }

  all(): readonly (ControllerProcess | SpeakerProcess)[] {
    return [...this.controllers, ...this.speakers.values()]
  }

  #startController(): void {
    this.controllers.add(this.#cluster.startController(this.#args.controller))
  }

  #startSpeaker(node: ApiNode): void {
    this.speakers.set(node, this.#cluster.startSpeaker(node, this.#args.speaker))
  }
}
