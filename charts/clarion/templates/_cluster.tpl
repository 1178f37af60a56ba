{{- /* What the chart concludes from the cluster. A condition holds if its result is not empty. */ -}}

{{- /* Argo CD renders each synchronisation as an installation. Unlike Helm it passes only the cluster's kinds, and `lookup` finds nothing. */ -}}
{{- define "clarion.helmInstalls" -}}
{{- if and .Release.IsInstall (lookup "v1" "ServiceAccount" .Release.Namespace "") }}yes{{ end }}
{{- end }}

{{- /*
  Takes (list . kind). Helm accepts an object whose CRD does not exist yet only from a hook. A hook deletes and recreates its object each
  time, so it is used only once.
*/ -}}
{{- define "clarion.needsHook" -}}
{{- $root := first . }}{{ $kind := last . }}
{{- $served := $root.Capabilities.APIVersions.Has (printf "%s/%s" $kind.apiVersion $kind.kind) }}
{{- if and (eq $root.Values.configurationHook "auto") (or (not $served) (include "clarion.helmInstalls" $root)) }}yes{{ end }}
{{- end }}

{{- /*
  This upgrade repairs an installation: no controller is ready, and the webhooks have not begun to refuse. Those of a release that has
  worked keep their policy while its controller is down.
*/ -}}
{{- define "clarion.repairsInstallation" -}}
{{- if and .Release.IsUpgrade (lookup "v1" "ServiceAccount" .Release.Namespace "") }}
{{- $controller := lookup "apps/v1" "Deployment" .Release.Namespace (print (include "clarion.fullname" .) "-controller") }}
{{- $webhooks := (lookup "admissionregistration.k8s.io/v1" "ValidatingWebhookConfiguration" "" "metallb-webhook-configuration").webhooks }}
{{- $webhook := first (default (list dict) $webhooks) }}
{{- $refuses := and (dig "clientConfig" "caBundle" "" $webhook) (eq (get $webhook "failurePolicy") "Fail") }}
{{- if not (or $refuses (dig "status" "readyReplicas" 0 $controller)) }}yes{{ end }}
{{- end }}
{{- end }}

{{- /* An installation and its repair create pools before a controller can check them, and do not retry. So the webhooks must not refuse. */ -}}
{{- define "clarion.failurePolicy" -}}
{{- $policy := .Values.crds.validationFailurePolicy }}
{{- range $key, $kind := include "clarion.kinds" . | fromYaml }}
{{- if get $.Values $key }}
{{- $installs := and $.Release.IsInstall (or (include "clarion.needsHook" (list $ $kind)) (include "clarion.helmInstalls" $)) }}
{{- if or $installs (include "clarion.repairsInstallation" $) }}{{ $policy = "Ignore" }}{{ end }}
{{- end }}
{{- end }}
{{- $policy }}
{{- end }}

{{- /* Neither the release nor the cluster has the CRD in which the controller records addresses. */ -}}
{{- define "clarion.lacksOwnCrds" -}}
{{- $served := .Capabilities.APIVersions.Has "clarion.dev/v1alpha1/AddressClaim" }}
{{- if and .Values.controller.enabled (not (or .Values.crds.enabled .Values.crds.clarion $served)) }}yes{{ end }}
{{- end }}

{{- /*
  The Secrets that speakers may read for BGP passwords, as a JSON list. An empty result permits all in the namespace. NetBox's token lies
  there too and can write to the address plan, so with NetBox the default is those that the BGPPeers of the values and the cluster name.
*/ -}}
{{- define "clarion.passwordSecrets" -}}
{{- if kindIs "slice" .Values.bgp.passwordSecrets }}{{ toJson .Values.bgp.passwordSecrets }}
{{- else if .Values.netbox.url }}
  {{- $peers := values (default dict .Values.bgpPeers) }}
  {{- if .Capabilities.APIVersions.Has "metallb.io/v1beta2" }}
    {{- $peers = concat $peers (default list (lookup "metallb.io/v1beta2" "BGPPeer" .Release.Namespace "").items) }}
  {{- end }}
  {{- $names := list }}
  {{- range $peers }}{{ $names = append $names (dig "spec" "passwordSecret" "name" "" (default dict .)) }}{{ end }}
  {{- $names | compact | uniq | sortAlpha | toJson }}
{{- end }}
{{- end }}

{{- /* Argo CD and `helm template` find no object, not even kube-system. The default above would miss their BGPPeers, and end those sessions. */ -}}
{{- define "clarion.cannotFindPasswords" -}}
{{- $needsDefault := and .Values.netbox.url .Values.rbac.create .Values.speaker.enabled (not .Values.bgp.ignore) (not (kindIs "slice" .Values.bgp.passwordSecrets)) }}
{{- if and $needsDefault (not (lookup "v1" "Namespace" "" "kube-system")) }}yes{{ end }}
{{- end }}
