apiVersion: batch/v1
kind: CronJob
metadata:
  name: clarion-netbox
  namespace: metallb-system
  labels: {app: metallb, component: netbox, app.kubernetes.io/name: clarion, app.kubernetes.io/component: netbox}
spec:
  schedule: '* * * * *'
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 120
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 1
  jobTemplate:
    spec:
      backoffLimit: 0 # the next pass is the retry
      activeDeadlineSeconds: 300 # a pod that hangs would block all later passes
      ttlSecondsAfterFinished: 600
      template:
        metadata:
          labels: {app: metallb, component: netbox, app.kubernetes.io/name: clarion, app.kubernetes.io/component: netbox}
        spec:
          serviceAccountName: clarion-netbox
          restartPolicy: Never
          nodeSelector: {kubernetes.io/os: linux}
          securityContext:
            runAsNonRoot: true
            runAsUser: 65534
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: netbox
              image: localhost/clarion:0.18.0
              command: [/clarion, netbox]
              args:
                - --namespace=$(METALLB_NAMESPACE)
                - --lb-class=
                - --token-file=/etc/netbox/token
              env:
                - name: METALLB_NAMESPACE
                  valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
              resources:
                requests: {cpu: 100m, memory: 128Mi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: netbox, mountPath: /etc/netbox, readOnly: true}
          volumes:
            - name: netbox
              projected:
                sources:
                  - secret: {name: netbox-token, items: [{key: token, path: token}]}
                  - secret: {name: netbox-ca, items: [{key: ca.crt, path: ca.crt}], optional: true}
---
# Under a policy that denies all, the pass must still reach DNS, the API server and NetBox. Their ports behind Services are not known here.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: clarion-netbox
  namespace: metallb-system
  labels: {app: metallb, component: netbox, app.kubernetes.io/name: clarion, app.kubernetes.io/component: netbox}
spec:
  podSelector:
    matchLabels: {app: metallb, component: netbox}
  policyTypes: [Ingress, Egress]
  egress: [{}]
