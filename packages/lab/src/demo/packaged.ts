/** The entry of `clarion demo` in the npm package. The package has the bundles, so there is nothing to build. */
import { runDemo } from './run-demo.ts'

process.exitCode = await runDemo('clarion demo', async () => {})
