{{- include "clarion.complete" . }}
{{- $speaker := .Values.speaker }}
{{- $memberlist := $speaker.memberlist }}
{{- if $speaker.enabled }}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ include "clarion.fullname" . }}-speaker
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "clarion.workloadLabels" (list . "speaker") | nindent 4 }}
spec:
  minReadySeconds: 2
  revisionHistoryLimit: {{ int $speaker.revisionHistoryLimit }}
  updateStrategy:
    type: {{ $speaker.updateStrategy.type | default "RollingUpdate" | quote }}
    {{- if ne (toString $speaker.updateStrategy.type) "OnDelete" }}
    rollingUpdate:
      {{- mergeOverwrite (dict "maxUnavailable" 1) (default dict $speaker.updateStrategy.rollingUpdate) | toYaml | nindent 6 }}
    {{- end }}
  selector:
    matchLabels:
      {{- include "clarion.selector" (list . "speaker") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "clarion.podLabels" (list . "speaker") | nindent 8 }}
      {{- with include "clarion.podAnnotations" (list . "speaker") }}
      annotations:
        {{- . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "clarion.serviceAccountName" (list . "speaker") | quote }}
      hostNetwork: true
      priorityClassName: {{ $speaker.priorityClassName | default "system-node-critical" | quote }}
      terminationGracePeriodSeconds: 5
      {{- with $speaker.runtimeClassName }}
      runtimeClassName: {{ quote . }}
      {{- end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      nodeSelector:
        {{- mergeOverwrite (dict "kubernetes.io/os" "linux") $speaker.nodeSelector | include "clarion.quoteValues" | trim | nindent 8 }}
      {{- with $speaker.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- if or $speaker.tolerateMaster $speaker.tolerations }}
      tolerations:
        {{- if $speaker.tolerateMaster }}
        - {key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule}
        - {key: node-role.kubernetes.io/master, operator: Exists, effect: NoSchedule}
        {{- end }}
        {{- with $speaker.tolerations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
      securityContext:
        {{- with $speaker.securityContext }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if not (hasKey $speaker.securityContext "seccompProfile") }}
        seccompProfile: {type: RuntimeDefault}
        {{- end }}
      containers:
        - name: speaker
          image: {{ include "clarion.image" (list . "speaker") | quote }}
          {{- with $speaker.image.pullPolicy }}
          imagePullPolicy: {{ . }}
          {{- end }}
          command: [{{ $speaker.command | default "/speaker" | quote }}]
          args:
            {{- include "clarion.commonArgs" (list . "speaker") | nindent 12 }}
            {{- if $speaker.ignoreExcludeLB }}
            - --ignore-exclude-lb
            {{- end }}
            {{- if not $speaker.fastFailureDetection }}
            - --fast-failure-detection=false
            {{- end }}
            {{- if ne $speaker.failoverProfile "fast" }}
            - --failover-profile={{ $speaker.failoverProfile }}
            {{- end }}
            {{- if ne (toString $speaker.failoverReturnAfter) "preferred" }}
            - --failover-return-after={{ $speaker.failoverReturnAfter }}
            {{- end }}
            {{- if not $speaker.standInDuringUpdates }}
            - --stand-in-during-updates=false
            {{- end }}
            {{- if not $speaker.moveWhenUnhealthy }}
            - --move-when-unhealthy=false
            {{- end }}
            {{- if $speaker.moveOnCordon }}
            - --move-on-cordon=true
            {{- end }}
            {{- if ne (int $speaker.announceEvery) 180 }}
            - --announce-every={{ $speaker.announceEvery }}
            {{- else if $speaker.gratuitousARPInterval }}
            - --announce-every={{ $speaker.gratuitousARPInterval }}
            {{- end }}
            {{- if and $memberlist.enabled $speaker.wanConfig }}
            - --ml-wan-config
            {{- end }}
            {{- if .Values.bgp.ignore }}
            - --bgp=false
            {{- end }}
            {{- if .Values.markPodsOfLostNodes.enabled }}
            - --report-lost-nodes
            {{- end }}
            {{- range $speaker.extraArgs }}
            - {{ quote . }}
            {{- end }}
          env:
            - name: METALLB_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: METALLB_POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: METALLB_NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: CLARION_STATE_DIR
              value: /var/lib/clarion
            {{- if $memberlist.enabled }}
            - name: METALLB_ML_BIND_ADDR
              {{- with $memberlist.mlBindAddrOverride }}
              value: {{ quote . }}
              {{- else }}
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
              {{- end }}
            - name: METALLB_ML_BIND_PORT
              value: {{ quote $memberlist.mlBindPort }}
            - name: METALLB_ML_LABELS
              value: app.kubernetes.io/name={{ include "clarion.name" . }},app.kubernetes.io/component=speaker
            - name: METALLB_ML_SECRET_KEY_PATH
              value: {{ quote $memberlist.mlSecretKeyPath }}
            - name: METALLB_ML_SECRET_NAME
              value: {{ include "clarion.secretName" . | quote }}
            {{- end }}
          ports:
            {{- with .Values.prometheus.metricsPort }}
            - name: metricshttps
              containerPort: {{ . }}
            {{- end }}
            {{- if $memberlist.enabled }}
            - name: memberlist-tcp
              containerPort: {{ $memberlist.mlBindPort }}
              protocol: TCP
            - name: memberlist-udp
              containerPort: {{ $memberlist.mlBindPort }}
              protocol: UDP
            {{- end }}
          {{- if $speaker.livenessProbe.enabled }}
          startupProbe:
            httpGet:
              host: 127.0.0.1
              path: /healthz
              port: {{ $speaker.livenessProbe.port }}
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 180
          livenessProbe:
            httpGet:
              host: 127.0.0.1
              path: /healthz
              port: {{ $speaker.livenessProbe.port }}
            {{- include "clarion.probeTiming" $speaker.livenessProbe | nindent 12 }}
          {{- end }}
          {{- if $speaker.readinessProbe.enabled }}
          readinessProbe:
            httpGet:
              host: 127.0.0.1
              path: /readyz
              port: {{ $speaker.readinessProbe.port }}
            {{- include "clarion.probeTiming" $speaker.readinessProbe | nindent 12 }}
          {{- end }}
          resources:
            {{- include "clarion.resources" $speaker.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            runAsUser: 0
            capabilities: {drop: [ALL], add: [NET_RAW]}
          volumeMounts:
            {{- if $memberlist.enabled }}
            - {name: memberlist, mountPath: {{ quote $memberlist.mlSecretKeyPath }}, readOnly: true}
            {{- end }}
            - {name: metallb-excludel2, mountPath: /etc/metallb, readOnly: true}
            - {name: memberlist-config, mountPath: /etc/metallb/memberlist, readOnly: true}
            - {name: state, mountPath: /var/lib/clarion}
            {{- if .Values.tls.speakerMetricsTLSSecret }}
            - {name: metrics-certs, mountPath: /etc/metrics, readOnly: true}
            {{- end }}
        {{- with $speaker.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        - name: state
          emptyDir: {sizeLimit: 128Mi}
        {{- if $memberlist.enabled }}
        - name: memberlist
          secret: {secretName: {{ include "clarion.secretName" . | quote }}, defaultMode: 256, optional: true}
        {{- end }}
        - name: metallb-excludel2
          configMap: {name: metallb-excludel2, defaultMode: 256}
        - name: memberlist-config
          configMap: {name: metallb-memberlist-config, defaultMode: 256, optional: true}
        {{- with .Values.tls.speakerMetricsTLSSecret }}
        - name: metrics-certs
          secret:
            secretName: {{ quote . }}
        {{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: metallb-excludel2
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "clarion.labels" (list . "speaker") | nindent 4 }}
data:
  excludel2.yaml: |
    {{- if $speaker.excludeInterfaces.enabled }}
    {{- include "clarion.base.excludel2" . | nindent 4 }}
    {{- else }}
    announcedInterfacesToExclude: []
    {{- end }}
{{- end }}
