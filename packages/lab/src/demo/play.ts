/** Runs the acts of the layer 2 demo in order, and prints the closing table. */

import type { AnswerTimes } from '../instruments/instruments.ts'
import {
  aClientAsks,
  addressesAreGiven,
  aLanAppears,
  anOwnerIsElected,
  type FailoverResult,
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

  const markSimulated = (figure: string): string => (stage.simulated ? `${figure} (simulated)` : figure)
  const rows: Row[] = [['address', ips.web, `shop/web, answered for by ${election.owner.name}`]]
  if (ips.web6 !== undefined) rows.push(['IPv6 address', ips.web6, 'of the same Service and node'])
  rows.push(
    ['ARP answer, p50 / p99', markSimulated(times(arp.times.vip)), `the kernel on the same LAN: ${times(arp.times.kernel)}`],
    ...failoverRows(failover, markSimulated),
    ['cable back → address back', markSimulated(duration(back.firstFrame)), `${thousands(back.meter.lost)} packets lost`],
    ['two answered at once for', markSimulated(duration(back.both))],
  )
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

function failoverRows(failover: FailoverResult, markSimulated: (figure: string) => string): readonly Row[] {
  const { noticed, firstFrame, successor, meter, meter6 } = failover
  const [first] = noticed.toSorted((a, b) => a.ms - b.ms)
  const rows: Row[] = [
    first === undefined
      ? ['cable out → noticed', markSimulated('by nobody')]
      : ['cable out → noticed', markSimulated(duration(first.ms)), `by ${first.node}, which hears no heartbeats any more`],
    ['cable out → next owner’s first frame', markSimulated(duration(firstFrame)), `${successor.name} takes over`],
    ['packets lost', markSimulated(thousands(meter.lost)), `of ${thousands(meter.sent)}, ${RATE} a second`],
    ['longest gap', markSimulated(duration(meter.longestGap.ms))],
  ]
  if (meter6 !== undefined)
    rows.push(['longest gap by IPv6', duration(meter6.longestGap.ms), `${thousands(meter6.lost)} packets lost`])
  return rows
}

const times = ({ micros: series }: AnswerTimes) =>
  series === undefined ? 'none' : `${micros(series.p50)} / ${micros(series.p99)}`
