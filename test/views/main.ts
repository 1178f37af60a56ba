/** `npm run test:views -- --seed 1 --count 200` plays histories, and prints those in which a view differs from the wire. */
import { parseArgs } from 'node:util'
import { drawHistory } from './draw.ts'
import { findBreaches } from './play.ts'

const USAGE = 'npm run test:views -- [--seed FIRST] [--count NUMBER]'

const PROGRESS_EVERY = 10

const { values } = parseArgs({
  options: { seed: { type: 'string', default: '1' }, count: { type: 'string', default: '20' }, help: { type: 'boolean' } },
})
if (values.help) console.log(USAGE)
else await playSeeds(Number(values.seed), Number(values.count))

async function playSeeds(first: number, count: number): Promise<void> {
  let failed = 0
  for (let seed = first; seed < first + count; seed++) {
    const history = drawHistory(seed)
    const breaches = await findBreaches(history)
    if ((seed - first + 1) % PROGRESS_EVERY === 0) console.error(`played ${seed - first + 1} of ${count}`)
    if (breaches.length === 0) continue
    failed++
    const steps = history.steps.map(({ changes, ms }, i) => `step ${i + 1}: ${changes.join(', ')}; ${ms / 1_000} s`)
    console.log([[...history.setting, ...history.args].join(', '), ...steps, ...breaches].join('\n  '))
  }
  console.log(`${count - failed} of ${count} histories hold`)
  process.exitCode = failed === 0 ? 0 : 1
}
