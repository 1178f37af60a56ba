import { expect, test } from '@jest/globals'
import { followFolder } from './follow-folder.ts'
import { serviceFile } from './state/state-files.ts'
import { serviceYaml } from './testing/manifests.ts'
import { NAMESPACE, TemporaryFolder } from './testing/temporary-folder.ts'

test('invalid manifests and state files become faults, and later scans still run', async () => {
  const folder = await TemporaryFolder.make({ 'broken.yaml': '[', [serviceFile('web/old')]: 'metadata: {name: old}' })
  const serviceSeen = Promise.withResolvers<void>()
  const { facts, close } = await followFolder({ path: folder.path, namespace: NAMESPACE }, ({ kind }) => {
    if (kind === 'service') serviceSeen.resolve()
  })
  try {
    expect(facts.faults).toMatchObject([
      { fault: 'YamlInvalid' },
      { fault: 'ObjectInvalid', message: expect.stringMatching(/^status: /) },
    ])
    await folder.write('shop.yaml', serviceYaml('shop'))
    await serviceSeen.promise
    expect([...facts.services.keys()]).toEqual(['web/shop'])
  } finally {
    close()
    await folder.done()
  }
})
