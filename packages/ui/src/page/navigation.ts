/** The address of the page is the only place of its route. main.tsx draws the page again when it changes. */
import { fragmentOf, NO_FILTER, type Route, readRoute } from '../route.ts'
import type { ServiceFilter, Subject } from '../view.ts'

export const presentRoute = (): Route => readRoute(location.hash)

/** The Services below the details keep their filters and their page. */
export const linkTo = (kind: Subject['kind'], name: string): string =>
  fragmentOf({ ...presentRoute(), subject: { kind, name }, detailsPage: 1 })

export const linkToServices = (filter: Partial<ServiceFilter>): string =>
  fragmentOf({ ...presentRoute(), ...NO_FILTER, ...filter, page: 1, subject: undefined })

/** With `replaceState` the Back button skips the change, as it should for each typed letter. */
export function changeRoute(change: Partial<Route>, how: 'pushState' | 'replaceState' = 'pushState'): void {
  history[how](null, '', fragmentOf({ ...presentRoute(), ...change }))
  dispatchEvent(new Event('hashchange'))
}
