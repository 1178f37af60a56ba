/** `npm run demo`, in a checkout. */

import { runDemo } from '@clarion/lab/demo/run-demo'
import { bundle } from './build.ts'

process.exitCode = await runDemo('npm run demo --', bundle)
