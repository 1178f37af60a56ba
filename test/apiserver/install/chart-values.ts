/** Values for tests of the chart. */
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'

/** Objects of every kind of configuration. */
export const CONFIGURATION_VALUES: PlainObject = {
  controller: { webhookMode: 'disabled' }, // no pods run here, and calls to the webhooks' Service would leave this machine
  addressPools: { lan: { labels: { lan: 'yes' }, spec: { addresses: ['192.0.2.128/25'], autoAssign: false } } },
  l2Advertisements: { lan: { spec: { ipAddressPools: ['lan'] } }, all: {} },
  bgpAdvertisements: { lan: { spec: { aggregationLength: 32 } } },
  communities: { wan: { spec: { communities: [{ name: 'no-export', value: '65535:65281' }] } } },
  bfdProfiles: { fast: { spec: { receiveInterval: 300 } } },
  addressReservations: {
    web: { spec: { mode: 'Static', addresses: ['192.0.2.140'], allow: [{ namespaces: ['shop'] }] } },
  },
  addressQuotas: { shop: { spec: { scope: 'EachNamespace', namespaces: ['shop'], ipv4: 2 } } },
}

const resources = { limits: { cpu: '200m', memory: '64Mi' } }
const probe = { enabled: true, port: 18_000, failureThreshold: 5 }

const monitor = {
  additionalLabels: { release: 'kube-prometheus' },
  annotations: { by: 'us' },
  interval: '15s',
  relabelings: [{ action: 'keep' }],
  metricRelabelings: [{ action: 'keep' }],
}
const prometheus = { serviceAccount: 'prometheus-k8s', namespace: 'monitoring' }

const PEERS = { router: { spec: { myASN: 1, peerASN: 2, peerAddress: '192.0.2.1', passwordSecret: { name: 'router' } } } }

/** Each renders, and every object of it is accepted. */
export const RENDERED: Readonly<Record<string, PlainObject>> = {
  'with no values': {},
  'with every kind of configuration': CONFIGURATION_VALUES,
  'early marking': { markPodsOfLostNodes: { enabled: true }, networkpolicies: { enabled: true } },
  'three controllers': { controller: { replicas: 3 } },
  PodMonitors: { prometheus: { ...prometheus, podMonitor: { ...monitor, enabled: true } } },
  ServiceMonitors: {
    prometheus: {
      ...prometheus,
      serviceMonitor: { enabled: true, interval: '15s', speaker: { additionalLabels: { release: 'kube-prometheus' } } },
    },
  },
  'monitors for a Prometheus that may read everything already': {
    prometheus: { rbacPrometheus: false, podMonitor: { enabled: true } },
  },
  alerts: {
    prometheus: {
      prometheusRule: {
        enabled: true,
        staleConfig: { enabled: false },
        addressPoolUsage: { thresholds: [{ percent: 50, labels: { severity: 'page' } }], excludePools: 'lab|test' },
        extraAlerts: [{ alert: 'Mine', expr: 'up == 0' }],
        runbooks: 'https://docs.example/',
      },
    },
  },
  'without the speaker': { speaker: { enabled: false } },
  'without the controller': { controller: { enabled: false } },
  'without CRDs, roles and accounts': {
    crds: { enabled: false },
    rbac: { create: false },
    controller: { serviceAccount: { create: false } },
    speaker: { serviceAccount: { create: false, name: 'mine' } },
  },
  'without gossip': { speaker: { memberlist: { enabled: false } } },
  'every value of a pod': Object.fromEntries(
    ['controller', 'speaker'].map((program) => [
      program,
      {
        command: `/${program}`,
        logLevel: 'debug',
        image: { repository: 'registry.example/clarion', tag: 'v9', pullPolicy: 'Always' },
        serviceAccount: { annotations: { by: 'us' } },
        resources,
        nodeSelector: { lb: 'yes' },
        tolerations: [{ key: 'lb', operator: 'Exists' }],
        priorityClassName: 'high',
        runtimeClassName: 'plain',
        affinity: { nodeAffinity: {} },
        podAnnotations: { by: 'us' },
        labels: { by: 'us' },
        livenessProbe: probe,
        readinessProbe: probe,
        extraContainers: [{ name: 'more', image: 'registry.example/more' }],
        ...(program === 'controller'
          ? { strategy: { type: 'Recreate' }, webhookMode: 'disabled' }
          : { updateStrategy: { type: 'OnDelete' }, tolerateMaster: false, ignoreExcludeLB: true }),
      },
    ]),
  ),
  'every other value': {
    imagePullSecrets: [{ name: 'registry' }],
    fullnameOverride: 'lb',
    loadBalancerClass: 'example.com/lan',
    tls: {
      minVersion: 'VersionTLS12',
      cipherSuites: 'TLS_X',
      curvePreferences: '29',
      controllerMetricsTLSSecret: 'a',
      speakerMetricsTLSSecret: 'b',
    },
    prometheus: { scrapeAnnotations: true, metricsPort: 7472 },
    speaker: {
      memberlist: { mlBindPort: 7947, mlBindAddrOverride: '192.0.2.1', mlSecretKeyPath: '/etc/key' },
      secretName: 'gossip',
      wanConfig: true,
      excludeInterfaces: { enabled: false },
    },
    crds: { validationFailurePolicy: 'Ignore' },
    networkpolicies: { enabled: true, defaultDeny: true, apiPort: 443 },
  },
  'what MetalLB’s chart has by default and is not here': {
    frrk8s: { enabled: true, external: false, namespace: '' },
    'frr-k8s': { prometheus: { serviceMonitor: { enabled: false } } },
    speaker: {
      bgpDebounceTimeout: null,
      startupProbe: { enabled: true, failureThreshold: 30, periodSeconds: 5 },
      frr: { enabled: false, image: { repository: 'quay.io/frrouting/frr', tag: '10.5.3' }, metricsPort: 9121, resources: {} },
      reloader: { resources: {} },
      frrMetrics: { resources: {} },
      initContainers: { cpFrrFiles: { resources: {} } },
    },
  },
  'BGP with a password': { bgpPeers: PEERS, bgp: { passwordSecrets: ['router'] } },
  'BGP, where nobody needs its routes': {
    bgp: { ignore: true },
    speaker: { frr: { enabled: true } },
    frrk8s: { external: true },
  },
}

/** The refused case, its values, and the message. */
export const REFUSED_VALUES: readonly (readonly [what: string, values: PlainObject, why: RegExp])[] = [
  ['a missing letter', { speaker: { memberlst: { enabled: true } } }, /speaker\.memberlst is not .* Write speaker\.memberlist,/],
  [
    'marking without heartbeats',
    { markPodsOfLostNodes: { enabled: true }, speaker: { fastFailureDetection: false } },
    /no pod would be marked/,
  ],
  ['NetBox without pools', { netbox: { url: 'https://netbox.example', tokenSecret: 'a' } }, /netbox\.pools need each other/],
  [
    'NetBox in a tool that cannot look up the BGPPeers',
    { netbox: { url: 'https://netbox.example', tokenSecret: 'a', pools: ['lan'] } },
    /cannot look up your BGPPeers/,
  ],
  [
    'growing a pool of the chart',
    { ...CONFIGURATION_VALUES, netbox: { url: 'https://netbox.example', tokenSecret: 'a', pools: ['lan'], grow: true } },
    /would shrink addressPools\.lan/,
  ],
  ['a letter too many', { speakers: { enabled: false } }, /speakers is not .* Write speaker,/],
  ['a wrong letter', { controller: { replikas: 2 } }, /Write controller\.replicas,/],
  ['swapped letters', { speaker: { lables: { a: 'b' } } }, /Write speaker\.labels,/],
  ['another spelling', { 'load-balancer-class': 'a' }, /Write loadBalancerClass,/],
  [
    'a typing error in a list',
    { prometheus: { prometheusRule: { addressPoolUsage: { thresholds: [{ percnt: 5 }] } } } },
    /Write .*thresholds\.0\.percent,/,
  ],
  ['a monitor without metrics', { prometheus: { metricsPort: 0, podMonitor: { enabled: true } } }, /would scrape nothing/],
  ['a speaker that cannot start', { speaker: { securityContext: { runAsNonRoot: true } } }, /no speaker would start/],
  [
    'a field that no pool has',
    { addressPools: { lan: { spec: { adresses: [] } } } },
    /additional properties 'adresses' not allowed/,
  ],
  ['a log level that is none', { controller: { logLevel: 'loud' } }, /controller.*logLevel|logLevel.*value must be one of/s],
  ['a password that speakers could not read', { bgpPeers: PEERS, bgp: { passwordSecrets: [] } }, /Secret router\. Add it to/],
  ['MetalLB’s image', { speaker: { image: { repository: 'quay.io/metallb/speaker' } } }, /names MetalLB's image/],
  [
    'a mirror of MetalLB’s image',
    { speaker: { image: { repository: 'r.example/mirrored-metallb-speaker' } } },
    /names MetalLB's/,
  ],
  [
    'MetalLB’s version',
    { controller: { image: { tag: 'v0.15.3' } } },
    /controller\.image\.tag names a version of MetalLB, v0\.15\.3/,
  ],
  ['configInline', { configInline: { 'address-pools': [] } }, /configInline: MetalLB reads it no more/],
  [
    'nodes without gossip',
    { speaker: { nodeSelector: { a: 'b' }, memberlist: { enabled: false } } },
    /nodes that run no speaker/,
  ],
  ['two ports of health', { controller: { livenessProbe: { port: 1 } } }, /have to be the same/],
  [
    'to scrape twice',
    { prometheus: { rbacPrometheus: false, podMonitor: { enabled: true }, serviceMonitor: { enabled: true } } },
    /scraped twice/,
  ],
  ['to let a Prometheus in that has no name', { prometheus: { podMonitor: { enabled: true } } }, /rbacPrometheus needs/],
]

/** The case, its values, and a part of its only warning. */
export const WARNED_VALUES: readonly (readonly [what: string, values: PlainObject, warning: string])[] = [
  [
    'a low memory limit',
    { speaker: { resources: { limits: { memory: '127Mi' } } } },
    'Raise speaker.resources.limits.memory to 128Mi',
  ],
  [
    'only the memory limit that is too low, in any unit',
    { controller: { resources: { limits: { memory: '0.13G' } } }, speaker: { resources: { limits: { memory: 134_217_728 } } } },
    'Raise controller.resources.limits.memory to 128Mi',
  ],
  [
    'keys that MetalLB’s chart ignores',
    {
      addresses: ['192.0.2.0/28'],
      controller: { replicaCount: 2, service: { type: 'ClusterIP' } },
      existingConfigMap: 'config',
      psp: { create: false },
      speaker: { hostNetwork: false },
      webhook: { enabled: true },
    },
    'no effect in Clarion: addresses, controller.replicaCount, controller.service, existingConfigMap, psp, speaker.hostNetwork, webhook.',
  ],
  [
    'values of FRR and of the proxy for metrics',
    {
      frrk8s: { external: true },
      'frr-k8s': {},
      prometheus: { rbacProxy: {} },
      speaker: {
        bgpDebounceTimeout: 1,
        frr: { enabled: true },
        frrMetrics: {},
        initContainers: {},
        reloader: {},
        startupProbe: {},
      },
    },
    'frr-k8s, frrk8s, prometheus.rbacProxy, speaker.bgpDebounceTimeout, speaker.frr, speaker.frrMetrics, speaker.initContainers, speaker.reloader, speaker.startupProbe.',
  ],
  ['a key with a line end', { '(a\nkind: Pod': 1 }, '(a?kind: Pod.'],
  ['the old port of metrics', { prometheus: { metricsPort: 7472 } }, 'port 7472 serves HTTPS'],
  ['CRDs that it cannot see', { crds: { enabled: false } }, 'crds.clarion=true'],
  ['another user for speakers', { speaker: { securityContext: { runAsUser: 1000 } } }, 'runAsUser has no effect'],
  ['timing without gossip', { speaker: { wanConfig: true, memberlist: { enabled: false } } }, 'wanConfig has no effect'],
  [
    'a profile without heartbeats',
    { speaker: { failoverProfile: 'steady', fastFailureDetection: false } },
    'failoverProfile has no',
  ],
  ['BGP that is turned off', { bgp: { ignore: true }, bgpPeers: PEERS }, 'connect to no BGPPeer'],
  ['namespaces for marking alone', { markPodsOfLostNodes: { namespaces: ['shop'] } }, 'namespaces has no effect'],
  [
    'applications for marking alone',
    { markPodsOfLostNodes: { clusterIPNamespaces: ['shop'] } },
    'clusterIPNamespaces has no effect',
  ],
  ['defaultDeny alone', { networkpolicies: { defaultDeny: true } }, 'defaultDeny has no effect'],
]
