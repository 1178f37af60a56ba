# A speaker's permissions: the verbs that it uses, and the watches of MetalLB's speakers, which have these roles during a migration.
# It writes nothing on Services. rbac-bgp.yaml adds those for BGP.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: speaker
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: metallb-system:speaker
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  - apiGroups: ['']
    resources: [services, nodes]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: ['']
    resources: [events]
    verbs: [create, patch]
  # MetalLB's speakers watch these in all namespaces. Otherwise they could not report their IPs.
  - apiGroups: [metallb.io]
    resources: [servicel2statuses, configurationstates]
    verbs: [list, watch]
  # Only MetalLB's speakers watch these, and do not start without them.
  - apiGroups: ['']
    resources: [namespaces, endpoints]
    verbs: [list, watch]
  # Permission to read its metrics.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: metallb-system:speaker
  labels: {app: metallb, app.kubernetes.io/name: clarion}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: metallb-system:speaker
subjects:
  - kind: ServiceAccount
    name: speaker
    namespace: metallb-system
---
# Called as in MetalLB, where it lets both programs read every Secret here: applied in its place, this takes that back.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pod-lister
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements]
    verbs: [list, watch]
  - apiGroups: [metallb.io]
    resources: [servicel2statuses]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [metallb.io]
    resources: [servicel2statuses/status]
    verbs: [patch]
  - apiGroups: [metallb.io]
    resources: [configurationstates]
    verbs: [get, list, watch, create, patch]
  - apiGroups: [metallb.io]
    resources: [configurationstates/status]
    verbs: [patch]
  # The other speakers' addresses; its own pod owns what it says of itself.
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, watch]
  # The gossip key, where the file is not mounted yet.
  - apiGroups: ['']
    resources: [secrets]
    resourceNames: [memberlist]
    verbs: [list, watch]
  # The configuration that was in force, where its kinds are gone.
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [clarion-kept-configuration]
    verbs: [get]
  # Only MetalLB's speakers watch these, and do not start without them.
  - apiGroups: ['']
    resources: [configmaps]
    verbs: [list, watch]
  - apiGroups: [metallb.io]
    resources: [addresspools]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pod-lister
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-lister
subjects:
  - kind: ServiceAccount
    name: speaker
    namespace: metallb-system
