# Names, defaults and meaning are those of MetalLB's chart. Values that only Clarion has are marked. An empty value has its default.
# The comments become the table in docs/reference/chart-values.md, which also explains the repeated fields of probes and alerts.

# Secrets with the login for your registry, as a list of `{name: NAME}`.
imagePullSecrets: []
# Replaces the chart's name in names and selectors. Keep it if your release has it, because a change replaces all speakers at once.
nameOverride: ''
# Replaces the prefix of the objects' names, which is made of the names of the release and the chart.
fullnameOverride: ''
# Handle only Services with this `spec.loadBalancerClass`. If it is empty, handle only Services without a class.
loadBalancerClass: ''

rbac:
  # Create the roles of both components, and add Clarion's kinds to the ClusterRoles view, edit and admin.
  create: true

tls:
  # Cipher suites of TLS 1.2 for metrics and webhooks, separated by commas.
  cipherSuites: ''
  # Numbers of the key exchange groups for metrics and webhooks, separated by commas.
  curvePreferences: ''
  # The lowest TLS version for metrics and webhooks: `VersionTLS12`, or by default `VersionTLS13`.
  minVersion: ''
  # A Secret of type `kubernetes.io/tls` for this component's metrics. By default the certificate is self-signed.
  controllerMetricsTLSSecret: ''
  # A Secret of type `kubernetes.io/tls` for this component's metrics. By default the certificate is self-signed.
  speakerMetricsTLSSecret: ''

prometheus:
  # Set the annotations `prometheus.io/*` on the pods. The scrape job still needs a token and HTTPS.
  scrapeAnnotations: false
  # The HTTPS port on which both components serve their metrics. `0` turns the metrics off.
  metricsPort: 9120
  # Give Prometheus the RBAC permissions to find the pods and to read their metrics. This needs the next two values.
  rbacPrometheus: true
  # The ServiceAccount of your Prometheus.
  serviceAccount: ''
  # The namespace of that ServiceAccount.
  namespace: ''
  podMonitor:
    # Create PodMonitors for the Prometheus operator.
    enabled: false
    # Labels for the object, such as the one by which your Prometheus selects it.
    additionalLabels: {}
    # Annotations for the object.
    annotations: {}
    # The label whose value becomes the name of the job.
    jobLabel: app.kubernetes.io/name
    # The time between two scrapes. By default Prometheus decides.
    interval:
    # Relabeling rules for the scraped samples.
    metricRelabelings: []
    # Relabeling rules for the targets.
    relabelings: []
    tlsConfig:
      # Accept the self-signed certificate of the metrics port.
      insecureSkipVerify: true
  serviceMonitor:
    # Create ServiceMonitors for the Prometheus operator. Do not enable both kinds of monitors.
    enabled: false
    speaker:
      # Labels for the object, such as the one by which your Prometheus selects it.
      additionalLabels: {}
      # Annotations for the object.
      annotations: {}
      tlsConfig:
        # Accept the self-signed certificate of the metrics port.
        insecureSkipVerify: true
    controller:
      # Labels for the object, such as the one by which your Prometheus selects it.
      additionalLabels: {}
      # Annotations for the object.
      annotations: {}
      tlsConfig:
        # Accept the self-signed certificate of the metrics port.
        insecureSkipVerify: true
    # The label whose value becomes the name of the job.
    jobLabel: app.kubernetes.io/name
    # The time between two scrapes. By default Prometheus decides.
    interval:
    # Relabeling rules for the scraped samples.
    metricRelabelings: []
    # Relabeling rules for the targets.
    relabelings: []
  prometheusRule:
    # Create a PrometheusRule with the alerts. Each alert below can be turned off, and has its own labels.
    enabled: false
    # Labels for the object, such as the one by which your Prometheus selects it.
    additionalLabels: {}
    # Annotations for the object.
    annotations: {}
    staleConfig:
      enabled: true
      labels:
        severity: warning
    configNotLoaded:
      enabled: true
      labels:
        severity: warning
    addressPoolExhausted:
      enabled: true
      labels:
        severity: critical
      # A regular expression for the pools that never raise this alert.
      excludePools: ''
    addressPoolUsage:
      enabled: true
      # The percentages at which the alert fires, each with its labels.
      thresholds:
        - percent: 75
          labels:
            severity: warning
        - percent: 85
          labels:
            severity: warning
        - percent: 95
          labels:
            severity: critical
      # A regular expression for the pools that never raise this alert.
      excludePools: ''
    bgpSessionDown:
      enabled: true
      labels:
        severity: critical
    limitAlmostReached:
      enabled: true
      labels:
        severity: warning
    servicePending:
      enabled: true
      labels:
        severity: warning
    serviceNotAnnounced:
      enabled: true
      labels:
        severity: warning
    serviceNotAdvertised:
      enabled: true
      labels:
        severity: warning
    memberMissing:
      enabled: true
      labels:
        severity: warning
    addressAnsweredByAnother:
      enabled: true
      labels:
        severity: critical
    framesDropped:
      enabled: true
      labels:
        severity: warning
    heartbeatsMissing:
      enabled: true
      labels:
        severity: warning
    heartbeatsLate:
      enabled: true
      labels:
        severity: warning
    nodeUnhealthy:
      enabled: true
      labels:
        severity: warning
    nodeLostRepeatedly:
      enabled: true
      labels:
        severity: warning
    noLeader:
      enabled: true
      labels:
        severity: critical
    massReleaseHeld:
      enabled: true
      labels:
        severity: critical
    otherAllocatorActive:
      enabled: true
      labels:
        severity: warning
    metricsAbsent:
      enabled: true
      labels:
        severity: warning
    clusterNotRead:
      enabled: true
      labels:
        severity: warning
    bfdSessionDown:
      enabled: true
      labels:
        severity: warning
    netBoxStale:
      enabled: true
      labels:
        severity: warning
    # Your own alerting rules, which are added to the PrometheusRule.
    extraAlerts: []
    # The URL of your copy of this repository, with a slash at the end. Each alert links to docs/monitoring.md there.
    runbooks: ''

controller:
  # Run the controller, which assigns the IPs.
  enabled: true
  # Only in Clarion. The number of controllers. One leads, and the others stand by on other nodes with a PodDisruptionBudget.
  replicas: 1
  # One of `all`, `debug`, `info`, `warn`, `error` and `none`.
  logLevel: info
  # `enabled` serves the webhooks, `disabled` does not, and `onlywebhook` serves them but assigns no IPs.
  # After a change from `disabled`, delete the old controller pod that leads: a new pod gets its certificate, and becomes ready, only when it leads.
  webhookMode: enabled
  # Only in Clarion. Keep each Service's IP in its annotation `status.clarion.dev/backup`, for backup tools. With `false` it is not read either.
  backupAnnotation: true
  # Only in Clarion. How long a Service keeps an IP that an edit takes away. An established one usually keeps it until you confirm.
  releaseDelaySeconds: 10
  # Only in Clarion. More flags, such as `--webhook-http2`. They override those that the chart sets.
  extraArgs: []
  image:
    # The image. The chart of a release names that release's image.
    repository: localhost/clarion
    # The image's tag, or a digest such as `sha256:…`. The default is the chart's version.
    tag: ''
    # The image's pull policy. By default Kubernetes decides.
    pullPolicy:
  # How many old ReplicaSets Kubernetes keeps for `kubectl rollout undo`.
  revisionHistoryLimit: 3
  strategy:
    # The update strategy of the Deployment.
    type: RollingUpdate
  serviceAccount:
    # Create the ServiceAccount.
    create: true
    # The ServiceAccount's name. A created one is named like the workload.
    name: ''
    # Annotations for the ServiceAccount.
    annotations: {}
  securityContext:
    # Refuse to start the controller as root.
    runAsNonRoot: true
    # The controller's user. Set it to `null` on OpenShift.
    runAsUser: 65534
    # The group of the controller's volumes. Set it to `null` on OpenShift.
    fsGroup: 65534
  # Requests and limits. The default requests are 100m of CPU and 128Mi of memory.
  resources: {}
  # Run the pods only on nodes with these labels.
  nodeSelector: {}
  # More taints that the pods tolerate.
  tolerations: []
  # The priority class. The default is `system-cluster-critical`.
  priorityClassName: ''
  # The pods' RuntimeClass.
  runtimeClassName: ''
  # The pods' affinity rules.
  affinity: {}
  # Annotations for the pods.
  podAnnotations: {}
  # Labels for the workload and its pods.
  labels: {}
  livenessProbe:
    # Restart the container when `/healthz` fails. This also adds a startup probe, which gives a slow start three minutes.
    enabled: true
    port: 17472
    failureThreshold: 3
    initialDelaySeconds: 10
    periodSeconds: 10
    successThreshold: 1
    timeoutSeconds: 1
  readinessProbe:
    # Count the pod as ready only while `/readyz` succeeds.
    enabled: true
    port: 17472
    failureThreshold: 3
    initialDelaySeconds: 10
    periodSeconds: 10
    successThreshold: 1
    timeoutSeconds: 1
  # More containers for the pods.
  extraContainers: []

speaker:
  # Run the speakers. Turn this off only if another program announces the IPs.
  enabled: true
  # One of `all`, `debug`, `info`, `warn`, `error` and `none`.
  logLevel: info
  # Run speakers on control planes too.
  tolerateMaster: true
  memberlist:
    # Let the speakers gossip. Without gossip only heartbeats detect a dead node, and they are not signed.
    enabled: true
    # The TCP and UDP port for gossip.
    mlBindPort: 7946
    # The address for gossip. The default is the node's address, and `0.0.0.0` means every interface.
    mlBindAddrOverride: ''
    # The folder in which the gossip key is mounted.
    mlSecretKeyPath: /etc/ml_secret_key
  # The Secret with the gossip key. The default is the prefix of the objects' names with `-memberlist`.
  secretName: ''
  # Use slower gossip timing, for nodes that are far from each other.
  wanConfig: false
  # Only in Clarion. Send heartbeats. Without them, failover takes several seconds, as with MetalLB.
  fastFailureDetection: true
  # Only in Clarion. A silent node is lost after 0.35 s with `fast`, 0.7 s with `steady`, and 0.09 s with `fastest`.
  failoverProfile: fast
  # Only in Clarion. With `preferred`, an IP fails back only to a node of preferredNodeSelectors, after 90 s. With a number of seconds,
  # IPs also fail back to spread over the nodes, which breaks their connections. With `never`, none does.
  failoverReturnAfter: preferred
  # Only in Clarion. While a speaker is replaced or restarted, another answers with that node's MAC address, so open connections survive.
  standInDuringUpdates: true
  # Only in Clarion. Move a node's IPs when it is cordoned, for tools that drain a node and then cut its power.
  moveOnCordon: false
  # Only in Clarion. Move IPs away from a node whose kube-proxy or IP forwarding fails. With `false`, the fault is only reported.
  moveWhenUnhealthy: true
  # Only in Clarion. The seconds within which each IP is announced again, for devices that forget it. 0 turns this off.
  announceEvery: 180
  # MetalLB's name for `announceEvery`. It counts if it is not 0, and `announceEvery` has its default.
  gratuitousARPInterval: 0
  # Only in Clarion. More flags, such as `--wait-for-proxy=false`. They override those that the chart sets.
  extraArgs: []
  excludeInterfaces:
    # Do not announce on the interfaces of the CNI.
    enabled: true
  # Also announce from nodes with the label `node.kubernetes.io/exclude-from-external-load-balancers`.
  ignoreExcludeLB: false
  image:
    # The image. The chart of a release names that release's image.
    repository: localhost/clarion
    # The image's tag, or a digest such as `sha256:…`. The default is the chart's version.
    tag: ''
    # The image's pull policy. By default Kubernetes decides.
    pullPolicy:
  # How many old revisions Kubernetes keeps for `kubectl rollout undo`.
  revisionHistoryLimit: 10
  updateStrategy:
    # The update strategy of the DaemonSet: `RollingUpdate` or `OnDelete`.
    type: RollingUpdate
  serviceAccount:
    # Create the ServiceAccount.
    create: true
    # The ServiceAccount's name. A created one is named like the workload.
    name: ''
    # Annotations for the ServiceAccount.
    annotations: {}
  # The pods' security context. The speaker itself always runs as root, because only root keeps `NET_RAW`.
  securityContext: {}
  # Requests and limits. The default requests are 100m of CPU and 128Mi of memory. A CPU limit slows down failover.
  resources: {}
  # Run the pods only on nodes with these labels.
  nodeSelector: {}
  # More taints that the pods tolerate.
  tolerations: []
  # The priority class. The default is `system-node-critical`.
  priorityClassName: ''
  # The pods' affinity rules.
  affinity: {}
  # The pods' RuntimeClass.
  runtimeClassName: ''
  # Annotations for the pods.
  podAnnotations: {}
  # Labels for the workload and its pods.
  labels: {}
  livenessProbe:
    # Restart the container when `/healthz` fails. This also adds a startup probe, which gives a slow start three minutes.
    enabled: true
    port: 17472
    # Restart only after 90 s of failures, because a takeover of thousands of IPs on a busy node can delay `/healthz` for most of a minute.
    failureThreshold: 9
    initialDelaySeconds: 10
    periodSeconds: 10
    successThreshold: 1
    timeoutSeconds: 5
  readinessProbe:
    # Count the pod as ready only while `/readyz` succeeds.
    enabled: true
    port: 17472
    failureThreshold: 3
    initialDelaySeconds: 10
    periodSeconds: 10
    successThreshold: 1
    timeoutSeconds: 1
  # More containers for the pods.
  extraContainers: []

crds:
  # Install and upgrade the CRDs. They stay when you uninstall the release.
  enabled: true
  # Only in Clarion. Install the CRDs of `clarion.dev` although `enabled` is false, if MetalLB's CRDs come from elsewhere.
  clarion: false
  # While no controller answers, `Fail` refuses changes to the configuration, and `Ignore` accepts them unchecked.
  validationFailurePolicy: Fail

networkpolicies:
  # Create a NetworkPolicy that allows the controller only its own ports and the API server.
  enabled: false
  # Also deny all other traffic of the namespace's pods.
  defaultDeny: false
  # The port of the API server itself, not that of its Service.
  apiPort: 6443

markPodsOfLostNodes:
  # Only in Clarion. Mark the pods of a dead node as not ready within seconds. This needs three nodes, and runs two controllers.
  enabled: false
  # The namespaces in which the controller may mark pods. They must exist, and an empty list means all.
  namespaces: []
  # Also mark the pods of ClusterIP Services in these namespaces, such as the applications behind an ingress. They count as listed in `namespaces`.
  clusterIPNamespaces: []

netbox:
  # Only in Clarion. The URL of your NetBox. With it a CronJob runs `clarion netbox`, with the controller's image, user, node selector and tolerations.
  url: ''
  # The Secret that has the API token under the key `token`.
  tokenSecret: ''
  # The Secret that has your certificate authority under the key `ca.crt`. By default the public authorities are trusted.
  caSecret: ''
  # The names of the pools that follow NetBox. Each needs the annotation `clarion.dev/netbox-tag`.
  pools: []
  # Append tagged IPs to these pools. Do not use it for pools from Git.
  grow: false
  # More flags, such as `--adopt=1a2b3c4d`.
  extraArgs: []
  # Requests and limits. The default requests are 100m of CPU and 128Mi of memory.
  resources: {}
  # Annotations for the pods.
  podAnnotations: {}
  # Labels for the pods.
  labels: {}

bgp:
  # Only in Clarion. Turn BGP off, so that speakers connect to no BGPPeer and get no RBAC permissions for BGP.
  ignore: false
  # Only in Clarion. The Secrets that speakers may read for BGP passwords. `[]` allows none. By default they may read all in the namespace, or with NetBox those that BGPPeers name at the upgrade.
  passwordSecrets:

# Only in Clarion, like the other kinds of objects. IPAddressPools by name, each with `spec`, `labels` and `annotations`. Install with `--wait`.
addressPools: {}
#  lan:
#    spec:
#      addresses: [192.0.2.128/25]
# Objects of this kind by name, in the form of `addressPools`.
l2Advertisements: {}
#  lan: {}
# Objects of this kind by name, in the form of `addressPools`.
bgpAdvertisements: {}
# Objects of this kind by name, in the form of `addressPools`.
bgpPeers: {}
# Objects of this kind by name, in the form of `addressPools`.
bfdProfiles: {}
# Objects of this kind by name, in the form of `addressPools`.
communities: {}
# Objects of this kind by name, in the form of `addressPools`.
addressReservations: {}
# Objects of this kind by name, in the form of `addressPools`.
addressQuotas: {}
# With `auto`, a hook creates these objects on a cluster that lacks the CRDs. With `never` there is no hook, as Argo CD needs it.
configurationHook: auto
