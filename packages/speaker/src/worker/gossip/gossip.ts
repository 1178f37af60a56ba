/**
 * The gossip of this speaker: opens it, and keeps it reachable for the others. A node may get another address at any time (DHCP), and its
 * pod keeps the former one for as long as it lives, also for containers that start later. So the addresses of this host decide: when ours is
 * gone, its successor on the same link is bound, and every member is informed.
 */
import { cidrContains, cidrOf, familyOf, type Ip, ipToInt, parseIp } from '@clarion/inet'
import type { Link } from '@clarion/link/rules'
import type { LinkAddress } from '@clarion/link/wire'
import type { Clock } from '@clarion/program'
import { createMemberlist, type Member, type Memberlist, type MemberlistOptions } from 'memberlist-ts'
import type { FromWorker, GossipOptions } from '../../protocol.ts'
import { Contact, type ContactState } from './contact.ts'

const BIND_RETRY_MS = 500
/**
 * The number of members that are informed of our new address at the same time, and how long an unreachable one is tried: routes come a
 * moment after an address.
 */
const EXCHANGES_AT_ONCE = 32
const EXCHANGE_TRIES = 10
const EXCHANGE_AGAIN_MS = 500
const EXCHANGE_MS = 1_000
/** An exchange takes two round trips. Behind a full queue they take seconds, and a late answer still shows contact. */
const CONTACT_MS = 4_000
const CONFLICT_MS = 10_000
const CONFLICT_FORGOTTEN_MS = 60_000
const MAX_CONFLICTS = 100
/** Members that know the new gossip key use it within a minute after its arrival. */
const FORMER_KEY_MS = 120_000
const MAX_KEYS = 8
/** Links come and go with pods, so the members learn of new metadata once in this time at most. */
const META_EVERY_MS = 5_000
const WILDCARDS: readonly string[] = ['0.0.0.0', '::']

/** An address of this host, and its link. */
export interface HostAddress extends LinkAddress {
  readonly link: string
}

export interface GossipDeps {
  readonly node: string
  readonly clock: Clock
  readonly options: Pick<MemberlistOptions, 'random' | 'transport' | 'onDrop' | 'log'>
  readonly report: (message: FromWorker) => void
  /** Whether the others can reach us; false from the moment when they take over. */
  readonly onReachable: (isReachable: boolean) => void
}

export interface Gossip {
  /** Waits for a port that a predecessor still holds. Never resolves after `stop`. */
  open(secretKey: Uint8Array | undefined): Promise<Memberlist>
  /** All links of this host, after a change of any. */
  links(all: Iterable<Pick<Link, 'name' | 'addresses'>>): void
  /** The address of this speaker's pod, from the cluster. */
  podAddress(address: Ip | undefined): void
  /** The Secret was replaced: this key is the newest from now on. It may come before `open`. */
  addKey(secretKey: Uint8Array, aliases?: readonly Uint8Array[], revoked?: readonly Uint8Array[]): void
  setMeta(meta: Uint8Array): void
  /** Binds no address any more. */
  stop(): void
  members(): readonly Member[]
  health(): number
  contact(): ContactState
}

export function createGossip({ bindAddress, bindPort, config }: GossipOptions, deps: GossipDeps): Gossip {
  const { node, clock, options, report, onReachable } = deps
  const isWildcard = WILDCARDS.includes(bindAddress)
  const former = new Set<string>([bindAddress])
  let list: Memberlist | undefined
  let pod: Ip | undefined
  let here: readonly HostAddress[] | undefined
  /** The address under which others reach us; undefined: the library finds it out. */
  let home: HostAddress | undefined = isWildcard ? undefined : { link: '', ip: bindAddress, prefixLength: 0 }
  let cancelCut: (() => void) | undefined
  let isReachable = true
  let isMoving = false
  let isStopped = false
  const keys = rotateKeys(() => list, deps)
  const meta = publishMeta(() => (isStopped ? undefined : list), clock)

  const bindingFor = (address: string | undefined) =>
    isWildcard
      ? { bindAddress, ...(address === undefined ? {} : { advertiseAddress: address }) }
      : { bindAddress: address ?? bindAddress }

  /** If the pod list has our present address, no other node has our name, whatever a member has heard last. */
  const isFormerSelf = ({ address, state }: Member): boolean =>
    state === 'dead' || former.has(address) || (pod !== undefined && pod === home?.ip)

  const pause = (ms: number) => new Promise<void>((resolve) => clock.after(ms, resolve))

  const exchange = async (address: string, withinMs = EXCHANGE_MS): Promise<boolean> => {
    const limit = new AbortController()
    const cancel = clock.after(withinMs, () => limit.abort())
    const met = await list?.join([address], limit.signal).then(
      () => true,
      () => false,
    )
    cancel()
    return met ?? false
  }

  const others = (): readonly Member[] => (isStopped ? [] : (list?.members() ?? [])).filter(({ name }) => name !== node)
  const dial = (address: string) => exchange(address, CONTACT_MS)
  const contact = new Contact({ clock, probeIntervalMs: config.probeInterval, others, dial })

  const exchangeWithMembers = async () => {
    const left = others().map(({ address }) => address)
    const exchangeInTurn = async () => {
      for (let address = left.shift(); address !== undefined; address = left.shift()) {
        for (let i = 0; i < EXCHANGE_TRIES && !isStopped && !(await exchange(address)); i++) await pause(EXCHANGE_AGAIN_MS)
      }
    }
    await Promise.all(Array.from({ length: EXCHANGES_AT_ONCE }, exchangeInTurn))
  }

  const setReachable = (is: boolean) => {
    cancelCut?.()
    cancelCut = undefined
    if (isReachable !== is) onReachable(is)
    isReachable = is
  }

  /** The others miss us: one probe, then at least the time of a suspicion. No node takes over from a node that is alone. */
  const startCut = () => {
    const timeoutMs = (1 + config.suspicionMult) * config.probeInterval
    if (cancelCut !== undefined || !isReachable || timeoutMs === 0 || (list?.members().length ?? 0) < 2) return
    report({ type: 'log', level: 'warn', msg: 'gossip address gone', fields: { address: home?.ip } })
    cancelCut = clock.after(timeoutMs, () => setReachable(false))
  }

  const reportMove = (from: string | undefined, to: string) =>
    report({ type: 'log', level: 'warn', msg: 'gossip address changed', fields: { from, to } })

  const moveTo = async (next: HostAddress) => {
    const before = home?.ip
    try {
      await list?.move(bindingFor(next.ip))
    } catch (error) {
      report({ type: 'fault', fault: 'GossipNotBound', fields: { address: next.ip, error: String(error) } })
      await pause(BIND_RETRY_MS)
      return
    }
    if (before !== undefined) former.add(before)
    former.delete(next.ip)
    home = next
    reportMove(before, next.ip)
    setReachable(true)
    void exchangeWithMembers()
  }

  /** The address under which the others should reach us; undefined: none. */
  const wanted = (): HostAddress | undefined => {
    const find = (address: string | undefined) => here?.find(({ ip }) => ip === address)
    return find(bindAddress) ?? find(pod) ?? find(home?.ip) ?? successor(home, here ?? [])
  }

  const look = async () => {
    if (list === undefined || here === undefined || isMoving || isStopped) return
    const next = wanted()
    if (next === undefined) startCut()
    else if (next.ip === home?.ip) {
      home = next
      setReachable(true)
    } else {
      isMoving = true
      await moveTo(next)
      isMoving = false
      await look()
    }
  }

  return {
    async open(secretKey) {
      while (!isStopped) {
        home = wanted() ?? home
        try {
          const opened = await createMemberlist({
            ...options,
            ...bindingFor(home?.ip),
            name: node,
            meta: meta.forOpening(),
            bindPort,
            secretKeys: secretKey === undefined ? [] : [secretKey],
            config,
            clock,
            hooks: { isFormerSelf, probeFailed: () => contact.noteFailedProbe(), answered: () => contact.endDoubt() },
          })
          if (isStopped) {
            await opened.shutdown()
            break
          }
          list = patient(opened, clock)
          keys.addWaiting()
          meta.publish()
          if (!isWildcard && home !== undefined && home.ip !== bindAddress) reportMove(bindAddress, home.ip)
          const self = parseIp(opened.members().find(({ name }) => name === node)?.address ?? '')
          home ??= self && { link: '', ip: self, prefixLength: 0 }
          void look()
          return list
        } catch (error) {
          report({ type: 'fault', fault: 'GossipNotBound', fields: { error: String(error) } })
          await pause(BIND_RETRY_MS)
        }
      }
      return new Promise(() => {})
    },
    links(all) {
      here = Array.from(all).flatMap(({ name: link, addresses }) => addresses.map((address) => ({ ...address, link })))
      void look()
    },
    podAddress(address) {
      pod = address
      void look()
    },
    addKey: keys.add,
    setMeta: meta.set,
    stop() {
      isStopped = true
      keys.stop()
    },
    members: () => list?.members() ?? [],
    health: () => list?.health() ?? 0,
    contact: () => contact.state,
  }
}

interface KeyRotation {
  add: Gossip['addKey']
  /** Gossip is open: it gets the keys that came before. */
  addWaiting(): void
  stop(): void
}

/** Adds new keys, and reports the members that keep using a former one, until none does. */
function rotateKeys(list: () => Memberlist | undefined, { clock, report }: GossipDeps): KeyRotation {
  let waiting: Parameters<Gossip['addKey']>[] = []
  let reported: readonly string[] = []
  let cancelReport = (): void => {}
  const reportFormerKeys = (): void => {
    const addresses = [...(list()?.behind() ?? [])].sort()
    if (addresses.join() !== reported.join()) report({ type: 'former-key', addresses })
    reported = addresses
    if (addresses.length > 0) cancelReport = clock.after(FORMER_KEY_MS, reportFormerKeys)
  }
  const addWaiting = (): void => {
    for (const [key, aliases, revoked = []] of list() === undefined ? [] : waiting.splice(0)) {
      list()?.addKey(key, aliases)
      for (const alias of revoked) list()?.removeKey(alias)
    }
  }
  return {
    add(...key) {
      waiting = [...waiting, key].slice(-MAX_KEYS)
      addWaiting()
      cancelReport()
      cancelReport = clock.after(FORMER_KEY_MS, reportFormerKeys)
    },
    addWaiting,
    stop: () => cancelReport(),
  }
}

interface MetaPublisher {
  set(meta: Uint8Array): void
  /** The metadata with which gossip is opened. */
  forOpening(): Uint8Array
  /** Sends the metadata if the members have another. */
  publish(): void
}

function publishMeta(list: () => Memberlist | undefined, clock: Clock): MetaPublisher {
  let wanted: Uint8Array = new Uint8Array()
  let sent = wanted
  let isResting = false
  const publish = (): void => {
    if (isResting || list() === undefined || Buffer.compare(wanted, sent) === 0) return
    sent = wanted
    void list()?.updateMeta(sent, META_EVERY_MS)
    isResting = true
    clock.after(META_EVERY_MS, () => {
      isResting = false
      publish()
    })
  }
  return {
    set(meta) {
      wanted = meta
      publish()
    },
    forOpening() {
      sent = wanted
      return sent
    },
    publish,
  }
}

/**
 * The address that replaced a lost one: of its family, on its link, and no single address like those of load balancers. If this host never
 * had the lost one, its network decides instead of its link.
 */
export function successor(gone: HostAddress | undefined, here: readonly HostAddress[]): HostAddress | undefined {
  if (gone === undefined) return undefined
  const family = familyOf(gone.ip)
  const single = family === 'ipv6' ? 128 : 32
  const isNear = ({ link, ip, prefixLength }: HostAddress) =>
    gone.link === '' ? cidrContains(cidrOf(family, ipToInt(ip), prefixLength), gone.ip) : link === gone.link
  return here.find(
    (one) => familyOf(one.ip) === family && one.prefixLength < single && !one.ip.startsWith('fe80:') && isNear(one),
  )
}

/** Passes on a conflict only when it lasts: while a name moves, a few members still repeat its former address. */
function patient(list: Memberlist, clock: Clock): Memberlist {
  const claims = new Map<string, { readonly since: number; readonly last: number }>()
  const lasts = (lanClaim: string): boolean => {
    const now = clock.now()
    const before = claims.get(lanClaim)
    const since = before === undefined || now - before.last > CONFLICT_FORGOTTEN_MS ? now : before.since
    if (claims.size >= MAX_CONFLICTS) claims.clear() // names from outside are remembered
    claims.set(lanClaim, { since, last: now })
    return now - since >= CONFLICT_MS
  }
  return {
    ...list,
    on: (listener) =>
      list.on((event) => {
        if (event.type !== 'conflict' || lasts(`${event.member.name} ${event.other.address}`)) listener(event)
      }),
  }
}
