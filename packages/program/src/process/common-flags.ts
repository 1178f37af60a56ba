/** Flags that controller and speaker share. */

import { LOG_LEVELS, type LogLevel } from '../log/log.ts'
import { TLS_FLAGS, type TlsValues, tlsRefusal } from '../metrics/tls-flags.ts'
import { type Flag, FlagRefused, integer, oneOf, type ParsedValues, text } from './flags.ts'

export type ClusterLocation = { readonly at: 'api' } | { readonly at: 'folder'; readonly path: string }

/** Parses `--cluster`: `api` for the Kubernetes API server, or `folder:PATH` for a folder of manifests. */
export const clusterLocation = (value: string): ClusterLocation => {
  if (value === 'api') return { at: 'api' }
  if (!value.startsWith('folder:') || value.length === 'folder:'.length) throw new FlagRefused('must be api or folder:PATH')
  return { at: 'folder', path: value.slice('folder:'.length) }
}

/** Defines a flag of MetalLB that does nothing here. It is accepted with a warning, so that MetalLB's manifests still start. */
export const withoutEffect = (about: string, noEffect: string, env?: string): Flag<string> => ({
  ...(env === undefined ? {} : { env }),
  default: '',
  parse: text,
  about,
  noEffect,
})

const NO_FRR = 'Clarion does not use FRR'

/** Like `withoutEffect`, for an environment variable that has no flag. */
const variableWithoutEffect = (env: string, noEffect: string): Flag<string> => ({
  ...withoutEffect('', noEffect, env),
  onlyEnv: true,
})

export const COMMON_FLAGS = {
  cluster: {
    default: { at: 'api' },
    parse: clusterLocation,
    about: 'api, or folder:PATH for a folder of manifests',
  } as Flag<ClusterLocation>,
  kubeconfig: {
    env: 'KUBECONFIG',
    default: '',
    parse: text,
    about: 'kubeconfig file; without it, the account of the pod',
  } as Flag<string>,
  namespace: {
    env: 'METALLB_NAMESPACE',
    default: '',
    parse: text,
    about: 'namespace of pools, advertisements and the gossip Secret (default: that of the pod, or metallb-system)',
  } as Flag<string>,
  'pod-name': { env: 'METALLB_POD_NAME', default: '', parse: text, about: 'name of this pod' } as Flag<string>,
  'lb-class': { default: '', parse: text, about: 'handle only Services of this loadBalancerClass' } as Flag<string>,
  'log-level': { default: 'info', parse: oneOf(...LOG_LEVELS), about: LOG_LEVELS.join(', ') } as Flag<LogLevel>,
  port: {
    default: 9120,
    parse: integer(0, 65_535),
    about: 'port of /metrics; 0: off. HTTPS, and with a folder HTTP on the loopback address',
  } as Flag<number>,
  'health-probe-port': {
    default: 17_472,
    parse: integer(0, 65_535),
    about: 'port of /healthz and /readyz',
  } as Flag<number>,
  'pprof-bind-address': withoutEffect('for Go', 'pprof is for Go programs'),
  ...TLS_FLAGS,
  'metrics-cert-dir': {
    default: '',
    parse: text,
    about: 'folder with tls.crt and tls.key for /metrics; empty: a self-signed certificate',
  } as Flag<string>,
  'bgp-type': variableWithoutEffect('METALLB_BGP_TYPE', NO_FRR),
  'frr-logging-level': variableWithoutEffect('FRR_LOGGING_LEVEL', NO_FRR),
  'frr-config-file': variableWithoutEffect('FRR_CONFIG_FILE', NO_FRR),
  'frr-reloader-pid-file': variableWithoutEffect('FRR_RELOADER_PID_FILE', NO_FRR),
}

/** Checks the parsed flags against each other, and turns a contradiction into an error with exit code 2. */
export function checkFlagCombination<V extends TlsValues>(program: string, parsed: ParsedValues<V>): ParsedValues<V> {
  const why = 'exit' in parsed ? undefined : tlsRefusal(parsed.values)
  return why === undefined ? parsed : { exit: 2, text: `${program}: ${why}` }
}
