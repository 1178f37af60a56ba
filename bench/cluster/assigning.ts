/** One new Service, and many pending ones, beside an earlier release. The two take turns at one API server. */
import { setTimeout as sleep } from 'node:timers/promises'
import { earlierRelease } from '@clarion/lab/cluster/release'
import { runIp } from '../../test/lan/link/cable.ts'
import { type Sample, tableBeside } from './beside.ts'
import { readOptions } from './options.ts'
import { pending } from './pending.ts'
import { CLAIMS, createServices, takeBackAll, well } from './services.ts'
import { openSetting, type Setting, stop } from './setting.ts'
import { settled, single } from './single.ts'

const ROUNDS_OF_SINGLE = 5
/** The controller leads by then, and has finished its start. */
const STARTED_MS = 3_000

async function measureSingle(setting: Setting, dist: string | undefined): Promise<readonly Sample[]> {
  const controller = setting.controller(undefined, dist)
  await sleep(STARTED_MS)
  const { beyond } = await single(setting)
  await settled(setting, 0)
  await stop(controller)
  await well(setting.admin, 'DELETE', CLAIMS)
  return [{ what: 'one new Service, beyond its create call', ms: beyond.p50 }]
}

async function measurePending(setting: Setting, dist: string | undefined, names: readonly string[]): Promise<readonly Sample[]> {
  const { program, last, cpu } = await pending(setting, names.length, () => setting.controller(undefined, dist))
  await stop(program)
  await takeBackAll(setting.admin, names)
  return [
    { what: `${names.length} pending Services: all are served after`, ms: last },
    { what: `${names.length} pending Services: CPU time`, ms: cpu * 1_000 },
  ]
}

const { services, rounds, beside } = readOptions(process.argv.slice(2))
const [ours, released]: [Sample[], Sample[]] = [[], []]

/** The first of a round alternates, because etcd slows down as its history grows. */
async function takeTurns(count: number, measure: (dist: string | undefined) => Promise<readonly Sample[]>): Promise<void> {
  const turns = [
    { name: beside, samples: released, dist: earlierRelease(console.error, beside).dist },
    { name: 'this commit', samples: ours, dist: undefined },
  ]
  for (let round = 0; round < count; round++) {
    for (const { name, samples, dist } of round % 2 === 0 ? turns : turns.toReversed()) {
      const measured = await measure(dist)
      for (const { what, ms } of measured) console.error(`${name}, ${what}: ${ms.toFixed(1)} ms`)
      samples.push(...measured)
    }
  }
}

runIp('link set lo up')
const setting = await openSetting({ metallb: false })
try {
  await takeTurns(ROUNDS_OF_SINGLE, (dist) => measureSingle(setting, dist))
  const names = await createServices(setting.admin, services)
  await takeTurns(rounds, (dist) => measurePending(setting, dist, names))
} finally {
  await setting.end()
}
console.log(tableBeside('medians', ours, beside, released))
