/**
 * Sends the UI's data (the "view") to the open browser tabs ("pages") as server-sent events. Without a page, none is computed.
 */
import type { Writable } from 'node:stream'
import type { Clock } from '@clarion/program'
import { PING_EVERY_MS, type View } from '@clarion/ui'

/** An update waits at least this long, so that it covers a burst of changes. */
const GATHER_MS = 100
const MIN_PAUSE_MS = 400
/** The pause after building a view is this many times the build time, so a busy cluster costs at most a third of a core. */
const PAUSE_PER_WORK = 2
/** The view is rebuilt this often even without changes, so that the highlight of a recent move expires. */
const REFRESH_EVERY_MS = 60_000
/**
 * Beyond this, the oldest tab is disconnected. A browser opens six connections per server, and searches and details need some.
 */
const MAX_PAGES = 4
const MAX_UNSENT_BYTES = 1024 * 1024

export interface ViewStream {
  follow(page: Writable): void
  /** Schedules an update, because the view may have changed. */
  refresh(): void
  end(): void
}

export function createViewStream<V extends object = View>(build: (last: V | undefined) => V, clock: Clock): ViewStream {
  /** For each open page, the JSON of each field as it was last sent. Only changed fields are sent again. */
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
    const startedAt = clock.now()
    const isOutdated = startedAt - pauseEndsAt > 2 * REFRESH_EVERY_MS // No page was open for a while.
    view = build(isOutdated ? undefined : view)
    pauseEndsAt = clock.now() + Math.max(MIN_PAUSE_MS, PAUSE_PER_WORK * (clock.now() - startedAt))
    const fields = new Map(Object.entries(view).map(([name, value]) => [name, JSON.stringify(value)]))
    for (const [page, sentFields] of pages) {
      const changed = Object.entries(view).filter(([name]) => sentFields.get(name) !== fields.get(name))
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

/** Writes one event, or disconnects a page that has stopped reading. It reconnects when it wakes up, and gets the whole view. */
function sendEvent(page: Writable, event: string, data: object = {}): void {
  if (page.writableLength > MAX_UNSENT_BYTES) page.destroy()
  else page.write(`event: ${event}\ndata: ${JSON.stringify(data)}\n\n`)
}
