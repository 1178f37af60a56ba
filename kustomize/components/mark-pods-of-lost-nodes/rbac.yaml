apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: clarion-mark-pods
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  - apiGroups: ['']
    resources: [pods/status]
    verbs: [patch]
  # An update would delete a marked pod of these, so the controller looks for updates before it marks.
  - apiGroups: [apps]
    resources: [daemonsets, statefulsets]
    verbs: [list]
  # This subresource does not exist. The admission policy recognizes the holders of this role by it.
  - apiGroups: ['']
    resources: [pods/clarion-mark]
    verbs: [get]
---
# For some namespaces only, replace this by a RoleBinding in each, and name them in the controller's flag --mark-pods-in.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: clarion-mark-pods
  labels: {app: metallb, app.kubernetes.io/name: clarion}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: clarion-mark-pods}
subjects:
  - {kind: ServiceAccount, name: controller, namespace: metallb-system}
