/**
 * `crowd.ts COUNT SECRET NODE…`, in the namespace of a switch: so many further speakers on the LAN, all in this process, each with a card of
 * its own. They send heartbeats by the rules of failover and are never ready: witnesses, no candidates. They hear the nodes named,
 * and not each other: one process cannot do the work of a hundred. Prints {msg: speaking}.
 */
import { createHash, randomBytes } from 'node:crypto'
import { Failover, type Heartbeat, type HeartbeatEffect, MAX_REPORTS, type MemberReport, paced } from '@clarion/heartbeat'
import { heartbeatKey, heartbeatPorts } from '@clarion/heartbeat/net'
import type { Mac } from '@clarion/inet'
import type { Link } from '@clarion/link/rules'
import { backgroundClock as clock } from '@clarion/program'
import { gossipKey } from '@clarion/speaker'
import { layCable, runIp } from '../../test/lan/link/cable.ts'
import { cards, hearingOnly } from './nics.ts'

const [count, secret = '', ...nodes] = process.argv.slice(2)
const INTERVAL_MS = paced(100, Number(count) + nodes.length - 1)
const idOf = (text: string) => createHash('sha256').update(text).digest('hex').slice(0, 16)
const cluster = idOf('') // manifests in a folder have no UID
const key = heartbeatKey(gossipKey(Buffer.from(secret)))
const cable = layCable()
runIp(`link set ${cable.b.name} master br0`)

const links = cards(cable.a, Number(count))
/** As if all of them heard each other. */
const asHeard = links.map(({ name, index }): MemberReport => {
  return { node: idOf(name), linkIndex: index, ageMs: INTERVAL_MS / 2, arrives: true, heard: true, suspect: false }
})
let first = 0

/** Others in their turn: reports have room for some only. */
function withOthers(reports: readonly MemberReport[]): readonly MemberReport[] {
  first = (first + MAX_REPORTS) % asHeard.length
  return [...reports, ...asHeard.slice(first), ...asHeard.slice(0, first)].slice(0, MAX_REPORTS)
}

/** One card hears the nodes, and hands their heartbeats to all. */
const listeners: ((beat: Heartbeat, from: Mac, at: number) => void)[] = []

function speak(link: Link): void {
  const heartbeat = { cluster, boot: randomBytes(8).toString('hex'), intervalMs: INTERVAL_MS }
  const rules = new Failover({
    node: idOf(link.name),
    electsByHeartbeat: true,
    heartbeat,
    returnAfterMs: 90_000,
    rank: (node) => node,
  })
  const perform = (effects: readonly HeartbeatEffect[]) => {
    for (const effect of effects)
      if (effect.do === 'send') port.send({ ...effect.heartbeat, reports: withOthers(effect.heartbeat.reports) }, effect.to)
  }
  const listener = (beat: Heartbeat, from: Mac, at: number) => perform(rules.heartbeat(link.index, beat, from, at, clock.now()))
  listeners.push(listener)
  const port = heartbeatPorts({ open: hearingOnly(link === links[0] ? nodes.map(idOf) : []), clock })(link, {
    clusters: () => [cluster],
    keys: () => [key],
    onHeartbeat: (beat, from, at) => {
      for (const hear of link === links[0] ? listeners : [listener]) hear(beat, from, at)
    },
    onDrop() {},
    onClosed(why) {
      throw new Error(why)
    },
  })
  perform(rules.setLinks([{ index: link.index, carrier: true }], link.index, clock.now()))
  const tick = () => {
    port.drain()
    perform(rules.tick(clock.now()))
    setTimeout(tick, Math.min(rules.wakeAt(clock.now()) - clock.now(), INTERVAL_MS))
  }
  tick()
}

for (const [i, link] of links.entries()) setTimeout(speak, i, link) // not all at the same moment
setTimeout(() => console.log(JSON.stringify({ msg: 'speaking' })), Number(count))
