/** A pool overlaps the range of another load balancer, as during a gradual migration. */
import { simulate } from '@clarion/lab/sim/simulate'
import { expect, test } from '@jest/globals'
import { poolYaml, type ServiceWords, serviceYaml } from './manifests.ts'

test('the IP that a Service of another class shows is assigned last, until that Service is gone', async () => {
  const sim = simulate({ nodes: [] })
  const create = async (name: string, words?: ServiceWords) => {
    sim.api.write(`${name}.yaml`, serviceYaml(`shop/${name}`, words))
    await sim.after(2_000)
    return sim.facts.services.get(`shop/${name}`)?.ips.join()
  }
  const ofOtherClass = (ip: string) => ({ spec: { loadBalancerClass: 'example.org/old' }, status: [ip] })
  sim.api.write('pool.yaml', poolYaml('lan', { addresses: ['192.0.2.8-192.0.2.10'] }))
  sim.startController()
  await create('old', ofOtherClass('192.0.2.8'))
  await create('older', ofOtherClass('192.0.2.9'))
  expect(await create('a')).toBe('192.0.2.10')
  sim.api.write('older.yaml', undefined)
  await sim.after(2_000)
  expect([await create('b'), await create('c')]).toEqual(['192.0.2.9', '192.0.2.8'])
})
