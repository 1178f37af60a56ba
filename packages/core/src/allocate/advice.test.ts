/** Never change a text here: released controllers write them into events, and the commands read them. */
import { expect, test } from '@jest/globals'
import { overwrittenMessage, readOverwriter } from './advice.ts'
import { CILIUM_IPAM } from './cilium.ts'

const OVERWRITES = 'replaces the addresses in the status whenever they are written'
const remedyFor = (manager: string) =>
  `if ${manager} should serve the Service, recreate the Service with that program’s spec.loadBalancerClass. Otherwise disable it for this Service`

test.each([
  ['k3s', `k3s ${OVERWRITES}: ${remedyFor('k3s')}`],
  ['Go client: v2 (replaces)', `Go client: v2 (replaces) ${OVERWRITES}: ${remedyFor('Go client: v2 (replaces)')}`],
  [CILIUM_IPAM.manager, `Cilium’s address management (LB IPAM) ${OVERWRITES}: ${CILIUM_IPAM.remedy}`],
])('writes and reads the event that blames %s', (manager, text) => {
  expect(overwrittenMessage(manager, 'the addresses')).toBe(text)
  expect(readOverwriter(text)).toBe(manager)
})

test('Cilium is recognised by its name, whatever remedy another release has written', () => {
  expect(readOverwriter(`Cilium’s address management (LB IPAM) ${OVERWRITES}: turn it off`)).toBe(CILIUM_IPAM.manager)
})

test('a program that overwrites only the conditions is not blamed for the addresses', () => {
  expect(readOverwriter(overwrittenMessage('k3s', 'the conditions'))).toBeUndefined()
})
