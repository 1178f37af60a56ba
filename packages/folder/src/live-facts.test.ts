import { parseYaml } from '@clarion/kinds'
import { expect, test } from '@jest/globals'
import { LiveFacts } from './live-facts.ts'
import { CreationOrder, fold } from './manifests/fold.ts'
import { readManifest } from './manifests/read-manifest.ts'
import { factsOf } from './read-folder.ts'
import { serviceYaml } from './testing/manifests.ts'

const fault = (word: 'YamlInvalid' | 'ObjectInvalid' | 'BGPObjectInvalid' | 'DuplicateObject' | 'FileUnreadable') => ({
  fault: word,
  where: 'web.yaml:3',
  message: 'something',
})

test('facts are complete as long as all objects could be read', () => {
  const facts = new LiveFacts()
  expect(facts.complete).toBe(true)
  for (const word of ['YamlInvalid', 'ObjectInvalid', 'FileUnreadable'] as const) {
    expect(facts.setFaults([fault(word)])).toEqual([{ kind: 'faults' }])
    expect([word, facts.complete]).toEqual([word, false])
  }
  facts.setFaults([fault('DuplicateObject')])
  expect(facts.complete).toBe(true) // both were read, and one of them counts
  facts.setFaults([fault('BGPObjectInvalid')])
  expect(facts.complete).toBe(true) // no address depends on it
})

test('the uid of Service default/kubernetes, and of no other, names the cluster', () => {
  const clusterUid = (name: string, namespace: string) => {
    const text = serviceYaml(name, { namespace, metadata: 'uid: uid-of-the-cluster', spec: '' })
    return factsOf({ files: new Map([['a.yaml', parseYaml(text)]]), unread: [] }, { namespace: 'metallb-system' }).clusterUid
  }
  expect(clusterUid('kubernetes', 'default')).toBe('uid-of-the-cluster')
  expect(clusterUid('kubernetes', 'web')).toBeUndefined()
})

test('the same faults are no change', () => {
  const facts = new LiveFacts()
  facts.setFaults([fault('YamlInvalid')])
  expect(facts.setFaults([fault('YamlInvalid')])).toEqual([])
})

test.each([
  ['service-cidrs', '{apiVersion: networking.k8s.io/v1, kind: ServiceCIDR, metadata: {name: a}, spec: {cidrs: [10.96.0.0/16]}}'],
  ['speakers', '{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {nodeName: n1}, status: {podIP: 192.0.2.1}}'],
])('%s is reported when an object comes or goes, but not while it stays', (kind, manifest) => {
  const facts = new LiveFacts()
  const filter = { namespace: 'default', isSpeaker: () => true, hash: String }
  const load = (text: string) =>
    facts.setManifests(fold(new Map([['a.yaml', readManifest(text, 'a.yaml', undefined, filter)]]), new CreationOrder()))
  load('')
  expect(load(manifest)).toEqual([{ kind }])
  expect(load(manifest)).toEqual([])
  expect(load('')).toEqual([{ kind }])
})
