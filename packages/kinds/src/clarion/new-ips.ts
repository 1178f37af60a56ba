/**
 * Stores what the controller and the speakers tell each other about a new IP (core, new-ips.ts). It uses only annotations and conditions,
 * which no CRD of MetalLB or of an earlier release prunes.
 */
import { claimName, type Decline, MAX_DECLINED, type NewIpMark } from '@clarion/core'
import { type Ip, parseIp, parseMac } from '@clarion/inet'
import * as z from 'zod'
import { type condition, timestamp } from '../fields.ts'
import { type PlainObject, toMetaTime } from '../plain.ts'
import { readBackup } from './backup.ts'

/** The annotation of a Service that marks its IPs as new. */
export const NEW_IPS = 'status.clarion.dev/new-ips'
/** The annotation of an AddressClaim in cooldown, with the MAC of the machine that has its IP. */
export const DECLINED_TO = 'status.clarion.dev/declined-to'

const parsedBy = <T>(parse: (text: string) => T | undefined) =>
  z.string().transform((text, context) => {
    const value = parse(text)
    if (value === undefined) context.addIssue({ code: 'custom', message: 'cannot be parsed' })
    return value ?? z.NEVER
  })

/** `uid` exposes a mark that a backup or an exported manifest has copied to another Service. */
const markSchema = z.object({
  uid: z.string(),
  ips: z.array(parsedBy(parseIp)).max(2),
  at: timestamp,
  // The last step of a dual-stack Service can decline two IPs.
  declined: z
    .array(z.object({ ip: parsedBy(parseIp), mac: parsedBy(parseMac) }))
    .max(MAX_DECLINED + 1)
    .default([]),
})
const compiledMarkSchema = z.compile(markSchema)

export function readNewIps(text: string | undefined, serviceUid: string | undefined): NewIpMark | undefined {
  const mark = readBackup(text, compiledMarkSchema)
  return mark !== undefined && mark.uid === serviceUid ? { ips: mark.ips, at: mark.at, declined: mark.declined } : undefined
}

/** Returns the annotation for a Service's patch. Null removes the mark, and undefined leaves it as it is. */
export function newIpsAnnotation(mark: NewIpMark | null | undefined, uid: string): PlainObject {
  if (mark === undefined) return {}
  if (mark === null) return { [NEW_IPS]: null }
  const { ips, at, declined } = mark
  return { [NEW_IPS]: JSON.stringify({ uid, ips, at: toMetaTime(at), ...(declined.length > 0 && { declined }) }) }
}

/** A speaker has one condition for each IP that it declines. The type ends with the name of the IP's claim, and the reason lists the MACs. */
const DECLINED_PREFIX = 'declined.clarion.dev/'
const ANSWERED_BY = 'AnsweredBy:'

export function declineConditions(declines: ReadonlyMap<Ip, Decline> = new Map()): readonly PlainObject[] {
  return Array.from(declines, ([ip, { macs, at }]) => ({
    type: DECLINED_PREFIX + claimName(ip),
    status: 'True',
    reason: ANSWERED_BY + macs.join(),
    message: `another machine answers for the new IP ${ip}, so the controller chooses another`,
    lastTransitionTime: toMetaTime(at),
  }))
}

export function readDeclines(conditions: readonly z.output<typeof condition>[]): ReadonlyMap<Ip, Decline> {
  const declines = new Map<Ip, Decline>()
  for (const { type, status, reason, lastTransitionTime: at } of conditions) {
    if (!type.startsWith(DECLINED_PREFIX) || status !== 'True' || !reason.startsWith(ANSWERED_BY)) continue
    const ip = ipOfClaimName(type.slice(DECLINED_PREFIX.length))
    const macs = reason
      .slice(ANSWERED_BY.length)
      .split(',')
      .flatMap((text) => parseMac(text) ?? [])
    if (ip !== undefined && macs.length > 0) declines.set(ip, { macs, at })
  }
  return declines
}

/** The inverse of `claimName`. */
function ipOfClaimName(name: string): Ip | undefined {
  const digits = name.slice('v4-'.length)
  return parseIp(name.startsWith('v4-') ? digits.replaceAll('-', '.') : (digits.match(/.{4}/g) ?? []).join(':'))
}
