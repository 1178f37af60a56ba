/** Refusals before an object is stored, and the trust of API servers in our certificates. */
import type { Mutant } from './mutants.ts'

const RESERVE = 'packages/core/src/reserve'
const WEBHOOK = 'packages/controller/src/webhook'
const CERTIFICATES = 'packages/controller/src/certificates'

export const ADMISSION_MUTANTS: readonly Mutant[] = [
  {
    name: 'a Service with a reserved address is counted for the younger reservation',
    file: `${RESERVE}/warnings.ts`,
    find: 'reserved.of(address)?.name === name && ',
    replace: '',
    tests: [`${RESERVE}/warnings`],
  },
  {
    name: 'a new reservation counts as the oldest',
    file: `${RESERVE}/warnings.ts`,
    find: 'return object.created === 0 ? { ...object, created: now } : object',
    replace: 'return object',
    tests: [`${RESERVE}/warnings`],
  },
  {
    name: 'a new authority signs before it is trusted',
    file: `${CERTIFICATES}/rules/next-step.ts`,
    find: 'const from = trustedSince === undefined ? late : trustedSince + ',
    replace: 'const from = now + 0 * ',
    tests: [`${CERTIFICATES}/rules/next-step`],
  },
  {
    name: 'an old authority is not trusted any more when there is a new one',
    file: `${CERTIFICATES}/rules/next-step.ts`,
    find: 'return authorities.filter((one) => now < one.notAfter).slice(0, MOST_OLD)',
    replace: 'return authorities.slice(0, 0)',
    tests: [`${CERTIFICATES}/rules/next-step`],
  },
  {
    name: 'certificates are renewed only at their end',
    file: `${CERTIFICATES}/rules/next-step.ts`,
    find: 'const RENEW_AT = 2 / 3',
    replace: 'const RENEW_AT = 1.1',
    tests: [`${CERTIFICATES}/rules/next-step`],
  },
  {
    name: 'the caBundle of another Service is written',
    file: `${CERTIFICATES}/rules/ca-bundle.ts`,
    find: 'return client.service === undefined || client.service === service',
    replace: 'return true',
    tests: [`${CERTIFICATES}/rules/ca-bundle`, `${CERTIFICATES}/keep-certificates`],
  },
  {
    name: 'every replica writes certificates',
    file: `${CERTIFICATES}/keep-certificates.ts`,
    find: 'if (leads() && heldRead',
    replace: 'if (heldRead',
    tests: [`${CERTIFICATES}/keep-certificates`],
  },
  {
    name: 'a certificate overwrites one that was made meanwhile',
    file: `${CERTIFICATES}/keep-certificates.ts`,
    find: 'secret.write(texts, replaced)',
    replace: 'secret.write(texts, held)',
    tests: [`${CERTIFICATES}/keep-certificates`],
  },
  {
    name: 'ready before API servers trust the certificate',
    file: `${CERTIFICATES}/keep-certificates.ts`,
    find: 'const HEARD_BY_ALL_MS = 2_000',
    replace: 'const HEARD_BY_ALL_MS = 0',
    tests: [`${CERTIFICATES}/keep-certificates`],
  },
  {
    name: 'a certificate is shown with another certificate’s key',
    file: `${CERTIFICATES}/read-certificates.ts`,
    find: 'return certificate && own && certificate.checkPrivateKey(own) ? ',
    replace: 'return certificate && own ? ',
    tests: [`${CERTIFICATES}/certificates`],
  },
  {
    name: 'a list that began before the request is used for it',
    file: `${WEBHOOK}/review.ts`,
    find: '      next = undefined\n',
    replace: '      setTimeout(() => (next = undefined))\n',
    tests: [`${WEBHOOK}/review`],
  },
  {
    name: 'two overlapping pools are accepted in the same moment',
    file: `${WEBHOOK}/admitted.ts`,
    find: 'if (now >= until || stored !== replaces)',
    replace: 'if (true)',
    tests: [`${WEBHOOK}/admitted`],
  },
  {
    name: 'an object that other webhooks refused is remembered for ever',
    file: `${WEBHOOK}/admitted.ts`,
    find: 'if (now >= until || stored !== replaces)',
    replace: 'if (stored !== replaces)',
    tests: [`${WEBHOOK}/admitted`],
  },
  {
    name: 'objects of any namespace are accepted',
    file: `${WEBHOOK}/rules/admit.ts`,
    find: "if (operation === 'CREATE') return { refused: { code: 403, message }, warnings: [] }",
    replace: '',
    tests: [`${WEBHOOK}/rules/admit`],
  },
  {
    name: 'a pool in use is deleted without a warning while nothing was read',
    file: `${WEBHOOK}/rules/admit.ts`,
    find: 'return old === undefined ? []',
    replace: 'return old !== undefined ? []',
    tests: [`${WEBHOOK}/rules/admit`],
  },
  {
    name: 'a body of any length is read',
    file: `${WEBHOOK}/serve-https.ts`,
    find: 'if (own > LONGEST_BODY)',
    replace: 'if (own > LONGEST_BODY * 100)',
    tests: [`${WEBHOOK}/serve-https`],
  },
  {
    name: 'a server keeps its connections open while it ends',
    file: `${WEBHOOK}/serve-https.ts`,
    find: 'leaving = true',
    replace: '',
    tests: [`${WEBHOOK}/serve-https`],
  },
  {
    name: 'timers that v1beta1 does not set get the backend’s values',
    file: 'packages/kube/src/kinds/bgp-peer-v1beta1.ts',
    find: "holdTime: '0s', keepaliveTime: '0s', ",
    replace: '',
    tests: ['packages/kube/src/kinds/bgp-peer-v1beta1'],
  },
]
