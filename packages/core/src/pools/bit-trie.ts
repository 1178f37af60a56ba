/**
 * A set of the integers 0…size-1 that quickly finds the lowest one that is missing. Pools use it to find their lowest free address.
 *
 * It is a tree in which each node has 32 slots, and a mask of the slots that are full. So the path to the lowest gap takes one "count
 * trailing zeros" on each of at most ten levels. A slot has a child only while it is neither empty nor full, so memory grows with the
 * fragmentation, and never with the size.
 */

/** Ten levels of five bits each. Offsets of this size are still exact as JavaScript numbers. */
export const MAX_BITS = 50

/**
 * Returns a mask of the integers that are always in the set and cannot be deleted. Bit i stands for the integer `32 * leaf + i`. A mask
 * must not be all ones, because the search takes a slot without a child to have a gap.
 */
export type InitialMask = (leaf: number) => number

const FULL = -1 // 32 ones; masks are signed, so that they stay small integers in the engine

export class BitTrie {
  readonly #size: number
  readonly #initialMask: InitialMask
  readonly #root: Node

  constructor(size: number, initial: InitialMask = () => 0) {
    this.#size = size
    this.#initialMask = initial
    let unit = 32
    while (unit * 32 < size) unit *= 32
    this.#root = emptyNode(unit, 0)
  }

  /** The lowest integer not in the set, or undefined when all are. */
  lowestMissing(): number | undefined {
    let at = 0
    let node = this.#root
    for (;;) {
      const slot = lowestZero(node.full)
      if (slot === 32) return undefined // only if the size fills all 32 slots of the root
      at += slot * node.unit
      const child = childAt(node, slot)
      if (typeof child === 'object') node = child
      else return this.#within(at + lowestZero(child ?? this.#initialMask(at / 32)))
    }
  }

  add(value: number): void {
    this.#change(this.#root, value, value, true)
  }

  delete(value: number): void {
    this.#change(this.#root, value, value, false)
  }

  /** Adds all integers from `first` to `last` inclusive, in O(log size). */
  addRun(first: number, last: number): void {
    this.#fill(this.#root, 0, first, last)
  }

  #within(value: number): number | undefined {
    return value < this.#size ? value : undefined
  }

  /**
   * Adds `value` to the subtree of `node` if `present` is true, and else deletes it. `offset` is the value, counted from the start of that
   * node.
   */
  #change(node: Node, value: number, offset: number, present: boolean): void {
    const slot = Math.floor(offset / node.unit)
    const below = offset - slot * node.unit
    const wasFull = (node.full & (1 << slot)) !== 0
    if (node.unit === 32) {
      const initial = this.#initialMask((value - below) / 32)
      const child = wasFull ? FULL : childAt(node, slot)
      const before = typeof child === 'number' ? child : initial
      const after = present ? before | (1 << below) : before & (~(1 << below) | initial)
      setSlot(node, slot, after, after === FULL, after === initial)
    } else {
      const child = childAt(node, slot)
      const next = typeof child === 'object' ? child : emptyNode(node.unit / 32, wasFull ? FULL : 0)
      this.#change(next, value, below, present)
      setSlot(node, slot, next, next.full === FULL, next.full === 0 && next.partly === 0)
    }
  }

  /**
   * Adds a run to the subtree of `node`, which begins at the integer `base`. `first` and `last` count from there, and lie inside the
   * node.
   */
  #fill(node: Node, base: number, first: number, last: number): void {
    const { unit } = node
    for (let slot = Math.floor(first / unit); slot <= Math.floor(last / unit); slot++) {
      if ((node.full & (1 << slot)) !== 0) continue
      const from = Math.max(first - slot * unit, 0)
      const to = Math.min(last - slot * unit, unit - 1)
      const child = childAt(node, slot)
      if (from === 0 && to === unit - 1) setSlot(node, slot, FULL, true, false)
      else if (unit === 32) {
        const initial = this.#initialMask((base + slot * unit) / 32)
        const after = (typeof child === 'number' ? child : initial) | onesBetween(from, to)
        setSlot(node, slot, after, after === FULL, after === initial)
      } else {
        const next = typeof child === 'object' ? child : emptyNode(unit / 32, 0)
        this.#fill(next, base + slot * unit, from, to)
        setSlot(node, slot, next, next.full === FULL, next.full === 0 && next.partly === 0)
      }
    }
  }
}

/** A node of the tree. On the lowest level, where `unit` is 32, its children are masks of 32 integers instead of nodes. */
interface Node {
  /** How many integers one slot covers: 32 or a higher power of 32. */
  readonly unit: number
  /** One bit for each slot that is full. */
  full: number
  /** One bit for each slot that is partly filled. Only these slots have a child, and `children` lists them in order without gaps. */
  partly: number
  readonly children: (Node | number)[]
}

function emptyNode(unit: number, full: number): Node {
  return { unit, full, partly: 0, children: [] }
}

function childAt(node: Node, slot: number): Node | number | undefined {
  return node.partly & (1 << slot) ? node.children[childIndex(node, slot)] : undefined
}

/** Stores a child in its slot. A full or an empty child is dropped, because the node's masks describe it. */
function setSlot(node: Node, slot: number, child: Node | number, full: boolean, empty: boolean): void {
  const bit = 1 << slot
  const there = (node.partly & bit) !== 0
  if (full) node.full |= bit
  else node.full &= ~bit
  if (full || empty) {
    if (there) node.children.splice(childIndex(node, slot), 1)
    node.partly &= ~bit
  } else if (there) {
    node.children[childIndex(node, slot)] = child
  } else {
    node.children.splice(childIndex(node, slot), 0, child)
    node.partly |= bit
  }
}

/** Returns the index of a slot in `children`, which is the number of partly filled slots before it. */
function childIndex(node: Node, slot: number): number {
  return countOnes(node.partly & ((1 << slot) - 1))
}

/** Returns the position of the lowest zero bit, or 32 if there is none. */
function lowestZero(mask: number): number {
  const zeros = ~mask
  // `zeros & -zeros` keeps only the lowest set bit.
  return zeros === 0 ? 32 : 31 - Math.clz32(zeros & -zeros)
}

function onesBetween(from: number, to: number): number {
  return (FULL << from) & (FULL >>> (31 - to))
}

/** Counts the set bits, by summing them in groups of 2, 4 and 8 bits. */
function countOnes(mask: number): number {
  let bits = mask - ((mask >>> 1) & 0x55555555)
  bits = (bits & 0x33333333) + ((bits >>> 2) & 0x33333333)
  return Math.imul((bits + (bits >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24
}
