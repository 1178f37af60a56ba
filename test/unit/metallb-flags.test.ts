/** Every flag and variable of MetalLB's programs starts ours: it works, or a warning explains why it does nothing. */
import { describe, expect, test } from '@jest/globals'
import { CARRIED_FLAGS, compareFlags } from '../../packages/cli/src/commands/plan/migration/installed/compare-flags.ts'
import { viewBase } from '../../packages/cli/src/commands/plan/migration/installed/installed.ts'
import { controllerFlags } from '../../packages/controller/src/flags.ts'
import { speakerFlags } from '../../packages/speaker/src/flags.ts'

type Row = readonly [said: string, key: string, value: unknown]
const NO_EFFECT = 'no effect'

const BOTH: readonly Row[] = [
  ['--port=9121', 'port', 9121],
  ['--namespace=lb', 'namespace', 'lb'],
  ['METALLB_NAMESPACE=lb', 'namespace', 'lb'],
  ['--pod-name=p', 'pod-name', 'p'],
  ['METALLB_POD_NAME=p', 'pod-name', 'p'],
  ...['all', 'debug', 'info', 'warn', 'error', 'none'].map((level): Row => [`--log-level=${level}`, 'log-level', level]),
  ['--pprof-bind-address=127.0.0.1:6060', 'pprof-bind-address', NO_EFFECT],
  ['--health-probe-port=17473', 'health-probe-port', 17_473],
  ['--lb-class=example.com/lan', 'lb-class', 'example.com/lan'],
  ['--tls-min-version=VersionTLS12', 'tls-min-version', 'VersionTLS12'],
  ['--tls-curve-preferences=29,23', 'tls-curve-preferences', ['X25519', 'prime256v1']],
  ['--metrics-cert-dir=/etc/metrics', 'metrics-cert-dir', '/etc/metrics'],
  ['METALLB_BGP_TYPE=frr-k8s', 'bgp-type', NO_EFFECT],
  ['FRR_LOGGING_LEVEL=debug', 'frr-logging-level', NO_EFFECT],
  ['FRR_CONFIG_FILE=/etc/frr_reloader/frr.conf', 'frr-config-file', NO_EFFECT],
  ['FRR_RELOADER_PID_FILE=/etc/frr_reloader/reloader.pid', 'frr-reloader-pid-file', NO_EFFECT],
]
const CONTROLLER: readonly Row[] = [
  ...BOTH,
  ['--ml-secret-name=memberlist', 'ml-secret-name', 'memberlist'],
  ['METALLB_ML_SECRET_NAME=memberlist', 'ml-secret-name', 'memberlist'],
  ['--deployment=controller', 'deployment', 'controller'],
  ['METALLB_DEPLOYMENT=controller', 'deployment', 'controller'],
]
/** Webhooks have their own tests; this one checks that their flags are accepted. */
const OF_WEBHOOKS = [
  ...['enabled', 'disabled', 'onlywebhook'].map((mode) => `--webhook-mode=${mode}`),
  '--webhook-secret=metallb-webhook-cert',
  '--cert-dir=/tmp/k8s-webhook-server/serving-certs',
  '--cert-service-name=metallb-webhook-service',
  '--disable-cert-rotation',
  '--webhook-http2=false',
]
const SPEAKER: readonly Row[] = [
  ...BOTH,
  ['--host=192.0.2.1', 'host', NO_EFFECT],
  ['METALLB_HOST=192.0.2.1', 'host', NO_EFFECT],
  ['--ml-bindaddr=192.0.2.1', 'ml-bindaddr', '192.0.2.1'],
  ['METALLB_ML_BIND_ADDR=192.0.2.1', 'ml-bindaddr', '192.0.2.1'],
  ['--ml-bindport=7947', 'ml-bindport', 7947],
  ['METALLB_ML_BIND_PORT=7947', 'ml-bindport', 7947],
  ['--ml-labels=app=metallb', 'ml-labels', 'app=metallb'],
  ['METALLB_ML_LABELS=app=metallb', 'ml-labels', 'app=metallb'],
  ['--ml-secret-key-path=/etc/ml_secret_key', 'ml-secret-key-path', '/etc/ml_secret_key'],
  ['METALLB_ML_SECRET_KEY_PATH=/etc/ml_secret_key', 'ml-secret-key-path', '/etc/ml_secret_key'],
  ['--ml-wan-config', 'ml-wan-config', true],
  ['--bgp-debounce-timeout=3000', 'bgp-debounce-timeout', NO_EFFECT],
  ['METALLB_BGP_DEBOUNCE_TIMEOUT=3000', 'bgp-debounce-timeout', NO_EFFECT],
  ['--frrk8s-namespace=frr', 'frrk8s-namespace', NO_EFFECT],
  ['FRRK8S_NAMESPACE=frr', 'frrk8s-namespace', NO_EFFECT],
  ['--frrk8s-secret-passthrough', 'frrk8s-secret-passthrough', NO_EFFECT],
  ['--ignore-exclude-lb', 'ignore-exclude-lb', true],
  ['--gratuitous-arp-interval=60', 'announce-every', 60],
  ['-gratuitous-arp-interval=0', 'announce-every', 0],
]

function parse(read: typeof controllerFlags | typeof speakerFlags, said: readonly string[], env: Record<string, string> = {}) {
  const flags = said.filter((word) => word.startsWith('-'))
  const variables = said.filter((word) => !word.startsWith('-')).map((word) => [word.split('=')[0], word.replace(/^\w+=/, '')])
  const parsed = read('1.2.3', flags, { ...env, ...Object.fromEntries(variables) })
  if ('exit' in parsed) throw new Error(parsed.text)
  return { values: new Map<string, unknown>(Object.entries(parsed.values)), warnings: parsed.warnings }
}

describe.each([
  ['controller', controllerFlags, CONTROLLER, {}],
  ['speaker', speakerFlags, SPEAKER, { METALLB_NODE_NAME: 'n1' }],
] as const)('the %s', (role, read, rows, env) => {
  const base = viewBase()
  const advise = (name: string, value: string) =>
    compareFlags([{ role, labels: {}, env: new Map(), flags: new Map([[name, value]]) }], base, false)
      .map(({ message }) => message)
      .join()

  test('clarion plan advises exactly the flags that it accepts', () => {
    const names = [
      ...Object.values(CARRIED_FLAGS).flatMap(Object.keys),
      'port',
      'tls-min-version',
      'tls-cipher-suites',
      'of-tomorrow',
      'constructor',
    ]
    const values = ['true', '60', '90000', 'disabled', 'VersionTLS11', 'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256']
    // MetalLB's speaker has no --ml-secret-name, and the kubelet fills in the value of --ml-bindaddr.
    for (const name of names.filter((one) => role === 'controller' || one !== 'ml-secret-name'))
      for (const value of name === 'ml-bindaddr' ? ['192.0.2.1'] : values) {
        const isAccepted = !('exit' in read('1.2.3', [`--${name}=${value}`], env))
        expect([name, value, advise(name, value).includes('is dropped by the move')]).toEqual([name, value, isAccepted])
      }
  })
  test('a flag that the kustomization appends wins over that of the base', () =>
    expect(parse(read, ['--port=9120', '--port=9130'], env).values.get('port')).toBe(9130))
  test('clarion plan prints no gossip key', () =>
    expect(advise('ml-secret-key', 'hidden')).toBe(
      `flag --ml-secret-key of MetalLB's ${role} has no equivalent in Clarion: leave it out`,
    ))
  test.each(rows)('%s', (said, key, value) => {
    const { values, warnings } = parse(read, [said], env)
    if (value === NO_EFFECT) expect(warnings).toEqual([expect.stringMatching(/^(flag|environment variable) \S+ has no effect: /)])
    else expect([values.get(key), warnings]).toEqual([value, []])
  })
  test('an empty version of TLS is the default, and the ciphers of TLS 1.3 are always on', () => {
    const { values } = parse(
      read,
      ['--tls-min-version=', '--tls-cipher-suites=TLS_AES_128_GCM_SHA256,TLS_CHACHA20_POLY1305_SHA256'],
      env,
    )
    expect([values.get('tls-min-version'), values.get('tls-cipher-suites')]).toEqual(['VersionTLS13', []])
  })
  test('ciphers are only for TLS 1.2', () => {
    const ciphers = '--tls-cipher-suites=TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256'
    const { values } = parse(read, ['--tls-min-version=VersionTLS12', ciphers], env)
    expect(values.get('tls-cipher-suites')).toEqual(['ECDHE-ECDSA-AES128-GCM-SHA256', 'ECDHE-RSA-CHACHA20-POLY1305'])
    expect(() => parse(read, [ciphers], env)).toThrow('needs --tls-min-version=VersionTLS12')
    expect(() => parse(read, ['--tls-cipher-suites=TLS_NULL'], env)).toThrow('must be a list of TLS_ECDHE_ECDSA_WITH_AES_128')
  })
})

test.each(OF_WEBHOOKS)('the controller %s', (said) => expect(() => parse(controllerFlags, [said])).not.toThrow())
