/**
 * The multicast groups of a packet socket. Joining and leaving take the kernel's RTNL lock, so callers only say which groups they want,
 * and a thread of Node's pool makes the changes.
 *
 * Solicited-node groups are joined on IPv6 sockets, because the kernel reports only those memberships to switches (MLD). Such a socket
 * holds some hundred or thousand groups (net.core.optmem_max), so a link may need several.
 */
import type { Mac } from '@clarion/inet'
import type { Clock } from '@clarion/program/clock'
import { errnoOf } from './link-fault.ts'
import {
  IPV6_JOIN_GROUP,
  IPV6_LEAVE_GROUP,
  PACKET_ADD_MEMBERSHIP,
  PACKET_DROP_MEMBERSHIP,
  SOL_IPV6,
  SOL_PACKET,
} from './linux.ts'
import type { NativeSocket } from './native.ts'
import { packetMembership, solicitedNodeMembership } from './sockaddr.ts'

export type GroupSocket = Pick<NativeSocket, 'setOptionInBackground' | 'close'>

export interface MembershipsOptions {
  readonly linkIndex: number
  readonly clock: Clock
  readonly packetSocket: GroupSocket
  readonly openIpv6Socket: () => GroupSocket
  /** Reports each join, and the first refusal of a group with its errno. */
  readonly onJoined: (group: Mac, errno: string | undefined) => void
}

const RETRY_MS = 5_000
const SOCKET_FULL: ReadonlySet<string | undefined> = new Set(['ENOMEM', 'ENOBUFS'])

const isSolicitedNodeGroup = (group: Mac): boolean => group.startsWith('33:33:ff')

/** All changes of this thread are chained here, so that a held RTNL lock blocks only one of the four threads of Node's pool. */
let lastChange: Promise<void> = Promise.resolve()

export class Memberships {
  readonly #options: MembershipsOptions
  readonly #wanted = new Set<Mac>()
  readonly #joined = new Map<Mac, GroupSocket>()
  readonly #refused = new Set<Mac>()
  /** The kernel's state of these groups may differ from the wanted one. */
  readonly #dirty = new Set<Mac>()
  readonly #ipv6Sockets: GroupSocket[] = []
  #isApplying = false
  #cancelRetry: (() => void) | undefined

  constructor(options: MembershipsOptions) {
    this.#options = options
  }

  join(group: Mac): void {
    this.#wanted.add(group)
    this.#markDirty(group)
  }

  leave(group: Mac): void {
    this.#wanted.delete(group)
    this.#refused.delete(group)
    this.#markDirty(group)
  }

  close(): void {
    this.#cancelRetry?.()
    for (const groups of [this.#wanted, this.#joined, this.#dirty]) groups.clear()
    for (const socket of this.#ipv6Sockets.splice(0)) socket.close()
  }

  #markDirty(group: Mac): void {
    this.#dirty.add(group)
    if (!this.#isApplying) void this.#reconcileDirty()
  }

  async #reconcileDirty(): Promise<void> {
    this.#isApplying = true
    for (const group of this.#dirty) {
      this.#dirty.delete(group)
      lastChange = lastChange.then(() => (this.#wanted.has(group) ? this.#addGroup(group) : this.#dropGroup(group)))
      await lastChange
    }
    this.#isApplying = false
  }

  async #addGroup(group: Mac): Promise<void> {
    if (this.#joined.has(group)) return
    const joining = isSolicitedNodeGroup(group) ? this.#joinOnIpv6Socket(group) : this.#joinOn(this.#options.packetSocket, group)
    const errno = await joining.catch((error) => errnoOf(error) ?? String(error))
    if (!this.#wanted.has(group)) return
    const shouldReport = errno === undefined || !this.#refused.has(group)
    if (errno === undefined) this.#refused.delete(group)
    else this.#retryLater(group)
    if (shouldReport) this.#options.onJoined(group, errno)
  }

  async #dropGroup(group: Mac): Promise<void> {
    const socket = this.#joined.get(group)
    this.#joined.delete(group)
    // A membership that cannot be dropped only lets in frames that nobody needs.
    if (socket !== undefined) await this.#setMembership(socket, group, false).catch(() => {})
  }

  /**
   * Joins on the newest socket with room, or on a new one. Older sockets have room again after groups were left. Returns the
   * errno.
   */
  async #joinOnIpv6Socket(group: Mac): Promise<string | undefined> {
    for (const socket of this.#ipv6Sockets.toReversed()) {
      const errno = await this.#joinOn(socket, group)
      if (!SOCKET_FULL.has(errno) || !this.#wanted.has(group)) return errno
    }
    const socket = this.#options.openIpv6Socket()
    this.#ipv6Sockets.push(socket)
    const errno = await this.#joinOn(socket, group)
    if (errno !== undefined) this.#ipv6Sockets.pop()?.close()
    return errno
  }

  async #joinOn(socket: GroupSocket, group: Mac): Promise<string | undefined> {
    const errno = await this.#setMembership(socket, group, true)
    if (errno === undefined) this.#joined.set(group, socket)
    return errno
  }

  async #setMembership(socket: GroupSocket, group: Mac, isMember: boolean): Promise<string | undefined> {
    const { linkIndex } = this.#options
    if (isSolicitedNodeGroup(group)) {
      const option = isMember ? IPV6_JOIN_GROUP : IPV6_LEAVE_GROUP
      return socket.setOptionInBackground(SOL_IPV6, option, solicitedNodeMembership(linkIndex, group))
    }
    const option = isMember ? PACKET_ADD_MEMBERSHIP : PACKET_DROP_MEMBERSHIP
    return socket.setOptionInBackground(SOL_PACKET, option, packetMembership(linkIndex, group))
  }

  #retryLater(group: Mac): void {
    this.#refused.add(group)
    this.#cancelRetry ??= this.#options.clock.after(RETRY_MS, () => {
      this.#cancelRetry = undefined
      for (const refused of this.#refused) this.#markDirty(refused)
    })
  }
}
