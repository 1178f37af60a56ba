/**
 * The worker's entry file, relative to the running file: TypeScript in the source tree, and a file beside the bundle in a build. Bundlers
 * do not rewrite such URLs, so the choice is made here.
 */
export const WORKER_URL = new URL(import.meta.url.endsWith('.ts') ? './worker.ts' : './speaker-worker.mjs', import.meta.url)
