{{- /*
  The chart that this one replaces can hold pools, BGP passwords or their namespace, and Helm deletes what the new chart lacks. This lists those that are
  not marked to be kept, as arguments for kubectl. A parent chart still renders its own objects, and a release that runs Clarion may
  remove a pool on purpose.
*/ -}}
{{- define "clarion.formerObjectsToKeep" -}}
{{- if and .Release.IsUpgrade .Chart.IsRoot (not (include "clarion.runsAlready" .)) }}
{{- if include "clarion.isOfFormerChart" (list . (lookup "v1" "Namespace" "" .Release.Namespace)) }} namespace/{{ .Release.Namespace }}{{ end }}
{{- range $key, $kind := include "clarion.kinds" . | fromYaml }}
{{- if and $kind.namespaced ($.Capabilities.APIVersions.Has (printf "%s/%s" $kind.apiVersion $kind.kind)) }}
{{- range (lookup $kind.apiVersion $kind.kind $.Release.Namespace "").items }}
  {{- $inValues := hasKey (get $.Values $key) .metadata.name }}
  {{- if and (include "clarion.isOfFormerChart" (list $ .)) (not $inValues) }} {{ lower $kind.kind }}.{{ dir $kind.apiVersion }}/{{ .metadata.name }}{{ end }}
  {{- with dig "spec" "passwordSecret" "name" "" . }}
  {{- if include "clarion.isOfFormerChart" (list $ (lookup "v1" "Secret" $.Release.Namespace .)) }} secret/{{ . }}{{ end }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- define "clarion.runsAlready" -}}
{{- range $program, $kind := dict "controller" "Deployment" "speaker" "DaemonSet" }}
{{- $workload := lookup "apps/v1" $kind $.Release.Namespace (printf "%s-%s" (include "clarion.fullname" $) $program) }}
{{- if contains "CLARION_" (toJson $workload.spec) }}yes{{ end }}
{{- end }}
{{- end }}

{{- /* Takes (list . object). An object that is marked to be kept does not count. */ -}}
{{- define "clarion.isOfFormerChart" -}}
{{- $annotations := dig "metadata" "annotations" dict (last .) }}
{{- $inRelease := eq (get $annotations "meta.helm.sh/release-name") (first .).Release.Name }}
{{- $inNamespace := eq (get $annotations "meta.helm.sh/release-namespace") (first .).Release.Namespace }}
{{- $kept := eq (get $annotations "helm.sh/resource-policy") "keep" }}
{{- $ours := eq (dig "metadata" "labels" "app.kubernetes.io/part-of" "" (last .)) "clarion" }}
{{- if and $inRelease $inNamespace (not $kept) (not $ours) }}yes{{ end }}
{{- end }}
