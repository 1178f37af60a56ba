import { expect, test } from '@jest/globals'
import { adviseOnMissingCrd } from './missing-crd.ts'

const [CLARION, METALLB] = [{ isClarion: true }, { isClarion: false }]

test.each([
  ['IPAddressPool', 'clarion convert', [METALLB]],
  ['AddressClaim', 'clarion plan', [METALLB]],
  ['AddressClaim', 'finish the migration or the way back', [METALLB, CLARION]],
  ['IPAddressPool', 'restore the CRDs', [CLARION]],
  ['IPAddressPool', 'if MetalLB runs here', undefined],
] as const)('without %s: %s', (kind, advice, programs) => expect(adviseOnMissingCrd(kind, programs)).toContain(advice))
