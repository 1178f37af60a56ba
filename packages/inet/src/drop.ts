/**
 * A decoder returns this for a packet that it rejects. The reason is a kebab-case word, used alike in logs, metrics and tests.
 */
export interface Drop<W extends string = string> {
  readonly drop: W
}

export function drop<const W extends string>(reason: W): Drop<W> {
  return { drop: reason }
}

/** Distinguishes a Drop from a decoded value. The narrowed type keeps the decoder's possible reasons. */
export function isDrop<T>(value: T): value is Extract<T, Drop> {
  return typeof value === 'object' && value !== null && 'drop' in value
}
