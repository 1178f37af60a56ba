/** Predicts which BGP sessions an edit starts, restarts or ends, by the rules with which a speaker applies new settings. */
import { listSessionChanges, mayKeepRoutes, type PeerConfig } from '@clarion/bgp/rules'
import type { BgpPeerView } from '@clarion/core'
import { ipFromInt } from '@clarion/inet'
import type { SessionChange } from '../report.ts'
import { listWantedSessions, passwordOf, type Side, type WantedSession } from './side.ts'

type Change = Omit<SessionChange, 'nodes'>

/** Sessions of one peer that change alike are reported together. */
export function compareSessions(before: Side, after: Side): readonly SessionChange[] {
  const [was, will] = [listWantedSessions(before), listWantedSessions(after)]
  const findChange = (key: string, { peer }: WantedSession): Change | undefined => {
    const [former, next] = [was.get(key), will.get(key)]
    if (former === undefined) return { peer: peer.name, change: 'Starts', fields: [], keepsRoutes: false }
    if (next === undefined) return { peer: peer.name, change: 'Ends', fields: [], keepsRoutes: false }
    const formerConfig = toPeerConfig(former.peer, before)
    // A speaker goes on with its last password while the Secret is unusable.
    const keepsPassword = lacksPassword(peer, after) && formerConfig.password !== undefined
    const nextConfig = { ...toPeerConfig(peer, after), ...(keepsPassword && { password: formerConfig.password }) }
    const fields = listSessionChanges(formerConfig, nextConfig)
    if (fields.length === 0) return undefined
    return { peer: peer.name, change: 'Restarts', fields, keepsRoutes: mayKeepRoutes(formerConfig, nextConfig) }
  }
  const changes = [...new Map([...was, ...will])].flatMap(([key, session]) => {
    const change = findChange(key, session)
    return change === undefined ? [] : { change, node: session.node }
  })
  const groups = Map.groupBy(changes, ({ change }) => JSON.stringify(change)).values()
  return [...groups].flatMap((alike) =>
    alike.slice(0, 1).map(({ change }) => ({ ...change, nodes: alike.map(({ node }) => node).sort() })),
  )
}

function lacksPassword({ passwordSecret }: BgpPeerView, { passwords }: Side): boolean {
  if (passwordSecret === undefined || passwords === undefined) return false
  const read = passwords.get(passwordSecret)
  return read === undefined || ('fault' in read && read.fault === 'SecretInvalid')
}

/** Only the node knows its default gateway, so any address of that family stands for it. */
function toPeerConfig(peer: BgpPeerView, side: Side): PeerConfig {
  const at = 'gateway' in peer.at ? { address: ipFromInt(0n, peer.at.gateway) } : peer.at
  return { ...peer, at, password: passwordOf(peer, side), takeOver: false }
}
