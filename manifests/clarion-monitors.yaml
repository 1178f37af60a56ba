# An addition to Clarion for the Prometheus operator. Made from kustomize/monitors by `npm run generate`; edit there.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: prometheus-k8s
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  - apiGroups: ['']
    resources: [services, endpoints, pods]
    verbs: [get, list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: prometheus-k8s
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: prometheus-k8s
subjects:
  - {kind: ServiceAccount, name: prometheus-k8s, namespace: monitoring}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: metallb-system:metrics-reader
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: metallb-system:metrics-reader
  labels: {app: metallb, app.kubernetes.io/name: clarion}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: metallb-system:metrics-reader
subjects:
  - {kind: ServiceAccount, name: prometheus-k8s, namespace: monitoring}
---
apiVersion: v1
kind: Service
metadata:
  name: controller-monitor-service
  namespace: metallb-system
  labels: {app: metallb, component: controller, app.kubernetes.io/name: clarion, app.kubernetes.io/component: controller, name: controller-monitor-service}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # who is not ready has the most to tell
  selector: {app: metallb, component: controller}
  ports:
    - {name: metricshttps, port: 9120, targetPort: 9120}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: controller-monitor
  namespace: metallb-system
  labels: {app: metallb, component: controller, app.kubernetes.io/name: clarion, app.kubernetes.io/component: controller}
spec:
  jobLabel: app.kubernetes.io/name
  namespaceSelector: {matchNames: [metallb-system]}
  selector:
    matchLabels: {name: controller-monitor-service}
  endpoints:
    - port: metricshttps
      scheme: https
      honorLabels: true # `service` and `node` are what the metric says
      interval: 30s
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      tlsConfig: {insecureSkipVerify: true} # its certificate is its own
---
apiVersion: v1
kind: Service
metadata:
  name: speaker-monitor-service
  namespace: metallb-system
  labels: {app: metallb, component: speaker, app.kubernetes.io/name: clarion, app.kubernetes.io/component: speaker, name: speaker-monitor-service}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # who is not ready has the most to tell
  selector: {app: metallb, component: speaker}
  ports:
    - {name: metricshttps, port: 9120, targetPort: 9120}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: speaker-monitor
  namespace: metallb-system
  labels: {app: metallb, component: speaker, app.kubernetes.io/name: clarion, app.kubernetes.io/component: speaker}
spec:
  jobLabel: app.kubernetes.io/name
  namespaceSelector: {matchNames: [metallb-system]}
  selector:
    matchLabels: {name: speaker-monitor-service}
  endpoints:
    - port: metricshttps
      scheme: https
      honorLabels: true # `service` and `node` are what the metric says
      interval: 30s
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      tlsConfig: {insecureSkipVerify: true} # its certificate is its own
---
# MetalLB's alerts under their names, and what MetalLB does not say. Each has its section in docs/monitoring.md; the chart is made from this.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: metallb-rules
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
spec:
  groups:
    - name: metallb.rules
      rules:
        - alert: MetalLBStaleConfig
          expr: max by (namespace, pod, job) (metallb_k8s_client_config_stale_bool) == 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: '{{ $labels.pod }} uses an older configuration'
            description: 'A part of the configuration was refused, and the last valid one stays in force. `clarion doctor --no-connect` shows the fault.'
            runbook_url: docs/monitoring.md#metallbstaleconfig
        - alert: MetalLBConfigNotLoaded
          expr: max by (namespace, pod, job) (metallb_k8s_client_config_loaded_bool) == 0
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: '{{ $labels.pod }} has no configuration'
            description: 'It has read no valid configuration since it started, so it assigns or announces no addresses.'
            runbook_url: docs/monitoring.md#metallbconfignotloaded
        - alert: MetalLBAddressPoolExhausted
          expr: max by (namespace, pool, family, job) (clarion_pool_use_ratio{pool!~""}) >= 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: 'pool {{ $labels.pool }} has no free {{ $labels.family }} address'
            description: 'Every {{ $labels.family }} address of pool {{ $labels.pool }} is in use or set aside. New Services wait. `clarion addresses {{ $labels.pool }}` lists who has them.'
            runbook_url: docs/monitoring.md#metallbaddresspoolexhausted
        # Each of these ends where the next begins, so that a pool has one alert for each family. The last one lasts until the alert above
        # fires, because a busy pool can be exhausted again and again, and never for a whole minute.
        - alert: MetalLBAddressPoolUsage75Percent
          expr: max by (namespace, pool, family, job) (clarion_pool_use_ratio{pool!~""}) * 100 > 75 <= 85
          labels: {severity: warning}
          annotations:
            summary: 'pool {{ $labels.pool }} is more than 75 % full in {{ $labels.family }}'
            description: '{{ $value | printf "%.0f" }} % of the {{ $labels.family }} addresses of pool {{ $labels.pool }} are in use or in a strict cool-down.'
            runbook_url: docs/monitoring.md#metallbaddresspoolusage
        - alert: MetalLBAddressPoolUsage85Percent
          expr: max by (namespace, pool, family, job) (clarion_pool_use_ratio{pool!~""}) * 100 > 85 <= 95
          labels: {severity: warning}
          annotations:
            summary: 'pool {{ $labels.pool }} is more than 85 % full in {{ $labels.family }}'
            description: '{{ $value | printf "%.0f" }} % of the {{ $labels.family }} addresses of pool {{ $labels.pool }} are in use or in a strict cool-down.'
            runbook_url: docs/monitoring.md#metallbaddresspoolusage
        - alert: MetalLBAddressPoolUsage95Percent
          expr: max by (namespace, pool, family, job) (clarion_pool_use_ratio{pool!~""}) * 100 > 95 unless on (namespace, pool, family) ALERTS{alertname="MetalLBAddressPoolExhausted", alertstate="firing"}
          labels: {severity: critical}
          annotations:
            summary: 'pool {{ $labels.pool }} is more than 95 % full in {{ $labels.family }}'
            description: '{{ $value | printf "%.0f" }} % of the {{ $labels.family }} addresses of pool {{ $labels.pool }} are in use or in a strict cool-down.'
            runbook_url: docs/monitoring.md#metallbaddresspoolusage
        - alert: ClarionLimitAlmostReached
          expr: max by (namespace, job, kind, name, service_namespace, family) (clarion_limit_use_ratio) * 100 > 85
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: '{{ $labels.kind }} {{ $labels.name }}{{ with $labels.service_namespace }} of {{ . }}{{ end }} is {{ $value | printf "%.0f" }} % full in {{ $labels.family }}'
            description: 'When it is full, the new Services of its namespaces wait. `clarion addresses{{ with $labels.service_namespace }} -n {{ . }}{{ end }}` lists who has its addresses.'
            runbook_url: docs/monitoring.md#clarionlimitalmostreached
        - alert: ClarionServicePending
          expr: max by (namespace, job, service_namespace, reason) (clarion_namespace_services_pending) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'Services without an address in {{ or $labels.service_namespace "other namespaces" }} ({{ $labels.reason }}): {{ $value }}'
            description: 'They have been waiting for five minutes. `clarion doctor{{ with $labels.service_namespace }} -n {{ . }}{{ end }} --no-connect` names them, with the reason.'
            runbook_url: docs/monitoring.md#clarionservicepending
        - alert: ClarionServiceNotAnnounced
          expr: max by (namespace, job, service_namespace) (clarion_namespace_services_not_announced) > 0 or on (namespace, job) max by (namespace, job) (metallb_allocator_services_allocated_total) - sum by (namespace, job) (max by (namespace, job, reason) (clarion_services_not_advertised)) > 0 unless on (namespace) clarion_gossip_members unless on (namespace) metallb_speaker_announced
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'Services with an address and no node that answers{{ with $labels.service_namespace }} in {{ . }}{{ end }}: {{ $value }}'
            description: 'An advertisement covers them. `clarion owners{{ with $labels.service_namespace }} -n {{ . }}{{ end }}` names them.'
            runbook_url: docs/monitoring.md#clarionservicenotannounced
        - alert: ClarionServiceNotAdvertised
          expr: max by (namespace, job, service_namespace, reason) (clarion_namespace_services_not_advertised) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'Services with an address that is not advertised in {{ or $labels.service_namespace "other namespaces" }} ({{ $labels.reason }}): {{ $value }}'
            description: 'No advertisement selects the pool of their address, or only a BGPAdvertisement without an active peer. `clarion doctor{{ with $labels.service_namespace }} -n {{ . }}{{ end }} --no-connect` names them.'
            runbook_url: docs/monitoring.md#clarionservicenotadvertised
        # The product with clarion_build_info adds the node of a speaker.
        - alert: ClarionMemberMissing
          expr: max by (namespace, pod, job, node) ((clarion_gossip_members_expected - clarion_gossip_members) * on (namespace, job, instance, pod) group_left (node) clarion_build_info) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'speakers that do not reach node {{ $labels.node }}: {{ $value }}'
            description: 'There are more speaker pods than it knows by gossip. If speakers do not hear each other, two nodes answer for one address.'
            runbook_url: docs/monitoring.md#clarionmembermissing
        - alert: ClarionAddressAnsweredByAnother
          expr: sum by (namespace, pod, job, node) (increase(clarion_layer2_foreign_claims_total[5m]) * on (namespace, job, instance, pod) group_left (node) clarion_build_info) > 0
          labels: {severity: critical}
          annotations:
            summary: 'another machine answers for an address of node {{ $labels.node }}'
            description: '`clarion doctor --no-connect` shows the address and the MAC of the other machine.'
            runbook_url: docs/monitoring.md#clarionaddressansweredbyanother
        - alert: ClarionFramesDropped
          expr: sum by (namespace, pod, job, node) (increase(clarion_drops_total{reason="frame-queue-full"}[5m]) * on (namespace, job, instance, pod) group_left (node) clarion_build_info) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'node {{ $labels.node }} drops ARP requests'
            description: 'The kernel drops frames because the queue of the speaker is full. Clients may not find its addresses.'
            runbook_url: docs/monitoring.md#clarionframesdropped
        - alert: ClarionHeartbeatsMissing
          expr: (clarion_failover_members == 1 and clarion_gossip_members > 1) * on (namespace, job, instance, pod) group_left (node) clarion_build_info
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'node {{ $labels.node }} hears no heartbeats'
            description: 'Other speakers are in its gossip cluster. If a node fails, its addresses move after several seconds, not after a third of a second.'
            runbook_url: docs/monitoring.md#clarionheartbeatsmissing
        - alert: ClarionHeartbeatsLate
          expr: histogram_quantile(0.9, sum by (namespace, pod, job, node, le) (rate(clarion_failover_timer_lateness_seconds_bucket[5m]) * on (namespace, job, instance, pod) group_left (node) clarion_build_info)) > 0.05
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'the speaker of node {{ $labels.node }} lacks CPU time'
            description: 'Its heartbeats are late. Other nodes take its addresses if it pauses for 2 s.'
            runbook_url: docs/monitoring.md#clarionheartbeatslate
        - alert: ClarionNodeLostRepeatedly
          expr: max by (namespace, job, member) (clarion_failover_recent_losses) >= 3
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: 'node {{ $labels.member }} is lost again and again'
            description: 'Its heartbeats were lost three times or more in ten minutes. Check its cable and whether the machine stalls. The failover profile steady tolerates longer stalls.'
            runbook_url: docs/monitoring.md#clarionnodelostrepeatedly
        - alert: ClarionNodeUnhealthy
          expr: max by (namespace, job, node, reason) (clarion_node_unhealthy{reason!~"WaitsFor.*"}) == 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: 'node {{ $labels.node }} is unhealthy: {{ $labels.reason }}'
            description: 'The node fails a health check of its speaker, so its IPs may have moved. `kubectl describe node {{ $labels.node }}` shows the fix.'
            runbook_url: docs/monitoring.md#clarionnodeunhealthy
        - alert: ClarionNoLeader
          expr: sum by (namespace, job) (clarion_leader) == 0 or max by (namespace, job) (clarion_gossip_members) unless on (namespace) clarion_leader
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: 'no controller leads in {{ $labels.namespace }}'
            description: 'New Services get no address. Nodes answer for assigned addresses as before.'
            runbook_url: docs/monitoring.md#clarionnoleader
        - alert: ClarionMassReleaseHeld
          expr: max by (namespace, job) (clarion_mass_release_held) > 0
          labels: {severity: critical}
          annotations:
            summary: 'Services whose addresses wait for your confirmation to be released: {{ $value }}'
            description: 'A change would take addresses from established Services, or all pools are gone. Undo it, or confirm the release. `clarion doctor --no-connect` shows how.'
            runbook_url: docs/monitoring.md#clarionmassreleaseheld
        - alert: ClarionOtherAllocatorActive
          expr: max by (namespace, job) (clarion_other_allocator_active) == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'another controller assigns addresses to the same Services'
            description: 'MetalLB’s controller, or another one for this class, is running. Clarion assigns no addresses until it is quiet.'
            runbook_url: docs/monitoring.md#clarionotherallocatoractive
        - alert: ClarionClusterNotRead
          expr: count by (namespace) (max by (namespace, pod) (clarion_kube_stale) == 1)
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'Pods of Clarion that cannot read the cluster: {{ $value }}'
            description: 'The API server cannot be reached, or refuses to list some objects. The metric clarion_kube_stale names the pods and the kinds.'
            runbook_url: docs/monitoring.md#clarionclusternotread
        - alert: ClarionMetricsAbsent
          # An AlertmanagerConfig routes only alerts of its namespace.
          expr: label_replace(absent(clarion_build_info), "namespace", "metallb-system", "", "")
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'Prometheus reaches no pod of Clarion'
            description: 'The controller and all speakers are down, or cannot be scraped. No other alert of Clarion can fire.'
            runbook_url: docs/monitoring.md#clarionmetricsabsent
        # A speaker of MetalLB has no clarion_bgp_session_info, so its alert names the pod and the router's address.
        - alert: MetalLBBGPSessionDown
          expr: max by (namespace, pod, job, peer, vrf, node, name) (clarion_bgp_session_info and on (namespace, job, instance, pod, peer, vrf) metallb_bgp_session_up == 0 or on (namespace, job, instance, pod, peer, vrf) metallb_bgp_session_up == 0)
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: '{{ with $labels.node }}node {{ . }}{{ else }}{{ $labels.pod }}{{ end }} has no BGP session with {{ or $labels.name $labels.peer }}'
            description: 'This router gets no routes from the node. `clarion peers{{ with $labels.name }} {{ . }}{{ end }}` shows the reason.'
            runbook_url: docs/monitoring.md#metallbbgpsessiondown
        # The label peer of BFD has no port. The label session keeps the series of two ports of one router apart.
        - alert: ClarionBFDSessionDown
          expr: max by (namespace, pod, job, peer, vrf, node, name) (label_replace(label_join(clarion_bgp_session_info and on (namespace, job, instance, pod, peer, vrf) metallb_bgp_session_up == 1 or on (namespace, job, instance, pod, peer, vrf) metallb_bgp_session_up == 1, "session", "", "peer"), "peer", "$1", "peer", "(.+):[0-9]+") and on (namespace, job, instance, pod, peer, vrf) metallb_bfd_session_up == 0)
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: '{{ with $labels.node }}node {{ . }}{{ else }}{{ $labels.pod }}{{ end }} has no BFD session with {{ or $labels.name $labels.peer }}'
            description: 'The BGP session is up. If the node fails, the router sends traffic to it until the hold time ends. `clarion peers{{ with $labels.name }} {{ . }}{{ end }}` shows the reason.'
            runbook_url: docs/monitoring.md#clarionbfdsessiondown
        - alert: ClarionNetBoxStale
          expr: max by (namespace, job, pool) (clarion_netbox_stale) == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'pool {{ $labels.pool }} does not follow NetBox'
            description: 'The syncs with NetBox fail or do not run. New Services may get addresses that NetBox has closed since. `clarion doctor --no-connect` shows the cause.'
            runbook_url: docs/monitoring.md#clarionnetboxstale
