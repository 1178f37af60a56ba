/** For each alert: the values that make it fire, and those that end it. One value a minute: `while` for ten of them, then `after`. */
export interface AlertCase {
  readonly alert: string
  /** Series with constant values. */
  readonly beside?: readonly (readonly [series: string, value: number])[]
  readonly series: string
  /** Further series with the same values. They must cause no further alert. */
  readonly alike?: readonly string[]
  readonly while: number | 'absent'
  readonly after: number
  /** The value in the alert's description, if that is not `while`. */
  readonly shown?: number
  /** The subject of the alert: its labels except for the severity. */
  readonly labels: Readonly<Record<string, string>>
  readonly severity: 'warning' | 'critical'
  /** The first text for a person. */
  readonly summary: string
  /** A counter: `while` is its increase each minute. */
  readonly counts?: true
}

const POD = 'namespace="metallb-system",job="clarion",pod="speaker-1"'
const at = (labels = '') => `{${POD}${labels === '' ? '' : `,${labels}`}}`
const pod = { namespace: 'metallb-system', job: 'clarion', pod: 'speaker-1' }
const all = { namespace: 'metallb-system', job: 'clarion' }
const useOf = (family: string) => `clarion_pool_use_ratio${at(`pool="lan",family="${family}"`)}`
/** The pool's IPv6 range must not hide that its IPv4 addresses run out. */
const POOL = [[useOf('ipv6'), 0.01]] as const
/** The series that names the speaker's node, and the labels of an alert that has it. */
const ON_NODE = [`clarion_build_info${at('version="1.2.3",node="n1"')}`, 1] as const
const node = { ...pod, node: 'n1' }
const infoOf = (peer: string, name: string) =>
  [`clarion_bgp_session_info${at(`peer="${peer}",vrf="default",name="${name}",node="n1"`)}`, 1] as const
const lan = { ...all, pool: 'lan', family: 'ipv4' }

export const CASES: readonly AlertCase[] = [
  {
    alert: 'MetalLBStaleConfig',
    series: `metallb_k8s_client_config_stale_bool${at()}`,
    while: 1,
    after: 0,
    labels: pod,
    severity: 'warning',
    summary: 'speaker-1 uses an older configuration',
  },
  {
    alert: 'MetalLBConfigNotLoaded',
    series: `metallb_k8s_client_config_loaded_bool${at()}`,
    while: 0,
    after: 1,
    labels: pod,
    severity: 'warning',
    summary: 'speaker-1 has no configuration',
  },
  {
    alert: 'MetalLBAddressPoolExhausted',
    beside: POOL,
    series: useOf('ipv4'),
    while: 1,
    after: 0.99,
    labels: lan,
    severity: 'critical',
    summary: 'pool lan has no free ipv4 address',
  },
  ...[75, 85, 95].map(
    (percent): AlertCase => ({
      alert: `MetalLBAddressPoolUsage${percent}Percent`,
      beside: POOL,
      series: useOf('ipv4'),
      while: (percent + 1) / 100,
      after: (percent - 1) / 100,
      shown: percent + 1,
      labels: lan,
      severity: percent === 95 ? 'critical' : 'warning',
      summary: `pool lan is more than ${percent} % full in ipv4`,
    }),
  ),
  {
    alert: 'ClarionLimitAlmostReached',
    series: `clarion_limit_use_ratio${at('kind="AddressQuota",name="team",service_namespace="shop",family="ipv4"')}`,
    while: 0.9,
    after: 0.8,
    labels: { ...all, kind: 'AddressQuota', name: 'team', service_namespace: 'shop', family: 'ipv4' },
    severity: 'warning',
    summary: 'AddressQuota team of shop is 90 % full in ipv4',
  },
  {
    alert: 'ClarionServicePending',
    series: `clarion_namespace_services_pending${at('service_namespace="shop",reason="PoolsExhausted"')}`,
    while: 3,
    after: 0,
    labels: { ...all, service_namespace: 'shop', reason: 'PoolsExhausted' },
    severity: 'warning',
    summary: 'Services without an address in shop (PoolsExhausted): 3',
  },
  {
    alert: 'ClarionServiceNotAnnounced',
    series: `clarion_namespace_services_not_announced${at('service_namespace="shop"')}`,
    while: 2,
    after: 0,
    labels: { ...all, service_namespace: 'shop' },
    severity: 'warning',
    summary: 'Services with an address and no node that answers in shop: 2',
  },
  {
    alert: 'ClarionServiceNotAdvertised',
    series: `clarion_namespace_services_not_advertised${at('service_namespace="shop",reason="NotAdvertised"')}`,
    while: 1,
    after: 0,
    labels: { ...all, service_namespace: 'shop', reason: 'NotAdvertised' },
    severity: 'warning',
    summary: 'Services with an address that is not advertised in shop (NotAdvertised): 1',
  },
  {
    alert: 'ClarionMemberMissing',
    beside: [ON_NODE, [`clarion_gossip_members_expected${at()}`, 3]],
    series: `clarion_gossip_members${at()}`,
    while: 2,
    after: 3,
    labels: node,
    severity: 'warning',
    summary: 'speakers that do not reach node n1: 1',
  },
  {
    alert: 'ClarionAddressAnsweredByAnother',
    beside: [ON_NODE],
    series: `clarion_layer2_foreign_claims_total${at()}`,
    while: 2,
    after: 0,
    counts: true,
    labels: node,
    severity: 'critical',
    summary: 'another machine answers for an address of node n1',
  },
  {
    alert: 'ClarionFramesDropped',
    beside: [ON_NODE],
    series: `clarion_drops_total${at('reason="frame-queue-full"')}`,
    while: 5,
    after: 0,
    counts: true,
    labels: node,
    severity: 'warning',
    summary: 'node n1 drops ARP requests',
  },
  {
    alert: 'ClarionHeartbeatsMissing',
    beside: [ON_NODE, [`clarion_gossip_members${at()}`, 3]],
    series: `clarion_failover_members${at()}`,
    while: 1,
    after: 3,
    labels: node,
    severity: 'warning',
    summary: 'node n1 hears no heartbeats',
  },
  {
    alert: 'ClarionHeartbeatsLate',
    beside: [ON_NODE, [`clarion_failover_timer_lateness_seconds_bucket${at('le="0.1"')}`, 0]],
    series: `clarion_failover_timer_lateness_seconds_bucket${at('le="+Inf"')}`,
    while: 60,
    after: 0,
    counts: true,
    labels: node,
    severity: 'warning',
    summary: 'the speaker of node n1 lacks CPU time',
  },
  {
    alert: 'ClarionNodeLostRepeatedly',
    series: `clarion_failover_recent_losses${at('member="n2"')}`,
    while: 3,
    after: 2,
    labels: { ...all, member: 'n2' },
    severity: 'warning',
    summary: 'node n2 is lost again and again',
  },
  {
    alert: 'ClarionNodeUnhealthy',
    series: `clarion_node_unhealthy${at('node="n2",reason="ForwardingOff",effect="RanksLast"')}`,
    while: 1,
    after: 0,
    labels: { ...all, node: 'n2', reason: 'ForwardingOff' },
    severity: 'warning',
    summary: 'node n2 is unhealthy: ForwardingOff',
  },
  {
    alert: 'ClarionNoLeader',
    series: `clarion_leader${at()}`,
    while: 0,
    after: 1,
    labels: all,
    severity: 'critical',
    summary: 'no controller leads in metallb-system',
  },
  {
    alert: 'ClarionMassReleaseHeld',
    series: `clarion_mass_release_held${at()}`,
    while: 40,
    after: 0,
    labels: all,
    severity: 'critical',
    summary: 'Services whose addresses wait for your confirmation to be released: 40',
  },
  {
    alert: 'ClarionOtherAllocatorActive',
    series: `clarion_other_allocator_active${at()}`,
    while: 1,
    after: 0,
    labels: all,
    severity: 'warning',
    summary: 'another controller assigns addresses to the same Services',
  },
  {
    alert: 'ClarionClusterNotRead',
    series: `clarion_kube_stale${at('kind="Service"')}`,
    while: 1,
    after: 0,
    alike: [
      `clarion_kube_stale${at('kind="Node"')}`,
      'clarion_kube_stale{namespace="metallb-system",job="other",pod="controller",kind="Node"}',
    ],
    labels: { namespace: 'metallb-system' },
    severity: 'warning',
    summary: 'Pods of Clarion that cannot read the cluster: 2',
  },
  {
    alert: 'ClarionMetricsAbsent',
    series: `clarion_build_info${at()}`,
    while: 'absent',
    after: 1,
    labels: { namespace: 'metallb-system' },
    severity: 'warning',
    summary: 'Prometheus reaches no pod of Clarion',
  },
  {
    alert: 'MetalLBBGPSessionDown',
    beside: [infoOf('192.0.2.1:179', 'tor'), infoOf('192.0.2.2:179', 'other')],
    series: `metallb_bgp_session_up${at('peer="192.0.2.1:179",vrf="default"')}`,
    while: 0,
    after: 1,
    labels: { ...node, name: 'tor', peer: '192.0.2.1:179', vrf: 'default' },
    severity: 'critical',
    summary: 'node n1 has no BGP session with tor',
  },
  {
    alert: 'ClarionBFDSessionDown',
    beside: [
      infoOf('2001:db8::1:179', 'tor'),
      infoOf('2001:db8::1:180', 'tor'),
      infoOf('192.0.2.1:179', 'other'),
      [`metallb_bgp_session_up${at('peer="2001:db8::1:179",vrf="default"')}`, 1],
      [`metallb_bgp_session_up${at('peer="2001:db8::1:180",vrf="default"')}`, 1],
      // A router that is down altogether causes only the alert about BGP.
      [`metallb_bgp_session_up${at('peer="192.0.2.1:179",vrf="default"')}`, 0],
      [`metallb_bfd_session_up${at('peer="192.0.2.1",vrf="default"')}`, 0],
    ],
    series: `metallb_bfd_session_up${at('peer="2001:db8::1",vrf="default"')}`,
    while: 0,
    after: 1,
    labels: { ...node, name: 'tor', peer: '2001:db8::1', vrf: 'default' },
    severity: 'warning',
    summary: 'node n1 has no BFD session with tor',
  },
  {
    alert: 'ClarionNetBoxStale',
    beside: [[`clarion_netbox_stale${at('pool="lan",reason="PassOverdue"')}`, 0]],
    series: `clarion_netbox_stale${at('pool="lan",reason="PassFailed"')}`,
    while: 1,
    after: 0,
    labels: { ...all, pool: 'lan' },
    severity: 'warning',
    summary: 'pool lan does not follow NetBox',
  },
]

/** Fills in the few forms of Go templates that the descriptions use. The tests with promtool compare the result with Prometheus' own. */
export function fillIn(template: string, labels: AlertCase['labels'], value?: number | string): string {
  return template
    .replace(/\{\{ with \$labels\.(\w+) \}\}(.*?)\{\{ end \}\}/g, (_, label: string, body: string) =>
      labels[label] === undefined ? '' : body.replace('{{ . }}', labels[label]),
    )
    .replace(/\{\{ \$labels\.(\w+) \}\}/g, (_, label: string) => labels[label] ?? '')
    .replace('{{ $value | printf "%.0f" }}', String(value))
}
