/** The package raw-socket in the command line: its code in the bundle, its addon beside it. Without the package both are left out. */
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import type { Plugin } from 'esbuild'
import { ROOT } from './tools.ts'

/** The folders of the package and of the headers that its addon is compiled with; undefined if it is not installed. */
export function rawSocketFolders(): { readonly home: string; readonly nan: string } | undefined {
  try {
    const home = dirname(createRequire(join(ROOT, 'packages', 'diagnosis', 'package.json')).resolve('raw-socket/package.json'))
    return { home, nan: dirname(createRequire(join(home, 'package.json')).resolve('nan/package.json')) }
  } catch {
    return undefined
  }
}

/** As scripts/setup.mjs compiled it; undefined if it could not. */
export function rawSocketAddon(): string | undefined {
  const path = join(rawSocketFolders()?.home ?? ROOT, 'build', 'Release', 'raw.node')
  return existsSync(path) ? path : undefined
}

/** Beside the bundle, also one for each kind of machine. */
const LOAD = `function load([name, ...others]) {
  try { return require(name) } catch (error) {
    if (error.code !== 'MODULE_NOT_FOUND' || others.length === 0) throw error
    return load(others)
  }
}
module.exports = load(['./raw-socket-' + process.arch + '.node', './raw-socket.node'])`

export const rawSocketBeside: Plugin = {
  name: 'raw-socket-beside',
  setup({ onResolve, onLoad }) {
    const home = rawSocketFolders()?.home
    onResolve({ filter: /^raw-socket$/ }, ({ path }) => (home === undefined ? { path, external: true } : undefined))
    onResolve({ filter: /\/raw\.node$/ }, ({ path }) => ({ path, namespace: 'raw-socket-addon' }))
    onLoad({ filter: /./, namespace: 'raw-socket-addon' }, () => ({ contents: LOAD }))
    // It assigns `key` undeclared, which an ES module forbids.
    onLoad({ filter: /\/raw-socket\/index\.js$/ }, ({ path }) => ({ contents: `var key\n${readFileSync(path, 'utf8')}` }))
  },
}
