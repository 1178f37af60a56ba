import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { parseAllDocuments } from 'yaml'
import { ROOT } from '../../scripts/tools.ts'

function listObjects(file: string): readonly string[] {
  const documents = parseAllDocuments(readFileSync(join(ROOT, 'manifests', file), 'utf8'))
  return documents.map((one) => `${one.get('kind')}/${one.getIn(['metadata', 'name'])}`)
}

test('the monitors add all that Prometheus needs, and replace no object of an installation', () => {
  const monitors = listObjects('clarion-monitors.yaml')
  expect([...listObjects('clarion.yaml'), ...monitors]).toEqual(listObjects('clarion-prometheus.yaml'))
  expect(listObjects('clarion-marking.yaml').filter((one) => monitors.includes(one))).toEqual([])
})
