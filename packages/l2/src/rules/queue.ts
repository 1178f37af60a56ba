/** A first-in, first-out queue whose operations take amortized constant time at any length. */
export interface Queue<T> {
  push(item: T): void
  peek(): T | undefined
  /** Removes the item that `peek` returns. */
  skip(): void
}

export function createQueue<T>(): Queue<T> {
  let items: (T | undefined)[] = []
  let head = 0
  return {
    push(item) {
      items.push(item)
    },
    peek: () => items[head],
    skip() {
      items[head++] = undefined
      // The array is copied only once half of it is used up, which keeps the average cost constant.
      if (head * 2 < items.length) return
      items = items.slice(head)
      head = 0
    },
  }
}
