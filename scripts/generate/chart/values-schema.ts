/**
 * values.schema.json (draft-07) checks the types of values. It refuses unknown fields only in pools and other objects;
 * templates/_unknown-values.tpl judges all other unknown keys.
 */
import { at, isPlainObject, type Plain, type PlainObject, textAt } from '../../../packages/kinds/src/plain.ts'
import { alertRules, valueKeyOf } from './alerts.ts'

const text: PlainObject = { type: 'string' }
const flag: PlainObject = { type: 'boolean' }
const port: PlainObject = { type: 'integer', minimum: 1, maximum: 65_535 }
const count: PlainObject = { type: 'integer', minimum: 0 }
const texts: PlainObject = { type: 'object', additionalProperties: text }
const namespaceNames: PlainObject = { type: 'array', items: { ...text, pattern: '^[a-z0-9-]+$' } }
const oneOf = (...words: readonly string[]): PlainObject => ({ enum: words })
const orNull = (schema: PlainObject): PlainObject => ({ anyOf: [schema, { type: 'null' }] })
const fields = (properties: PlainObject): PlainObject => ({ type: 'object', properties })
/** Kubernetes' own fields; the API server checks them. */
const object: PlainObject = { type: 'object' }
const list: PlainObject = { type: 'array', items: object }
/** The templates quote these. */
const scalars: PlainObject = { type: 'object', additionalProperties: { type: ['string', 'number', 'boolean'] } }
const seconds = (minimum: number): PlainObject => ({ type: 'integer', minimum, maximum: 86_400 })

const TLS_VERSION = oneOf('', 'VersionTLS12', 'VersionTLS13')
const LOG_LEVEL = oneOf('all', 'debug', 'info', 'warn', 'error', 'none')
const IMAGE = fields({ repository: text, tag: orNull(text), pullPolicy: orNull(oneOf('', 'Always', 'IfNotPresent', 'Never')) })
const ACCOUNT = fields({ create: flag, name: text, annotations: texts })
const PROBE = fields({
  enabled: flag,
  port,
  failureThreshold: count,
  initialDelaySeconds: count,
  periodSeconds: count,
  successThreshold: count,
  timeoutSeconds: count,
})
const POD = {
  enabled: flag,
  command: orNull(text),
  logLevel: LOG_LEVEL,
  image: IMAGE,
  revisionHistoryLimit: count,
  serviceAccount: ACCOUNT,
  securityContext: object,
  resources: object,
  nodeSelector: scalars,
  tolerations: list,
  priorityClassName: text,
  runtimeClassName: text,
  affinity: object,
  podAnnotations: scalars,
  labels: scalars,
  livenessProbe: PROBE,
  readinessProbe: PROBE,
  extraArgs: { type: 'array', items: text },
  extraContainers: list,
}
/** MetalLB's schema accepts only a number, which counts as seconds here. */
const INTERVAL: PlainObject = { type: ['string', 'integer', 'null'] }
const MONITORED = { additionalLabels: texts, annotations: texts, tlsConfig: object }
const MONITOR = { enabled: flag, jobLabel: text, interval: INTERVAL, metricRelabelings: list, relabelings: list }
const ALERT = { enabled: flag, labels: texts }
const PROMETHEUS = fields({
  scrapeAnnotations: flag,
  metricsPort: { ...port, minimum: 0 },
  rbacPrometheus: flag,
  serviceAccount: text,
  namespace: text,
  secureMetricsPort: orNull(port),
  controllerMetricsTLSSecret: orNull(text),
  speakerMetricsTLSSecret: orNull(text),
  podMonitor: fields({ ...MONITOR, ...MONITORED }),
  serviceMonitor: fields({ ...MONITOR, speaker: fields(MONITORED), controller: fields(MONITORED) }),
  prometheusRule: fields({
    enabled: flag,
    additionalLabels: texts,
    annotations: texts,
    runbooks: text,
    ...Object.fromEntries(alertRules().map(({ alert }) => [valueKeyOf(String(alert)), fields(ALERT)])),
    addressPoolExhausted: fields({ ...ALERT, excludePools: text }),
    addressPoolUsage: fields({
      enabled: flag,
      thresholds: { type: 'array', items: fields({ percent: { type: 'number', minimum: 0, maximum: 100 }, labels: texts }) },
      excludePools: text,
    }),
    extraAlerts: list,
  }),
})

/** Values that become objects, and their kinds. */
export const KINDS_OF_VALUES: Readonly<Record<string, string>> = {
  addressPools: 'IPAddressPool',
  l2Advertisements: 'L2Advertisement',
  bgpAdvertisements: 'BGPAdvertisement',
  bgpPeers: 'BGPPeer',
  bfdProfiles: 'BFDProfile',
  communities: 'Community',
  addressReservations: 'AddressReservation',
  addressQuotas: 'AddressQuota',
}

export function storedVersion(crd: PlainObject | undefined): unknown {
  const versions = at(crd, 'spec', 'versions')
  return Array.isArray(versions) ? versions.find((one) => at(one, 'storage') === true) : undefined
}

export function valuesSchema(crds: readonly PlainObject[]): PlainObject {
  const specOf = (kind: string): PlainObject => {
    const crd = crds.find((one) => textAt(one, 'spec', 'names', 'kind') === kind)
    const spec = at(storedVersion(crd), 'schema', 'openAPIV3Schema', 'properties', 'spec')
    if (!isPlainObject(spec)) throw new Error(`no CRD says what is in a ${kind}`)
    return closed(spec)
  }
  const configuration = Object.entries(KINDS_OF_VALUES).map(([key, kind]) => {
    const one = { ...fields({ labels: texts, annotations: texts, spec: specOf(kind) }), additionalProperties: false }
    return [key, { type: 'object', additionalProperties: one }] as const
  })
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'Values of the chart clarion; made by `npm run generate`',
    ...fields({
      global: object, // Helm's
      enabled: flag, // `condition: clarion.enabled` of an umbrella chart, read by Helm alone
      imagePullSecrets: list,
      nameOverride: text,
      fullnameOverride: text,
      loadBalancerClass: text,
      rbac: fields({ create: flag }),
      tls: fields({
        cipherSuites: text,
        curvePreferences: { type: ['string', 'integer'] },
        minVersion: TLS_VERSION,
        controllerMetricsTLSSecret: text,
        speakerMetricsTLSSecret: text,
      }),
      prometheus: PROMETHEUS,
      controller: fields({
        ...POD,
        replicas: count,
        backupAnnotation: flag,
        releaseDelaySeconds: { type: 'integer', minimum: 1, maximum: 86_400 },
        webhookMode: oneOf('', 'enabled', 'disabled', 'onlywebhook'),
        tlsMinVersion: orNull(TLS_VERSION),
        tlsCipherSuites: orNull(text),
        strategy: object,
      }),
      speaker: fields({
        ...POD,
        tolerateMaster: flag,
        memberlist: fields({ enabled: flag, mlBindPort: port, mlBindAddrOverride: text, mlSecretKeyPath: text }),
        secretName: text,
        wanConfig: flag,
        fastFailureDetection: flag,
        failoverProfile: oneOf('fast', 'steady', 'fastest'),
        failoverReturnAfter: { anyOf: [seconds(1), oneOf('preferred', 'never')] },
        standInDuringUpdates: flag,
        moveOnCordon: flag,
        moveWhenUnhealthy: flag,
        announceEvery: seconds(0),
        gratuitousARPInterval: orNull(seconds(0)),
        excludeInterfaces: fields({ enabled: flag }),
        ignoreExcludeLB: flag,
        updateStrategy: object,
      }),
      crds: fields({ enabled: flag, clarion: flag, validationFailurePolicy: oneOf('Fail', 'Ignore') }),
      networkpolicies: fields({ enabled: flag, defaultDeny: flag, apiPort: port }),
      markPodsOfLostNodes: fields({ enabled: flag, namespaces: namespaceNames, clusterIPNamespaces: namespaceNames }),
      netbox: fields({
        url: text,
        tokenSecret: text,
        caSecret: text,
        pools: { type: 'array', items: { ...text, pattern: '^[a-z0-9][a-z0-9.-]*$' } },
        grow: flag,
        extraArgs: POD.extraArgs,
        resources: object,
        podAnnotations: scalars,
        labels: scalars,
      }),
      configInline: {}, // _refusals.tpl names the remedy
      bgp: fields({ ignore: flag, passwordSecrets: orNull({ type: 'array', items: { ...text, minLength: 1 } }) }),
      ...Object.fromEntries(configuration),
      configurationHook: oneOf('auto', 'never'),
    }),
  }
}

/** A schema of a CRD as draft-07: other fields are refused, not dropped, and keywords that only an API server understands are left out. */
function closed(schema: PlainObject): PlainObject {
  const { properties, items, additionalProperties, nullable: _, ...rest } = schema
  const own = Object.entries(rest).filter(([key]) => !key.startsWith('x-kubernetes-') && !['format', 'default'].includes(key))
  const again: Record<string, Plain> = Object.fromEntries(own)
  if (schema['x-kubernetes-int-or-string'] === true) delete again.type
  if (isPlainObject(properties)) {
    again.properties = Object.fromEntries(
      Object.entries(properties).map(([key, one]) => [key, isPlainObject(one) ? closed(one) : one]),
    )
    again.additionalProperties = false
  }
  if (isPlainObject(items)) again.items = closed(items)
  if (isPlainObject(additionalProperties)) again.additionalProperties = closed(additionalProperties)
  return again
}
