import type { Exchanges } from './exchanges.ts'
import { parseJoinAddress, resolve } from './join-address.ts'
import type { SocketAddress } from './transport.ts'

export interface JoinRules {
  readonly defaultPort: number
  readonly requireNodeNames: boolean
  readonly failed: (address: string, reason: string) => void
  readonly onConnected: (() => void) | undefined
}

/** A peer that is still to be joined: the caller's text, and one of its addresses once the host is resolved. */
interface JoinTarget {
  readonly text: string
  readonly to?: SocketAddress
}

/**
 * Does a push/pull with every address of every host, one after the other. The steps are chained by callbacks and not by `await`,
 * so that a virtual clock can run them synchronously.
 * @returns the number of successful exchanges. Rejects with AggregateError if all failed, and with the signal's reason on abort.
 */
export function join(exchanges: Exchanges, texts: readonly string[], rules: JoinRules, signal?: AbortSignal): Promise<number> {
  return new Promise((done, reject) => {
    const targets: JoinTarget[] = texts.map((text) => ({ text }))
    const errors: Error[] = []
    let merged = 0
    let cancel = () => {}
    const onAbort = () => {
      targets.length = 0
      reject(signal?.reason)
      cancel() // This leads to `finish`, which cannot change the rejected promise.
    }
    const fail = (text: string, reason: string) => {
      errors.push(new Error(`${text}: ${reason}`))
      rules.failed(text, reason)
    }
    const joinNext = () => {
      const target = targets.shift()
      if (target === undefined) finish()
      else if (target.to === undefined) lookUp(target.text)
      else {
        const onEnd = (reason: string | undefined): void => {
          if (reason === undefined) merged++
          else fail(target.text, reason)
          joinNext()
        }
        cancel = exchanges.pushPull(target.to, true, onEnd, rules.onConnected)
      }
    }
    const lookUp = (text: string) => {
      const address = parseJoinAddress(text, rules.defaultPort)
      if (address === undefined || (rules.requireNodeNames && address.name === '')) {
        fail(text, address === undefined ? 'not of the form [name/]host[:port]' : 'a node name is required')
        joinNext()
        return
      }
      resolve(address, (addresses) => {
        if (addresses.length === 0) fail(text, 'no such host')
        if (signal?.aborted !== true) targets.unshift(...addresses.map((to) => ({ text, to })))
        joinNext()
      })
    }
    const finish = () => {
      signal?.removeEventListener('abort', onAbort)
      if (merged > 0 || texts.length === 0) done(merged)
      else reject(new AggregateError(errors, `joined nobody: ${errors.map(({ message }) => message).join('; ')}`))
    }
    signal?.addEventListener('abort', onAbort, { once: true })
    if (signal?.aborted === true) onAbort()
    joinNext()
  })
}
