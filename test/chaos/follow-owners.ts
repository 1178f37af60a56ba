/** A small harness for tests that script a few faults by hand, and check which nodes announce an IP after each. */
import { inElectionOrder } from '@clarion/core'
import { ipOf, rank } from '@clarion/lab/sim/speaker'
import { Facts } from './history.ts'
import { macOf } from './network.ts'
import { nextWorld } from './play.ts'
import { openMemoryStage, type Taps } from './stages/memory.ts'
import type { World } from './stages/stage.ts'

/** Opens a simulated stage. `play` makes changes, lets time pass, and returns the nodes that announcements have named meanwhile. */
export async function followOwners(setting: readonly string[], taps: Taps = {}) {
  let world: World = { facts: new Facts(setting), speakers: new Map() }
  const stage = await openMemoryStage(world.facts, false, taps)
  const play = async (ms: number, ...changes: readonly string[]) => {
    world = nextWorld({ ...world, facts: changes.reduce((all, line) => all.with(line), world.facts) }, ms)
    await stage.become(world)
    await stage.pass(ms)
    const nodeOf = (mac: string) => world.facts.nodes.find((node) => [macOf(node, 0), macOf(node, 2)].includes(mac))
    return [...new Set(stage.takeClaims('c1').map(({ mac }) => nodeOf(mac)))]
  }
  return { play, stage }
}

/** Starts some nodes with the Service s1, and waits until its announcements are over. `nodes` is in the order of its candidates. */
export async function settleOwners(count: number, setting: readonly string[], taps: Taps = {}) {
  const names = Array.from({ length: count }, (_, i) => `n${i + 1}`)
  const { play, stage } = await followOwners([...names.map((node) => `node ${node}`), ...setting], taps)
  await play(1_000)
  await play(6_000, 'service s1 ipv4')
  return { play, stage, nodes: inElectionOrder(ipOf('192.0.2.131'), names, rank) }
}
