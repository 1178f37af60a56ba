/**
 * Both programs on a real API server, each measure beside a bare client that does the same writes on the same server in the same run.
 * `npm run bench cluster -- [--services 1000] [--rounds 3] [--metallb] [--only-failures]`. `--metallb` adds MetalLB's own controller, and
 * `--only-failures` measures only what happens when an API server fails. The programs and
 * the server have a network namespace of their own, so that the speaker announces on a cable that leads nowhere: it needs root, or user
 * namespaces.
 */
import { kubernetesBinaries } from '../test/apiserver/kubernetes/binaries.ts'
import { metallbModule } from '../test/apiserver/metallb/module.ts'
import { continueIsolated } from '../test/lab/network/isolation.ts'
import { readOptions } from './cluster/options.ts'

await continueIsolated(async () => {
  await kubernetesBinaries(console.log)
  if (readOptions(process.argv.slice(2)).metallb) await metallbModule(console.log)
})
await import('./cluster/measure.ts')
