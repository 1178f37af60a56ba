const MILLISECONDS = { ns: 1e-6, us: 1e-3, µs: 1e-3, μs: 1e-3, ms: 1, s: 1_000, m: 60_000, h: 3_600_000 } // Unicode has two signs for micro
// The signs for micro are escaped, because one character beyond Latin-1 in a regular expression makes V8 store the whole bundle with two
// bytes for each character.
const PART = /(\d+\.?\d*|\.\d+)(ns|us|\u00b5s|\u03bcs|ms|s|m|h)/g
const WHOLE = new RegExp(`^[-+]?(?:${PART.source})+$`)
const LONGEST = 2 ** 63 / 1e6 // Go counts nanoseconds in 63 bits

/** Parses a duration such as `1m30s` into milliseconds, as Go's time.ParseDuration does. Returns undefined for an invalid text. */
export function parseDuration(text: string): number | undefined {
  if (/^[-+]?0$/.test(text)) return 0
  if (!WHOLE.test(text)) return undefined
  let sum = 0
  for (const [, number = '', unit = ''] of text.matchAll(PART)) sum += Number(number) * unitOf(unit)
  if (sum >= LONGEST) return undefined
  return text.startsWith('-') ? -sum : sum
}

function unitOf(unit: string): number {
  return Object.entries(MILLISECONDS).find(([name]) => name === unit)?.[1] ?? 0
}
