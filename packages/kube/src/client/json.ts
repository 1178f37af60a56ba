import type { Plain } from '@clarion/kinds'
import { type ApiFailure, noAnswer } from './failure.ts'

// JSON.parse source text access, which Node has since 21. TypeScript has it in es2026.json, which our tsconfig's "lib" omits.
declare global {
  interface JSON {
    rawJSON(text: string): object
    parse(text: string, reviver: (key: string, value: unknown, context: { readonly source?: string }) => unknown): unknown
  }
}

/** Like JSON.stringify, but writes a bigint as a number. An int64 can exceed 2^53, above which JavaScript's numbers are inexact. */
export function toJson(value: Plain): string {
  // The fast path has no replacer, which would run for each field. It throws at a bigint, which is rare.
  try {
    return JSON.stringify(value)
  } catch {
    return JSON.stringify(value, (_, part: unknown) => (typeof part === 'bigint' ? JSON.rawJSON(String(part)) : part))
  }
}

/**
 * Matches a JSON number of sixteen or more digits, which may exceed 2^53. The lookbehind requires the start of a value, so an
 * image digest (`sha256:1234…`) does not match. V8 searches four times as fast if the digits come first and are spelled out.
 */
const LONG_NUMBER = /\d\d\d\d\d\d\d\d\d{8}(?<=(?:^|[[,]|"\s*:)\s*-?\d{16})/

/** Reads JSON; whole numbers that do not fit into a number become bigint. Throws SyntaxError. */
export function fromJson(text: string): unknown {
  if (!LONG_NUMBER.test(text)) return JSON.parse(text) // a reviver costs ten times as much and is rarely needed
  return JSON.parse(text, (_, value, { source = '' }) => {
    const isLargeInteger = typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(source)
    return isLargeInteger ? BigInt(source) : value
  })
}

export function parseAnswer(text: string): { readonly ok: true; readonly body: unknown } | ApiFailure {
  try {
    return { ok: true, body: fromJson(text) }
  } catch {
    return noAnswer('NotAnswered', 'the answer is not JSON')
  }
}
