/** The lane `kubernetes` uses the cgroups of the machine. The second kernel always has version 2. */
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { test } from 'node:test'
import { eventually } from '@clarion/lab/machine/eventually'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { start } from '@clarion/lab/machine/processes'
import { makeCgroup, whyNoCgroups } from '../kubernetes/cgroups.ts'

const FOLDER = '/sys/fs/cgroup/machine'
const WITHIN_MS = 20_000

test('a machine runs programs beside pods with limits, freezes with them, and leaves no cgroup', async () => {
  assert.equal(whyNoCgroups(), undefined)
  const lifetime = openLifetime()
  try {
    const cgroup = makeCgroup('machine', lifetime)
    mkdirSync(`${FOLDER}/kubepods`)
    writeFileSync(`${FOLDER}/kubepods/memory.max`, '64M')
    const pids = [...cgroup.files, `${FOLDER}/kubepods/cgroup.procs`].map(
      (file) => start({ name: 'sleeper', command: 'sh', args: ['-c', `echo $$ > ${file}; exec sleep 100`] }, lifetime).pid,
    )
    await eventually('both processes', async () => cgroup.listProcesses().length === 2 && cgroup.memory() > 0, WITHIN_MS)
    assert.deepEqual(new Set(cgroup.listProcesses()), new Set(pids))
    const isFrozen = (): boolean => readFileSync(`${FOLDER}/kubepods/cgroup.events`, 'utf8').includes('frozen 1')
    cgroup.freeze()
    await eventually('frozen pods', async () => isFrozen(), WITHIN_MS)
    cgroup.thaw()
    await eventually('thawed pods', async () => !isFrozen(), WITHIN_MS)
  } finally {
    lifetime.end()
  }
  assert.equal(existsSync(FOLDER), false)
})
