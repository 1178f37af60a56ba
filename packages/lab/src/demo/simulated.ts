/**
 * Runs the demo without namespaces: the programs' real logic runs in this process, on a LAN and a gossip network in memory.
 * Virtual time follows real time, so the demo takes as long as on a LAN. It shows the protocols and the election, but not the
 * cost of computing or of a network. HTTP and UDP are imitated: the node in the client's ARP table serves, if its cable is in.
 */

import type { AnswerTimes } from '../instruments/instruments.ts'
import { MeterCount } from '../instruments/meter-count.ts'
import type { Claim } from '../judges/history.ts'
import { summarize } from '../judges/measure.ts'
import type { Lifetime } from '../machine/lifetime.ts'
import { type LogLine, LogLines } from '../machine/log-lines.ts'
import type { SimLine } from '../sim/log.ts'
import { type Simulation, simulate } from '../sim/simulate.ts'
import { type DemoStage, type LanMachine, RETURN_AFTER_SECONDS, type StageMeter } from './stage.ts'

const STEP_MS = 5
const ASK_EVERY_MS = 20
const POOL = '192.0.2.128/26'
const LAN = 'eth0'

export function openSimulatedStage(count: number, lifetime: Lifetime): DemoStage {
  const begun = performance.timeOrigin + performance.now()
  const logs = new Map<string, LogLines>()
  const logOf = (program: string): LogLines => {
    const known = logs.get(program) ?? new LogLines(program)
    logs.set(program, known)
    return known
  }
  const write = ({ at, program, level, msg, fields }: SimLine) =>
    logOf(program).feed(`${JSON.stringify({ level, msg, ...fields })}\n`, begun + at)
  const sim = simulate({
    nodes: Array.from({ length: count }, (_, i) => `n${i + 1}`),
    askEveryMs: ASK_EVERY_MS,
    heartbeats: true,
    args: [`--failover-return-after=${RETURN_AFTER_SECONDS}`],
    stopwatch: () => performance.now(),
    onLine: write,
  })
  const now = () => begun + sim.clock.now()
  const pace = keepPace(sim, begun)
  lifetime.onEnd(pace.stop)

  const nodes: readonly LanMachine[] = [...sim.nodes.values()].map(({ name, ip, macs }) => ({
    name,
    ip,
    mac: macs.get(LAN) ?? '',
  }))
  const claims = (since: number): readonly Claim[] =>
    sim.client.heard.slice(since).map((heard) => ({ ...heard, at: begun + heard.at }))
  /** Returns the node that last claimed the address by ARP, unless its cable is out. */
  const servedBy = (address: string): string | undefined => {
    const last = sim.client.heard.findLast(({ ip }) => ip === address)
    const node = last === undefined ? undefined : sim.nodeOf(last.mac)
    return node !== undefined && sim.nodes.get(node)?.isPlugged(LAN) ? node : undefined
  }

  return {
    simulated: true,
    made: 'memory, in one process',
    nodes,
    client: { name: 'client', ip: sim.client.ip, mac: sim.client.mac },
    pool: POOL,
    pool6: undefined, // the simulated client has no NDP
    now,
    writeCluster(files) {
      for (const [name, text] of files) sim.api.write(name, text)
      return 'memory'
    },
    async startController() {
      sim.startController()
      return logOf('controller')
    },
    async startSpeaker({ name }) {
      sim.startSpeaker(name)
      return logOf(`speaker ${name}`)
    },
    async watch() {
      return {
        records: () => claims(0),
        waitFor(wanted, what, within) {
          let next = 0
          return pace.until(what, within, () => {
            const fresh = claims(next)
            next += fresh.length
            return fresh.find(wanted)
          })
        },
      }
    },
    async compareAnswerTimes(vip, _kernel, asked) {
      const micros: number[] = []
      const from = sim.client.heard.length
      await pace.exclusively(async () => {
        for (let i = 0; i < asked; i++) {
          sim.client.ask(vip)
          await sim.after(0)
        }
      })
      for (const heard of sim.client.heard.slice(from))
        if (heard.ip === vip && heard.micros !== undefined) micros.push(heard.micros)
      const answered = Math.min(micros.length, asked)
      const times: AnswerTimes = { asked, unanswered: asked - answered }
      return {
        vip: micros.length === 0 ? times : { ...times, micros: summarize(micros) },
        kernel: { asked, unanswered: asked }, // the simulation has no kernel to compare with
      }
    },
    async get(url) {
      const { hostname } = new URL(url)
      const since = performance.now()
      const body = servedBy(hostname)
      if (body === undefined) throw new Error(`nobody serves ${url}`)
      return { status: 200, body, micros: Math.round((performance.now() - since) * 1_000) }
    },
    async meter(address, _port, rate): Promise<StageMeter> {
      const meter = new MeterCount()
      const seen: LogLine[] = []
      let stopped = false
      const send = () => {
        if (stopped) return
        const seq = meter.sent(now())
        const node = servedBy(address)
        if (node !== undefined && meter.answered(seq, node, now())) seen.push({ at: now(), text: '', fields: { node } })
        sim.clock.after(1_000 / rate, send)
      }
      send()
      return {
        answeredBy: (node, within) =>
          pace.until(`${node} to answer the meter`, within, () => seen.find(({ fields }) => fields.node === node)),
        async stop() {
          stopped = true
          return meter.result()
        },
      }
    },
    pullCable: ({ name }) => sim.pullCable(name),
    plugCable: ({ name }) => sim.plugCable(name),
    clientShell: 'there is nothing to enter, the LAN is in the memory of this process',
  }
}

interface Pace {
  /** Calls `find` after each step of the clock until it returns a value. Rejects after `within` virtual milliseconds. */
  until<T>(what: string, within: number, find: () => T | undefined): Promise<T>
  /** Pauses the regular steps while `run` advances the clock itself. */
  exclusively(run: () => Promise<void>): Promise<void>
  stop(): void
}

/** Lets virtual time follow real time. */
function keepPace(sim: Simulation, begun: number): Pace {
  const waiting = new Set<() => void>()
  let turn: Promise<void> = Promise.resolve()
  const exclusively = (run: () => Promise<void>) => {
    turn = turn.then(run)
    return turn
  }
  const step = async () => {
    const behind = performance.timeOrigin + performance.now() - begun - sim.clock.now()
    if (behind > 0) await sim.after(behind)
    for (const find of [...waiting]) find()
  }
  let isBusy = false
  const timer = setInterval(() => {
    if (isBusy) return
    isBusy = true
    void exclusively(step).finally(() => {
      isBusy = false
    })
  }, STEP_MS)
  return {
    exclusively,
    stop: () => clearInterval(timer),
    until(what, within, find) {
      const until = sim.clock.now() + within
      return new Promise((resolve, reject) => {
        const tryOnce = () => {
          const found = find()
          if (found === undefined && sim.clock.now() < until) return
          waiting.delete(tryOnce)
          if (found === undefined) reject(new Error(`waited ${within} ms for ${what}`))
          else resolve(found)
        }
        waiting.add(tryOnce)
        tryOnce()
      })
    },
  }
}
