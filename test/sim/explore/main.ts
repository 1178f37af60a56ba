/**
 * `npm run test:search -- [OFFSET…]`: plays all cases, and prints the score and the first history with each breach. A change that must keep
 * the behaviour of the rules must keep the hash of their effects.
 */
import { createHash } from 'node:crypto'
import { readArguments } from '../../../scripts/arguments.ts'
import { GOSSIP_ALONE, Scoreboard, THIS_CODE } from '../../chaos/scoreboard.ts'
import { historyOf, judgeCase, listCases, OFFSETS_MS } from './explore.ts'
import { SmallLan } from './lan.ts'

const USAGE = `npm run test:search -- [OFFSET…]

Plays every pair of faults on the rules of failover, with these offsets in milliseconds between them (test/chaos/README.md#the-search).`

const { positionals } = readArguments(USAGE, { allowPositionals: true })
const offsetsMs = positionals.length > 0 ? positionals.map(Number) : OFFSETS_MS
const hash = createHash('sha256')
const scoreboard = new Scoreboard()
const failed = new Map<string, number>()
let played = 0

for (const one of listCases(offsetsMs)) {
  let effects = ''
  const outcome = new SmallLan(one, (at, node, effect) => {
    if (effect.do === 'state') return // It decides nothing about addresses.
    const detail = effect.do === 'send' ? effect.heartbeat.holdDigest : 'why' in effect ? effect.why : ''
    effects += `${at} ${node} ${effect.do} ${detail}\n`
  }).play()
  hash.update(effects)
  const scores = new Map([
    [THIS_CODE, outcome.score],
    [GOSSIP_ALONE, outcome.byGossip],
  ])
  const excuses: string[] = []
  const breach = judgeCase(one, outcome, excuses)
  scoreboard.add(`case ${++played}`, scores, excuses)
  if (breach === undefined) continue
  if (!failed.has(breach)) console.log(`# ${breach}\n${historyOf(one).join('\n')}\n`)
  failed.set(breach, (failed.get(breach) ?? 0) + 1)
}

for (const line of scoreboard.lines()) console.log(line)
console.log(`hash of all effects: ${hash.digest('hex').slice(0, 16)}`)
console.log(`${played} played: ${Array.from(failed, ([kind, count]) => `${count} ${kind}`).join(', ') || 'no breach'}`)
process.exitCode = failed.size > 0 ? 1 : 0
