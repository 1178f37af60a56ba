/** Disturbances that a healthy cluster has to stand without moving an address. Each noise lasts for so many milliseconds. */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { epoch } from '../../test/lab/instruments/epoch.ts'
import { watchArp } from '../../test/lab/instruments/instruments.ts'
import { nodeProgram, start } from '../../test/lab/machine/processes.ts'
import { run } from '../../test/lab/machine/run.ts'
import { occupyCores } from '../lab/busy-cores.ts'
import type { Disturbance } from './calm.ts'
import { holdersOf, manyServices, until } from './many.ts'

export type Noise = (ms: number) => Disturbance

const ARP_RATE = 20_000
const SERVICES = 10_000
const MOST_SYNCING = 240_000 // ms
const LATE = 30_000 // ms

/** A port of the switch sends 10 Mbit/s: each kilobyte of a burst delays the frames after it by 0.8 ms. */
const SLOW = ['tbf', 'rate', '10mbit', 'burst', '16kb', 'limit', '1mb']

const programIn = (...path: readonly string[]) => join(import.meta.dirname, ...path)

/** Each node loses a share of its packets. */
export const loses =
  (percent: number): Noise =>
  (ms) =>
  async ({ lan, faults }) => {
    const mends = lan.nodes.map((node) => faults.lose(node, percent))
    await sleep(ms)
    for (const mend of mends) mend()
  }

/** Frames to each node are late by 0 to 100 ms: bursts of others wait before them. */
export const jitters: Noise =
  (ms) =>
  async ({ lan, lifetime }) => {
    const queues = (change: 'add' | 'del', ...kind: readonly string[]) => {
      for (const { port } of lan.nodes) run('tc', ['-n', lan.switchNs, 'qdisc', change, 'dev', port, 'root', ...kind])
    }
    queues('add', ...SLOW)
    const args = ['eth0', ...lan.nodes.map(({ mac }) => mac)]
    const bursts = start({ name: 'bursts', host: lan.client, ...nodeProgram(programIn('bursts.ts'), args) }, lifetime)
    await bursts.log.message('sending', { within: LATE })
    await sleep(ms)
    await bursts.kill()
    queues('del')
  }

export const busy: Noise =
  (ms) =>
  async ({ lifetime }) => {
    const end = occupyCores(lifetime)
    await sleep(ms)
    await end()
  }

/** Another machine sends requests for an address that no speaker has. */
export const arpFlood: Noise =
  (ms) =>
  async ({ lan, lifetime }) => {
    const args = ['eth0', `${ARP_RATE}`, `${ms / 1_000}`]
    const flood = start(
      { name: 'flood', host: lan.watcher, ...nodeProgram(programIn('..', 'answers', 'flood.ts'), args) },
      lifetime,
    )
    const begun = epoch()
    const { at, fields } = await flood.log.message('flooded', { within: ms + LATE })
    const rate = Math.round(Number(fields.sent) / ((at - begun) / 1_000))
    if (rate < 0.9 * ARP_RATE) console.log(`  the flood had only ${rate} requests a second`)
  }

/** Thousands of Services come, get announced and go, again and again. */
export const syncing: Noise = (ms) => async (cluster) => {
  const watch = await watchArp(cluster.lan.watcher, [], 1_000, cluster.lifetime)
  for (const begun = epoch(); epoch() < begun + ms; ) {
    const from = epoch()
    await manyServices(cluster, SERVICES, cluster.lan.nodes)
    const announced = () => holdersOf(watch.records().filter(({ at }) => at > from)).size
    await until(() => announced() > SERVICES, MOST_SYNCING, `${SERVICES} Services to be announced`)
    cluster.edit('services.yaml')
    await sleep(LATE)
  }
  await watch.program.kill()
}
