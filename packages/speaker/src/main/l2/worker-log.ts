import { SLOW_REMEDIES, type SlowInterface } from '@clarion/core'
import { createLimit, deduplicatingLog } from '@clarion/program'
import type { FromWorker, UnheardMember } from '../../protocol.ts'
import type { AnnouncerOptions } from '../announcer.ts'

type WorkerLogOptions = Pick<AnnouncerOptions, 'clock' | 'log' | 'metrics'>

/** Returns a function that turns the worker's messages into log lines and metrics. */
export function createWorkerLog({ clock, log, metrics }: WorkerLogOptions): (message: FromWorker) => void {
  // This log does not repeat a line for as long as its fault lasts.
  const lasting = deduplicatingLog(log, clock)
  const linkLines = createLimit(LINK_LINES, 1 / 60)
  let lastUnheard = ''
  let lastSlow = ''
  let lastLinks: string | undefined

  /** Logs the interfaces, but only if the announcing ones have changed, because pods add and remove interfaces all the time. */
  const logLinks = ({ counting, ignored }: Extract<FromWorker, { type: 'links' }>) => {
    const announcing = counting.map(({ name, carrier }) => `${name}${carrier ? '' : ' (no carrier)'}`)
    if (announcing.join() === lastLinks || linkLines('links', clock.now()) === undefined) return
    lastLinks = announcing.join()
    const why = Map.groupBy(ignored, (link) => link.why)
    log.info('links', {
      counting: abbreviate(announcing),
      ignored: Object.fromEntries(Array.from(why, ([word, group]) => [word, abbreviate(group.map(({ name }) => name))])),
    })
  }

  const reportSlow = (slow: readonly SlowInterface[]) => {
    const text = slow.map((link) => `${link.interface} ${link.intervalMs}`).join()
    if (text === lastSlow || linkLines('slow', clock.now()) === undefined) return
    lastSlow = text
    if (slow.length === 0) log.info('all heartbeats follow the profile', { op: 'heartbeats' })
    for (const [reason, group] of Map.groupBy(slow, ({ why }) => why)) {
      const interfaces = abbreviate(group.map((link) => `${link.interface} every ${link.intervalMs} ms`))
      log.warn('a longer interval slows down failover', { op: 'heartbeats', reason, interfaces, remedy: SLOW_REMEDIES[reason] })
    }
  }

  const reportUnheard = (unheard: readonly UnheardMember[]) => {
    const members = abbreviate(unheard.map((member) => `${member.node} on ${member.interface}`))
    if (members.join() === lastUnheard) return
    lastUnheard = members.join()
    if (members.length === 0) log.info('no living member is unheard', { op: 'heartbeats' })
    else log.warn('living members not heard', { op: 'heartbeats', reason: 'HeartbeatsNotHeard', members, remedy: UNHEARD_REMEDY })
  }

  return (message) => {
    switch (message.type) {
      case 'links':
        logLinks(message)
        return
      case 'joined':
        metrics.members(message.members.length)
        log.info('joined', { op: 'memberDiscovery', members: abbreviate(message.members), contacted: message.contacted })
        return
      case 'member':
        metrics.members(message.members.length)
        log.info(MEMBER_MESSAGE[message.change], {
          op: 'memberDiscovery',
          member: message.name,
          reason: message.change,
          members: abbreviate(message.members),
        })
        return
      case 'verdict':
        metrics.verdict(message.verdict, message.silentMs)
        log[message.verdict === 'paused' ? 'warn' : 'info'](VERDICT_MESSAGE[message.verdict], {
          op: 'heartbeats',
          verdict: message.verdict,
          member: message.node,
          interface: message.link,
          silentMs: Math.round(message.silentMs),
        })
        return
      case 'other-key':
        if (message.addresses.length === 0) log.info('no speaker has another gossip key', { op: 'memberDiscovery' })
        else log.error('speakers with another gossip key', { op: 'memberDiscovery', addresses: message.addresses })
        return
      case 'former-key':
        if (message.addresses.length === 0) log.info('no speaker uses a former gossip key', { op: 'memberDiscovery' })
        else log.warn('speakers use a former gossip key', { op: 'memberDiscovery', addresses: message.addresses })
        return
      case 'foreign':
        metrics.foreign()
        lasting.warn('another node claims our address', { ip: message.address, mac: message.mac, interface: message.link })
        return
      case 'announcement-ignored': {
        const { address: ip, linkOwner, mac, link, times } = message
        lasting.warn('announcement ignored', { ip, holder: linkOwner, mac, interface: link, times })
        return
      }
      case 'counters':
        metrics.take(message.counters)
        reportUnheard(message.counters.unheard ?? [])
        reportSlow(message.counters.slowInterfaces ?? [])
        return
      case 'fault':
        lasting.error(message.fault, message.fields)
        return
      case 'log':
        lasting[message.level](message.msg, message.fields)
    }
  }
}

/**
 * This many lines about interfaces are logged at once, and then one a minute. Some CNIs' devices look like LAN interfaces, and change
 * often.
 */
const LINK_LINES = 10
const MAX_NAMES = 16

function abbreviate(names: readonly string[]): readonly string[] {
  return names.length <= MAX_NAMES ? names : [...names.slice(0, MAX_NAMES), `and ${names.length - MAX_NAMES} more`]
}

const UNHEARD_REMEDY =
  'check their cables, and let the switch pass EtherType 0x88B5 between the nodes. Behind isolated ports each node answers: set --fast-failure-detection=false there'

const MEMBER_MESSAGE = { join: 'member joined', leave: 'member left', lost: 'member left', update: 'member updated' } as const

const VERDICT_MESSAGE = {
  lost: 'heartbeats of a node lost',
  back: 'heartbeats of a node are back',
  paused: 'a node has paused; --failover-profile=steady tolerates longer pauses',
} as const
