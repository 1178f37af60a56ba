/** Runs the acts of the layer 2 demo in order, and prints the closing table. */

import type { AnswerTimes } from '../instruments/instruments.ts'
import {
  aClientAsks,
  addressesAreGiven,
  aLanAppears,
  anOwnerIsElected,
  lossOf,
  RATE,
  speakersMeet,
  theCableIsBack,
  theCableIsPulled,
} from './acts.ts'
import type { DemoStage } from './stage.ts'
import type { Story } from './story.ts'
import { duration, micros, type Row, thousands } from './table.ts'

/** Rejects if an act fails its check. `conditions` describes the machine, and is printed with the figures. */
export async function play(stage: DemoStage, story: Story, secret: string, conditions: string): Promise<void> {
  await aLanAppears(stage, story)
  const ips = await addressesAreGiven(stage, story, secret)
  const speakers = await speakersMeet(stage, story, ips)
  const election = await anOwnerIsElected(stage, story, speakers, ips)
  const arp = await aClientAsks(stage, story, speakers, ips, election)
  const failover = await theCableIsPulled(stage, story, speakers, ips, election)
  const back = await theCableIsBack(stage, story, speakers, ips, election, failover)

  const first = failover.noticed.toSorted((a, b) => a.ms - b.ms)[0]
  const figure = stage.simulated ? (text: string) => `${text} (simulated)` : (text: string) => text
  const rows: readonly Row[] = [
    ['address', ips.web, `shop/web, answered for by ${election.owner.name}`],
    ...(ips.web6 === undefined ? [] : [['IPv6 address', ips.web6, 'of the same Service and node']]),
    ['ARP answer, p50 / p99', figure(times(arp.times.vip)), `the kernel on the same LAN: ${times(arp.times.kernel)}`],
    [
      'cable out → noticed',
      figure(first === undefined ? 'by nobody' : duration(first.ms)),
      first && `by ${first.node}, which hears no heartbeats any more`,
    ],
    ['cable out → next owner’s first frame', figure(duration(failover.firstFrame)), `${failover.successor.name} takes over`],
    ['packets lost', figure(thousands(failover.meter.lost)), `of ${thousands(failover.meter.sent)}, ${RATE} a second`],
    ['longest gap', figure(duration(failover.meter.longestGap.ms))],
    ...(failover.meter6 === undefined
      ? []
      : [['longest gap by IPv6', duration(failover.meter6.longestGap.ms), `${thousands(failover.meter6.lost)} packets lost`]]),
    ['cable back → address back', figure(duration(back.firstFrame)), `${thousands(back.meter.lost)} packets lost`],
    ['two answered at once for', figure(duration(back.both))],
  ].map(([what = '', text = '', note]) => (note === undefined ? [what, text] : [what, text, note]))
  const facts = {
    conditions,
    simulated: stage.simulated,
    owner: election.owner.name,
    successor: failover.successor.name,
    arp: arp.times,
    takeoverMs: failover.firstFrame,
    ...lossOf(failover.meter),
    ...(failover.meter6 && { ipv6: lossOf(failover.meter6) }),
    returnMs: back.firstFrame,
    bothMs: back.both,
  }
  story.close(rows, facts, `That was Clarion: ${conditions}.`)
}

const times = ({ micros: series }: AnswerTimes) =>
  series === undefined ? 'none' : `${micros(series.p50)} / ${micros(series.p99)}`
