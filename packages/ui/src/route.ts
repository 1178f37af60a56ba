/**
 * A route says what the page shows: `namespace=shop&state=pending&page=2&service=shop/web`. It is the fragment of the page's address, so
 * that links, reloading and the Back button work. The page sends it to the server, and `clarion ui --view` opens it.
 */
import { SERVICE_COLUMNS, SERVICE_STATES, type ServiceColumn, type ServiceFilter, SUBJECT_KINDS, type Subject } from './view.ts'

export interface Route extends ServiceFilter {
  readonly sort: ServiceColumn
  readonly isDescending: boolean
  /** The page of the Services, from 1. */
  readonly page: number
  /** The open details. */
  readonly subject: Subject | undefined
  readonly detailsPage: number
}

export const NO_FILTER: ServiceFilter = { text: '', namespace: '', inPool: '', state: '', port: '' }
const FILTERS = Object.keys(NO_FILTER) as readonly (keyof ServiceFilter)[]
const USUAL_SORT = 'External IP'
/** Kubernetes allows 253 characters in a name, and 63 in its namespace. */
const LONGEST_VALUE = 320

export const isFiltered = (filter: ServiceFilter): boolean => FILTERS.some((name) => filter[name] !== '')

/** Accepts any text, also a whole address. Unknown names and values count as absent. */
export function readRoute(text: string): Route {
  const query = new URLSearchParams(text.replace(/^[^#]*#\/?/, ''))
  const read = (name: string) => (query.get(name) ?? '').slice(0, LONGEST_VALUE)
  const readPage = (name: string) => (/^[1-9]\d{0,8}$/.test(read(name)) ? Number(read(name)) : 1)
  const kind = SUBJECT_KINDS.find((subjectKind) => query.has(subjectKind))
  return {
    text: read('text'),
    namespace: read('namespace'),
    inPool: read('inPool'),
    state: SERVICE_STATES.find((state) => state === read('state')) ?? '',
    port: read('port'),
    sort: SERVICE_COLUMNS.find((column) => column === read('sort')) ?? USUAL_SORT,
    isDescending: query.has('descending'),
    page: readPage('page'),
    subject: kind && { kind, name: read(kind) },
    detailsPage: readPage('detailsPage'),
  }
}

/** Defaults are left out. The text has no quote, so it is safe between the quotes of a shell. */
export function writeRoute(route: Route): string {
  const { sort, isDescending, page, subject, detailsPage } = route
  const query = new URLSearchParams()
  for (const name of FILTERS) if (route[name] !== '') query.set(name, route[name])
  if (sort !== USUAL_SORT) query.set('sort', sort)
  if (isDescending) query.set('descending', '')
  if (page > 1) query.set('page', String(page))
  if (subject !== undefined) query.set(subject.kind, subject.name)
  if (subject !== undefined && detailsPage > 1) query.set('detailsPage', String(detailsPage))
  return String(query).replaceAll('%2F', '/').replaceAll('%3A', ':')
}

/** The slash marks a route. Without it, tools for accessibility look for an element of that name. */
export const fragmentOf = (route: Route): string => `#/${writeRoute(route)}`
