import { expect, test } from '@jest/globals'
import { renderRestore } from './restore-report.ts'

test('an incomplete restore says what is missing, and how to go on', () => {
  const text = renderRestore({
    dryRun: false,
    objects: [
      { kind: 'IPAddressPool', name: 'lan', result: 'LeftOut', message: 'it overlaps', warnings: [] },
      { kind: 'BGPPeer', name: 'tor', result: 'Refused', message: 'forbidden', warnings: [] },
    ],
    addresses: [],
    moves: [],
    sideEffects: [],
    interruption: null,
    withdrawCommand: '',
    moveCommand: null,
    secretsLeftOut: ['tor-password'],
    ignored: [],
  })
  expect(text.split('\n')).toEqual([
    'IPAddressPool/lan: LeftOut: it overlaps',
    'BGPPeer/tor: Refused: forbidden',
    'BGPPeers need the Secrets tor-password, which are not in the backup.',
    '0 objects were created, and 0 exist already.',
    'If you need an object that is left out, remove the cause, and repeat the command.',
    'The cluster refused 1 objects. Remove the cause, and repeat the command.',
  ])
})
