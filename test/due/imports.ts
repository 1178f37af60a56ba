/** Which files of the repository import which. */
import { build, type Plugin } from 'esbuild'
import { ROOT } from '../../scripts/tools.ts'

/** The imported files, by the importing one. */
export type Imports = ReadonlyMap<string, readonly string[]>

const onlyOurFiles: Plugin = {
  name: 'only-our-files',
  setup({ onResolve }) {
    const isOurs = (path: string): boolean => /^(\.|@clarion\/|memberlist-ts)/.test(path)
    onResolve({ filter: /./ }, ({ path, kind }) => (kind === 'entry-point' || isOurs(path) ? undefined : { external: true }))
  },
}

/** Follows the imports from these files on. Imports of types alone do not count. */
export async function readImports(entries: readonly string[]): Promise<Imports> {
  const { metafile } = await build({
    absWorkingDir: ROOT,
    // One entry that imports all others costs a single bundle.
    stdin: { contents: entries.map((path) => `import './${path}'`).join('\n'), resolveDir: ROOT },
    bundle: true,
    format: 'esm',
    platform: 'node',
    logLevel: 'silent',
    metafile: true,
    write: false,
    plugins: [onlyOurFiles],
  })
  return new Map(
    Object.entries(metafile.inputs).map(([file, { imports }]) => [
      file,
      imports.flatMap(({ path, external }) => (external ? [] : path)),
    ]),
  )
}

/** Returns the entries, and all files that they import directly or through others. */
export function listReached(entries: readonly string[], imports: Imports): ReadonlySet<string> {
  const reached = new Set(entries)
  for (const file of reached) for (const imported of imports.get(file) ?? []) reached.add(imported)
  return reached
}
