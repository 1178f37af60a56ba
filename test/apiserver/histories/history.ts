/** A history is a row of rounds. In each round something fails, and the operator changes objects meanwhile. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Router } from '@clarion/lab/bgp/routers'
import { epoch } from '@clarion/lab/instruments/epoch'
import { watchArp } from '@clarion/lab/instruments/instruments'
import { type Dice, diceOf } from './dice.ts'
import {
  breakNode,
  breakServer,
  cordon,
  crash,
  type Fault,
  kill,
  powerOff,
  refuseByPolicy,
  removeServer,
  revokePermissions,
} from './faults.ts'
import { ASK_EVERY_MS, Judge, type Wanted } from './judge.ts'
import { ALL_ADDRESSES, Operator } from './operator.ts'
import { RestartJudge } from './restart-judge.ts'
import { type Rig, unitsOn } from './rig.ts'
import { NEAR_ADDRESSES, RoutedSite } from './routed-site.ts'

const RESTORE_SHARE = 0.25
/** The rounds repeat in this order. To judge the quiet takes a quarter of a minute. */
const ROUNDS = ['outage', 'outage, then quiet', 'recovery', 'recovery', 'recovery'] as const

interface Play {
  readonly rig: Rig
  readonly dice: Dice
  readonly operator: Operator
  readonly site: RoutedSite
  readonly router: Router
  readonly judge: Judge
  readonly restartJudge: RestartJudge
  readonly tell: (step: string) => void
}

/** Plays rounds while `goesOn`, and throws at the first breach. `tell` gets each step in words. Returns how long each recovery took, in ms. */
export async function playHistory(
  rig: Rig,
  seed: number,
  goesOn: (round: number) => boolean,
  tell: (step: string) => void,
): Promise<readonly number[]> {
  const dice = diceOf(seed)
  const [operator, site] = [new Operator(rig, dice), new RoutedSite(rig, dice)]
  const asked = [...ALL_ADDRESSES, ...NEAR_ADDRESSES]
  const judge = new Judge(rig.stage, await watchArp(rig.lan.watcher, asked, ASK_EVERY_MS, rig.stage.lifetime))
  const router = await site.begin()
  const restartJudge = new RestartJudge({ rig, site, judge, router })
  const play = { rig, dice, operator, site, router, judge, restartJudge, tell }
  await operator.begin()
  await awaitWorking(play)
  const recoveriesMs: number[] = []
  let isLanCalm = true
  for (let round = 1; goesOn(round); round++) {
    const kind = ROUNDS[(round - 1) % ROUNDS.length]
    tell(`round ${round}: ${kind}`)
    if (kind === 'recovery') {
      recoveriesMs.push(await playRecovery(play))
      isLanCalm = false
    } else isLanCalm = await playOutage(play, isLanCalm)
    judge.assertOnlyMoved(operator.mayMove)
    operator.assertNoDrift()
    if (kind === 'outage, then quiet') await judge.assertQuiet()
    operator.mayMove.clear()
  }
  return recoveriesMs
}

/**
 * An API server fails, and often something on one node too. The cluster must do its work while the faults last, because one server, one
 * controller and two speakers are left. Returns whether all speakers were spared.
 */
async function playOutage(play: Play, isLanCalm: boolean): Promise<boolean> {
  const { rig, dice, operator, judge, tell } = play
  const [began, before] = [epoch(), judge.addresses()]
  const restores = dice.next() < RESTORE_SHARE
  const faults = [await breakServer(rig, dice), ...(restores ? [] : await breakNode(rig, dice))]
  tell(describe(faults))
  if (restores) tell(await operator.restore())
  await changeObjects(play)
  await judge.awaitServed(wantedIn(play))
  if (!faults.some(({ blindsSpeaker }) => blindsSpeaker)) await judge.awaitOneAnswer()
  tell('served')
  await mendAll(faults)
  await awaitWorking(play)
  const hitsSpeaker = faults.some((fault) => fault.hitsSpeaker)
  const kept = [...judge.addresses()].flatMap(([name, ip]) =>
    ip === before.get(name) && !operator.mayMove.has(name) ? (ip ?? []) : [],
  )
  if (isLanCalm && !restores && !hitsSpeaker)
    judge.assertAlwaysAnswered(
      kept.filter((ip) => !operator.mayMove.has(ip)),
      began,
    )
  return !hitsSpeaker
}

/**
 * Passing faults keep the programs from writing, and the cluster must become right by itself afterwards. Standing faults, such as a dead
 * node or a mistyped object, last until the verdict, because their end would make the programs write everything again.
 */
async function playRecovery(play: Play): Promise<number> {
  const { rig, dice, site, restartJudge, tell } = play
  const happens = (share: number): boolean => dice.next() < share
  const standing: Fault[] = []
  const passing: Fault[] = []
  tell(await site.editCommunity())
  await site.awaitEdit(play.router)
  if (happens(0.4)) standing.push(await site.mistypeBgp())
  if (happens(0.4)) standing.push(await site.holdRelease())
  const keepsConfig = standing.length > 0
  if (happens(0.5)) passing.push(await refuseByPolicy(rig, dice))
  if (happens(0.4)) passing.push(await revokePermissions(rig, dice))
  const dead = passing.length === 0 || happens(0.2) ? dice.pick(rig.lan.nodes) : undefined
  if (dead !== undefined) {
    const removed = dice.pick([...rig.servers])
    standing.push(await removeServer(rig, removed))
    for (const server of rig.servers.values()) if (server !== removed[1]) passing.push(await kill(server))
    standing.push(await powerOff(rig, dead))
  }
  const living = rig.lan.nodes.filter((node) => node !== dead)
  if (happens(0.3)) standing.push(await cordon(rig, dice.pick(living)))
  const crashes = happens(0.5) ? [await crash(dice.pick(unitsOn(rig, living)))] : []
  tell(describe([...standing, ...passing, ...crashes]))
  tell(await site.movePods())
  if (!keepsConfig) tell(await site.editCommunity())
  await changeObjects(play, keepsConfig)
  await sleep(dice.pick([3_000, 3_000, 8_000, 20_000]))
  await mendAll(passing)
  tell('the passing faults are over')
  const endedAt = performance.now()
  await mendAll(crashes)
  const tookMs = await restartJudge.assertRestartChangesNothing(living, endedAt)
  tell(`right after ${Math.round(tookMs)} ms, and a restart changed nothing`)
  await mendAll(standing)
  await awaitWorking(play)
  return tookMs
}

async function changeObjects({ dice, operator, tell }: Play, keepsPools = false): Promise<void> {
  for (let left = dice.pick([2, 3, 4]); left > 0; left--) {
    tell(await operator.change(keepsPools))
    await sleep(dice.pick([0, 0, 100, 700]))
  }
}

async function awaitWorking(play: Play): Promise<void> {
  await play.judge.awaitServed(wantedIn(play))
  await play.judge.awaitOneAnswer()
}

const wantedIn = ({ operator, site }: Play): Wanted => new Map([...operator.wanted, ...site.wanted])
const describe = (faults: readonly Fault[]): string => faults.map(({ words }) => words).join('; ')
const mendAll = (faults: readonly Fault[]): Promise<unknown> => Promise.all(faults.map((fault) => fault.mend()))
