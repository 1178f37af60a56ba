import type { View } from '../view.ts'

/** Two pings are missing then. */
const SILENCE_MS = 12_000

/** Calls `show` with each new view. When the server is not heard, the last view loses its verdict. */
export function followView(show: (view: View) => void): void {
  const events = new EventSource('events')
  let view: View | undefined
  let silence: number | undefined
  let isDoubted = false

  function doubt(title: string, remedy: string): void {
    clearTimeout(silence)
    isDoubted = true
    const more = `The page shows the last known state. ${remedy}`
    if (view !== undefined) show({ ...view, pace: 'not live', verdict: { level: 'unknown', title, more } })
  }

  const doubtServer = () => doubt('clarion ui does not answer', 'Look at its terminal.')

  function hear(changed?: View): void {
    clearTimeout(silence)
    silence = setTimeout(doubtServer, SILENCE_MS)
    if (changed !== undefined) view = { ...view, ...changed }
    if (view !== undefined && (isDoubted || changed !== undefined)) show(view)
    isDoubted = false
  }

  const stop = (title: string, remedy: string) => () => {
    events.close()
    doubt(title, remedy)
  }

  events.addEventListener('view', ({ data }) => hear(JSON.parse(data)))
  events.addEventListener('ping', () => hear())
  events.addEventListener('error', doubtServer)
  events.addEventListener('end', stop('clarion ui has ended', 'Start it again, and open the new address.'))
  events.addEventListener('replaced', stop('Newer tabs have replaced this one', 'Reload it to continue here.'))
}
