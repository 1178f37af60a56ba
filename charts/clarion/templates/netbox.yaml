{{- include "clarion.complete" . }}
{{- $netbox := .Values.netbox }}
{{- $controller := .Values.controller }}
{{- if $netbox.url }}
{{- /* The name of a CronJob has at most 52 characters. */}}
{{- $name := print (include "clarion.fullname" . | trunc 45 | trimSuffix "-") "-netbox" }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "clarion.labels" (list . "netbox") | nindent 4 }}
{{- if .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels:
    {{- include "clarion.labels" (list . "netbox") | nindent 4 }}
rules:
  - apiGroups: [clarion.dev]
    resources: [addressreservations]
    resourceNames:
      {{- range $netbox.pools }}
      - netbox-{{ . }}
      {{- end }}
    verbs: [create, patch{{ if $netbox.grow }}, get{{ end }}]
  - apiGroups: [clarion.dev]
    resources: [addressclaims, addressreservations]
    verbs: [list]
  - apiGroups: ['']
    resources: [services]
    verbs: [list]
  - apiGroups: ['']
    resources: [namespaces]
    resourceNames: [kube-system]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "clarion.labels" (list . "netbox") | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "clarion.labels" (list . "netbox") | nindent 4 }}
rules:
  - apiGroups: [metallb.io]
    resources: [ipaddresspools]
    verbs: [list]
  {{- if $netbox.grow }}
  - apiGroups: [metallb.io]
    resources: [ipaddresspools]
    resourceNames: {{ toJson $netbox.pools }}
    verbs: [get, patch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "clarion.labels" (list . "netbox") | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "clarion.labels" (list . "netbox") | nindent 4 }}
spec:
  schedule: '* * * * *'
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 120
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 1
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 300
      ttlSecondsAfterFinished: 600
      template:
        metadata:
          labels:
            {{- include "clarion.podLabels" (list . "netbox") | nindent 12 }}
          {{- with $netbox.podAnnotations }}
          annotations:
            {{- include "clarion.quoteValues" . | trim | nindent 12 }}
          {{- end }}
        spec:
          serviceAccountName: {{ $name }}
          restartPolicy: Never
          {{- with .Values.imagePullSecrets }}
          imagePullSecrets:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          nodeSelector:
            {{- mergeOverwrite (dict "kubernetes.io/os" "linux") $controller.nodeSelector | include "clarion.quoteValues" | trim | nindent 12 }}
          {{- with $controller.tolerations }}
          tolerations:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          securityContext:
            {{- mergeOverwrite (dict "seccompProfile" (dict "type" "RuntimeDefault")) $controller.securityContext | toYaml | nindent 12 }}
          containers:
            - name: netbox
              image: {{ include "clarion.image" (list . "controller") | quote }}
              {{- with $controller.image.pullPolicy }}
              imagePullPolicy: {{ . }}
              {{- end }}
              command: [/clarion, netbox]
              args:
                - --namespace=$(METALLB_NAMESPACE)
                - {{ print "--lb-class=" .Values.loadBalancerClass | quote }}
                - --token-file=/etc/netbox/token
                - {{ print "--url=" $netbox.url | quote }}
                {{- if $netbox.caSecret }}
                - --ca-file=/etc/netbox/ca.crt
                {{- end }}
                {{- if $netbox.grow }}
                - --grow
                {{- end }}
                {{- range concat $netbox.extraArgs $netbox.pools }}
                - {{ quote . }}
                {{- end }}
              env:
                - name: METALLB_NAMESPACE
                  valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
              resources:
                {{- include "clarion.resources" $netbox.resources | nindent 16 }}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: netbox, mountPath: /etc/netbox, readOnly: true}
          volumes:
            - name: netbox
              projected:
                sources:
                  - secret: {name: {{ quote $netbox.tokenSecret }}, items: [{key: token, path: token}]}
                  {{- with $netbox.caSecret }}
                  - secret: {name: {{ quote . }}, items: [{key: ca.crt, path: ca.crt}]}
                  {{- end }}
{{- if .Values.networkpolicies.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "clarion.labels" (list . "netbox") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "clarion.selector" (list . "netbox") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  egress: [{}]
{{- end }}
{{- end }}
