import { BROADCAST_MAC, type Ip, isDrop, type Mac } from '@clarion/inet'
import { ARP_REPLY, decodeArpFrame, encodeArpFrame } from '@clarion/l2'
import { expect, test } from '@jest/globals'
import { checkArp } from '../checks/machine/lan.ts'
import { askArp, type askOnLinks } from './ask-lan.ts'
import { NOT_INSPECTED } from './evidence.ts'

const VIP = '192.0.2.128' as Ip
const NODES = ['192.0.2.11', '192.0.2.12'] as Ip[]
type Host = (ip: string) => boolean
const having =
  (...ips: readonly unknown[]): Host =>
  (ip) =>
    ips.includes(ip)

/** The LAN has the owner and the other hosts. */
async function askFrom(own: readonly string[], ...others: readonly Host[]) {
  const addresses = own.map((ip) => ({ ip, prefixLength: 24 }))
  const link = { name: 'eth0', mac: '02:00:00:00:00:99', carrier: true, addresses } as never
  const senders = new Set<string>()
  const ask: typeof askOnLinks = async (_, { frames, onFrame }) => {
    for (const frame of frames(link).map((bytes) => decodeArpFrame(bytes))) {
      if (isDrop(frame)) throw new Error(frame.drop)
      const { destination, arp } = frame
      senders.add(arp.senderIp)
      for (const [i, has] of [having(VIP, NODES[0]), ...others].entries()) {
        const senderMac = `02:00:00:00:00:0${i}` as Mac
        const reply = { destination: arp.senderMac, arp: { ...arp, op: ARP_REPLY, senderMac, senderIp: arp.targetIp } }
        if (has(arp.targetIp) && [BROADCAST_MAC, senderMac].includes(destination)) onFrame(encodeArpFrame(reply), link)
      }
    }
    return []
  }
  const arp = await askArp([VIP], [link], { isOwn: () => false, ofNodes: NODES, ofServices: new Set([VIP]) }, ask)
  return {
    senders: [...senders],
    levels: checkArp({ arp, here: undefined, far: [] }, { ...NOT_INSPECTED, speakers: { owners: [] } }).map(({ level }) => level),
  }
}

test.each([
  [['198.51.100.9', '192.0.2.9'], ['192.0.2.9'], 'ok'],
  [['198.51.100.9'], ['198.51.100.9'], 'ok'],
  [['2001:db8::9'], [], 'skipped'],
  [[VIP], [], 'skipped'],
])('a link with %j asks from %j', async (own, senders, level) => {
  expect(await askFrom(own)).toEqual({ senders, levels: [level] })
})

test.each<[string, string, readonly Host[], readonly string[]]>([
  ['a proxy for the subnet', '192.0.2.9', [() => true], ['ok', 'note']],
  ['a proxy for a routed pool', '198.51.100.9', [(ip) => !NODES.includes(ip as Ip)], ['ok', 'note']],
  ['a second node', '192.0.2.9', [having(VIP, NODES[1])], ['problem']],
  ['another cluster with the same pool', '192.0.2.9', [having(VIP, '192.0.2.129', '192.0.2.130')], ['problem']],
  ['a host beside a proxy', '192.0.2.9', [having(VIP), () => true], ['problem', 'note']],
])('%s answers too', async (_, own, hosts, levels) => {
  expect(await askFrom([own], ...hosts)).toEqual({ senders: [own], levels })
})
