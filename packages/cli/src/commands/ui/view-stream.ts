/** Sends the view to the open pages, as server-sent events. No view is computed while no page is open. */
import type { Writable } from 'node:stream'
import type { Clock } from '@clarion/program'
import { PING_EVERY_MS, type View } from '@clarion/ui'

const GATHER_MS = 100
const MIN_PAUSE_MS = 400
/** A cluster that changes all the time takes at most a third of a core. */
const PAUSE_PER_WORK = 2
/** Moves stop being fresh without any change of the cluster. */
const REFRESH_EVERY_MS = 60_000
/** A browser opens six connections to one server, and searches and details need some of them. */
const MAX_PAGES = 4
const MAX_UNSENT_BYTES = 1024 * 1024

export interface ViewStream {
  follow(page: Writable): void
  /** The view may have changed. */
  refresh(): void
  end(): void
}

export function createViewStream<V extends object = View>(build: (last: V | undefined) => V, clock: Clock): ViewStream {
  /** Each page has the fields that it knows, as JSON. */
  const pages = new Map<Writable, Map<string, string>>()
  let view: V | undefined
  let pauseEndsAt = 0
  let cancelUpdate: (() => void) | undefined
  let cancelPing: (() => void) | undefined

  function refresh(): void {
    if (pages.size > 0) cancelUpdate ??= clock.after(Math.max(GATHER_MS, pauseEndsAt - clock.now()), update)
  }

  function update(): void {
    cancelUpdate = undefined
    const begun = clock.now()
    const isOutdated = begun - pauseEndsAt > 2 * REFRESH_EVERY_MS // No page was open for a while.
    view = build(isOutdated ? undefined : view)
    pauseEndsAt = clock.now() + Math.max(MIN_PAUSE_MS, PAUSE_PER_WORK * (clock.now() - begun))
    const fields = new Map(Object.entries(view).map(([name, value]) => [name, JSON.stringify(value)]))
    for (const [page, known] of pages) {
      const changed = Object.entries(view).filter(([name]) => known.get(name) !== fields.get(name))
      pages.set(page, fields)
      sendEvent(page, 'view', Object.fromEntries(changed))
    }
  }

  function ping(): void {
    cancelPing = clock.after(PING_EVERY_MS, ping)
    for (const page of pages.keys()) sendEvent(page, 'ping')
    if (clock.now() - pauseEndsAt > REFRESH_EVERY_MS) refresh()
  }

  function dismiss(page: Writable, event: 'end' | 'replaced'): void {
    pages.delete(page)
    sendEvent(page, event)
    page.end()
  }

  return {
    refresh,
    follow(page) {
      pages.set(page, new Map())
      page.on('close', () => pages.delete(page))
      for (const old of [...pages.keys()].slice(0, -MAX_PAGES)) dismiss(old, 'replaced')
      cancelPing ??= clock.after(PING_EVERY_MS, ping)
      refresh()
    },
    end() {
      cancelUpdate?.()
      cancelPing?.()
      for (const page of pages.keys()) dismiss(page, 'end')
    },
  }
}

/** A page that does not read loses its connection. It connects again when it wakes up, and gets the whole view. */
function sendEvent(page: Writable, event: string, data: object = {}): void {
  if (page.writableLength > MAX_UNSENT_BYTES) page.destroy()
  else page.write(`event: ${event}\ndata: ${JSON.stringify(data)}\n\n`)
}
