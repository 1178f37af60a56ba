import type { View } from '../view.ts'

/** The server counts as unreachable after this long without an event, which means two missed pings. */
const SERVER_TIMEOUT_MS = 12_000

/**
 * Subscribes to the server's events, and calls `show` with each new view. If the server stops answering, the last view is shown
 * again as "not live", with a warning as its headline.
 */
export function followView(show: (view: View) => void): void {
  const events = new EventSource('events')
  let view: View | undefined
  let timeout: number | undefined
  let isStale = false

  function showAsStale(title: string, remedy: string): void {
    clearTimeout(timeout)
    isStale = true
    const more = `The page shows the last known state. ${remedy}`
    if (view !== undefined) show({ ...view, pace: 'not live', verdict: { level: 'unknown', title, more } })
  }

  const onServerLost = () => showAsStale('clarion ui does not answer', 'Look at its terminal.')

  function onEvent(changedFields?: View): void {
    clearTimeout(timeout)
    timeout = setTimeout(onServerLost, SERVER_TIMEOUT_MS)
    if (changedFields !== undefined) view = { ...view, ...changedFields }
    if (view !== undefined && (isStale || changedFields !== undefined)) show(view)
    isStale = false
  }

  const closeWith = (title: string, remedy: string) => () => {
    events.close()
    showAsStale(title, remedy)
  }

  events.addEventListener('view', ({ data }) => onEvent(JSON.parse(data)))
  events.addEventListener('ping', () => onEvent())
  events.addEventListener('error', onServerLost)
  events.addEventListener('end', closeWith('clarion ui has ended', 'Start it again, and open the new address.'))
  events.addEventListener('replaced', closeWith('Newer tabs have replaced this one', 'Reload it to continue here.'))
}
