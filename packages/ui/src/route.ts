/**
 * A route says what the page shows: `namespace=shop&state=pending&page=2&service=shop/web`. It is the fragment of the page's address, so
 * that links, reloading and the Back button work. The page sends it to the server, and `clarion ui --view` opens it.
 */
import { SERVICE_COLUMNS, SERVICE_STATES, type ServiceColumn, type ServiceFilter, SUBJECT_KINDS, type Subject } from './view.ts'

export interface Route extends ServiceFilter {
  readonly sort: ServiceColumn
  readonly isDescending: boolean
  /** The page number in the table of Services, counted from 1. */
  readonly page: number
  /** The object whose details dialog is open, if any. */
  readonly subject: Subject | undefined
  readonly detailsPage: number
}

export const NO_FILTER: ServiceFilter = { text: '', namespace: '', inPool: '', state: '', port: '' }
const FILTERS = Object.keys(NO_FILTER) as readonly (keyof ServiceFilter)[]
const DEFAULT_SORT = 'External IP'
/** This fits `namespace/name`: Kubernetes allows 63 characters in a namespace, and 253 in a name. */
const MAX_VALUE_CHARS = 320

export const isFiltered = (filter: ServiceFilter): boolean => FILTERS.some((name) => filter[name] !== '')

/** Parses a route, a fragment or a whole URL. It never fails: unknown parameters and invalid values count as absent. */
export function readRoute(text: string): Route {
  const query = new URLSearchParams(text.replace(/^[^#]*#\/?/, ''))
  const read = (name: string) => (query.get(name) ?? '').slice(0, MAX_VALUE_CHARS)
  const readPage = (name: string) => (/^[1-9]\d{0,8}$/.test(read(name)) ? Number(read(name)) : 1)
  const kind = SUBJECT_KINDS.find((subjectKind) => query.has(subjectKind))
  return {
    text: read('text'),
    namespace: read('namespace'),
    inPool: read('inPool'),
    state: SERVICE_STATES.find((state) => state === read('state')) ?? '',
    port: read('port'),
    sort: SERVICE_COLUMNS.find((column) => column === read('sort')) ?? DEFAULT_SORT,
    isDescending: query.has('descending'),
    page: readPage('page'),
    subject: kind && { kind, name: read(kind) },
    detailsPage: readPage('detailsPage'),
  }
}

/** Serializes a route without its defaults. Quotes are percent-encoded, so the text is safe between the quotes of a shell. */
export function writeRoute(route: Route): string {
  const { sort, isDescending, page, subject, detailsPage } = route
  const query = new URLSearchParams()
  for (const name of FILTERS) if (route[name] !== '') query.set(name, route[name])
  if (sort !== DEFAULT_SORT) query.set('sort', sort)
  if (isDescending) query.set('descending', '')
  if (page > 1) query.set('page', String(page))
  if (subject !== undefined) query.set(subject.kind, subject.name)
  if (subject !== undefined && detailsPage > 1) query.set('detailsPage', String(detailsPage))
  return String(query).replaceAll('%2F', '/').replaceAll('%3A', ':')
}

/** Returns the URL fragment of a route. Without the slash, accessibility tools would look for an element with that ID. */
export const fragmentOf = (route: Route): string => `#/${writeRoute(route)}`
