/** The log lines that the demo waits for. If you change one of these messages in a program, change it here too. */
import type { LogLine } from '../machine/log-lines.ts'
import type { ProgramLog } from './stage.ts'

type Wanted = (line: LogLine) => boolean

const hasMessage =
  (...messages: readonly string[]) =>
  ({ fields }: LogLine) =>
    messages.some((msg) => msg === fields.msg)

const texts = (value: unknown): readonly string[] => (Array.isArray(value) ? value.filter((v) => typeof v === 'string') : [])

const allOf =
  (...all: readonly Wanted[]): Wanted =>
  (line) =>
    all.every((wanted) => wanted(line))

/** The timeout for steps that normally take less than a second. */
const LOG_TIMEOUT_MS = 15_000

/** Waits until the controller has loaded its configuration, and returns the names of the pools. */
export async function waitForPools(controller: ProgramLog): Promise<readonly string[]> {
  const line = await controller.waitFor(hasMessage('config loaded'), {
    what: 'its configuration to be loaded',
    within: LOG_TIMEOUT_MS,
  })
  return texts(line.fields.pools)
}

/** Waits until the controller has assigned a Service's IPs. `others` has those after the first. */
export async function waitForAllocation(
  controller: ProgramLog,
  service: string,
): Promise<{ readonly ip: string; readonly others: readonly string[]; readonly pool: string }> {
  const isAllocation = allOf(hasMessage('ip allocated'), ({ fields }) => fields.service === service)
  const { fields } = await controller.waitFor(isAllocation, { what: `an address for ${service}`, within: LOG_TIMEOUT_MS })
  const [ip, ...others] = texts(fields.ips)
  if (ip === undefined) throw new Error(`“ip allocated” names no address for ${service}`)
  return { ip, others, pool: String(fields.pool) }
}

/** Resolves when the speaker has this many members. */
export const waitForMembers = (speaker: ProgramLog, members: number): Promise<LogLine> =>
  speaker.waitFor(
    allOf(hasMessage('joined', 'member joined'), ({ fields }) => texts(fields.members).length === members),
    {
      what: `a ring of ${members}`,
      within: LOG_TIMEOUT_MS,
    },
  )

export interface AnnouncedLine {
  /** The time of the line, in milliseconds since the epoch. */
  readonly at: number
  readonly because: string
  /** Why each other node does not answer, if the line says so. */
  readonly others: readonly { readonly node: string; readonly why: string }[]
}

/** Waits until the speaker logs that it announces the IP. `since` is a mark in its log. */
export async function waitForAnnouncement(speaker: ProgramLog, ip: string, since: number): Promise<AnnouncedLine> {
  const wanted = allOf(hasMessage('announcing', 'took over'), ({ fields }) => fields.ip === ip)
  const { at, fields } = await speaker.waitFor(wanted, { what: `it to announce ${ip}`, within: LOG_TIMEOUT_MS, since })
  const others = Array.isArray(fields.others) ? fields.others.filter(isOther) : []
  return { at, because: String(fields.because ?? ''), others }
}

/** Waits until the speaker logs a member as lost, and returns the time of that line. */
export async function waitForLoss(speaker: ProgramLog, member: string, since: number, within: number): Promise<number> {
  const wanted = ({ fields }: LogLine) => fields.verdict === 'lost' && fields.member === member
  return (await speaker.waitFor(wanted, { what: `it to miss ${member}`, within, since })).at
}

const isOther = (value: unknown): value is { node: string; why: string } =>
  typeof value === 'object' && value !== null && 'node' in value && 'why' in value
