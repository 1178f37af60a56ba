apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: speaker
  namespace: metallb-system
  labels: {app: metallb, component: speaker, app.kubernetes.io/name: clarion, app.kubernetes.io/component: speaker}
spec:
  selector: # MetalLB's: it cannot be changed, and applying either manifest over the other has to work
    matchLabels: {app: metallb, component: speaker}
  minReadySeconds: 2 # The new speaker takes its addresses back before its stand-in is replaced.
  revisionHistoryLimit: 10
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 1}
  template:
    metadata:
      labels: {app: metallb, component: speaker, app.kubernetes.io/name: clarion, app.kubernetes.io/component: speaker}
      annotations: {prometheus.io/scrape: 'true', prometheus.io/port: '9120', prometheus.io/scheme: https}
    spec:
      serviceAccountName: speaker
      hostNetwork: true # it answers on the node's links
      priorityClassName: system-node-critical
      terminationGracePeriodSeconds: 5 # it leaves the ring, and others take over at once
      nodeSelector: {kubernetes.io/os: linux}
      tolerations:
        - {key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule}
        - {key: node-role.kubernetes.io/master, operator: Exists, effect: NoSchedule}
      securityContext:
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: speaker
          image: localhost/clarion:0.18.0
          command: [/speaker]
          args: [--port=9120, --log-level=info] # the defaults, in MetalLB's order, for patches that append or replace one
          env:
            - name: METALLB_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: METALLB_POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: METALLB_NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: METALLB_ML_BIND_ADDR
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: METALLB_ML_LABELS
              value: app=metallb,component=speaker
            - name: METALLB_ML_SECRET_KEY_PATH
              value: /etc/ml_secret_key
            - name: CLARION_STATE_DIR
              value: /var/lib/clarion
          ports:
            - {name: metricshttps, containerPort: 9120}
            - {name: memberlist-tcp, containerPort: 7946, protocol: TCP}
            - {name: memberlist-udp, containerPort: 7946, protocol: UDP}
          startupProbe: # A start on a busy node may take three minutes. The short period keeps readiness prompt.
            httpGet: {host: 127.0.0.1, path: /healthz, port: 17472}
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 180
          livenessProbe:
            httpGet: {host: 127.0.0.1, path: /healthz, port: 17472}
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 9
          readinessProbe:
            httpGet: {host: 127.0.0.1, path: /readyz, port: 17472}
            periodSeconds: 5
            timeoutSeconds: 1
            failureThreshold: 3
          resources:
            # Without a share of its own a busy node starves it, and the others take it for dead; a limit does the same to it all by itself.
            requests: {cpu: 100m, memory: 128Mi}
          securityContext:
            runAsUser: 0 # only root keeps NET_RAW when it starts the program
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL], add: [NET_RAW]}
          volumeMounts:
            - {name: memberlist, mountPath: /etc/ml_secret_key, readOnly: true}
            - {name: metallb-excludel2, mountPath: /etc/metallb, readOnly: true}
            - {name: memberlist-config, mountPath: /etc/metallb/memberlist, readOnly: true}
            - {name: state, mountPath: /var/lib/clarion}
      volumes:
        # The last facts, for a container that restarts while the API server is away.
        - {name: state, emptyDir: {sizeLimit: 128Mi}}
        # Optional: on a new cluster the controller makes it while speakers start, and they take it from the API then.
        - name: memberlist
          secret: {secretName: memberlist, defaultMode: 256, optional: true} # 0400
        - name: metallb-excludel2
          configMap: {name: metallb-excludel2, defaultMode: 256} # 0400
        # Yours, if you want gossip to be quicker or more patient.
        - name: memberlist-config
          configMap: {name: metallb-memberlist-config, defaultMode: 256, optional: true} # 0400
