/**
 * The web page of `clarion ui`. The server, in the package `cli`, prepares texts, counts and their order as the types of view.ts,
 * and page/ lays them out. This file is the server's entry point. The browser's is page/main.tsx.
 */
export { type PageFile, pageFiles } from './files.ts'
export { countOf, formatCount } from './format.ts'
export { fragmentOf, type Route, readRoute, writeRoute } from './route.ts'
export { markAsOld } from './stale.ts'
export type { ServiceFilter } from './view.ts'
export * from './view.ts'
