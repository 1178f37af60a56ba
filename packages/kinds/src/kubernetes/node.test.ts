import { cidrText } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import { nodeSchema, viewNode } from './node.ts'

test('the networks of a node are its IPs and pod CIDRs, without its host name', () => {
  const addresses = ['192.0.2.1', 'n1', '2001:db8::1'].map((address) => ({ address }))
  const node = nodeSchema.parse({ metadata: { name: 'n1' }, spec: { podCIDRs: ['10.42.0.0/24'] }, status: { addresses } })
  expect(viewNode(node).networks?.map(cidrText)).toEqual(['192.0.2.1/32', '2001:db8::1/128', '10.42.0.0/24'])
})
