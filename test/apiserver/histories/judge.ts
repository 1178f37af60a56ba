/** Judges a cluster by its API and its LAN. It knows nothing of Clarion's rules, logs or metrics. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { epoch } from '@clarion/lab/instruments/epoch'
import type { ArpWatch } from '@clarion/lab/instruments/instruments'
import { neverUnansweredLongerThan } from '@clarion/lab/judges/history'
import { statusAddresses, upheavals } from '../allocation/assignments.ts'
import { nameOf } from '../allocation/backup.ts'
import { readAudit } from '../install/audit.ts'
import { ALL_SERVICES, type Stage } from '../support/stage.ts'
import type { Write } from '../support/witness.ts'

export const ASK_EVERY_MS = 200
/** Four times the goal for fresh facts after a server has frozen. */
const WITHIN_MS = 40_000
/** The answers of this time count as the present ones. */
const LATELY_MS = 4 * ASK_EVERY_MS
const LONGEST_SILENCE_MS = 2_000
const QUIET_AFTER_MS = 10_000
const QUIET_FOR_MS = 4_000
const WRITING = ['create', 'update', 'patch', 'delete', 'deletecollection']

/** The addresses that each Service may have, by its name. */
export type Wanted = ReadonlyMap<string, (address: string) => boolean>

/** The API server checks cluster IPs every few minutes, and writes events about those that it repairs. */
const isOfApiServer = ({ object }: Write): boolean => object.reportingComponent === 'ipallocator-repair-controller'

export const isInLanPool = (ip: string): boolean => ip.startsWith('192.0.2.') && Number(ip.split('.')[3]) >= 128

export class Judge {
  readonly #stage: Stage
  readonly #lan: ArpWatch
  /** The writes to Services before this version are judged. */
  #version = 0

  constructor(stage: Stage, lan: ArpWatch) {
    this.#stage = stage
    this.#lan = lan
  }

  /** By the name of their Service. */
  addresses(): ReadonlyMap<string, string | undefined> {
    return new Map(this.#stage.services().map((one) => [nameOf(one), statusAddresses(one)[0]]))
  }

  /** Each waiting Service is served. */
  awaitServed(wanted: Wanted): Promise<void> {
    return awaitNone(() => {
      const addresses = this.addresses()
      const surplus = [...addresses.keys()].filter((name) => !wanted.has(name)).map((name) => `${name} still exists`)
      const unserved = [...wanted].filter(([name, suits]) => !suits(addresses.get(name) ?? ''))
      return [...surplus, ...unserved.map(([name]) => `NotServed: ${name} has ${addresses.get(name) ?? 'no address'}`)]
    })
  }

  /** The MACs that have answered for each address since shortly before this time. */
  answers(from = epoch()): ReadonlyMap<string, ReadonlySet<string>> {
    const since = from - LATELY_MS
    const records = this.#lan.records()
    const lately = records.slice(records.findLastIndex(({ at }) => at <= since) + 1).filter(({ kind }) => kind === 'answer')
    const byAddress = Map.groupBy(lately, ({ ip }) => ip)
    return new Map(Array.from(byAddress, ([ip, all]) => [ip, new Set(all.map(({ mac }) => mac))]))
  }

  /** One node answers for each address of a Service, and none for any other. */
  awaitOneAnswer(): Promise<void> {
    return awaitNone(() => {
      const answers = this.answers()
      const given = new Set([...this.addresses().values()].filter((ip) => ip !== undefined))
      return [...new Set([...given, ...answers.keys()])].filter(isInLanPool).flatMap((ip) => {
        const macs = new Set(answers.get(ip))
        return macs.size === Number(given.has(ip)) ? [] : `WrongAnswers: ${ip} is answered by [${[...macs].join(', ')}]`
      })
    })
  }

  /** Since the last call no address was given twice, and each lost one or its Service is among these. */
  assertOnlyMoved(mayMove: ReadonlySet<string>): void {
    const writes = this.#stage.witness.writes.filter(({ path }) => path === ALL_SERVICES)
    const isNew = (text: string) => Number(/^at (\d+)/.exec(text)?.[1]) > this.#version
    const hasCause = (text: string) => / default\/(\S+) loses (\S+)/.exec(text)?.some((word) => mayMove.has(word))
    assert.deepEqual(
      upheavals(writes).filter((text) => isNew(text) && !hasCause(text)),
      [],
    )
    this.#version = writes.at(-1)?.version ?? 0
  }

  /**
   * Ten seconds after the last change nobody writes, except for Leases. The call counts as a change, and so does an address that fails
   * back to another node. Requests count even if they are refused or change nothing.
   */
  async assertQuiet(): Promise<void> {
    const { lane, witness } = this.#stage
    const requests = () => readAudit(lane.server).filter(({ verb, resource }) => WRITING.includes(verb) && resource !== 'leases')
    const called = epoch()
    for (let changed = called; ; changed = this.#lastMove()) {
      assert.ok(changed - called < 3 * WITHIN_MS, 'NeverQuiet: the addresses keep moving')
      await sleep(Math.max(0, changed + QUIET_AFTER_MS - epoch()))
      const [asked, stored] = [requests().length, witness.writes.length]
      await sleep(QUIET_FOR_MS)
      const writes = [
        ...requests()
          .slice(asked)
          .map(({ user, verb, path }) => `NotQuiet: ${user}: ${verb} ${path}`),
        ...witness.writes
          .slice(stored)
          .filter((write) => !isOfApiServer(write))
          .map(({ type, path, key }) => `NotQuiet: ${type} ${path} ${key}`),
      ]
      await sleep(LATELY_MS) // The LAN shows a move a moment after its writes.
      if (this.#lastMove() <= changed) return assert.deepEqual(writes, [])
    }
  }

  /** When another node than before answered for an address. */
  #lastMove(): number {
    const owners = new Map<string, string>()
    let last = 0
    for (const { kind, ip, mac, at } of this.#lan.records()) {
      if (kind !== 'answer' || owners.get(ip) === mac) continue
      owners.set(ip, mac)
      last = at
    }
    return last
  }

  assertAlwaysAnswered(addresses: readonly string[], from: number): void {
    const span = { from, until: epoch() }
    const records = this.#lan.records().filter(({ at }) => at >= from)
    assert.deepEqual(
      addresses.filter(isInLanPool).flatMap((ip) => neverUnansweredLongerThan(LONGEST_SILENCE_MS, records, ip, span)),
      [],
    )
  }
}

async function awaitNone(findBreaches: () => readonly string[]): Promise<void> {
  const end = performance.now() + WITHIN_MS
  let breaches = findBreaches()
  while (breaches.length > 0 && performance.now() < end) breaches = await sleep(100).then(findBreaches)
  assert.deepEqual(breaches, [])
}
