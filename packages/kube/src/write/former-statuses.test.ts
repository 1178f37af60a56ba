import { DONE, refuse } from '@clarion/cluster'
import { expect, test } from '@jest/globals'
import { FormerStatuses } from './former-statuses.ts'

const FAILED = refuse('Unavailable', 'no answer')
const many = (prefix: string, count: number) => Array.from({ length: count }, (_, i) => `${prefix}${i}`)

/** Node n1 answers for these Services. The server has statuses of n1, n2 and n3 for x/s0, x/s1 and y/s0, and ignores selectors. */
function begin(services = ['x/s0', 'x/s1']) {
  const items = ['n1', 'n2', 'n3'].flatMap((node) =>
    ['x/s0', 'x/s1', 'y/s0'].map((service) => {
      const [namespace, name] = service.split('/')
      const labels = { 'metallb.io/node': node, 'metallb.io/service-namespace': namespace, 'metallb.io/service-name': name }
      return { metadata: { name: `${service} on ${node}`, labels } }
    }),
  )
  const server = { selectors: [] as string[], fails: '', meanwhile() {} }
  const removed: string[] = []
  const former = new FormerStatuses({
    node: 'n1',
    hash: (text) => text,
    list: async (selector) => (server.selectors.push(selector) && server.fails === 'list' ? FAILED : items),
    async remove(item, isLeft) {
      server.meanwhile()
      if (isLeft()) removed.push((item as (typeof items)[0]).metadata.name)
      return DONE
    },
  })
  for (const service of services) former.noteAnswering(service, true)
  const remove = async () => {
    const { done } = await former.remove()
    return done ? removed.splice(0) : 'failed'
  }
  return { former, server, remove }
}

test('only the noted statuses of our own Services go, once', async () => {
  const { former, remove, server } = begin()
  former.note({ nodes: ['n2'], services: ['x/s0', 'y/s0'] })
  former.note({ nodes: ['n3'], services: ['x/s1'] })
  expect([await remove(), await remove()]).toEqual([['x/s0 on n2', 'x/s1 on n3'], []])
  expect(server.selectors).toEqual(['metallb.io/node in (n2,n3),metallb.io/node!=n1'])
})

test.each([
  [1_000, 1, ['service-name in (s0)']],
  [1, 5_000, ['node in (off0)']],
  [1_000, 101, ['service-name in (s0,', 'service-name in (s100)']],
])('%i absent nodes and %i Services cost the lists %j', async (nodes, count, selectors) => {
  const { former, remove, server } = begin(many('x/s', count))
  former.note({ nodes: many('off', nodes), services: many('x/s', count) })
  await remove()
  expect(server.selectors).toEqual(selectors.map((part) => expect.stringContaining(part)))
})

test('after a failed list the next try removes the status', async () => {
  const { former, remove, server } = begin()
  former.note({ nodes: ['n2'], services: ['x/s0'] })
  server.fails = 'list'
  expect(await remove()).toBe('failed')
  server.fails = ''
  expect(await remove()).toEqual(['x/s0 on n2'])
})

test('a deletion that waits is dropped when the IP goes back', async () => {
  const { former, remove, server } = begin()
  former.note({ nodes: ['n2'], services: ['x/s0', 'x/s1'] })
  server.meanwhile = () => former.noteAnswering('x/s0', false)
  expect(await remove()).toEqual(['x/s1 on n2'])
})

test('a takeover during a removal gets its own', async () => {
  const { former, remove, server } = begin()
  former.note({ nodes: ['n2'], services: ['x/s0'] })
  server.meanwhile = () => former.note({ nodes: ['n2', 'n3'], services: ['x/s0'] })
  await remove()
  expect(await remove()).toContain('x/s0 on n3')
})
