/** The controller's flags and environment variables. */
import { DELIBERATE_MS } from '@clarion/core'
import {
  boolean,
  COMMON_FLAGS,
  checkFlagCombination,
  type Flag,
  FlagRefused,
  integer,
  oneOf,
  type ParsedValues,
  parseFlags,
  text,
  type ValuesOf,
} from '@clarion/program'
import { AUTHORITY_LIFE_MS, LEAF_LIFE_MS } from './certificates/rules/next-step.ts'

/** Each name gets a watch, so a misspelt one must not become part of a request's path. */
function namespaceList(value: string): readonly string[] {
  const names = new Set(value.split(',').flatMap((name) => name.trim() || []))
  const invalid = names.values().find((name) => !/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(name))
  if (invalid !== undefined) throw new FlagRefused(`must list namespaces, and "${invalid}" is no name of one`)
  return [...names]
}

export const CONTROLLER_FLAGS = {
  ...COMMON_FLAGS,
  'ml-secret-name': {
    env: 'METALLB_ML_SECRET_NAME',
    default: '',
    parse: text,
    about: 'gossip Secret to create if it is missing; empty: none',
  } as Flag<string>,
  deployment: { env: 'METALLB_DEPLOYMENT', default: '', parse: text, about: 'Deployment that owns that Secret' } as Flag<string>,
  'backup-annotation': {
    default: true,
    parse: boolean,
    about: 'keep the addresses of each Service in its annotation status.clarion.dev/backup; false: neither write nor read it',
  } as Flag<boolean>,
  'release-delay-seconds': {
    default: DELIBERATE_MS / 1_000,
    parse: integer(1, 86_400),
    about: 'how long a Service keeps an address that an edit takes away, unless the loss is held',
  } as Flag<number>,
  'mark-pods-of-lost-nodes': {
    default: false,
    parse: boolean,
    about: 'mark the pods of a dead node as not ready; the speakers need --report-lost-nodes',
  } as Flag<boolean>,
  'mark-pods-in': {
    needs: 'mark-pods-of-lost-nodes',
    default: [],
    parse: (names) => names.split(',').flatMap((name) => name.trim() || []),
    about: 'namespaces in which pods are marked, separated by commas; empty: all',
  } as Flag<readonly string[]>,
  'mark-cluster-ip-pods-in': {
    needs: 'mark-pods-of-lost-nodes',
    env: 'CLARION_MARK_CLUSTER_IP_PODS_IN',
    default: [],
    parse: namespaceList,
    about: 'namespaces in which the pods of ClusterIP Services are marked too, separated by commas; empty: none',
  } as Flag<readonly string[]>,
  'webhook-mode': {
    default: 'enabled',
    parse: oneOf('enabled', 'disabled', 'onlywebhook'),
    about: 'admission webhooks: enabled, disabled, or onlywebhook, which assigns no addresses; always disabled with a folder',
  } as Flag<'enabled' | 'disabled' | 'onlywebhook'>,
  'webhook-port': {
    default: 9_443,
    parse: integer(0, 65_535),
    about: 'port of the webhooks; 0: any free port',
  } as Flag<number>,
  'webhook-configuration': {
    env: 'CLARION_WEBHOOK_CONFIGURATION',
    default: 'metallb-webhook-configuration',
    parse: text,
    about: 'ValidatingWebhookConfiguration in which the leader sets the caBundles',
  } as Flag<string>,
  'webhook-secret': {
    env: 'CLARION_WEBHOOK_SECRET',
    default: 'metallb-webhook-cert',
    parse: text,
    about: 'Secret with the certificates of the webhooks, which the leader creates and renews',
  } as Flag<string>,
  'cert-service-name': {
    env: 'CLARION_WEBHOOK_SERVICE',
    default: 'metallb-webhook-service',
    parse: text,
    about: 'Service of the webhooks',
  } as Flag<string>,
  'webhook-extra-names': {
    default: '',
    parse: text,
    about: 'more DNS names for the certificate, separated by commas, for API servers that call by URL',
  } as Flag<string>,
  'webhook-authority-seconds': {
    default: AUTHORITY_LIFE_MS / 1_000,
    parse: integer(1, 1e9),
    about: 'validity of the certificate authority',
  } as Flag<number>,
  'webhook-certificate-seconds': {
    default: LEAF_LIFE_MS / 1_000,
    parse: integer(1, 1e9),
    about: 'validity of the certificate; it is renewed after two thirds',
  } as Flag<number>,
  'disable-cert-rotation': {
    default: false,
    parse: boolean,
    about: 'create no certificates: use those in --cert-dir, and do not set caBundles',
  } as Flag<boolean>,
  'cert-dir': {
    needs: 'disable-cert-rotation',
    default: '/tmp/k8s-webhook-server/serving-certs',
    parse: text,
    about: 'folder with tls.crt and tls.key, read again when they change; only with --disable-cert-rotation',
  } as Flag<string>,
  'webhook-http2': { default: false, parse: boolean, about: 'allow HTTP/2 for the webhooks' } as Flag<boolean>,
  'shutdown-delay-seconds': {
    default: 5,
    parse: integer(0, 600),
    about:
      'how long the webhooks answer after SIGTERM, until API servers know that the pod stops; must be less than terminationGracePeriodSeconds',
  } as Flag<number>,
}

export type ControllerFlags = ValuesOf<typeof CONTROLLER_FLAGS>

/** Parses the command line. Returns the typed flags, or a text to print with an exit code, as for `--help` or a wrong flag. */
export const controllerFlags = (
  version: string,
  argv: readonly string[],
  env: NodeJS.ProcessEnv,
): ParsedValues<ControllerFlags> =>
  checkFlagCombination('controller', parseFlags('controller', version, CONTROLLER_FLAGS, argv, env))
