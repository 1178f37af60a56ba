/**
 * Both programs on a real API server, each measure beside a bare client that does the same writes on the same server in the same run.
 * `npm run bench cluster -- [--services 1000] [--rounds 3] [--metallb] [--only-failures]`. `--metallb` adds MetalLB's own controller, and
 * `--only-failures` measures only what happens when an API server fails. The programs and
 * the server have a network namespace of their own, so that the speaker announces on a cable that leads nowhere: it needs root, or user
 * namespaces.
 *
 * `--shapes [--nodes 3,100,500,1000] [--metallb] [--released]` measures the cost at rest and with many nodes instead. `--released` adds the last release.
 * `--edits [--services 1000] [--rounds 3] [--beside COMMIT]` measures only a restart, an edit of the pool and a change of leader, by
 * default beside the last release. `--assigning` and `--commands` take the same options. The first times one new Service and
 * many pending ones. The second times each command of `clarion`, or with `--peers 300` those about BGP.
 */

import { earlierRelease } from '@clarion/lab/cluster/release'
import { continueIsolated } from '@clarion/lab/network/isolation'
import { kubernetesBinaries } from '../test/apiserver/kubernetes/binaries.ts'
import { metallbModule } from '../test/apiserver/metallb/module.ts'
import { readOptions } from './cluster/options.ts'

const { metallb, released, shapes, edits, assigning, commands, beside } = readOptions(process.argv.slice(2))
await continueIsolated(async () => {
  await kubernetesBinaries(console.log)
  if (released) earlierRelease(console.log)
  if (edits || assigning || commands) earlierRelease(console.log, beside)
  if (metallb) await metallbModule(console.log)
})
if (edits) await import('./cluster/edits.ts')
else if (assigning) await import('./cluster/assigning.ts')
else if (commands) await import('./cluster/commands.ts')
else await import(shapes ? './cluster/shapes/measure.ts' : './cluster/measure.ts')
