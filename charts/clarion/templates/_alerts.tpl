{{- /* Made from kustomize/base by `npm run generate`; edit there. */ -}}
{{- define "clarion.alerts" -}}
{{- if .Values.prometheus.prometheusRule.staleConfig.enabled }}
- alert: MetalLBStaleConfig
  expr: max by (namespace, pod, job) (metallb_k8s_client_config_stale_bool) == 1
  for: 1m
  {{- with .Values.prometheus.prometheusRule.staleConfig.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: "{{ "{{" }} $labels.pod }} uses an older configuration"
    description: A part of the configuration was refused, and the last valid one stays in force. `clarion doctor --no-connect` shows the fault.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#metallbstaleconfig
{{- end }}
{{- if .Values.prometheus.prometheusRule.configNotLoaded.enabled }}
- alert: MetalLBConfigNotLoaded
  expr: max by (namespace, pod, job) (metallb_k8s_client_config_loaded_bool) == 0
  for: 1m
  {{- with .Values.prometheus.prometheusRule.configNotLoaded.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: "{{ "{{" }} $labels.pod }} has no configuration"
    description: It has read no valid configuration since it started, so it assigns or announces no addresses.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#metallbconfignotloaded
{{- end }}
{{- if .Values.prometheus.prometheusRule.addressPoolExhausted.enabled }}
- alert: MetalLBAddressPoolExhausted
  expr: max by (namespace, pool, family, job) (clarion_pool_use_ratio{pool!~{{ .Values.prometheus.prometheusRule.addressPoolExhausted.excludePools | quote }}}) >= 1
  for: 1m
  {{- with .Values.prometheus.prometheusRule.addressPoolExhausted.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: pool {{ "{{" }} $labels.pool }} has no free {{ "{{" }} $labels.family }} address
    description: Every {{ "{{" }} $labels.family }} address of pool {{ "{{" }} $labels.pool }} is in use or set aside. New Services wait. `clarion addresses {{ "{{" }} $labels.pool }}` lists who has them.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#metallbaddresspoolexhausted
{{- end }}
{{- if .Values.prometheus.prometheusRule.limitAlmostReached.enabled }}
- alert: ClarionLimitAlmostReached
  expr: max by (namespace, job, kind, name, service_namespace, family) (clarion_limit_use_ratio) * 100 > 85
  for: 5m
  {{- with .Values.prometheus.prometheusRule.limitAlmostReached.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: '{{ "{{" }} $labels.kind }} {{ "{{" }} $labels.name }}{{ "{{" }} with $labels.service_namespace }} of {{ "{{" }} . }}{{ "{{" }} end }} is {{ "{{" }} $value | printf "%.0f" }} % full in {{ "{{" }} $labels.family }}'
    description: When it is full, the new Services of its namespaces wait. `clarion addresses{{ "{{" }} with $labels.service_namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}` lists who has its addresses.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionlimitalmostreached
{{- end }}
{{- if .Values.prometheus.prometheusRule.servicePending.enabled }}
- alert: ClarionServicePending
  expr: max by (namespace, job, service_namespace, reason) (clarion_namespace_services_pending) > 0
  for: 5m
  {{- with .Values.prometheus.prometheusRule.servicePending.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: 'Services without an address in {{ "{{" }} or $labels.service_namespace "other namespaces" }} ({{ "{{" }} $labels.reason }}): {{ "{{" }} $value }}'
    description: They have been waiting for five minutes. `clarion doctor{{ "{{" }} with $labels.service_namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --no-connect` names them, with the reason.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionservicepending
{{- end }}
{{- if and .Values.speaker.enabled .Values.prometheus.prometheusRule.serviceNotAnnounced.enabled }}
- alert: ClarionServiceNotAnnounced
  expr: max by (namespace, job, service_namespace) (clarion_namespace_services_not_announced) > 0 or on (namespace, job) max by (namespace, job) (metallb_allocator_services_allocated_total) - sum by (namespace, job) (max by (namespace, job, reason) (clarion_services_not_advertised)) > 0 unless on (namespace) clarion_gossip_members unless on (namespace) metallb_speaker_announced
  for: 5m
  {{- with .Values.prometheus.prometheusRule.serviceNotAnnounced.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: "Services with an address and no node that answers{{ "{{" }} with $labels.service_namespace }} in {{ "{{" }} . }}{{ "{{" }} end }}: {{ "{{" }} $value }}"
    description: An advertisement covers them. `clarion owners{{ "{{" }} with $labels.service_namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}` names them.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionservicenotannounced
{{- end }}
{{- if and .Values.speaker.enabled .Values.prometheus.prometheusRule.serviceNotAdvertised.enabled }}
- alert: ClarionServiceNotAdvertised
  expr: max by (namespace, job, service_namespace, reason) (clarion_namespace_services_not_advertised) > 0
  for: 5m
  {{- with .Values.prometheus.prometheusRule.serviceNotAdvertised.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: 'Services with an address that is not advertised in {{ "{{" }} or $labels.service_namespace "other namespaces" }} ({{ "{{" }} $labels.reason }}): {{ "{{" }} $value }}'
    description: No advertisement selects the pool of their address, or only a BGPAdvertisement without an active peer. `clarion doctor{{ "{{" }} with $labels.service_namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --no-connect` names them.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionservicenotadvertised
{{- end }}
{{- if .Values.prometheus.prometheusRule.memberMissing.enabled }}
- alert: ClarionMemberMissing
  expr: max by (namespace, pod, job, node) ((clarion_gossip_members_expected - clarion_gossip_members) * on (namespace, job, instance, pod) group_left (node) clarion_build_info) > 0
  for: 5m
  {{- with .Values.prometheus.prometheusRule.memberMissing.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: "speakers that do not reach node {{ "{{" }} $labels.node }}: {{ "{{" }} $value }}"
    description: There are more speaker pods than it knows by gossip. If speakers do not hear each other, two nodes answer for one address.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionmembermissing
{{- end }}
{{- if .Values.prometheus.prometheusRule.addressAnsweredByAnother.enabled }}
- alert: ClarionAddressAnsweredByAnother
  expr: sum by (namespace, pod, job, node) (increase(clarion_layer2_foreign_claims_total[5m]) * on (namespace, job, instance, pod) group_left (node) clarion_build_info) > 0
  {{- with .Values.prometheus.prometheusRule.addressAnsweredByAnother.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: another machine answers for an address of node {{ "{{" }} $labels.node }}
    description: "`clarion doctor --no-connect` shows the address and the MAC of the other machine."
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionaddressansweredbyanother
{{- end }}
{{- if .Values.prometheus.prometheusRule.framesDropped.enabled }}
- alert: ClarionFramesDropped
  expr: sum by (namespace, pod, job, node) (increase(clarion_drops_total{reason="frame-queue-full"}[5m]) * on (namespace, job, instance, pod) group_left (node) clarion_build_info) > 0
  for: 5m
  {{- with .Values.prometheus.prometheusRule.framesDropped.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: node {{ "{{" }} $labels.node }} drops ARP requests
    description: The kernel drops frames because the queue of the speaker is full. Clients may not find its addresses.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionframesdropped
{{- end }}
{{- if .Values.prometheus.prometheusRule.heartbeatsMissing.enabled }}
- alert: ClarionHeartbeatsMissing
  expr: (clarion_failover_members == 1 and clarion_gossip_members > 1) * on (namespace, job, instance, pod) group_left (node) clarion_build_info
  for: 5m
  {{- with .Values.prometheus.prometheusRule.heartbeatsMissing.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: node {{ "{{" }} $labels.node }} hears no heartbeats
    description: Other speakers are in its gossip cluster. If a node fails, its addresses move after several seconds, not after a third of a second.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionheartbeatsmissing
{{- end }}
{{- if .Values.prometheus.prometheusRule.heartbeatsLate.enabled }}
- alert: ClarionHeartbeatsLate
  expr: histogram_quantile(0.9, sum by (namespace, pod, job, node, le) (rate(clarion_failover_timer_lateness_seconds_bucket[5m]) * on (namespace, job, instance, pod) group_left (node) clarion_build_info)) > 0.05
  for: 5m
  {{- with .Values.prometheus.prometheusRule.heartbeatsLate.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: the speaker of node {{ "{{" }} $labels.node }} lacks CPU time
    description: Its heartbeats are late. Other nodes take its addresses if it pauses for 2 s.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionheartbeatslate
{{- end }}
{{- if .Values.prometheus.prometheusRule.nodeLostRepeatedly.enabled }}
- alert: ClarionNodeLostRepeatedly
  expr: max by (namespace, job, member) (clarion_failover_recent_losses) >= 3
  for: 1m
  {{- with .Values.prometheus.prometheusRule.nodeLostRepeatedly.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: node {{ "{{" }} $labels.member }} is lost again and again
    description: Its heartbeats were lost three times or more in ten minutes. Check its cable and whether the machine stalls. The failover profile steady tolerates longer stalls.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionnodelostrepeatedly
{{- end }}
{{- if .Values.prometheus.prometheusRule.nodeUnhealthy.enabled }}
- alert: ClarionNodeUnhealthy
  expr: max by (namespace, job, node, reason) (clarion_node_unhealthy{reason!~"WaitsFor.*"}) == 1
  for: 1m
  {{- with .Values.prometheus.prometheusRule.nodeUnhealthy.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: "node {{ "{{" }} $labels.node }} is unhealthy: {{ "{{" }} $labels.reason }}"
    description: The node fails a health check of its speaker, so its IPs may have moved. `kubectl describe node {{ "{{" }} $labels.node }}` shows the fix.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionnodeunhealthy
{{- end }}
{{- if .Values.prometheus.prometheusRule.noLeader.enabled }}
- alert: ClarionNoLeader
  expr: sum by (namespace, job) (clarion_leader) == 0 or max by (namespace, job) (clarion_gossip_members) unless on (namespace) clarion_leader
  for: 2m
  {{- with .Values.prometheus.prometheusRule.noLeader.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: no controller leads in {{ "{{" }} $labels.namespace }}
    description: New Services get no address. Nodes answer for assigned addresses as before.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionnoleader
{{- end }}
{{- if .Values.prometheus.prometheusRule.massReleaseHeld.enabled }}
- alert: ClarionMassReleaseHeld
  expr: max by (namespace, job) (clarion_mass_release_held) > 0
  {{- with .Values.prometheus.prometheusRule.massReleaseHeld.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: "Services whose addresses wait for your confirmation to be released: {{ "{{" }} $value }}"
    description: A change would take addresses from established Services, or all pools are gone. Undo it, or confirm the release. `clarion doctor --no-connect` shows how.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionmassreleaseheld
{{- end }}
{{- if .Values.prometheus.prometheusRule.otherAllocatorActive.enabled }}
- alert: ClarionOtherAllocatorActive
  expr: max by (namespace, job) (clarion_other_allocator_active) == 1
  for: 5m
  {{- with .Values.prometheus.prometheusRule.otherAllocatorActive.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: another controller assigns addresses to the same Services
    description: MetalLB’s controller, or another one for this class, is running. Clarion assigns no addresses until it is quiet.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionotherallocatoractive
{{- end }}
{{- if .Values.prometheus.prometheusRule.clusterNotRead.enabled }}
- alert: ClarionClusterNotRead
  expr: count by (namespace) (max by (namespace, pod) (clarion_kube_stale) == 1)
  for: 5m
  {{- with .Values.prometheus.prometheusRule.clusterNotRead.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: "Pods of Clarion that cannot read the cluster: {{ "{{" }} $value }}"
    description: The API server cannot be reached, or refuses to list some objects. The metric clarion_kube_stale names the pods and the kinds.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionclusternotread
{{- end }}
{{- if and (int .Values.prometheus.metricsPort) .Values.prometheus.prometheusRule.metricsAbsent.enabled }}
- alert: ClarionMetricsAbsent
  expr: label_replace(absent(clarion_build_info), "namespace", {{ $.Release.Namespace | quote }}, "", "")
  for: 5m
  {{- with .Values.prometheus.prometheusRule.metricsAbsent.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: Prometheus reaches no pod of Clarion
    description: The controller and all speakers are down, or cannot be scraped. No other alert of Clarion can fire.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionmetricsabsent
{{- end }}
{{- if .Values.prometheus.prometheusRule.bgpSessionDown.enabled }}
- alert: MetalLBBGPSessionDown
  expr: max by (namespace, pod, job, peer, vrf, node, name) (clarion_bgp_session_info and on (namespace, job, instance, pod, peer, vrf) metallb_bgp_session_up == 0 or on (namespace, job, instance, pod, peer, vrf) metallb_bgp_session_up == 0)
  for: 1m
  {{- with .Values.prometheus.prometheusRule.bgpSessionDown.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: "{{ "{{" }} with $labels.node }}node {{ "{{" }} . }}{{ "{{" }} else }}{{ "{{" }} $labels.pod }}{{ "{{" }} end }} has no BGP session with {{ "{{" }} or $labels.name $labels.peer }}"
    description: This router gets no routes from the node. `clarion peers{{ "{{" }} with $labels.name }} {{ "{{" }} . }}{{ "{{" }} end }}` shows the reason.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#metallbbgpsessiondown
{{- end }}
{{- if .Values.prometheus.prometheusRule.bfdSessionDown.enabled }}
- alert: ClarionBFDSessionDown
  expr: max by (namespace, pod, job, peer, vrf, node, name) (label_replace(label_join(clarion_bgp_session_info and on (namespace, job, instance, pod, peer, vrf) metallb_bgp_session_up == 1 or on (namespace, job, instance, pod, peer, vrf) metallb_bgp_session_up == 1, "session", "", "peer"), "peer", "$1", "peer", "(.+):[0-9]+") and on (namespace, job, instance, pod, peer, vrf) metallb_bfd_session_up == 0)
  for: 5m
  {{- with .Values.prometheus.prometheusRule.bfdSessionDown.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: "{{ "{{" }} with $labels.node }}node {{ "{{" }} . }}{{ "{{" }} else }}{{ "{{" }} $labels.pod }}{{ "{{" }} end }} has no BFD session with {{ "{{" }} or $labels.name $labels.peer }}"
    description: The BGP session is up. If the node fails, the router sends traffic to it until the hold time ends. `clarion peers{{ "{{" }} with $labels.name }} {{ "{{" }} . }}{{ "{{" }} end }}` shows the reason.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionbfdsessiondown
{{- end }}
{{- if .Values.prometheus.prometheusRule.netBoxStale.enabled }}
- alert: ClarionNetBoxStale
  expr: max by (namespace, job, pool) (clarion_netbox_stale) == 1
  for: 5m
  {{- with .Values.prometheus.prometheusRule.netBoxStale.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: pool {{ "{{" }} $labels.pool }} does not follow NetBox
    description: The syncs with NetBox fail or do not run. New Services may get addresses that NetBox has closed since. `clarion doctor --no-connect` shows the cause.
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#clarionnetboxstale
{{- end }}
{{- if $.Values.prometheus.prometheusRule.addressPoolUsage.enabled }}
{{- range $.Values.prometheus.prometheusRule.addressPoolUsage.thresholds }}
{{- $percent := float64 .percent }}{{- $next := 100.0 }}
{{- range $.Values.prometheus.prometheusRule.addressPoolUsage.thresholds }}
{{- if gt (float64 .percent) $percent }}{{ $next = minf $next .percent }}{{ end }}
{{- end }}
- alert: MetalLBAddressPoolUsage{{ .percent }}Percent
  expr: max by (namespace, pool, family, job) (clarion_pool_use_ratio{pool!~{{ $.Values.prometheus.prometheusRule.addressPoolUsage.excludePools | quote }}}) * 100 > {{ .percent }}{{ if lt $next 100.0 }} <= {{ $next }}{{ else }} unless on (namespace, pool, family) ALERTS{alertname="MetalLBAddressPoolExhausted", alertstate="firing"}{{ end }}
  {{- with .labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  annotations:
    summary: pool {{ "{{" }} $labels.pool }} is more than {{ .percent }} % full in {{ "{{" }} $labels.family }}
    description: '{{ "{{" }} $value | printf "%.0f" }} % of the {{ "{{" }} $labels.family }} addresses of pool {{ "{{" }} $labels.pool }} are in use or in a strict cool-down.'
    runbook_url: {{ $.Values.prometheus.prometheusRule.runbooks }}docs/monitoring.md#metallbaddresspoolusage
{{- end }}
{{- end }}
{{- end }}
