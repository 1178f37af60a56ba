/** `clarion demo`, in the npm package: the programs lie beside it. */
import { runDemo } from './run-demo.ts'

process.exitCode = await runDemo('clarion demo', async () => {})
