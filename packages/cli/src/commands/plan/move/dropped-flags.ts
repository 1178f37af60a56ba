/** Clarion's manifest replaces the arguments of MetalLB's containers, and with them what an operator has added. */

import type { InstalledProgram } from '@clarion/diagnosis'
import { boolean, COMMON_FLAGS, type Flag, integer, oneOf, parseFlags, text, together } from '@clarion/program'

/** Clarion does the same without these flags. */
const DEFAULTS: ReadonlySet<string> = new Set([
  'port=9120',
  'log-level=info',
  'health-probe-port=17472',
  'webhook-mode=enabled',
  'tls-min-version=VersionTLS13',
  'ml-bindport=7946',
  'lb-class=',
])
/** In early versions of MetalLB its value is the gossip key. */
const SECRET_FLAG = 'ml-secret-key'

/** Besides the common flags, these flags of MetalLB work in Clarion. test/unit/metallb-flags.test.ts gives each one to its program. */
export const CARRIED_FLAGS: Readonly<Record<InstalledProgram['role'], Readonly<Record<string, Flag<unknown>['parse']>>>> = {
  controller: {
    'ml-secret-name': text,
    deployment: text,
    'webhook-mode': oneOf('enabled', 'disabled', 'onlywebhook'),
    'webhook-secret': text,
    'webhook-http2': boolean,
    'cert-service-name': text,
    'cert-dir': text,
    'disable-cert-rotation': boolean,
  },
  speaker: {
    'node-name': text,
    'ml-bindaddr': text,
    'ml-bindport': integer(1, 65_535),
    'ml-labels': text,
    'ml-secret-key-path': text,
    'ml-wan-config': boolean,
    'ignore-exclude-lb': boolean,
    'gratuitous-arp-interval': integer(0, 86_400),
  },
}

const CONSEQUENCES: ReadonlyMap<string, string> = new Map([
  ['lb-class', 'without it, the Services of this class are not served'],
  ['ignore-exclude-lb', 'without it, nodes with the label exclude-from-external-load-balancers announce nothing'],
  ['port', 'without it, metrics are on port 9120'],
  ['ml-bindport', 'without it, speakers gossip on port 7946'],
  ['tls-min-version', 'without it, clients need TLS 1.3'],
])

/** Returns one warning for each flag, however many pods have it. */
export function warnOfDroppedFlags(programs: readonly InstalledProgram[]): readonly string[] {
  const uses = programs.flatMap((program) => flagsOf(program).map(([name, value]) => ({ name, value, program })))
  const byFlag = Map.groupBy(uses, ({ name, value }) => (value === 'true' || name === SECRET_FLAG ? name : `${name}=${value}`))
  return [...byFlag].flatMap(([flag, [first, ...others]]) => {
    if (first === undefined || first.value === 'false' || DEFAULTS.has(flag)) return []
    const roles = [...new Set([first, ...others].map(({ program }) => program.role))].sort().join(' and ')
    return `flag --${flag} of MetalLB's ${roles} ${adviceFor(first.name, first.value, first.program)}`
  })
}

function flagsOf({ flags, env }: InstalledProgram): readonly (readonly [name: string, value: string])[] {
  const port = env.get('METALLB_ML_BIND_PORT')
  return [...new Map([...(port === undefined ? [] : [['ml-bindport', port] as const]), ...flags])]
}

function adviceFor(name: string, value: string, { role, labels, flags }: InstalledProgram): string {
  const carried = Object.entries(CARRIED_FLAGS[role]).map(
    ([key, parse]) => [key, { parse, default: undefined, about: '' }] as const,
  )
  const known = { ...Object.fromEntries(carried), ...COMMON_FLAGS }
  // Cipher suites are valid only together with the version of TLS.
  const context = name === 'tls-cipher-suites' ? [`--tls-min-version=${flags.get('tls-min-version') ?? ''}`] : []
  const parsed = together(role, parseFlags(role, '', known, [...context, `--${name}=${value}`], {}))
  if ('exit' in parsed && Object.hasOwn(known, name)) return `would be refused by Clarion's ${parsed.text}`
  if ('exit' in parsed || parsed.warnings.length > 0) return 'has no equivalent in Clarion: leave it out'
  const remedy = 'app.kubernetes.io/instance' in labels ? 'your Helm values set it' : "you add it to Clarion's manifest"
  return [`is dropped by the move unless ${remedy}`, CONSEQUENCES.get(name) ?? []].flat().join(': ')
}
