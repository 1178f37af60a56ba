import type { SpeakerState } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { Neighbours } from '../../cluster/read-neighbours.ts'
import { indexAnswering, nameSome } from '../../cluster/speaker-answers.ts'
import type { ArpAnswers, EchoAnswers } from '../../evidence/ask-lan.ts'
import { describeConflict } from '../../reports/address-faults.ts'
import { type Finding, ok, problem, skipped } from '../finding.ts'

/** `here`: the report of this machine's speaker, which does not answer its own machine. `speakers`: the reports of all others. */
export function arpFindings(
  asked: ArpAnswers | { readonly failure: string },
  here: SpeakerState | undefined,
  speakers: readonly SpeakerState[] = [],
  neighbours?: Neighbours,
): readonly Finding[] {
  if ('failure' in asked) return [skipped('arp', `ARP requests cannot be sent from here: ${asked.failure}`)]
  if (asked.answers.size === 0) return [skipped('arp', 'there is no IPv4 address to ask for')]
  if (asked.links.length === 0) return [skipped('arp', 'no link of this machine has a carrier and may announce')]
  const findings = new Map(
    Array.from(asked.answers, ([address, macs]) => [
      address,
      arpFinding(address, [...macs], asked.links, here, speakers, neighbours),
    ]),
  )
  const unanswered = [...findings].flatMap(([address, finding]) => (finding === undefined ? address : []))
  const message = `no machine answers ARP for ${nameSome(unanswered)} on ${asked.links.join(', ')}`
  return [
    ...[...findings.values()].flatMap((one) => one ?? []),
    ...(unanswered.length > 0 ? [problem('arp', message, LET_ARP_PASS)] : []),
  ]
}

const LET_ARP_PASS =
  'if clarion owners names a node, and this machine is on its LAN, let ARP pass in the switch, hypervisor or Wi-Fi access point (docs/network.md)'

/** Returns undefined if no machine answers. */
function arpFinding(
  address: Ip,
  macs: readonly string[],
  links: readonly string[],
  here: SpeakerState | undefined,
  speakers: readonly SpeakerState[],
  neighbours: Neighbours | undefined,
): Finding | undefined {
  const where = `on ${links.join(', ')}`
  const [only, ...others] = macs
  const isOurs = here?.addresses.items.some((held) => held.address === address && held.owner === here.node) === true
  if (others.length > 0 || (isOurs && only !== undefined)) {
    const one = (isOurs ? [here] : speakers).find((speaker) => macs.every((mac) => linkWith(mac, speaker) !== undefined))
    if (one !== undefined) {
      const names = macs.map((mac) => linkWith(mac, one)).join(' and ')
      return ok('arp', `${address} is answered by node ${one.node} alone; more than one of its links is on this LAN (${names})`)
    }
    const machines = macs.map((mac) => ({ mac, node: speakers.find((speaker) => linkWith(mac, speaker))?.node }))
    const names = machines.map(({ mac, node }) => (node === undefined ? mac : `node ${node} (${mac})`))
    const message = `${address} is answered by ${[...(isOurs ? ['this node'] : []), ...names].join(' and ')} ${where}`
    const owner = indexAnswering(speakers).get(address)?.[0]?.owner
    const rival = machines.find(({ node }) => node === undefined) ?? machines.find(({ node }) => node !== owner)
    const remedy = rival?.node && describeConflict(address, rival, neighbours).remedy
    return problem(
      'arp',
      message,
      remedy ?? 'find the machine whose MAC is not that of a node: it has this address, or proxy ARP',
    )
  }
  if (isOurs) return ok('arp', `${address} is answered by this node alone ${where}`)
  return only === undefined ? undefined : ok('arp', `${address} is answered by ${only} ${where}`)
}

const linkWith = (mac: string, { links }: SpeakerState): string | undefined => links.items.find((link) => link.mac === mac)?.name

/** `runsIpvs`: kube-proxy runs in ipvs mode, and the node that answers for an address also has it. */
export function echoFindings(asked: EchoAnswers | { readonly failure: string }, runsIpvs: boolean): readonly Finding[] {
  if ('failure' in asked) return [skipped('icmp', `ICMP echo cannot be sent from here: ${asked.failure}`)]
  if (asked.asked.length === 0) return [skipped('icmp', 'no other machine answers ARP here, so no ICMP echo is requested')]
  return asked.asked.map((address) => finding(address, asked.answered.has(address), runsIpvs))
}

function finding(address: Ip, answers: boolean, runsIpvs: boolean): Finding {
  if (answers) return ok('icmp', `${address} answers ICMP echo`)
  if (!runsIpvs)
    return ok('icmp', `${address} answers no ICMP echo. This is usual: the service proxy forwards only the ports of the Service`)
  return problem(
    'icmp',
    `${address} answers no ICMP echo, but it should: with kube-proxy in mode ipvs the node has the address`,
    'run clarion doctor on the node that announces it',
  )
}
