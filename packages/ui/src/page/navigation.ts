/** The UI's state of navigation (its "route") is stored only in the URL's fragment. main.tsx renders again when that changes. */
import { fragmentOf, NO_FILTER, type Route, readRoute } from '../route.ts'
import type { ServiceFilter, Subject } from '../view.ts'

export const currentRoute = (): Route => readRoute(location.hash)

/** Returns a link that opens the details of a subject. The table of Services behind the dialog keeps its filters and its page. */
export const linkTo = (kind: Subject['kind'], name: string): string =>
  fragmentOf({ ...currentRoute(), subject: { kind, name }, detailsPage: 1 })

export const linkToServices = (filter: Partial<ServiceFilter>): string =>
  fragmentOf({ ...currentRoute(), ...NO_FILTER, ...filter, page: 1, subject: undefined })

/** Updates the URL, and renders again. */
export function changeRoute(change: Partial<Route>): void {
  history.pushState(null, '', fragmentOf({ ...currentRoute(), ...change }))
  dispatchEvent(new Event('hashchange'))
}
