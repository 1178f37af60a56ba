/**
 * Finds the flags that an operator has added to MetalLB's containers, and that Clarion's manifest (the "base") would overwrite.
 */
import { boolean, COMMON_FLAGS, checkFlagCombination, type Flag, integer, oneOf, parseFlags, text } from '@clarion/program'
import {
  CONTAINER_PATH,
  type Difference,
  KEPT_BY_KUSTOMIZATION,
  type Operation,
  type Patch,
  patch,
  set,
  setItem,
  setKeys,
  showValues,
} from './difference.ts'
import { type Installed, type Role, releaseOf, type Workload } from './installed.ts'

/** A controller or speaker of MetalLB, read from its workload or, without `main`, from a pod. */
export type FlagUser = Pick<Workload, 'role' | 'labels' | 'flags' | 'env'> & Partial<Pick<Workload, 'main'>>

/** These settings equal Clarion's defaults, so dropping them changes nothing. */
const DEFAULTS: ReadonlySet<string> = new Set([
  'port=9120',
  'log-level=info',
  'health-probe-port=17472',
  'webhook-mode=enabled',
  'tls-min-version=VersionTLS13',
  'ml-bindport=7946',
  'lb-class=',
  'cert-service-name=metallb-webhook-service',
])
/** In early versions of MetalLB, this flag's value is the gossip key, so the value must not be printed. */
const SECRET_FLAG = 'ml-secret-key'

/**
 * MetalLB's flags that work in Clarion besides COMMON_FLAGS, with their parsers. test/unit/metallb-flags.test.ts checks that the
 * programs accept them.
 */
export const CARRIED_FLAGS: Readonly<Record<Role, Readonly<Record<string, Flag<unknown>['parse']>>>> = {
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
  ['port', 'without it, metrics are on port 9120; on any port Clarion serves them by HTTPS'],
  ['ml-bindport', 'without it, speakers gossip on port 7946'],
  ['tls-min-version', 'without it, the webhook and the metrics accept only TLS 1.3'],
])

const NEEDED_BY_CLIENTS = ['lb-class', 'ignore-exclude-lb', 'ml-bindport']
/** These flags are not copied, because they name objects and folders for which Clarion's manifest has its own. */
const SET_BY_BASE = ['deployment', 'ml-secret-name', 'ml-secret-key-path', 'webhook-secret', 'cert-service-name']
const WEBHOOK_FLAGS = ['webhook-mode', 'disable-cert-rotation', 'cert-dir']
/** MetalLB's own manifest has this flag up to 0.15, for metrics by HTTP. */
const OLD_METRICS_PORT = 'port=7472'
const OLD_TLS_VERSION = 'tls-min-version=VersionTLS12'

/** Maps a flag to the Helm value that sets it, and to a conversion to its type. ROLE stands for `controller` or `speaker`. */
const CHART_VALUES: ReadonlyMap<string, readonly [path: string, parse: (text: string) => unknown]> = new Map(
  Object.entries({
    'lb-class': ['loadBalancerClass', String],
    port: ['prometheus.metricsPort', Number],
    'log-level': ['ROLE.logLevel', String],
    'tls-min-version': ['tls.minVersion', String],
    'tls-cipher-suites': ['tls.cipherSuites', String],
    'tls-curve-preferences': ['tls.curvePreferences', String],
    'webhook-mode': ['controller.webhookMode', String],
    'ignore-exclude-lb': ['speaker.ignoreExcludeLB', isTrue],
    'ml-bindport': ['speaker.memberlist.mlBindPort', Number],
    'ml-wan-config': ['speaker.wanConfig', isTrue],
    'gratuitous-arp-interval': ['speaker.gratuitousARPInterval', Number],
  } as const),
)
/** The Helm values to suggest for flags that cannot be translated automatically. */
const CHART_HINTS: ReadonlyMap<string, string> = new Map([
  ['health-probe-port', 'ROLE.livenessProbe.port and ROLE.readinessProbe.port'],
  ['metrics-cert-dir', 'tls.ROLEMetricsTLSSecret'],
])

function isTrue(text: string): boolean {
  return /^(1|t|true)$/i.test(text)
}

interface FlagUse {
  readonly name: string
  readonly value: string
  readonly program: FlagUser
}

/**
 * Reports the flags that Clarion refuses or that the migration would drop, except defaults and those set to false. A flag with
 * the same value in both programs is reported once. `hasWebhook` says that MetalLB has a registered webhook.
 */
export function compareFlags(programs: readonly FlagUser[], base: Installed, hasWebhook: boolean): readonly Difference[] {
  const byFlag = Map.groupBy(programs.flatMap(listFlags), ({ name, value }) =>
    value === 'true' || name === SECRET_FLAG ? name : `${name}=${value}`,
  )
  return [...byFlag].flatMap(([flag, uses]): readonly Difference[] => {
    const [use] = uses
    if (use === undefined || use.value === 'false' || DEFAULTS.has(flag)) return []
    const workloads = base.workloads.filter(({ role }) => uses.some(({ program }) => program.role === role))
    const subject = `flag --${flag} of MetalLB's ${workloads.map(({ role }) => role).join(' and ')}`
    const isChart = releaseOf(use.program) !== undefined
    if (isOldDefault(flag, use.program)) return []
    const refusal = whyRefused(use)
    if (refusal !== undefined) {
      const remedy = isChart
        ? `make sure that ${helmValueName(use, workloads)} of your Helm values does not set it`
        : 'the kustomization leaves it out'
      return [{ why: 'FlagRefused', severity: 'Warning', message: `${subject} ${refusal}`, remedy }]
    }
    const unless = isChart ? 'your Helm values set it' : "you add it to Clarion's manifest"
    const message = [`${subject} is dropped by the move unless ${unless}`, CONSEQUENCES.get(use.name) ?? []].flat().join(': ')
    const dropped = { why: 'FlagDropped', severity: 'Warning', message } as const
    if (isChart) return [{ ...dropped, ...keepInValues(use, workloads) }]
    const remedy = whyLeftOut(use, hasWebhook)
    if (remedy !== undefined) return [{ ...dropped, remedy }]
    const severity = NEEDED_BY_CLIENTS.includes(use.name) ? 'BreaksClients' : 'Warning'
    return [{ ...dropped, severity, remedy: KEPT_BY_KUSTOMIZATION, patches: carryFlag(use, workloads, base) }]
  })
}

/**
 * Whether MetalLB before 0.16 sets this flag by default, so that it need not be kept. If the user of a chart has chosen the same,
 * it is in the Helm values and stays anyway.
 */
function isOldDefault(flag: string, program: FlagUser): boolean {
  if (flag !== OLD_TLS_VERSION) return flag === OLD_METRICS_PORT
  return releaseOf(program) !== undefined || (hasOldMetrics(program) && !program.flags.has('tls-cipher-suites'))
}

export const hasOldMetrics = ({ flags }: FlagUser): boolean => `port=${flags.get('port')}` === OLD_METRICS_PORT

function helmValueName({ name }: FlagUse, workloads: readonly Workload[]): string {
  const path = CHART_VALUES.get(name)?.[0] ?? CHART_HINTS.get(name) ?? 'ROLE.extraArgs'
  return [...new Set(workloads.map(({ role }) => path.replaceAll('ROLE', role)))].join(' and ')
}

function keepInValues(use: FlagUse, workloads: readonly Workload[]): Pick<Difference, 'remedy' | 'values'> {
  if (SET_BY_BASE.includes(use.name)) return { remedy: 'none is needed, because the chart has its own value' }
  const chartValue = CHART_VALUES.get(use.name)
  if (chartValue === undefined) return { remedy: `if you need it, set ${helmValueName(use, workloads)} in your Helm values` }
  const [path, parse] = chartValue
  const values = Object.fromEntries(workloads.map(({ role }) => [path.replace('ROLE', role), parse(use.value)]))
  return { remedy: `set the Helm value ${showValues(values)}`, values }
}

/** Lists the program's flags. The variable for the gossip port counts as the flag --ml-bindport, unless that is set too. */
function listFlags(program: FlagUser): readonly FlagUse[] {
  const port = program.env.get('METALLB_ML_BIND_PORT')
  const flags = new Map([...(port ? [['ml-bindport', port] as const] : []), ...program.flags])
  return [...flags].map(([name, value]) => ({ name, value, program }))
}

/** Runs the flag through Clarion's parser. Returns the end of a sentence if the flag is unknown, ineffective or invalid. */
function whyRefused({ name, value, program: { role, flags } }: FlagUse): string | undefined {
  const carried = Object.entries(CARRIED_FLAGS[role]).map(
    ([key, parse]) => [key, { parse, default: undefined, about: '' }] as const,
  )
  const knownFlags = { ...Object.fromEntries(carried), ...COMMON_FLAGS }
  // Cipher suites are valid only together with the version of TLS.
  const context = name === 'tls-cipher-suites' ? [`--tls-min-version=${flags.get('tls-min-version') ?? ''}`] : []
  const parsed = checkFlagCombination(role, parseFlags(role, '', knownFlags, [...context, `--${name}=${value}`], {}))
  // `exit` means that the program would refuse to start.
  if ('exit' in parsed && Object.hasOwn(knownFlags, name)) return `would be refused by Clarion's ${parsed.text}`
  if ('exit' in parsed || parsed.warnings.length > 0) return 'has no equivalent in Clarion: leave it out'
  return undefined
}

/** Returns the remedy for a flag that the kustomization drops on purpose, or undefined if it must keep the flag. */
function whyLeftOut({ name, program }: FlagUse, hasWebhook: boolean): string | undefined {
  const isServedElsewhere = hasWebhook && program.flags.get('webhook-mode') === 'disabled'
  if (isServedElsewhere && WEBHOOK_FLAGS.includes(name))
    return "none is needed, because Clarion's controller takes over the webhook"
  if (SET_BY_BASE.includes(name)) return 'none is needed, because the kustomization has its own value'
  return undefined
}

/** Appends the flag to Clarion's arguments. The same flag in the manifest need not be removed, because the last one wins. */
function carryFlag(use: FlagUse, workloads: readonly Workload[], base: Installed): readonly Patch[] {
  const flag = `--${use.name}=${use.value}`
  return [
    ...workloads.map((ours) => patch(ours.object, set(`${CONTAINER_PATH}/args/-`, flag), ...followPort(use, ours))),
    ...(flag === '--webhook-mode=disabled' ? base.webhooks.map((webhook) => patch(webhook, set('/webhooks', []))) : []),
  ]
}

/**
 * If a flag changes a port, updates the probes, the Prometheus annotation and the containerPorts. Those matter because speakers
 * use the host network, so the scheduler reserves them on the node.
 */
function followPort({ name, value, program }: FlagUse, { main }: Workload): readonly Operation[] {
  const port = Number(value)
  if (!(port > 0)) return []
  const setContainerPorts = (prefix: string) =>
    main.ports
      .filter((containerPort) => containerPort.name?.startsWith(prefix))
      .flatMap((containerPort) => setItem(`${CONTAINER_PATH}/ports`, main.ports, { ...containerPort, containerPort: port }))
  switch (name) {
    case 'ml-bindport':
      // kubectl cannot change a TCP and a UDP port of the same number, so the gossip ports stay as MetalLB's pod declares them.
      return program.main?.ports.some(({ containerPort }) => containerPort === port) ? setContainerPorts('memberlist') : []
    case 'port':
      return [...setContainerPorts('metrics'), ...setKeys('/spec/template/metadata/annotations', [['prometheus.io/port', value]])]
    case 'health-probe-port':
      return [
        ...setContainerPorts('health'),
        ...Object.keys(main)
          .filter((field) => field.endsWith('Probe'))
          .map((probe) => set(`${CONTAINER_PATH}/${probe}/httpGet/port`, port)),
      ]
    default:
      return []
  }
}
