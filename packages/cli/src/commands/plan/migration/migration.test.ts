import type { InstalledProgram } from '@clarion/diagnosis'
import { FixtureApi } from '@clarion/lab/sim/api/fixture-api'
import { expect, test } from '@jest/globals'
import { nodeYaml, testCluster } from '../../../../../diagnosis/src/cluster/testing/test-cluster.ts'
import { findMigration, TESTED_METALLB } from './migration.ts'
import { findReleaseFiles } from './release-files.ts'

async function listUncheckedWith(image: string): Promise<readonly string[] | undefined> {
  const speaker: InstalledProgram = {
    role: 'speaker',
    pod: 'speaker-1',
    node: 'n1',
    stoppedBy: undefined,
    image,
    isClarion: false,
    namespace: 'metallb-system',
    lbClass: undefined,
    labels: {},
    flags: new Map(),
    env: new Map(),
  }
  const installation = { programs: [speaker], isKnown: true }
  const connection = { ...(await testCluster(nodeYaml('n1'))), client: new FixtureApi([]).client, installation }
  return (await findMigration(connection, { files: findReleaseFiles(), hasBgpPeers: false }))?.unchecked
}

test('the version of MetalLB is reported as not checked if its image names none', async () => {
  const message = `MetalLB's version, because its image names none; the newest tested one is ${TESTED_METALLB}`
  expect(await listUncheckedWith('quay.io/metallb/speaker:main')).toContain(message)
  expect(await listUncheckedWith('quay.io/metallb/speaker:v0.15.2')).not.toContain(message)
})
