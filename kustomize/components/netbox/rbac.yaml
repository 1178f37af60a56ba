apiVersion: v1
kind: ServiceAccount
metadata:
  name: clarion-netbox
  namespace: metallb-system
  labels: {app: metallb, component: netbox, app.kubernetes.io/name: clarion, app.kubernetes.io/component: netbox}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: clarion-netbox
  labels: {app: metallb, component: netbox, app.kubernetes.io/name: clarion, app.kubernetes.io/component: netbox}
rules:
  # The exclusion of each pool. Server-side apply names the object that it creates, so the names limit `create` too.
  - apiGroups: [clarion.dev]
    resources: [addressreservations]
    resourceNames: [netbox-lan]
    verbs: [create, patch]
  - apiGroups: [clarion.dev]
    resources: [addressclaims, addressreservations]
    verbs: [list]
  - apiGroups: ['']
    resources: [services]
    verbs: [list]
  # Its uid is the id of the cluster.
  - apiGroups: ['']
    resources: [namespaces]
    resourceNames: [kube-system]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: clarion-netbox
  labels: {app: metallb, component: netbox, app.kubernetes.io/name: clarion, app.kubernetes.io/component: netbox}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: clarion-netbox}
subjects:
  - {kind: ServiceAccount, name: clarion-netbox, namespace: metallb-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: clarion-netbox
  namespace: metallb-system
  labels: {app: metallb, component: netbox, app.kubernetes.io/name: clarion, app.kubernetes.io/component: netbox}
rules:
  # --grow also needs `get` and `patch` for its pools, and `get` for their exclusions.
  - apiGroups: [metallb.io]
    resources: [ipaddresspools]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: clarion-netbox
  namespace: metallb-system
  labels: {app: metallb, component: netbox, app.kubernetes.io/name: clarion, app.kubernetes.io/component: netbox}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: clarion-netbox}
subjects:
  - {kind: ServiceAccount, name: clarion-netbox, namespace: metallb-system}
