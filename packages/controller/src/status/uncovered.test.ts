/** Services whose address nothing announces: their condition, event, log line and count. */

import { type Configuration, NO_BGP, parseSelector, readConfig } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { announcedStage, ON_A } from '../testing/announced-stage.ts'

/** The coverage of two pools by two L2Advertisements and a BGPAdvertisement. */
function configOf(...advertised: readonly ('web' | 'lab' | 'web by BGP' | 'web for nobody')[]): Configuration {
  const selectors = { nodeSelectors: [], serviceSelectors: [] }
  const l2 = (name: string) => ({ name, pools: new Set([name]), interfaces: [], ...selectors })
  const bgp = { name: 'b', pools: new Set(['web']), aggregationLength: 32, aggregationLengthV6: 128, localPref: 0 }
  const none = parseSelector({ matchLabels: { team: 'none' } })
  if ('fault' in none) throw new Error(none.message)
  return {
    ...poolsRead,
    l2Advertisements: [
      ...(['web', 'lab'] as const).filter((name) => advertised.includes(name)).map(l2),
      ...(advertised.includes('web for nobody') ? [{ ...l2('web'), serviceSelectors: [none] }] : []),
    ],
    bgp: {
      ...NO_BGP,
      advertisements: advertised.includes('web by BGP') ? [{ ...bgp, communities: [], peers: [], ...selectors }] : [],
    },
  }
}
const read = readConfig({
  pools: [
    { name: 'web', labels: new Map(), spec: { addresses: ['192.0.2.0/24'], autoAssign: true, avoidBuggyIPs: false } },
    { name: 'lab', labels: new Map(), spec: { addresses: ['198.51.100.0/24'], autoAssign: true, avoidBuggyIPs: false } },
  ],
  l2Advertisements: [],
  bgp: undefined,
})
if (!('config' in read)) throw new Error('refused')
const poolsRead = read.config

test('a missing announcement is written once with its reason and an event, and withdrawn', async () => {
  const { world, conditions, advance, services } = announcedStage(2)
  const lab = services.get('shop/s1')
  if (lab !== undefined) services.set(lab.key, { ...lab, ips: [ip('198.51.100.1')] })
  const reasons = () => [...services.values()].map(({ announcedCondition }) => announcedCondition?.reason)
  conditions.use(configOf('web', 'lab'))
  await advance(10_000)
  expect(reasons()).toEqual(['NoSpeakerAnnounces', 'NoSpeakerAnnounces'])
  expect(conditions.uncovered()).toEqual({ NotAdvertised: [], OnlyBGPAdvertised: [] })
  expect(conditions.silent()).toHaveLength(2)

  expect(world.told).toEqual(['Warning NoSpeakerAnnounces shop/s0', 'Warning NoSpeakerAnnounces shop/s1'])

  for (const list of [world.written, world.uncovered, world.told]) list.length = 0
  conditions.use(configOf('lab'))
  expect(conditions.silent()).toHaveLength(1) // no advertisement is expected for the other one
  await advance(10_000)
  expect(reasons()).toEqual(['NotAdvertised', 'NoSpeakerAnnounces'])
  expect(world.written).toEqual(['False shop/s0']) // the other one did not change
  expect(conditions.uncovered()).toEqual({ NotAdvertised: ['shop/s0'], OnlyBGPAdvertised: [] })

  conditions.use(configOf('lab', 'web by BGP'))
  await advance(10_000)
  expect(reasons()).toEqual(['OnlyBGPAdvertised', 'NoSpeakerAnnounces'])
  expect(conditions.uncovered()).toEqual({ NotAdvertised: [], OnlyBGPAdvertised: ['shop/s0'] })

  conditions.use(configOf('lab', 'web for nobody'))
  await advance(10_000)
  conditions.use(configOf('lab')) // the same reason, another message
  await advance(60_000)
  expect(world.written).toHaveLength(4)
  expect(world.uncovered).toEqual(['NotAdvertised shop/s0', 'OnlyBGPAdvertised shop/s0', 'NotAdvertised shop/s0 alone'])
  expect(world.told).toEqual([
    'Warning NotAdvertised shop/s0',
    'Warning OnlyBGPAdvertised shop/s0',
    'Warning NotAdvertised shop/s0',
  ])

  conditions.use(configOf('web', 'lab'))
  await advance(10_000)
  expect(reasons()).toEqual(['NoSpeakerAnnounces', 'NoSpeakerAnnounces'])
  expect(world.told.slice(3)).toEqual(['Warning NoSpeakerAnnounces shop/s0'])
})

test('a Service that is still announced has that condition, and causes no more events', async () => {
  const { world, conditions, announce, advance } = announcedStage(1)
  announce('shop/s0', ON_A)
  conditions.use(configOf())
  await advance(60_000)
  expect(world.written).toEqual(['True shop/s0'])
  expect(world.told).toEqual([])
})

test('a Service with another address or other labels is checked again', async () => {
  const { conditions, advance, services } = announcedStage(1)
  conditions.use(configOf('lab'))
  const view = services.get('shop/s0')
  if (view === undefined) throw new Error('no Service')
  expect(conditions.uncovered().NotAdvertised).toHaveLength(1)
  services.set(view.key, { ...view, ips: [ip('198.51.100.1')] })
  conditions.changed([{ kind: 'service', key: view.key }])
  expect(conditions.uncovered().NotAdvertised).toHaveLength(0)
  services.delete(view.key)
  conditions.changed([{ kind: 'service', key: view.key }])
  await advance(10_000)
  expect(conditions.uncovered()).toEqual({ NotAdvertised: [], OnlyBGPAdvertised: [] })
})

test('a report from a node that is not ready any more does not count', () => {
  const { conditions, announce, nodes } = announcedStage(1)
  conditions.use(configOf('web'))
  announce('shop/s0', ON_A)
  expect(conditions.silent()).toHaveLength(0)
  nodes.set('a', {
    name: 'a',
    labels: new Map(),
    networkUnavailable: false,
    notReady: true,
    outOfService: false,
    unschedulable: false,
  })
  expect(conditions.silent()).toHaveLength(1)
})
