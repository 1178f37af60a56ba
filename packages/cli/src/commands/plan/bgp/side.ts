/** The BGP part of a cluster before or after an edit, arranged by router, because a BGPPeer's name does not matter to a session. */
import { isDeepStrictEqual } from 'node:util'
import type { ClusterFacts } from '@clarion/cluster'
import { type AnnounceFacts, type BgpPeerView, matchesAny, NO_BGP, routerOf } from '@clarion/core'

/** The Secrets with BGP passwords, by name. A Secret that is not listed does not exist. */
export type Passwords = NonNullable<ClusterFacts['passwords']>

export interface Side extends AnnounceFacts {
  /** Undefined means that no Secret was read. */
  readonly passwords: Passwords | undefined
}

/** One session: that of a node with the router of a peer. */
export interface WantedSession {
  readonly node: string
  readonly peer: BgpPeerView
}

/** Lists the sessions that the objects ask for, each under a key that stays for as long as the session can. */
export function listWantedSessions({ config, nodes }: Side): ReadonlyMap<string, WantedSession> {
  const sessions = new Map<string, WantedSession>()
  for (const peer of config.bgp?.peers ?? []) {
    const router = routerOf(peer)
    for (const { name: node, labels } of nodes.values())
      if (matchesAny(peer.nodeSelectors, labels)) sessions.set(`${node} ${router}`, { node, peer })
  }
  return sessions
}

/** Groups the peers by `routerOf`. A router has several if each is for other nodes. */
export const groupByRouter = ({ config }: Side): ReadonlyMap<string, readonly BgpPeerView[]> =>
  Map.groupBy(config.bgp?.peers ?? [], routerOf)

/** Returns the routers whose sessions may differ. Most edits touch one peer, and the others need no closer look. */
export function findEditedRouters(before: Side, after: Side): ReadonlySet<string> {
  const [was, will] = [groupByRouter(before), groupByRouter(after)]
  const sharedBy = ({ nodes, passwords, config }: Side): unknown => [nodes, passwords, config.bgp?.bfdProfiles]
  const affectsAll = !isDeepStrictEqual(sharedBy(before), sharedBy(after))
  const routers = [...was.keys(), ...will.keys()]
  return new Set(affectsAll ? routers : routers.filter((router) => !isDeepStrictEqual(was.get(router), will.get(router))))
}

/** Leaves out the peers of all other routers. */
export function withRouters(side: Side, routers: ReadonlySet<string>): Side {
  const { bgp = NO_BGP } = side.config
  return { ...side, config: { ...side.config, bgp: { ...bgp, peers: bgp.peers.filter((peer) => routers.has(routerOf(peer))) } } }
}

export const namesOf = (peers: readonly BgpPeerView[]): readonly string[] => peers.map(({ name }) => name)

/** Returns a peer's password. If its Secret cannot be used or read, that is a stand-in which changes only with the Secret's name. */
export function passwordOf({ password, passwordSecret }: BgpPeerView, { passwords }: Side): string | undefined {
  if (passwordSecret === undefined) return password
  const read = passwords?.get(passwordSecret)
  return read !== undefined && 'password' in read ? read.password : `the password in ${passwordSecret}`
}
