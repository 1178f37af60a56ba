/**
 * The page of `clarion ui`. The command line decides on sentences, sums and order (view.ts), and the page lays them out (page/).
 * This entry is for the server. The browser begins at page/main.tsx.
 */
export { type PageFile, pageFiles } from './files.ts'
export { countOf, formatCount } from './format.ts'
export { fragmentOf, type Route, readRoute, writeRoute } from './route.ts'
export type { ServiceFilter } from './view.ts'
export * from './view.ts'
