# The controller's permissions: only the verbs that it uses. Names are MetalLB's, so that applying this in its place leaves no wider role behind.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: controller
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: metallb-system:controller
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  - apiGroups: ['']
    resources: [services]
    verbs: [get, list, watch]
  - apiGroups: ['']
    resources: [services/status]
    verbs: [patch]
  # Pools are pinned to namespaces by their labels, and an operator confirms a mass release by an annotation on our own.
  - apiGroups: ['']
    resources: [namespaces]
    verbs: [list, watch]
  # Which node selectors of BGP objects meet on a node, and which addresses of pools the cluster itself uses.
  - apiGroups: ['']
    resources: [nodes]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [servicecidrs]
    verbs: [list, watch]
  # With BGP, the condition Announced depends on where the endpoints are.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: ['']
    resources: [events]
    verbs: [create, patch]
  # Whom API servers trust when they call the webhooks is written into these two, and nothing else.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [metallb-webhook-configuration]
    verbs: [list, watch, patch]
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames: [bgppeers.metallb.io]
    verbs: [list, watch, patch]
  - apiGroups: [clarion.dev]
    resources: [addressclaims]
    verbs: [get, list, watch, create, patch, delete]
  # This subresource does not exist. The admission policies recognize the holders of this role by it.
  - apiGroups: [clarion.dev]
    resources: [addressclaims/controller]
    verbs: [get]
  - apiGroups: [clarion.dev]
    resources: [addressreservations, addressquotas]
    verbs: [get, list, watch]
  # An annotation keeps the chosen addresses in backups.
  - apiGroups: [clarion.dev]
    resources: [addressreservations]
    verbs: [patch]
  - apiGroups: [clarion.dev]
    resources: [addressreservations/status, addressquotas/status]
    verbs: [patch]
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
  name: metallb-system:controller
  labels: {app: metallb, app.kubernetes.io/name: clarion}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: metallb-system:controller
subjects:
  - kind: ServiceAccount
    name: controller
    namespace: metallb-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: controller
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  - apiGroups: [metallb.io]
    resources:
      - ipaddresspools
      - l2advertisements
      - bgpadvertisements
      - bgppeers
      - bfdprofiles
      - communities
      - servicel2statuses
    verbs: [list, watch]
  - apiGroups: [metallb.io]
    resources: [ipaddresspools/status]
    verbs: [patch]
  - apiGroups: [metallb.io]
    resources: [configurationstates]
    verbs: [list, watch, create]
  - apiGroups: [metallb.io]
    resources: [configurationstates]
    resourceNames: [controller]
    verbs: [get, patch]
  - apiGroups: [metallb.io]
    resources: [configurationstates/status]
    resourceNames: [controller]
    verbs: [patch]
  # The name of the Lease follows --lb-class.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, patch]
  # The gossip Secret is made, never read.
  - apiGroups: ['']
    resources: [secrets]
    verbs: [create]
  - apiGroups: ['']
    resources: [secrets]
    resourceNames: [metallb-webhook-cert]
    verbs: [list, watch, patch]
  # Owners of what it makes: the Deployment of the Secret, its own pod of its ConfigurationState.
  - apiGroups: [apps]
    resources: [deployments]
    resourceNames: [controller]
    verbs: [get]
  # The reports of a speaker count only while its pod runs. Early marking probes the addresses of these pods.
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, watch]
  # The configuration in force, for programs that start while its kinds are gone.
  - apiGroups: ['']
    resources: [configmaps]
    verbs: [create]
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [clarion-kept-configuration]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: controller
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: controller
subjects:
  - kind: ServiceAccount
    name: controller
    namespace: metallb-system
