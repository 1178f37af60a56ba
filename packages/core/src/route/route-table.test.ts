import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { node, service } from '../announce/testing/sample-facts.ts'
import { bgpAdvertisementObject as advertise, peerObject } from '../config/testing/objects.ts'
import { type Offer, routeService } from './route-service.ts'
import { type Route, RouteTable } from './route-table.ts'
import { routedFacts } from './testing/routed-facts.ts'

const WRITTEN = {
  peers: [peerObject('tor'), peerObject('spine')],
  advertisements: [
    advertise('wide', { aggregationLength: 30, communities: ['1:1'] }),
    {
      ...advertise('far', { aggregationLength: 30, communities: ['1:2'], peers: ['spine'] }),
      annotations: { 'clarion.dev/med': '5', 'clarion.dev/as-path-prepend': '2' },
    },
  ],
}

function offersOf(host: number, lowered = false): readonly Offer[] {
  const facts = routedFacts(WRITTEN, { services: [service({ ips: [ip(`192.0.2.${host}`)] })] })
  const routed = routeService(facts, 'web/shop', node('a', { unschedulable: lowered }))
  return 'why' in routed ? [] : routed.offers
}

test('each peer gets the attributes of its own advertisements', () => {
  const route = [
    { peer: 'spine', communities: ['1:1', '1:2'], med: 5, prepend: 2 },
    { peer: 'tor', communities: ['1:1'], med: 0, prepend: 0 },
  ]
  expect(new RouteTable().change(new Set(), offersOf(5))).toMatchObject([{ prefix: '192.0.2.4/30', route }])
})

test('an aggregate is lowered and withdrawn only with the last of its addresses', () => {
  const table = new RouteTable()
  const [well, lowered] = [offersOf(5), offersOf(6, true)]
  table.change(new Set(), well)
  expect(table.change(new Set(), lowered)).toEqual([])
  expect(table.change(new Set(well), [])).toMatchObject([{ route: [{ lowered: true }, { lowered: true }] }])
  expect(table.change(new Set(lowered), [])).toEqual([{ prefix: '192.0.2.4/30', route: undefined }])
})

test('in any history the changes add up to a table built from scratch, and none is idle', () => {
  const steps = fc.array(fc.tuple(fc.nat(3), fc.option(fc.nat(11)), fc.boolean()))
  fc.assert(
    fc.property(steps, (history) => {
      const table = new RouteTable()
      const offers = new Map<number, readonly Offer[]>()
      const sent = new Map<string, Route>()
      for (const [id, host, lowered] of history) {
        const now = host === null ? [] : offersOf(host, lowered)
        for (const { prefix, route } of table.change(new Set(offers.get(id)), now)) {
          expect(route).not.toEqual(sent.get(prefix))
          if (route === undefined) sent.delete(prefix)
          else sent.set(prefix, route)
        }
        offers.set(id, now)
      }
      const anew = new RouteTable()
      anew.change(new Set(), [...offers.values()].flat())
      expect(sent).toEqual(anew.now)
    }),
  )
})
