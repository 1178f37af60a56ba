/**
 * A year of change: `npm run bench -- year [--scale 1] [--endpoints-every 10] [--minutes N]`. A controller and three speakers run at a real
 * API server with BGP and BFD, through 20,000 Services with new names, 500 replaced nodes, 5,000 links, and rotations of the token, the
 * cluster's CA and the webhooks' certificate. A client uses one fixed Service throughout. It needs root, or user namespaces.
 *
 * On two cores it takes 20 to 25 minutes. `--scale 0.05` runs a twentieth of the Services, nodes and links. Every Service gets an address,
 * and one of ten has endpoints and is announced, which costs more. With `--minutes`, a quarter that runs out of time leaves Services out,
 * and says so.
 *
 * With `--save` it rewrites bench/results/year.md after each step. It exits with 1 if a step fails or a goal is missed.
 */
import { parseArgs } from 'node:util'
import { whyNoRouter } from '@clarion/lab/bgp/routers'
import { continueIsolated } from '@clarion/lab/network/isolation'
import { bundle } from '../scripts/build.ts'
import { kubernetesBinaries } from '../test/apiserver/kubernetes/binaries.ts'
import { measureYear } from './year/measure.ts'

const { values } = parseArgs({
  options: {
    scale: { type: 'string', default: '1' },
    'endpoints-every': { type: 'string', default: '10' },
    minutes: { type: 'string', default: 'Infinity' },
  },
})
const options = {
  scale: Number(values.scale),
  endpointsEvery: Number(values['endpoints-every']),
  minutes: Number(values.minutes),
}
if (!(options.scale >= 0.01 && options.scale <= 10)) throw new Error('--scale takes a number from 0.01 to 10')
if (!Number.isInteger(options.endpointsEvery) || options.endpointsEvery < 1)
  throw new Error('--endpoints-every takes a whole number from 1')
if (!(options.minutes >= 5)) throw new Error('--minutes takes a number from 5')

await continueIsolated(async () => {
  const why = whyNoRouter('bird')
  if (why !== undefined) throw new Error(why)
  await kubernetesBinaries(console.log)
  await bundle()
})
process.exit((await measureYear(options)) ? 0 : 1)
