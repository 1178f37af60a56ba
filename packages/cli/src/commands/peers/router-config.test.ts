/** test/lan/bgp-sessions.test.ts gives the output to FRR and BIRD. */
import { expect, test } from '@jest/globals'
import { PEER } from '../../../../bgp/src/testing/samples.ts'
import { routerConfig } from './router-config.ts'

test.each(['frr', 'bird'] as const)('%s: neither a password nor a strange name reaches the output', (kind) => {
  const unused = { nodeSelectors: [], passwordSecret: undefined, bfdProfile: undefined, ebgpMultiHop: false }
  const peer = { ...PEER, ...unused, name: 'tor\nno router bgp', password: 's3cret' }
  const nodes = ['1', '2'].map((last) => ({ name: `${'long.'.repeat(30)}${last}`, address: undefined }))
  const config = routerConfig(kind, { sessions: [{ peer, bfd: undefined, nodes, lacksRoutes: true }], prefixes: [] })
  expect(config).not.toMatch(/s3cret|^no router|\w{64}/m)
  expect(config).toMatch(/^. Replace the words in angle brackets/)
  expect(new Set(config.match(/<\S+>/g)).size).toBe(3)
})
