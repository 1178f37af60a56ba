/**
 * `npm run test:fuzz -- [--seconds N] [TARGET…]`: Jazzer.js fuzzes the functions of targets.ts, guided by coverage, from our own vectors.
 * Only this command installs it, in the user's cache. The corpus is thrown away, so make each find a vector.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { cacheFolder } from '@clarion/lab/machine/cache-folder'
import { installFromConda } from '@clarion/lab/machine/conda'
import { build } from 'esbuild'
import { readArguments } from '../../scripts/arguments.ts'
import { ROOT, TOOL_ENV } from '../../scripts/tools.ts'

const VERSION = '4.0.0'
const HOME = cacheFolder('jazzer', VERSION)
const JAZZER = join(HOME, 'node_modules', '.bin', 'jazzer')
/** An input that needs more time or memory is a find. */
const LIMITS = ['-max_len=4096', '-rss_limit_mb=1024']
const HANGS_AFTER_MS = 10_000

/** The files of `packages/` whose strings of hexadecimal digits are the first inputs of each target. */
const VECTORS: Readonly<Record<string, string>> = {
  arp: 'l2/src/wire/arp*.test.ts',
  ndp: 'l2/testdata/ndp-vectors.jsonl',
  heartbeats: 'heartbeat/src/wire/codec.test.ts',
  gossip: 'memberlist-ts/testdata/memberlist-vectors.json',
  lzw: 'memberlist-ts/testdata/memberlist-vectors.json',
  bgp: 'bgp/src/testing/vectors.jsonl',
  bfd: 'bfd/src/testing/vectors.jsonl',
  netlink: '{link/src/testing/netlink-vectors.ts,bgp/src/wire/socket-diag.test.ts}',
} satisfies Record<keyof typeof import('./targets.ts'), string>

/** Returns the command that starts Node. Jazzer's binary needs glibc 2.38, so on Debian 12 Node runs with that of conda-forge. */
function findNode(): readonly [program: string, ...args: string[]] {
  const loads = spawnSync(process.execPath, ['--require=@jazzer.js/fuzzer', '--eval=0'], { cwd: HOME }).status === 0
  if (loads || process.arch !== 'x64') return [process.execPath]
  const prefix = cacheFolder('glibc', '2.39')
  const libc = join(prefix, 'x86_64-conda-linux-gnu', 'sysroot', 'lib64')
  const loader = join(libc, 'ld-linux-x86-64.so.2')
  const glibc = { prefix, packages: ['sysroot_linux-64=2.39', 'libstdcxx'], programs: [relative(join(prefix, 'bin'), loader)] }
  if (installFromConda(glibc, console.error) === undefined)
    throw new Error('Jazzer.js needs glibc 2.38, or micromamba to install it.')
  return [loader, '--library-path', `${libc}:${join(prefix, 'lib')}`, process.execPath]
}

function writeCorpus(target: string, folder: string): number {
  const text = globSync(join(ROOT, 'packages', VECTORS[target] ?? '')).map((file) => readFileSync(file, 'utf8'))
  const vectors = new Set(text.join().match(/(?<=["'`])\s*[\da-f][\da-f\s]{15,}(?=["'`])/g))
  if (vectors.size === 0) throw new Error(`packages/${VECTORS[target]} has no vectors`)
  mkdirSync(folder)
  for (const [i, hex] of [...vectors].entries())
    writeFileSync(join(folder, `${i}`), Buffer.from(hex.replaceAll(/\s/g, ''), 'hex'))
  return vectors.size
}

/** Returns whether the fuzzer has run, and has found nothing. */
function fuzz(target: string, seconds: string, work: string): boolean {
  const vectors = writeCorpus(target, join(work, target))
  const find = join(work, `${target}.find`)
  const ofJazzer = ['targets.js', target, '--sync', `-f=${target}`, `--timeout=${HANGS_AFTER_MS}`, '--disableBugDetectors=.*']
  const ofLibFuzzer = [...LIMITS, `-max_total_time=${seconds}`, `-exact_artifact_path=${find}`]
  const options = { cwd: work, env: TOOL_ENV, encoding: 'utf8', maxBuffer: 2 ** 26 } as const
  const [node, ...ofNode] = findNode()
  const { status, stderr } = spawnSync(node, [...ofNode, JAZZER, ...ofJazzer, '--', ...ofLibFuzzer], options)
  const [, inputs, edges] = /^#(\d+)\s+DONE\s+cov: (\d+)/m.exec(stderr) ?? []
  const hasPassed = status === 0 && edges !== undefined
  if (hasPassed) console.log(`${target}: ${inputs} inputs from ${vectors} vectors, ${edges} edges, no find`)
  else
    console.log(`${stderr.replaceAll(/^#\d.*\n/gm, '')}\nfailed: ${target} ${existsSync(find) ? readFileSync(find, 'hex') : ''}`)
  return hasPassed
}

const USAGE = `npm run test:fuzz -- [--seconds N] [TARGET…]

Fuzzes the parsers, by default each for 20 s. The targets are ${Object.keys(VECTORS).join(', ')}.`

const { values, positionals } = readArguments(USAGE, {
  allowPositionals: true,
  options: { seconds: { type: 'string', default: '20' } },
})
const targets = positionals.length > 0 ? [...new Set(positionals)] : Object.keys(VECTORS)
if (!/^[1-9]\d*$/.test(values.seconds) || !targets.every((target) => Object.hasOwn(VECTORS, target))) {
  console.error(`Usage: ${USAGE}`)
  process.exit(2)
}
if (!existsSync(JAZZER)) {
  console.error(`Installing Jazzer.js ${VERSION} …`)
  execFileSync('npm', ['install', '--prefix', HOME, '--ignore-scripts', `@jazzer.js/core@${VERSION}`], { env: TOOL_ENV })
}

const work = mkdtempSync(join(tmpdir(), 'clarion-fuzz-'))
process.on('exit', () => rmSync(work, { recursive: true }))
// Jazzer instruments JavaScript, so it gets a bundle.
await build({
  entryPoints: [join(import.meta.dirname, 'targets.ts')],
  outdir: work,
  bundle: true,
  platform: 'node',
  logLevel: 'error',
})
const failed = targets.filter((target) => !fuzz(target, values.seconds, work)).length
console.log(`${targets.length - failed} passed, ${failed} failed`)
process.exitCode = failed > 0 ? 1 : 0
