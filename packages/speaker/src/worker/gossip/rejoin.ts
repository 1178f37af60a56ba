/**
 * Joins the other speakers: all of them when this one starts or its cable is back, and every few seconds the listed ones that are no
 * members. MetalLB tries every minute, and both sides answer until then.
 */
import type { Clock } from '@clarion/program'
import { isOtherKey, type Memberlist } from 'memberlist-ts'

const EVERY_MS = 5_000
/** Addresses tried at once; the others wait for the next time. */
const MAX_AT_ONCE = 32
/** After the first answer of a member, the longest wait for one that counts this speaker as alive. */
const REFUTED_MS = 150
/** An unreachable host is tried again after this: a kernel needs a moment for its routes and neighbours after a cut. */
const RETRY_MS = 100

interface RejoinOptions {
  readonly node: string
  readonly clock: Clock
  readonly random: () => number
  readonly memberlist: () => Memberlist | undefined
  readonly peers: () => readonly string[]
  /** Addresses of speakers that answer with a gossip key which this one does not have. On change. */
  readonly onOtherKey: (addresses: readonly string[]) => void
  /** This speaker waits longer for the peers at these addresses. */
  readonly onGrace: (addresses: readonly string[]) => void
}

export interface Rejoin {
  start(): void
  stop(): void
  /** Looks for missing members at once: they may be reachable again. */
  soon(): void
  /**
   * Exchanges states with every peer. Resolves as soon as one of them counts this speaker as alive: from that moment on the former owners
   * let go, and only this speaker can answer. A dead node is not waited for. Exchanges may take `limitMs`, and continue after `waitMs`
   * without an answer, when this resolves. A peer that has accepted the connection by then may only be paused, and gets `graceMs` more.
   * It returns the number of peers that have answered.
   */
  now(limitMs: number, waitMs: number, graceMs?: number): Promise<number>
  /** A speaker with another gossip key exists, and is not known as a member through others either. */
  hasStrangers(): boolean
}

/** The end of an exchange with one address. refused: a host exists, and no speaker listens on it. */
type Outcome = 'joined' | 'refused' | 'other-key' | 'silent'

export function createRejoin({ node, clock, random, memberlist, peers, onOtherKey, onGrace }: RejoinOptions): Rejoin {
  let cancel = () => {}
  let stopped = false
  let isLooking = false
  const otherKey = new Set<string>()
  /** The kernels at these addresses have accepted a connection, and their speakers have not answered yet. */
  const connected = new Set<string>()

  const joinOne = async (address: string, limit: AbortSignal): Promise<Outcome> => {
    const gossip = memberlist()
    if (gossip === undefined) return 'silent'
    const outcome = await gossip
      .join([address], limit, () => connected.add(address))
      .then(
        (): Outcome => 'joined',
        (error): Outcome => (isOtherKey(error) ? 'other-key' : String(error).includes('ECONNREFUSED') ? 'refused' : 'silent'),
      )
    connected.delete(address)
    setOtherKey(address, outcome === 'other-key')
    return outcome
  }

  const setOtherKey = (address: string, has: boolean) => {
    if (has === otherKey.has(address)) return
    if (has) otherKey.add(address)
    else otherKey.delete(address)
    onOtherKey([...otherKey].sort())
  }

  /** Runs it with a signal that is aborted after the time. */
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

  /** Peers that are no members, or members only through others. */
  const missing = (): readonly string[] => {
    const there = memberAddresses()
    return peers().filter((address) => !there.has(address) || otherKey.has(address))
  }

  const self = () =>
    memberlist()
      ?.members()
      .find(({ name }) => name === node)
  const incarnation = () => self()?.incarnation

  const pick = (addresses: readonly string[]): readonly string[] => {
    if (addresses.length <= MAX_AT_ONCE) return addresses
    const start = Math.floor(random() * addresses.length)
    return Array.from({ length: MAX_AT_ONCE }, (_, i) => addresses[(start + i) % addresses.length] ?? '')
  }

  const joinMissing = async () => {
    cancel()
    cancel = () => {}
    isLooking = true
    for (const address of otherKey) if (!peers().includes(address)) setOtherKey(address, false)
    await within(EVERY_MS / 2, (limit) => Promise.all(pick(missing()).map((address) => joinOne(address, limit))))
    isLooking = false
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
      if (!isLooking && !stopped) void joinMissing()
    },
    hasStrangers() {
      if (otherKey.size === 0) return false // asked for each address that is taken
      const there = memberAddresses()
      return [...otherKey].some((address) => !there.has(address))
    },
    async now(limitMs, waitMs, graceMs) {
      const known = Promise.withResolvers<void>()
      const own = self()?.address // another node may have had it, and be listed there still
      const addresses = pick(peers().filter((address) => address !== own))
      let answered = 0
      /**
       * A member that counts us as dead learns only from a second exchange that we are alive: the first one informs us, and raises our
       * incarnation.
       */
      const greet = async (address: string, limit: AbortSignal) => {
        let said = incarnation()
        let outcome = await joinOne(address, limit)
        while (outcome === 'silent' && !limit.aborted && !stopped) {
          await new Promise<void>((resolve) => clock.after(RETRY_MS, resolve))
          said = incarnation()
          outcome = await joinOne(address, limit)
        }
        if (outcome !== 'joined') return
        if (answered++ === 0) clock.after(REFUTED_MS, known.resolve)
        if (incarnation() !== said) await joinOne(address, limit)
        known.resolve()
      }
      const all = within(limitMs, (limit) => Promise.all(addresses.map((address) => greet(address, limit))))
      let cancelWait = clock.after(waitMs, () => {
        if (graceMs === undefined || connected.size === 0 || answered > 0) return known.resolve()
        onGrace([...connected])
        cancelWait = clock.after(graceMs, known.resolve)
      })
      await Promise.race([known.promise, all])
      cancelWait()
      return answered
    },
  }
}
