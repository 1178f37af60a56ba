# What `clarion` reads for a person or a script: lists, watches and one Lease. Bind the ClusterRole by a ClusterRoleBinding, the Roles by
# RoleBindings; nobody has them before.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: clarion-view
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  - apiGroups: ['']
    resources: [services, namespaces, nodes]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [servicecidrs]
    verbs: [list, watch]
  # Whether a connection that fails may be blocked on purpose.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: [clarion.dev]
    resources: [addressclaims, addressreservations, addressquotas]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: clarion-view
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements, bgpadvertisements, servicel2statuses, configurationstates]
    verbs: [list, watch]
  - apiGroups: ['']
    resources: [pods]
    verbs: [list, watch]
  # Whether a controller leads. The name of the Lease follows --lb-class.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get]
---
# Apart from the rest: who may forward ports of the speakers' pods reaches every loopback port of every node, for these pods are on the
# nodes' own network. Without it `clarion` computes what it cannot ask.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: clarion-ask-speakers
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  # Kubernetes 1.35 asks for create too where the connection is a WebSocket.
  - apiGroups: ['']
    resources: [pods/portforward]
    verbs: [get, create]
