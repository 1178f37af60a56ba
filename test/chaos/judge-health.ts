/** An address leaves a node whose forwarding or proxy has failed, within the documented time, if another node has done better meanwhile. */
import { mayAnswer } from './cluster.ts'
import { type Breach, reaches, type Sight } from './judge-answers.ts'
import type { World } from './stages/stage.ts'

/** A shorter fault moves nothing, and a longer one has moved the address. The worse fault comes first. */
export const SICKNESSES = [
  { fault: 'forwarding-off', leastMs: 5_000, mostMs: 10_000 },
  { fault: 'proxy-down', leastMs: 175_000, mostMs: 190_000 },
] as const
type Sickness = (typeof SICKNESSES)[number]

/** `worldsOf` returns the worlds of the last milliseconds. */
export function judgeHealth({ client, address, named }: Sight, worldsOf: (ms: number) => readonly World[]): Breach | undefined {
  const owner = named?.machine ?? ''
  const couldRelieve = (world: World, node: string, faults: readonly Sickness[]): boolean => {
    const { facts } = world
    const isOn = !facts.has('without-heartbeats') && !facts.has('stay-when-unhealthy')
    const isSound = facts.changes.every((line) => /^(service|local|listed-interface|forwarding-off|proxy-down)/.test(line))
    const isWell = faults.every(({ fault }) => !facts.has(fault, node)) && !facts.has('without-ipv6', node)
    return isOn && isSound && isWell && mayAnswer(facts, node, address) && reaches(world, client, node)
  }
  for (const [i, { fault, mostMs }] of SICKNESSES.entries()) {
    const worlds = worldsOf(mostMs)
    const better = worlds[0]?.facts.nodes.find((node) =>
      worlds.every((world) => world.facts.has(fault, owner) && couldRelieve(world, node, SICKNESSES.slice(0, i + 1))),
    )
    if (better !== undefined)
      return { kind: 'SickOwner', address, text: `${owner} has ${address} despite ${fault}, although ${better} does better` }
  }
  return undefined
}
