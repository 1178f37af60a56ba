/** The reference quotes the messages that the rules really give. */
import { type ConfigFault, validateBFDProfileDeletion } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { foundIn } from '../../packages/core/src/config/testing/fault-row.ts'
import { FAULT_ROWS } from '../../packages/core/src/config/testing/fault-rows.ts'
import { bgpObjects, peerObject } from '../../packages/core/src/config/testing/objects.ts'
import { FAULTS } from '../../scripts/generate/reference/faults.ts'

/** These faults have tests of their own, and no case in FAULT_ROWS. */
const WITHOUT_CASE: readonly string[] = [
  'PoolTwice',
  'AddressesAndFromPool',
  'NoAddresses',
  'StaticOnly',
  'AllowWithoutNamespace',
  'QuotaForNobody',
  'QuotaOfNothing',
]

const inUse = validateBFDProfileDeletion('fast', {
  pools: [],
  l2Advertisements: [],
  bgp: bgpObjects({ peers: [peerObject('p', { bfdProfile: 'fast' })] }),
  nodes: new Map(),
})
const found: readonly ConfigFault[] = [...FAULT_ROWS.flatMap(foundIn), ...inUse.faults]

/** … stands for any text from the objects. */
const pattern = (sentence: string) =>
  new RegExp(
    `^${sentence
      .split('…')
      .map((text) => text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'))
      .join('.*')}`,
  )

test.each(Object.entries(FAULTS))('the reference has the real messages of %s', (word, [, messages]) => {
  const said = found
    .filter(({ fault }) => fault === word)
    .map(({ message, object, field }) => message.slice(`${object}, ${field}: `.length))
  expect(said.length === 0).toBe(WITHOUT_CASE.includes(word))
  if (typeof messages === 'string' || said.length === 0) return
  expect(said.filter((text) => !messages.some((message) => pattern(message).test(text)))).toEqual([])
  expect(messages.filter((message) => !said.some((text) => pattern(message).test(text)))).toEqual([])
})
