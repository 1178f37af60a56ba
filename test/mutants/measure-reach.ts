/** Measures which code each test file runs. Imports cannot tell, because most tests import all of `core` through its index. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { jest, ROOT } from '../../scripts/tools.ts'
import { SUITE_ENV } from '../lanes/suites.ts'

/** The code that one test file runs in one source file. */
export interface Reach {
  readonly test: string
  readonly path: string
  /** The duration of the test file. */
  readonly ms: number
  /** Whether it calls a function of the file, and does not only load it. */
  readonly isCalled: boolean
  /** The statements and branches that it runs. */
  readonly pieces: readonly Piece[]
}

export interface Piece {
  /** Unique in its file. */
  readonly id: string
  readonly firstLine: number
  readonly lastLine: number
}

type Location = Readonly<Record<'start' | 'end', { readonly line: number }>>

/** Istanbul's format: `s`, `b` and `f` count the runs of statements, branches and functions. */
interface FileCoverage {
  readonly path: string
  readonly statementMap: Readonly<Record<string, Location>>
  readonly branchMap: Readonly<Record<string, { readonly loc: Location }>>
  readonly s: Readonly<Record<string, number>>
  readonly b: Readonly<Record<string, readonly number[]>>
  readonly f: Readonly<Record<string, number>>
}

interface Reported {
  readonly test: string
  readonly ms: number
  readonly files: readonly FileCoverage[]
}

/** Runs the tests once. One that fails still counts, so that Stryker reports its failure. */
export function measureReach(paths: readonly string[], tests: readonly string[]): readonly Reach[] {
  if (tests.length === 0) return [] // Jest would run all tests.
  const folder = mkdtempSync(join(tmpdir(), 'clarion-reach-'))
  const report = join(folder, 'reach.jsonl')
  try {
    writeFileSync(report, '')
    // Istanbul slows down only the files that it counts. V8's own coverage slows down all code of a simulation.
    const coverage = ['--coverage', '--coverageReporters=none', `--coverageDirectory=${folder}`]
    const sources = paths.map((path) => `--collectCoverageFrom=${path}`)
    const reporter = `--reporters=${join(import.meta.dirname, 'reach-reporter.mjs')}`
    const args = [...coverage, ...sources, reporter, '--workerIdleMemoryLimit=400MB', '--runTestsByPath', ...tests]
    jest(args, { ...SUITE_ENV.quick, CLARION_REACH_FILE: report })
    const lines = readFileSync(report, 'utf8').match(/.+/g) ?? []
    return lines.flatMap((line) => readReach(JSON.parse(line)))
  } finally {
    rmSync(folder, { recursive: true })
  }
}

function readReach({ test, ms, files }: Reported): readonly Reach[] {
  return files.map((file) => ({
    test: relative(ROOT, test),
    path: relative(ROOT, file.path),
    ms,
    isCalled: Object.values(file.f).some((runs) => runs > 0),
    pieces: listRunPieces(file),
  }))
}

function listRunPieces({ statementMap, branchMap, s, b }: FileCoverage): readonly Piece[] {
  const toPiece = (id: string, { start, end }: Location): Piece => ({ id, firstLine: start.line, lastLine: end.line })
  const statements = Object.entries(statementMap).flatMap(([id, location]) => (s[id] ? toPiece(id, location) : []))
  const branches = Object.entries(branchMap).flatMap(([id, { loc }]) =>
    (b[id] ?? []).flatMap((runs, side) => (runs > 0 ? toPiece(`${id}.${side}`, loc) : [])),
  )
  return [...statements, ...branches]
}
