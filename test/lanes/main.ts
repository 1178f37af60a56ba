/** The program behind `npm test` and `npm run test:LANE`. */

import { basename, relative, resolve } from 'node:path'
import { yargsOptions } from 'jest-cli'
import { answerHelp } from '../../scripts/arguments.ts'
import { ROOT } from '../../scripts/tools.ts'
import { LANES } from './lanes.ts'
import { canRunHere, findTestFiles, SUITE_ENV, type Suite, type TestFile } from './suites.ts'
import { addTallies, formatTally, NO_TESTS, type Tally } from './tally.ts'

const SUITE_OPTIONS: readonly Suite[] = ['quick', 'rest', 'slow']

answerHelp(`npm test                                               the quick suite of the lanes unit and lan
       npm test -- PATH… [OPTION…]                            these files or folders, each in its lane
       npm run test:LANE -- [--quick|--rest|--slow] [NAME…]   one lane: ${Object.keys(LANES).join(', ')}

The lane unit hands other options to Jest.`)

const words = process.argv.slice(2)
const only = Object.keys(LANES).find((name) => name === words[0])
const chosenSuite = SUITE_OPTIONS.find((name) => words.includes(`--${name}`))
const args = words.slice(only === undefined ? 0 : 1).filter((word) => word !== `--${chosenSuite}`)
const testFiles = findTestFiles()
const names = args.filter((word, i) => !word.startsWith('-') && !takesValue(args[i - 1]))
const suite = chosenSuite ?? (only === undefined && names.length === 0 ? 'quick' : 'normal')

const chosenLanes = only === undefined ? ['unit', 'lan'] : [only]

const tallies: Tally[] = []
for (const [name, files] of Map.groupBy(selectFiles(), ({ lane }) => lane)) tallies.push(await runLane(name, files))
const sum = addTallies(tallies)
const total = sum.passed + sum.failures.length > 0 ? sum : { ...sum, failures: ['no test ran'] }
console.log(['', ...describeOmissions(), formatTally(total)].join('\n'))
process.exitCode = total.failures.length === 0 ? 0 : 1

async function runLane(name: string, selected: readonly TestFile[]): Promise<Tally> {
  const lane = LANES[name] ?? refuse(`No lane is called ${name}.`)
  const files = selected.filter(canRunHere).map(({ path }) => path)
  const skipped = selected.flatMap(({ path }) => (files.includes(path) ? [] : { name: path, reason: 'It needs Linux.' }))
  if (files.length === 0) return { ...NO_TESTS, skipped }
  console.log(`\n${name}: ${lane.about}`)
  const started = performance.now()
  const options = args.filter((word) => !names.includes(word))
  const tally = await lane.run({ files, options, isNamed: names.length > 0, env: SUITE_ENV[suite] })
  const seconds = Math.round((performance.now() - started) / 1_000)
  console.log(`${name}: ${tally.passed} of ${tally.passed + tally.failures.length} passed in ${seconds} s`)
  return { ...tally, skipped: [...tally.skipped, ...skipped] }
}

function selectFiles(): readonly TestFile[] {
  if (names.length > 0) return [...new Set(names.flatMap(findByName))]
  return chosenLanes.flatMap((name) => testFiles.filter(({ lane, suites }) => lane === name && suites[suite]))
}

/** In the lane `unit` a name is a pattern for paths, as for Jest. In the others it is the name of a file. */
function findByName(name: string): readonly TestFile[] {
  const files = testFiles.filter(({ lane }) => lane === only)
  const isCalled = (wanted: string) => files.filter((file) => nameOf(file) === wanted)
  const byName =
    only === 'unit' ? [files.filter(({ path }) => new RegExp(name, 'i').test(path))] : [name, `${name}.slow`].map(isCalled)
  const found = [...byName, findByPath(name)].find(({ length }) => length > 0)
  const lanes = Object.keys(LANES).join(', ')
  return (
    found ??
    refuse(only ? `The lane ${only} has no test ${name}.` : `${name} is neither the path of a test nor a lane (${lanes}).`)
  )
}

/** npm changes into the root, and keeps the user's folder in INIT_CWD. */
function findByPath(word: string): readonly TestFile[] {
  const wanted = relative(ROOT, resolve(process.env.INIT_CWD ?? '', word))
  return testFiles.filter(({ path, lane }) => lane === (only ?? lane) && `${path}/`.startsWith(`${wanted}/`))
}

/** Jest knows which of its options take the next word. */
function takesValue(word = ''): boolean {
  return Object.entries(yargsOptions).some(
    ([name, { alias, type }]) => type !== 'boolean' && (word === `--${name}` || word === `-${alias}`),
  )
}

function describeOmissions(): readonly string[] {
  if (names.length > 0 || suite === 'slow') return []
  const isCovered = ({ lane, suites }: TestFile): boolean => chosenLanes.includes(lane) && (suites[suite] || suites.quick)
  const omitted = testFiles.filter((file) => file.lane === (only ?? file.lane) && !isCovered(file))
  const counts = Array.from(
    Map.groupBy(omitted, ({ lane }) => lane),
    ([lane, files]) => `${files.length} ${lane}`,
  )
  return counts.length === 0 ? [] : [`Files left to \`npm run test:all\`: ${counts.join(', ')}.`]
}

function nameOf({ path }: TestFile): string {
  return basename(path, '.test.ts')
}

function refuse(sentence: string): never {
  console.error(sentence)
  process.exit(2)
}
