{{- /* Made from values.yaml by `npm run generate`; edit there. */ -}}
{{- define "clarion.defaults" -}}
imagePullSecrets: []
nameOverride: ""
fullnameOverride: ""
loadBalancerClass: ""
rbac:
  create: true
tls:
  cipherSuites: ""
  curvePreferences: ""
  minVersion: ""
  controllerMetricsTLSSecret: ""
  speakerMetricsTLSSecret: ""
prometheus:
  scrapeAnnotations: false
  metricsPort: 9120
  rbacPrometheus: true
  serviceAccount: ""
  namespace: ""
  podMonitor:
    enabled: false
    additionalLabels: {}
    annotations: {}
    jobLabel: app.kubernetes.io/name
    interval: null
    metricRelabelings: []
    relabelings: []
    tlsConfig:
      insecureSkipVerify: true
  serviceMonitor:
    enabled: false
    speaker:
      additionalLabels: {}
      annotations: {}
      tlsConfig:
        insecureSkipVerify: true
    controller:
      additionalLabels: {}
      annotations: {}
      tlsConfig:
        insecureSkipVerify: true
    jobLabel: app.kubernetes.io/name
    interval: null
    metricRelabelings: []
    relabelings: []
  prometheusRule:
    enabled: false
    additionalLabels: {}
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
      excludePools: ""
    addressPoolUsage:
      enabled: true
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
      excludePools: ""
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
    extraAlerts: []
    runbooks: ""
controller:
  enabled: true
  replicas: 1
  logLevel: info
  webhookMode: enabled
  backupAnnotation: true
  releaseDelaySeconds: 10
  extraArgs: []
  image:
    repository: localhost/clarion
    tag: ""
    pullPolicy: null
  revisionHistoryLimit: 3
  strategy:
    type: RollingUpdate
  serviceAccount:
    create: true
    name: ""
    annotations: {}
  securityContext:
    runAsNonRoot: true
    runAsUser: 65534
    fsGroup: 65534
  resources: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  runtimeClassName: ""
  affinity: {}
  podAnnotations: {}
  labels: {}
  livenessProbe:
    enabled: true
    port: 17472
    failureThreshold: 3
    initialDelaySeconds: 10
    periodSeconds: 10
    successThreshold: 1
    timeoutSeconds: 1
  readinessProbe:
    enabled: true
    port: 17472
    failureThreshold: 3
    initialDelaySeconds: 10
    periodSeconds: 10
    successThreshold: 1
    timeoutSeconds: 1
  extraContainers: []
speaker:
  enabled: true
  logLevel: info
  tolerateMaster: true
  memberlist:
    enabled: true
    mlBindPort: 7946
    mlBindAddrOverride: ""
    mlSecretKeyPath: /etc/ml_secret_key
  secretName: ""
  wanConfig: false
  fastFailureDetection: true
  failoverProfile: fast
  failoverReturnAfter: preferred
  standInDuringUpdates: true
  moveOnCordon: false
  moveWhenUnhealthy: true
  announceEvery: 180
  gratuitousARPInterval: 0
  extraArgs: []
  excludeInterfaces:
    enabled: true
  ignoreExcludeLB: false
  image:
    repository: localhost/clarion
    tag: ""
    pullPolicy: null
  revisionHistoryLimit: 10
  updateStrategy:
    type: RollingUpdate
  serviceAccount:
    create: true
    name: ""
    annotations: {}
  securityContext: {}
  resources: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  affinity: {}
  runtimeClassName: ""
  podAnnotations: {}
  labels: {}
  livenessProbe:
    enabled: true
    port: 17472
    failureThreshold: 9
    initialDelaySeconds: 10
    periodSeconds: 10
    successThreshold: 1
    timeoutSeconds: 5
  readinessProbe:
    enabled: true
    port: 17472
    failureThreshold: 3
    initialDelaySeconds: 10
    periodSeconds: 10
    successThreshold: 1
    timeoutSeconds: 1
  extraContainers: []
crds:
  enabled: true
  clarion: false
  validationFailurePolicy: Fail
networkpolicies:
  enabled: false
  defaultDeny: false
  apiPort: 6443
markPodsOfLostNodes:
  enabled: false
  namespaces: []
  clusterIPNamespaces: []
netbox:
  url: ""
  tokenSecret: ""
  caSecret: ""
  pools: []
  grow: false
  extraArgs: []
  resources: {}
  podAnnotations: {}
  labels: {}
bgp:
  ignore: false
  passwordSecrets: null
addressPools: {}
l2Advertisements: {}
bgpAdvertisements: {}
bgpPeers: {}
bfdProfiles: {}
communities: {}
addressReservations: {}
addressQuotas: {}
configurationHook: auto
{{- end }}
{{- define "clarion.openValues" -}}
["labels","securityContext","strategy","thresholds","tlsConfig","updateStrategy"]
{{- end }}
{{- define "clarion.knownKeys" -}}
global:
enabled:
imagePullSecrets:
nameOverride:
fullnameOverride:
loadBalancerClass:
rbac:
  create:
tls:
  cipherSuites:
  curvePreferences:
  minVersion:
  controllerMetricsTLSSecret:
  speakerMetricsTLSSecret:
prometheus:
  scrapeAnnotations:
  metricsPort:
  rbacPrometheus:
  serviceAccount:
  namespace:
  secureMetricsPort:
  controllerMetricsTLSSecret:
  speakerMetricsTLSSecret:
  podMonitor:
    enabled:
    jobLabel:
    interval:
    metricRelabelings:
    relabelings:
    additionalLabels:
    annotations:
    tlsConfig:
  serviceMonitor:
    enabled:
    jobLabel:
    interval:
    metricRelabelings:
    relabelings:
    speaker:
      additionalLabels:
      annotations:
      tlsConfig:
    controller:
      additionalLabels:
      annotations:
      tlsConfig:
  prometheusRule:
    enabled:
    additionalLabels:
    annotations:
    runbooks:
    staleConfig:
      enabled:
      labels:
    configNotLoaded:
      enabled:
      labels:
    addressPoolExhausted:
      enabled:
      labels:
      excludePools:
    addressPoolUsage:
      enabled:
      thresholds:
        percent:
        labels:
      excludePools:
    limitAlmostReached:
      enabled:
      labels:
    servicePending:
      enabled:
      labels:
    serviceNotAnnounced:
      enabled:
      labels:
    serviceNotAdvertised:
      enabled:
      labels:
    memberMissing:
      enabled:
      labels:
    addressAnsweredByAnother:
      enabled:
      labels:
    framesDropped:
      enabled:
      labels:
    heartbeatsMissing:
      enabled:
      labels:
    heartbeatsLate:
      enabled:
      labels:
    nodeLostRepeatedly:
      enabled:
      labels:
    nodeUnhealthy:
      enabled:
      labels:
    noLeader:
      enabled:
      labels:
    massReleaseHeld:
      enabled:
      labels:
    otherAllocatorActive:
      enabled:
      labels:
    clusterNotRead:
      enabled:
      labels:
    metricsAbsent:
      enabled:
      labels:
    bgpSessionDown:
      enabled:
      labels:
    bfdSessionDown:
      enabled:
      labels:
    netBoxStale:
      enabled:
      labels:
    extraAlerts:
controller:
  enabled:
  command:
  logLevel:
  image:
    repository:
    tag:
    pullPolicy:
  revisionHistoryLimit:
  serviceAccount:
    create:
    name:
    annotations:
  securityContext:
  resources:
  nodeSelector:
  tolerations:
  priorityClassName:
  runtimeClassName:
  affinity:
  podAnnotations:
  labels:
  livenessProbe:
    enabled:
    port:
    failureThreshold:
    initialDelaySeconds:
    periodSeconds:
    successThreshold:
    timeoutSeconds:
  readinessProbe:
    enabled:
    port:
    failureThreshold:
    initialDelaySeconds:
    periodSeconds:
    successThreshold:
    timeoutSeconds:
  extraArgs:
  extraContainers:
  replicas:
  backupAnnotation:
  releaseDelaySeconds:
  webhookMode:
  tlsMinVersion:
  tlsCipherSuites:
  strategy:
speaker:
  enabled:
  command:
  logLevel:
  image:
    repository:
    tag:
    pullPolicy:
  revisionHistoryLimit:
  serviceAccount:
    create:
    name:
    annotations:
  securityContext:
  resources:
  nodeSelector:
  tolerations:
  priorityClassName:
  runtimeClassName:
  affinity:
  podAnnotations:
  labels:
  livenessProbe:
    enabled:
    port:
    failureThreshold:
    initialDelaySeconds:
    periodSeconds:
    successThreshold:
    timeoutSeconds:
  readinessProbe:
    enabled:
    port:
    failureThreshold:
    initialDelaySeconds:
    periodSeconds:
    successThreshold:
    timeoutSeconds:
  extraArgs:
  extraContainers:
  tolerateMaster:
  memberlist:
    enabled:
    mlBindPort:
    mlBindAddrOverride:
    mlSecretKeyPath:
  secretName:
  wanConfig:
  fastFailureDetection:
  failoverProfile:
  failoverReturnAfter:
  standInDuringUpdates:
  moveOnCordon:
  moveWhenUnhealthy:
  announceEvery:
  gratuitousARPInterval:
  excludeInterfaces:
    enabled:
  ignoreExcludeLB:
  updateStrategy:
crds:
  enabled:
  clarion:
  validationFailurePolicy:
networkpolicies:
  enabled:
  defaultDeny:
  apiPort:
markPodsOfLostNodes:
  enabled:
  namespaces:
  clusterIPNamespaces:
netbox:
  url:
  tokenSecret:
  caSecret:
  pools:
  grow:
  extraArgs:
  resources:
  podAnnotations:
  labels:
configInline:
bgp:
  ignore:
  passwordSecrets:
addressPools:
l2Advertisements:
bgpAdvertisements:
bgpPeers:
bfdProfiles:
communities:
addressReservations:
addressQuotas:
configurationHook:
{{- end }}
