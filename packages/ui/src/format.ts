/** Names, numbers and times as the page writes them. */

/** Escapes invisible and direction-changing characters as \uXXXX, so that one name cannot pose as another. */
export const escapeInvisible = (text: string): string =>
  text.replace(/[\p{Cc}\p{Cf}]/gu, (char) => `\\u${char.codePointAt(0)?.toString(16).padStart(4, '0')}`)

/** Adds thousands separators. A huge count, such as the size of an IPv6 pool, is not spelled out. */
export const formatCount = (count: number): string => (count < 1e12 ? count.toLocaleString('en') : 'over a trillion')

export const countOf = (count: number, singular: string, plural = `${singular}s`): string =>
  `${formatCount(count)} ${count === 1 ? singular : plural}`

/** Uses seconds below a minute, minutes below two hours, hours below two days, and then days. */
export function formatAge(ms: number): string {
  const seconds = Math.max(1, Math.floor(ms / 1_000))
  if (seconds < 60) return `${seconds} s`
  if (seconds < 7_200) return `${Math.floor(seconds / 60)} min`
  return seconds < 172_800 ? `${Math.floor(seconds / 3_600)} h` : `${Math.floor(seconds / 86_400)} days`
}

/** Formats a local time as `14:05:09` if it is today, and otherwise as `3 Jan 14:05`. */
export function formatTime(at: string): string {
  const date = new Date(at)
  const time = date.toLocaleTimeString('en-GB')
  if (date.toDateString() === new Date().toDateString()) return time
  return `${date.toLocaleDateString('en-GB', { day: 'numeric', month: 'short' })} ${time.slice(0, 5)}`
}

const UTC_TIME = /\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z/g

/** Prepares a sentence that the commands share. Its times are in UTC, and the page shows all times in the reader's time zone. */
export const formatSentence = (text: string): string =>
  escapeInvisible(text).replace(UTC_TIME, (time) => (Number.isNaN(Date.parse(time)) ? time : formatTime(time)))

/** Says that a request of the page has failed. */
export const NO_ANSWER = 'clarion ui does not answer. The page keeps trying.'
