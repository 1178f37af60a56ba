/**
 * The body of a NOTIFICATION, RFC 4271 §4.5.
 *
 *     0      1         2
 *     | code | subcode | data … |
 */
import { type Drop, u8, u32 } from '@clarion/inet'

export interface Notification {
  readonly type: 'notification'
  readonly code: number
  readonly subcode: number
  readonly data: Uint8Array
}

/** Codes and subcodes: RFC 4271 §6, 4486, 5492, 6608, 7313, 8538, 9234, 9384 and 9687. */
const ERRORS = {
  'message header error': [1, 0],
  'connection not synchronized': [1, 1],
  'bad message length': [1, 2],
  'bad message type': [1, 3],
  'OPEN message error': [2, 0],
  'unsupported version number': [2, 1],
  'bad peer AS': [2, 2],
  'bad BGP identifier': [2, 3],
  'unsupported optional parameter': [2, 4],
  'unacceptable hold time': [2, 6],
  'unsupported capability': [2, 7],
  'role mismatch': [2, 11],
  'UPDATE message error': [3, 0],
  'malformed attribute list': [3, 1],
  'invalid next hop': [3, 8],
  'malformed AS path': [3, 11],
  'hold timer expired': [4, 0],
  'state machine error': [5, 0],
  'unexpected message in OpenSent': [5, 1],
  'unexpected message in OpenConfirm': [5, 2],
  'unexpected message in Established': [5, 3],
  cease: [6, 0],
  'maximum number of prefixes reached': [6, 1],
  'administrative shutdown': [6, 2],
  'peer de-configured': [6, 3],
  'administrative reset': [6, 4],
  'connection rejected': [6, 5],
  'other configuration change': [6, 6],
  'connection collision resolution': [6, 7],
  'out of resources': [6, 8],
  'hard reset': [6, 9],
  'BFD down': [6, 10],
  'invalid ROUTE-REFRESH length': [7, 1],
  'send hold timer expired': [8, 0],
} as const

export type ErrorName = keyof typeof ERRORS
const NAMES = new Map(Object.entries(ERRORS).map(([name, numbers]) => [numbers.join('/'), name as ErrorName]))
/** The limit of a shutdown message. RFC 9003 allows 255 bytes, but routers that follow RFC 8203 take no more than this. */
const MAX_TEXT_BYTES = 128

export function notification(name: ErrorName, data: ArrayLike<number> = []): Notification {
  const [code, subcode] = ERRORS[name]
  return { type: 'notification', code, subcode, data: Uint8Array.from(data) }
}

/** A Cease with an ASCII text for the router's operator (RFC 9003). */
export function shutdownNotification(text: string): Notification {
  const bytes = Array.from(text.slice(0, MAX_TEXT_BYTES), (character) => character.charCodeAt(0))
  return notification('administrative shutdown', [bytes.length, ...bytes])
}

/** A message after which the session cannot go on, and the NOTIFICATION that says so. */
export interface Faulty extends Drop<'bgp-faulty'> {
  readonly answer: Notification
}

export const faulty = (name: ErrorName, data?: ArrayLike<number>): Faulty => ({
  drop: 'bgp-faulty',
  answer: notification(name, data),
})

/** An unknown subcode has the name of its code. */
export const errorName = ({ code, subcode }: Notification): ErrorName | undefined =>
  NAMES.get(`${code}/${subcode}`) ?? NAMES.get(`${code}/0`)

/** Words a NOTIFICATION for people, as in `6/2 administrative shutdown: "rack 7 is moved"`. */
export function describeNotification(message: Notification): string {
  const { code, subcode, data } = message
  const name = errorName(message)
  const words = `${code}/${subcode} ${name ?? 'unknown error'}`
  if (name === 'maximum number of prefixes reached' && data.length >= 7) return `${words}: the limit is ${u32(data, 3)}`
  const hasText = (name === 'administrative shutdown' || name === 'administrative reset') && u8(data, 0) > 0
  return hasText ? `${words}: "${printable(data.subarray(1, 1 + u8(data, 0)))}"` : words
}

/** The router's text reaches logs and terminals, so only printable ASCII passes. */
const printable = (b: Uint8Array): string => String.fromCharCode(...b).replaceAll(/[^ -~]+/g, '?')
