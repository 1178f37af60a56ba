{{- /* Made from kustomize/base by `npm run generate`; edit there. */ -}}
{{- include "clarion.complete" . }}
{{- if .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: '{{ include "clarion.fullname" . }}:controller'
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
rules:
  - apiGroups:
      - ""
    resources:
      - services
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - services/status
    verbs:
      - patch
  - apiGroups:
      - ""
    resources:
      - namespaces
    verbs:
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - nodes
    verbs:
      - list
      - watch
  - apiGroups:
      - networking.k8s.io
    resources:
      - servicecidrs
    verbs:
      - list
      - watch
  - apiGroups:
      - discovery.k8s.io
    resources:
      - endpointslices
    verbs:
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - events
    verbs:
      - create
      - patch
  - apiGroups:
      - admissionregistration.k8s.io
    resources:
      - validatingwebhookconfigurations
    resourceNames:
      - metallb-webhook-configuration
    verbs:
      - list
      - watch
      - patch
  - apiGroups:
      - apiextensions.k8s.io
    resources:
      - customresourcedefinitions
    resourceNames:
      - bgppeers.metallb.io
    verbs:
      - list
      - watch
      - patch
  - apiGroups:
      - clarion.dev
    resources:
      - addressclaims
    verbs:
      - get
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - clarion.dev
    resources:
      - addressclaims/controller
    verbs:
      - get
  - apiGroups:
      - clarion.dev
    resources:
      - addressreservations
      - addressquotas
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - clarion.dev
    resources:
      - addressreservations
    verbs:
      - patch
  - apiGroups:
      - clarion.dev
    resources:
      - addressreservations/status
      - addressquotas/status
    verbs:
      - patch
  - apiGroups:
      - authentication.k8s.io
    resources:
      - tokenreviews
    verbs:
      - create
  - apiGroups:
      - authorization.k8s.io
    resources:
      - subjectaccessreviews
    verbs:
      - create
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: '{{ include "clarion.fullname" . }}:controller'
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: '{{ include "clarion.fullname" . }}:controller'
subjects:
  - kind: ServiceAccount
    name: '{{ include "clarion.serviceAccountName" (list . "controller") }}'
    namespace: "{{ .Release.Namespace }}"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: '{{ include "clarion.fullname" . }}-controller'
  namespace: "{{ .Release.Namespace }}"
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
rules:
  - apiGroups:
      - metallb.io
    resources:
      - ipaddresspools
      - l2advertisements
      - bgpadvertisements
      - bgppeers
      - bfdprofiles
      - communities
      - servicel2statuses
    verbs:
      - list
      - watch
  - apiGroups:
      - metallb.io
    resources:
      - ipaddresspools/status
    verbs:
      - patch
  - apiGroups:
      - metallb.io
    resources:
      - configurationstates
    verbs:
      - list
      - watch
      - create
  - apiGroups:
      - metallb.io
    resources:
      - configurationstates
    resourceNames:
      - controller
    verbs:
      - get
      - patch
  - apiGroups:
      - metallb.io
    resources:
      - configurationstates/status
    resourceNames:
      - controller
    verbs:
      - patch
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    verbs:
      - get
      - create
      - patch
  - apiGroups:
      - ""
    resources:
      - secrets
    verbs:
      - create
  - apiGroups:
      - ""
    resources:
      - secrets
    resourceNames:
      - metallb-webhook-cert
    verbs:
      - list
      - watch
      - patch
  - apiGroups:
      - apps
    resources:
      - deployments
    resourceNames:
      - '{{ include "clarion.fullname" . }}-controller'
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - pods
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - configmaps
    verbs:
      - create
  - apiGroups:
      - ""
    resources:
      - configmaps
    resourceNames:
      - clarion-kept-configuration
    verbs:
      - get
      - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: '{{ include "clarion.fullname" . }}-controller'
  namespace: "{{ .Release.Namespace }}"
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: '{{ include "clarion.fullname" . }}-controller'
subjects:
  - kind: ServiceAccount
    name: '{{ include "clarion.serviceAccountName" (list . "controller") }}'
    namespace: "{{ .Release.Namespace }}"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: '{{ include "clarion.fullname" . }}-controller'
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups:
          - ""
        apiVersions:
          - v1
        operations:
          - UPDATE
        resources:
          - services/status
        scope: "*"
      - apiGroups:
          - clarion.dev
        apiVersions:
          - "*"
        operations:
          - UPDATE
        resources:
          - addressreservations
        scope: "*"
      - apiGroups:
          - admissionregistration.k8s.io
        apiVersions:
          - v1
        operations:
          - UPDATE
        resources:
          - validatingwebhookconfigurations
        scope: "*"
      - apiGroups:
          - apiextensions.k8s.io
        apiVersions:
          - v1
        operations:
          - UPDATE
        resources:
          - customresourcedefinitions
        scope: "*"
  matchConditions:
    - name: controller
      expression: request.userInfo.username.startsWith('system:serviceaccount:') && authorizer.group('clarion.dev').resource('addressclaims').subresource('controller').check('get').allowed() && !authorizer.group('clarion.dev').resource('addressclaims').subresource('any').check('get').allowed()
    - name: no-installer
      expression: request.userInfo.username.startsWith('system:serviceaccount:') && !authorizer.group('rbac.authorization.k8s.io').resource('clusterroles').check('create').allowed()
  variables:
    - name: resource
      expression: request.resource.resource
    - name: now
      expression: dyn(object)
    - name: old
      expression: dyn(oldObject)
  validations:
    - message: Clarion may not change the owners of an object
      expression: variables.now.metadata.?ownerReferences == variables.old.metadata.?ownerReferences
    - message: Clarion may not change the spec of a reservation
      expression: variables.resource != 'addressreservations' || variables.now.spec == variables.old.spec
    - message: Clarion may change only the caBundles of its webhooks
      expression: |-
        variables.resource != 'validatingwebhookconfigurations' || (
          size(variables.now.?webhooks.orValue([])) == size(variables.old.?webhooks.orValue([])) &&
          variables.now.?webhooks.orValue([]).all(hook, variables.old.webhooks.exists(old,
            hook.name == old.name && size(hook) == size(old) &&
            hook.all(key, key == 'clientConfig' || (key in old && hook[key] == old[key])) &&
            hook.clientConfig.?service == old.clientConfig.?service && hook.clientConfig.?url == old.clientConfig.?url)))
    - message: Clarion may change only the caBundle of a CRD
      expression: |-
        variables.resource != 'customresourcedefinitions' || (
          size(variables.now.spec) == size(variables.old.spec) &&
          variables.now.spec.all(key, key == 'conversion' || (key in variables.old.spec && variables.now.spec[key] == variables.old.spec[key])) &&
          variables.now.spec.conversion.?webhook.?conversionReviewVersions == variables.old.spec.conversion.?webhook.?conversionReviewVersions &&
          variables.now.spec.conversion.?webhook.?clientConfig.?service == variables.old.spec.conversion.?webhook.?clientConfig.?service &&
          variables.now.spec.conversion.?webhook.?clientConfig.?url == variables.old.spec.conversion.?webhook.?clientConfig.?url)
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: '{{ include "clarion.fullname" . }}-controller'
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
spec:
  policyName: '{{ include "clarion.fullname" . }}-controller'
  validationActions:
    - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: '{{ include "clarion.fullname" . }}-secrets'
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: "{{ .Release.Namespace }}"
    objectSelector: {}
    resourceRules:
      - apiGroups:
          - ""
        apiVersions:
          - v1
        operations:
          - CREATE
        resources:
          - secrets
        scope: "*"
  matchConditions:
    - name: controller
      expression: request.userInfo.username.startsWith('system:serviceaccount:') && authorizer.group('clarion.dev').resource('addressclaims').subresource('controller').check('get').allowed() && !authorizer.group('clarion.dev').resource('addressclaims').subresource('any').check('get').allowed()
    - name: no-installer
      expression: request.userInfo.username.startsWith('system:serviceaccount:') && !authorizer.group('rbac.authorization.k8s.io').resource('clusterroles').check('create').allowed()
  validations:
    - message: Clarion may create only Secrets of the type Opaque
      expression: object.type == 'Opaque'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: '{{ include "clarion.fullname" . }}-secrets'
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
spec:
  policyName: '{{ include "clarion.fullname" . }}-secrets'
  validationActions:
    - Deny
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: '{{ include "clarion.fullname" . }}:view'
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups:
      - metallb.io
    resources:
      - ipaddresspools
      - l2advertisements
      - bgpadvertisements
      - bfdprofiles
      - communities
      - configurationstates
      - servicel2statuses
      - servicebgpstatuses
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - clarion.dev
    resources:
      - addressclaims
      - addressquotas
      - addressreservations
    verbs:
      - get
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: '{{ include "clarion.fullname" . }}:edit'
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups:
      - metallb.io
    resources:
      - bgppeers
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - metallb.io
    resources:
      - ipaddresspools
      - l2advertisements
      - bgpadvertisements
      - bgppeers
      - bfdprofiles
      - communities
    verbs:
      - create
      - update
      - patch
      - delete
      - deletecollection
  - apiGroups:
      - clarion.dev
    resources:
      - addressreservations
    verbs:
      - create
      - update
      - patch
      - delete
      - deletecollection
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: '{{ include "clarion.fullname" . }}-view'
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
rules:
  - apiGroups:
      - ""
    resources:
      - services
      - namespaces
      - nodes
    verbs:
      - list
      - watch
  - apiGroups:
      - networking.k8s.io
    resources:
      - servicecidrs
    verbs:
      - list
      - watch
  - apiGroups:
      - networking.k8s.io
    resources:
      - networkpolicies
    verbs:
      - list
  - apiGroups:
      - discovery.k8s.io
    resources:
      - endpointslices
    verbs:
      - list
      - watch
  - apiGroups:
      - clarion.dev
    resources:
      - addressclaims
      - addressreservations
      - addressquotas
    verbs:
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: '{{ include "clarion.fullname" . }}-view'
  namespace: "{{ .Release.Namespace }}"
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
rules:
  - apiGroups:
      - metallb.io
    resources:
      - ipaddresspools
      - l2advertisements
      - bgpadvertisements
      - servicel2statuses
      - configurationstates
    verbs:
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - pods
    verbs:
      - list
      - watch
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    verbs:
      - get
{{- end }}
{{- if and .Values.rbac.create .Values.speaker.enabled }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: '{{ include "clarion.fullname" . }}:speaker'
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
rules:
  - apiGroups:
      - ""
    resources:
      - services
      - nodes
    verbs:
      - list
      - watch
  - apiGroups:
      - discovery.k8s.io
    resources:
      - endpointslices
    verbs:
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - events
    verbs:
      - create
      - patch
  - apiGroups:
      - metallb.io
    resources:
      - servicel2statuses
      - configurationstates
    verbs:
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - namespaces
      - endpoints
    verbs:
      - list
      - watch
  - apiGroups:
      - authentication.k8s.io
    resources:
      - tokenreviews
    verbs:
      - create
  - apiGroups:
      - authorization.k8s.io
    resources:
      - subjectaccessreviews
    verbs:
      - create
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: '{{ include "clarion.fullname" . }}:speaker'
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: '{{ include "clarion.fullname" . }}:speaker'
subjects:
  - kind: ServiceAccount
    name: '{{ include "clarion.serviceAccountName" (list . "speaker") }}'
    namespace: "{{ .Release.Namespace }}"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: '{{ include "clarion.fullname" . }}-pod-lister'
  namespace: "{{ .Release.Namespace }}"
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
rules:
  - apiGroups:
      - metallb.io
    resources:
      - ipaddresspools
      - l2advertisements
    verbs:
      - list
      - watch
  - apiGroups:
      - metallb.io
    resources:
      - servicel2statuses
    verbs:
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - metallb.io
    resources:
      - servicel2statuses/status
    verbs:
      - patch
  - apiGroups:
      - metallb.io
    resources:
      - configurationstates
    verbs:
      - get
      - list
      - watch
      - create
      - patch
  - apiGroups:
      - metallb.io
    resources:
      - configurationstates/status
    verbs:
      - patch
  - apiGroups:
      - ""
    resources:
      - pods
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - secrets
    resourceNames:
      - '{{ include "clarion.secretName" . }}'
    verbs:
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - configmaps
    resourceNames:
      - clarion-kept-configuration
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - configmaps
    verbs:
      - list
      - watch
  - apiGroups:
      - metallb.io
    resources:
      - addresspools
    verbs:
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: '{{ include "clarion.fullname" . }}-pod-lister'
  namespace: "{{ .Release.Namespace }}"
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: '{{ include "clarion.fullname" . }}-pod-lister'
subjects:
  - kind: ServiceAccount
    name: '{{ include "clarion.serviceAccountName" (list . "speaker") }}'
    namespace: "{{ .Release.Namespace }}"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: '{{ include "clarion.fullname" . }}-ask-speakers'
  namespace: "{{ .Release.Namespace }}"
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
rules:
  - apiGroups:
      - ""
    resources:
      - pods/portforward
    verbs:
      - get
      - create
{{- end }}
{{- if and .Values.rbac.create .Values.speaker.enabled (not .Values.bgp.ignore) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: '{{ include "clarion.fullname" . }}-bgp'
  namespace: "{{ .Release.Namespace }}"
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
rules:
  - apiGroups:
      - metallb.io
    resources:
      - bgppeers
      - bgpadvertisements
      - bfdprofiles
      - communities
    verbs:
      - list
      - watch
  - apiGroups:
      - metallb.io
    resources:
      - servicebgpstatuses
    verbs:
      - list
      - watch
      - create
      - delete
  - apiGroups:
      - metallb.io
    resources:
      - servicebgpstatuses/status
    verbs:
      - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: '{{ include "clarion.fullname" . }}-bgp'
  namespace: "{{ .Release.Namespace }}"
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: '{{ include "clarion.fullname" . }}-bgp'
subjects:
  - kind: ServiceAccount
    name: '{{ include "clarion.serviceAccountName" (list . "speaker") }}'
    namespace: "{{ .Release.Namespace }}"
{{- end }}
{{- if and .Values.rbac.create .Values.speaker.enabled (not .Values.bgp.ignore) (ne (include "clarion.passwordSecrets" .) "[]") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: '{{ include "clarion.fullname" . }}-bgp-passwords'
  namespace: "{{ .Release.Namespace }}"
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
rules:
  - apiGroups:
      - ""
    resources:
      - secrets
    verbs:
      - list
      - watch
    {{- with include "clarion.passwordSecrets" . }}
    resourceNames: {{ . }}
    {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: '{{ include "clarion.fullname" . }}-bgp-passwords'
  namespace: "{{ .Release.Namespace }}"
  labels:
{{- include "clarion.labels" (list . "") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: '{{ include "clarion.fullname" . }}-bgp-passwords'
subjects:
  - kind: ServiceAccount
    name: '{{ include "clarion.serviceAccountName" (list . "speaker") }}'
    namespace: "{{ .Release.Namespace }}"
{{- end }}
