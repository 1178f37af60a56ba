import { familyOf, type Ip, ipToInt } from '@clarion/inet'

/**
 * A binary search: returns the index of the first item for which `isBefore` is false, or the length of the list if there is none. The items
 * for which it is true must all come first.
 */
export function firstPlace<T>(sorted: readonly T[], isBefore: (item: T) => boolean): number {
  let low = 0
  let high = sorted.length
  while (low < high) {
    const middle = (low + high) >>> 1
    const item = sorted[middle]
    if (item !== undefined && isBefore(item)) low = middle + 1
    else high = middle
  }
  return low
}

/** Returns the index at which `item` stands in a sorted list, or must be inserted. */
export function placeIn<T>(sorted: readonly T[], item: T, compare: (a: T, b: T) => number): number {
  // `item` never counts as before itself, whatever `compare` returns for equal items.
  return firstPlace(sorted, (other) => other !== item && compare(other, item) < 0)
}

/** Sorts IPv4 before IPv6, then by number. It never returns 0, not even for equal addresses. */
export function compareIps(a: Ip, b: Ip): number {
  const family = familyOf(a)
  if (family !== familyOf(b)) return family === 'ipv4' ? -1 : 1
  return ipToInt(a) < ipToInt(b) ? -1 : 1
}
