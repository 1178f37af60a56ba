import type { View } from '../view.ts'
import { RETRY_AFTER_MS } from './hooks.ts'

/** The server counts as unreachable after this long without an event, which means two missed pings. */
const SERVER_TIMEOUT_MS = 12_000

/** Why the page gets no data from the server, and what the user can do. */
export interface Interruption {
  readonly title: string
  readonly remedy: string
}

/** Gets the last view, if one has arrived. While there is an `interruption`, that view is old. */
type Show = (view: View | undefined, interruption?: Interruption) => void

/**
 * Subscribes to the server's events, and calls `show` after each change. It reconnects by itself, because an EventSource gives up for
 * good after an HTTP error, and never notices a silent server.
 */
export function followView(show: Show): void {
  let events: EventSource | undefined
  let view: View | undefined
  let timer: number | undefined

  function interrupt(title: string, remedy: string): void {
    clearTimeout(timer)
    events?.close()
    show(view, { title, remedy })
  }

  function onServerLost(): void {
    interrupt('clarion ui does not answer', 'Look at its terminal. The page keeps trying.')
    timer = setTimeout(reconnect, RETRY_AFTER_MS)
  }

  /** A new `clarion ui` on the same port has another secret, and answers 404. An EventSource does not show that status. */
  async function reconnect(): Promise<void> {
    const signal = AbortSignal.timeout(SERVER_TIMEOUT_MS)
    const answer = await fetch('events', { method: 'HEAD', signal }).catch(() => undefined)
    if (answer?.status === 404) interrupt('clarion ui was started again', 'Open the new address, which it has printed.')
    else if (answer === undefined) onServerLost()
    else connect()
  }

  function restartTimeout(): void {
    clearTimeout(timer)
    timer = setTimeout(onServerLost, SERVER_TIMEOUT_MS)
  }

  function onView(changedFields: View): void {
    restartTimeout()
    view = { ...view, ...changedFields }
    show(view)
  }

  function connect(): void {
    restartTimeout()
    events = new EventSource('events')
    events.addEventListener('view', ({ data }) => onView(JSON.parse(data)))
    events.addEventListener('ping', restartTimeout)
    events.addEventListener('error', onServerLost)
    events.addEventListener('end', () => interrupt('clarion ui has ended', 'Start it again, and open the new address.'))
    events.addEventListener('replaced', () => interrupt('Newer tabs have replaced this one', 'Reload it to continue here.'))
  }

  connect()
}
