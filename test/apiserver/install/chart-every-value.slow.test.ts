/** Each value that the schema of the chart names changes the rendered objects. Nothing runs here but helm. */

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { parse } from 'yaml'
import { at, isPlainObject, mergePatch, type Plain, type PlainObject } from '../../../packages/kinds/src/plain.ts'
import { CHART } from '../../../scripts/generate/chart/render-chart.ts'
import { openHelm } from '../kubernetes/helm.ts'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'

const DEFAULTS: PlainObject = parse(readFileSync(join(CHART, 'values.yaml'), 'utf8'))
const SCHEMA: PlainObject = JSON.parse(readFileSync(join(CHART, 'values.schema.json'), 'utf8'))
const READ_BY_HELM = ['global', 'enabled']

const withMonitor = (monitor: string): PlainObject => ({
  prometheus: { [monitor]: { enabled: true }, prometheusRule: { enabled: true }, serviceAccount: 'a', namespace: 'a' },
  networkpolicies: { enabled: true },
  crds: { enabled: false },
})
const withoutProbe = (probe: string): PlainObject => ({
  controller: { [probe]: { enabled: false } },
  speaker: { [probe]: { enabled: false } },
})

/** Some values count only beside others. Each must have an effect in one of these releases. */
const RELEASES: readonly PlainObject[] = [
  {
    ...withMonitor('podMonitor'),
    netbox: { url: 'https://netbox.example', tokenSecret: 'a', pools: ['a'] },
    bgp: { passwordSecrets: [] },
  },
  { ...withMonitor('serviceMonitor'), ...withoutProbe('livenessProbe') },
  { l2Advertisements: { all: {} }, ...withoutProbe('readinessProbe') },
]

test('every value has an effect', { skip: whyNoKubectl() ?? false, timeout: HUNG_AFTER_MS }, async (t) => {
  const lifetime = openLifetime()
  t.after(() => lifetime.end())
  const helm = openHelm(NAMESPACE, lifetime)
  let idle = listValues(SCHEMA, [])
  assert.ok(idle.length > 150)
  for (const release of RELEASES) {
    const before = await helm.run('template', 'clarion', release)
    assert.equal(before.code, 0, before.said)
    for (const one of idle) {
      const other = pickOtherValue(one.schema, at(release, ...one.path) ?? at(DEFAULTS, ...one.path))
      const change = one.path.reduceRight((value: Plain, key) => ({ [key]: value }), other)
      assert.ok(isPlainObject(change))
      const { code, out } = await helm.run('template', 'clarion', mergePatch(release, change))
      if (code === 0 && out !== before.out) idle = idle.filter((rest) => rest !== one)
    }
  }
  assert.deepEqual(
    idle.map(({ path }) => path.join('.')),
    [...READ_BY_HELM, 'configInline'], // the chart refuses configInline
  )
})

function listValues(schema: unknown, path: readonly string[]): readonly { path: readonly string[]; schema: unknown }[] {
  const properties = at(schema, 'properties')
  if (!isPlainObject(properties)) return [{ path, schema }]
  return Object.entries(properties).flatMap(([key, one]) => listValues(one, [...path, key]))
}

function pickOtherValue(schema: unknown, present: unknown): Plain {
  const [choices, words] = [at(schema, 'anyOf'), at(schema, 'enum')]
  if (Array.isArray(choices)) return pickOtherValue(choices[0], present)
  if (Array.isArray(words)) return words.findLast((word) => word !== present)
  switch (at(schema, 'type')) {
    case 'boolean':
      return !present
    case 'integer':
    case 'number':
      return 42
    case 'array':
      return [pickOtherValue(at(schema, 'items'), undefined)]
    case 'object': {
      const [key = 'type', inner = at(schema, 'additionalProperties')] = Object.entries(at(schema, 'properties') ?? {})[0] ?? []
      return { [key]: pickOtherValue(inner, undefined) }
    }
    default:
      return 'other'
  }
}
