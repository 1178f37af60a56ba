/**
 * A history is a row of rounds. In each round an API server fails, and often something on one node too. The operator changes objects
 * meanwhile. The cluster must do its work while the faults last, because one server, one controller and two speakers are left.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { epoch } from '@clarion/lab/instruments/epoch'
import { watchArp } from '@clarion/lab/instruments/instruments'
import { freeze } from '@clarion/lab/machine/processes'
import type { Host } from '@clarion/lab/network/topology'
import { type Dice, diceOf } from './dice.ts'
import { ASK_EVERY_MS, Judge } from './judge.ts'
import { ALL_ADDRESSES, Operator } from './operator.ts'
import { type Rig, SERVERS, type Unit } from './rig.ts'

interface Fault {
  readonly words: string
  mend(): unknown
  /** The addresses may move to other nodes. */
  readonly hitsSpeaker?: boolean
  /** A speaker answers by old facts, so the LAN is judged only afterwards. */
  readonly blindsSpeaker?: boolean
}

const RESTORE_SHARE = 0.25
/** To judge the quiet takes a quarter of a minute. */
const QUIET_EVERY_ROUNDS = 2

/** Plays rounds while `goesOn`, and throws at the first breach. `tell` gets each step in words. */
export async function playHistory(
  rig: Rig,
  seed: number,
  goesOn: (round: number) => boolean,
  tell: (step: string) => void,
): Promise<void> {
  const dice = diceOf(seed)
  const operator = new Operator(rig, dice)
  const judge = new Judge(rig.stage, await watchArp(rig.lan.watcher, ALL_ADDRESSES, ASK_EVERY_MS, rig.stage.lifetime))
  await operator.begin()
  await judge.awaitServed(operator.wanted)
  await judge.awaitOneAnswer()
  let isLanCalm = true
  for (let round = 1; goesOn(round); round++) {
    const [began, before] = [epoch(), judge.addresses()]
    const restores = dice.next() < RESTORE_SHARE
    const faults = [await breakServer(rig, dice), ...(restores ? [] : await breakNode(rig, dice))]
    tell(`round ${round}: ${faults.map(({ words }) => words).join('; ')}`)
    if (restores) tell(await operator.restore())
    for (let left = dice.pick([2, 3, 4]); left > 0; left--) {
      tell(await operator.change())
      await sleep(dice.pick([0, 0, 100, 700]))
    }
    await judge.awaitServed(operator.wanted)
    if (!faults.some(({ blindsSpeaker }) => blindsSpeaker)) await judge.awaitOneAnswer()
    tell('served')
    await Promise.all(faults.map((fault) => fault.mend()))
    await judge.awaitServed(operator.wanted)
    await judge.awaitOneAnswer()
    judge.assertOnlyMoved(operator.mayMove)
    const hitsSpeaker = faults.some((fault) => fault.hitsSpeaker)
    const kept = [...judge.addresses()].flatMap(([name, ip]) =>
      ip === before.get(name) && !operator.mayMove.has(name) ? (ip ?? []) : [],
    )
    if (isLanCalm && !restores && !hitsSpeaker)
      judge.assertAlwaysAnswered(
        kept.filter((ip) => !operator.mayMove.has(ip)),
        began,
      )
    operator.assertNoDrift()
    if (round % QUIET_EVERY_ROUNDS === 0) {
      await judge.assertQuiet()
      tell('quiet')
    }
    isLanCalm = !hitsSpeaker
    operator.mayMove.clear()
  }
}

function breakServer(rig: Rig, dice: Dice): Promise<Fault> | Fault {
  const [address, server] = dice.pick([...rig.servers])
  const cutOff = (): Fault => ({ words: `cut off ${server.name}`, mend: rig.cutOff(address) })
  return dice.pick([() => kill(server), () => stop(server), cutOff, () => stallServers(rig, dice)])()
}

/** As when etcd waits for its disk. It is over before the operator goes on. */
async function stallServers(rig: Rig, dice: Dice): Promise<Fault> {
  const ms = dice.pick([1_000, 3_000, 7_000])
  const thaws = SERVERS.flatMap((address) => rig.servers.get(address) ?? []).map(({ program }) => freeze(program))
  await sleep(ms)
  for (const thaw of thaws) thaw()
  return { words: `both servers stalled for ${ms} ms`, mend() {} }
}

async function breakNode(rig: Rig, dice: Dice): Promise<readonly Fault[]> {
  const node = dice.pick(rig.lan.nodes)
  const units = [rig.controllers.get(node.name) ?? [], rig.speakers.get(node.name) ?? []].flat()
  const hit = async (how: (unit: Unit) => Fault | Promise<Fault>): Promise<Fault> => {
    const unit = dice.pick(units)
    return { ...(await how(unit)), hitsSpeaker: unit === rig.speakers.get(node.name) }
  }
  const blind = (): Fault => ({ words: `cut ${node.name} off from the servers`, mend: rig.cutOff(node.ip), blindsSpeaker: true })
  const fault = await dice.pick([() => undefined, () => hit(kill), () => hit(stop), blind, () => pullCable(rig, node)])()
  return fault === undefined ? [] : [fault]
}

async function kill(unit: Unit): Promise<Fault> {
  await unit.program.kill()
  return { words: `kill ${unit.name}`, mend: unit.start }
}

const stop = (unit: Unit): Fault => ({ words: `freeze ${unit.name}`, mend: freeze(unit.program) })

function pullCable({ faults }: Rig, node: Host): Fault {
  faults.pullCable(node)
  return { words: `pull the cable of ${node.name}`, mend: () => faults.plugCable(node), hitsSpeaker: true }
}
