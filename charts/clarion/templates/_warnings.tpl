{{- /* One line for each value that does not do what its author expects. The notes of a release and `helm template` show them. */ -}}
{{- define "clarion.warnings" -}}
{{- $speaker := .Values.speaker }}
{{- $ignored := list }}
{{- range include "clarion.unknownValues" . | fromYamlArray }}{{ $ignored = append $ignored .path }}{{ end }}
{{- with $ignored }}
These values have no effect in Clarion: {{ join ", " . }}.
{{- end }}
{{- if ($speaker.resources.limits).cpu }}
Remove speaker.resources.limits.cpu: a throttled speaker loses its addresses.
{{- end }}
{{- range $program := list "controller" "speaker" }}
{{- $values := get $.Values $program }}
{{- $limit := ($values.resources.limits).memory }}
{{- if and $values.enabled $limit (lt (include "clarion.mebibytes" $limit | float64) 128.0) }}
Raise {{ $program }}.resources.limits.memory to 128Mi, or 320Mi for 10,000 Services: with less, the kernel may kill the {{ $program }}.
{{- end }}
{{- end }}
{{- /* Whoever creates the roles may list nodes. `helm template` sees none. */}}
{{- $isFastest := eq $speaker.failoverProfile "fastest" }}
{{- $nodes := 0 }}
{{- if and .Values.rbac.create (or $isFastest .Values.markPodsOfLostNodes.enabled) }}
{{- $nodes = len (default list (lookup "v1" "Node" "" "").items) }}
{{- end }}
{{- if and $isFastest (gt $nodes 16) }}
speaker.failoverProfile: fastest suits up to 16 speakers, and the cluster has {{ $nodes }} nodes.
{{- end }}
{{- if and .Values.markPodsOfLostNodes.enabled (has $nodes (list 1 2)) }}
markPodsOfLostNodes needs three nodes, and the cluster has {{ $nodes }}.
{{- end }}
{{- if $speaker.securityContext.runAsUser }}
speaker.securityContext.runAsUser has no effect on the speaker: only root keeps the capability NET_RAW.
{{- end }}
{{- if and $speaker.wanConfig (not $speaker.memberlist.enabled) }}
speaker.wanConfig has no effect without speaker.memberlist.enabled.
{{- end }}
{{- if and (ne $speaker.failoverProfile "fast") (not $speaker.fastFailureDetection) }}
speaker.failoverProfile has no effect without speaker.fastFailureDetection.
{{- end }}
{{- if and .Values.networkpolicies.defaultDeny (not .Values.networkpolicies.enabled) }}
networkpolicies.defaultDeny has no effect without networkpolicies.enabled.
{{- end }}
{{- if and .Values.markPodsOfLostNodes.namespaces (not .Values.markPodsOfLostNodes.enabled) }}
markPodsOfLostNodes.namespaces has no effect without markPodsOfLostNodes.enabled.
{{- end }}
{{- if and .Values.markPodsOfLostNodes.clusterIPNamespaces (not .Values.markPodsOfLostNodes.enabled) }}
markPodsOfLostNodes.clusterIPNamespaces has no effect without markPodsOfLostNodes.enabled.
{{- end }}
{{- if eq (int .Values.prometheus.metricsPort) 7472 }}
prometheus.metricsPort: port 7472 serves HTTPS and needs a token. Scrape jobs for the plain HTTP of MetalLB 0.15 read nothing.
{{- end }}
{{- if .Values.bgp.ignore }}
bgp.ignore: speakers connect to no BGPPeer, and announce no routes.
{{- else if .Capabilities.APIVersions.Has "frrk8s.metallb.io/v1beta1" }}
The cluster has frr-k8s. If it holds BGP sessions, do not delete it before you hand them over (docs/bgp.md#move-from-metallb).
{{- end }}
{{- if include "clarion.lacksOwnCrds" . }}
crds.enabled=false: the controller assigns no address without the CRDs of clarion.dev. Install them, or set crds.clarion=true.
{{- end }}
{{- end }}

{{- /* A quantity of Kubernetes, such as 100Mi, 0.1G or 1e8, in MiB. */ -}}
{{- define "clarion.mebibytes" -}}
{{- $units := dict "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 }}
{{- $unit := regexFind "[A-Za-z]+$" (toString .) }}
{{- divf (mulf (trimSuffix $unit (toString .) | float64) (get $units $unit | default 1)) 1048576 }}
{{- end }}
