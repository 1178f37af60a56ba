/**
 * Joins the other speakers' gossip. Peers are dialled when this speaker starts or its carrier returns, and peers that are not members
 * are dialled every few seconds. MetalLB retries only every minute, and until then both sides of a healed partition answer.
 *
 * A peer is an address at which a speaker may run, from its pod or `--join`. A member is a speaker that gossip counts as alive. To dial or
 * join a peer is to exchange member lists with it over TCP. lifecycle.ts calls this file.
 */
import { type Clock, pause } from '@clarion/program/clock'
import { isOtherKey, type Memberlist } from 'memberlist-ts'

/** The mean pause between two rounds of dials. Each pause is a random 0.5 to 1.5 times this. */
const EVERY_MS = 5_000
/** At most this many addresses are dialled in one round. The others wait for a later round. */
const MAX_AT_ONCE = 32
/** After the first answer of a peer, `now` waits at most this long for a peer that counts this speaker as alive. */
const REFUTED_MS = 150
/** The delay before an unreachable host is dialled again. After a link returns, the kernel needs a moment for its routes and neighbours. */
const RETRY_MS = 100

interface RejoinOptions {
  readonly node: string
  readonly clock: Clock
  readonly random: () => number
  readonly memberlist: () => Memberlist | undefined
  readonly peers: () => readonly string[]
  /** Called with the addresses of the speakers whose gossip key this speaker lacks, whenever that list changes. */
  readonly onOtherKey: (addresses: readonly string[]) => void
  /** Called when `now` extends its wait for these peers, which have accepted the connection but not answered. */
  readonly onGrace: (addresses: readonly string[]) => void
}

export interface Rejoin {
  start(): void
  stop(): void
  /** Dials the missing members now instead of at the next round, because they may be reachable again. */
  soon(): void
  /**
   * Exchanges member lists with up to MAX_AT_ONCE peers, and resolves with the number that have answered. It resolves as soon as one peer
   * counts this speaker as alive, because from then on other nodes may give up addresses in favour of this speaker, which must then answer.
   *
   * It does not wait for dead nodes: without an answer it resolves after `waitMs`, while the exchanges continue for up to `limitMs`. A peer
   * that has accepted the connection by then may only be paused, and gets `graceMs` more.
   */
  now(limitMs: number, waitMs: number, graceMs?: number): Promise<number>
  /** Whether some speaker uses another gossip key, and is not known as a member through other speakers either. */
  hasStrangers(): boolean
}

/** The result of an exchange with one address. `refused` means that the host exists, but no speaker listens on it. */
type Outcome = 'joined' | 'refused' | 'other-key' | 'silent'

function classifyFailure(error: unknown): Outcome {
  if (isOtherKey(error)) return 'other-key'
  return String(error).includes('ECONNREFUSED') ? 'refused' : 'silent'
}

export function createRejoin({ node, clock, random, memberlist, peers, onOtherKey, onGrace }: RejoinOptions): Rejoin {
  let cancel = () => {}
  let stopped = false
  let isJoiningMissing = false
  // The addresses whose last exchange failed because the speaker there uses another key.
  const otherKey = new Set<string>()
  /** The kernels at these addresses have accepted a connection, and their speakers have not answered yet. */
  const connected = new Set<string>()

  const joinOne = async (address: string, limit: AbortSignal): Promise<Outcome> => {
    const gossip = memberlist()
    if (gossip === undefined) return 'silent'
    const outcome = await gossip
      .join([address], limit, () => connected.add(address))
      .then((): Outcome => 'joined', classifyFailure)
    connected.delete(address)
    setOtherKey(address, outcome === 'other-key')
    return outcome
  }

  const setOtherKey = (address: string, hasOtherKey: boolean) => {
    if (hasOtherKey === otherKey.has(address)) return
    if (hasOtherKey) otherKey.add(address)
    else otherKey.delete(address)
    onOtherKey([...otherKey].sort())
  }

  /** Calls `run` with a signal that is aborted after `limitMs`. */
  const within = async <T>(limitMs: number, run: (limit: AbortSignal) => Promise<T>): Promise<T> => {
    const limit = new AbortController()
    const cancelLimit = clock.after(limitMs, () => limit.abort())
    return run(limit.signal).finally(cancelLimit)
  }

  const memberAddresses = () =>
    new Set(
      memberlist()
        ?.members()
        .map(({ address }) => address),
    )

  /** Returns the peers that are not members, or that use another key and so are members only through other speakers. */
  const missing = (): readonly string[] => {
    const members = memberAddresses()
    return peers().filter((address) => !members.has(address) || otherKey.has(address))
  }

  const ownMember = () =>
    memberlist()
      ?.members()
      .find(({ name }) => name === node)
  const incarnation = () => ownMember()?.incarnation

  /** Returns at most MAX_AT_ONCE of the addresses, beginning at a random place. */
  const limitRound = (addresses: readonly string[]): readonly string[] => {
    if (addresses.length <= MAX_AT_ONCE) return addresses
    const start = Math.floor(random() * addresses.length)
    return Array.from({ length: MAX_AT_ONCE }, (_, i) => addresses[(start + i) % addresses.length] ?? '')
  }

  const joinMissing = async () => {
    cancel()
    cancel = () => {}
    isJoiningMissing = true
    for (const address of otherKey) if (!peers().includes(address)) setOtherKey(address, false)
    await within(EVERY_MS / 2, (limit) => Promise.all(limitRound(missing()).map((address) => joinOne(address, limit))))
    isJoiningMissing = false
    schedule()
  }

  const schedule = () => {
    if (!stopped) cancel = clock.after(EVERY_MS * (0.5 + random()), () => void joinMissing())
  }

  return {
    start: schedule,
    stop() {
      stopped = true
      cancel()
    },
    soon() {
      if (!isJoiningMissing && !stopped) void joinMissing()
    },
    hasStrangers() {
      if (otherKey.size === 0) return false // This shortcut matters, because the function runs for every address that is taken.
      const members = memberAddresses()
      return [...otherKey].some((address) => !members.has(address))
    },
    async now(limitMs, waitMs, graceMs) {
      const isKnownAlive = Promise.withResolvers<void>()
      // Our own address is skipped. The list may still have it for another node that had it before.
      const own = ownMember()?.address
      const addresses = limitRound(peers().filter((address) => address !== own))
      let answered = 0
      /**
       * Dials one peer, and again for as long as its host is silent. A peer that counts this speaker as dead needs two exchanges: the first
       * tells us so, which raises our incarnation number, and the second tells the peer that we are alive.
       */
      const greet = async (address: string, limit: AbortSignal) => {
        let incarnationBefore = incarnation()
        let outcome = await joinOne(address, limit)
        while (outcome === 'silent' && !limit.aborted && !stopped) {
          await pause(RETRY_MS, clock)
          incarnationBefore = incarnation()
          outcome = await joinOne(address, limit)
        }
        if (outcome !== 'joined') return
        answered++
        if (answered === 1) clock.after(REFUTED_MS, isKnownAlive.resolve)
        if (incarnation() !== incarnationBefore) await joinOne(address, limit)
        isKnownAlive.resolve()
      }
      const all = within(limitMs, (limit) => Promise.all(addresses.map((address) => greet(address, limit))))
      let cancelWait = clock.after(waitMs, () => {
        const mayBePaused = connected.size > 0 && answered === 0
        if (graceMs === undefined || !mayBePaused) return isKnownAlive.resolve()
        onGrace([...connected])
        cancelWait = clock.after(graceMs, isKnownAlive.resolve)
      })
      await Promise.race([isKnownAlive.promise, all])
      cancelWait()
      return answered
    },
  }
}
