# Admission (docs/reference/configuration-faults.md#webhooks). The controller writes the caBundles and the certificate; names and paths are MetalLB's.
apiVersion: v1
kind: Service
metadata:
  name: metallb-webhook-service
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
spec:
  selector: {app: metallb, component: controller}
  ports:
    - {name: webhook, port: 443, targetPort: 9443}
---
# Its keys are the controller's to write: applying this again leaves them.
apiVersion: v1
kind: Secret
metadata:
  name: metallb-webhook-cert
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: metallb-webhook-configuration
  labels: {app: metallb, app.kubernetes.io/name: clarion}
webhooks:
  - name: ipaddresspoolvalidationwebhook.metallb.io
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-metallb-io-v1beta1-ipaddresspool}
    rules:
      - {apiGroups: [metallb.io], apiVersions: [v1beta1], operations: [CREATE, UPDATE], resources: [ipaddresspools], scope: '*'}
    failurePolicy: Fail
    timeoutSeconds: 10
    sideEffects: None
    admissionReviewVersions: [v1]
  - name: l2advertisementvalidationwebhook.metallb.io
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-metallb-io-v1beta1-l2advertisement}
    rules:
      - {apiGroups: [metallb.io], apiVersions: [v1beta1], operations: [CREATE, UPDATE], resources: [l2advertisements], scope: '*'}
    failurePolicy: Fail
    timeoutSeconds: 10
    sideEffects: None
    admissionReviewVersions: [v1]
  - name: bgpadvertisementvalidationwebhook.metallb.io
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-metallb-io-v1beta1-bgpadvertisement}
    rules:
      - {apiGroups: [metallb.io], apiVersions: [v1beta1], operations: [CREATE, UPDATE], resources: [bgpadvertisements], scope: '*'}
    failurePolicy: Fail
    timeoutSeconds: 10
    sideEffects: None
    admissionReviewVersions: [v1]
  - name: bgppeersvalidationwebhook.metallb.io
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-metallb-io-v1beta2-bgppeer}
    rules:
      - {apiGroups: [metallb.io], apiVersions: [v1beta2], operations: [CREATE, UPDATE], resources: [bgppeers], scope: '*'}
    failurePolicy: Fail
    timeoutSeconds: 10
    sideEffects: None
    admissionReviewVersions: [v1]
  - name: bfdprofilevalidationwebhook.metallb.io
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-metallb-io-v1beta1-bfdprofile}
    rules:
      - {apiGroups: [metallb.io], apiVersions: [v1beta1], operations: [CREATE, UPDATE], resources: [bfdprofiles], scope: '*'}
    failurePolicy: Fail
    timeoutSeconds: 10
    sideEffects: None
    admissionReviewVersions: [v1]
  - name: communityvalidationwebhook.metallb.io
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-metallb-io-v1beta1-community}
    rules:
      - {apiGroups: [metallb.io], apiVersions: [v1beta1], operations: [CREATE, UPDATE], resources: [communities], scope: '*'}
    failurePolicy: Fail
    timeoutSeconds: 10
    sideEffects: None
    admissionReviewVersions: [v1]
  # Objects can be deleted while no webhook answers.
  - name: ipaddresspooldeletionwebhook.metallb.io
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-metallb-io-v1beta1-ipaddresspool}
    rules:
      - {apiGroups: [metallb.io], apiVersions: [v1beta1], operations: [DELETE], resources: [ipaddresspools], scope: '*'}
    failurePolicy: Ignore
    timeoutSeconds: 5
    sideEffects: None
    admissionReviewVersions: [v1]
  - name: bfdprofiledeletionwebhook.metallb.io
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-metallb-io-v1beta1-bfdprofile}
    rules:
      - {apiGroups: [metallb.io], apiVersions: [v1beta1], operations: [DELETE], resources: [bfdprofiles], scope: '*'}
    failurePolicy: Ignore
    timeoutSeconds: 5
    sideEffects: None
    admissionReviewVersions: [v1]
  # These only warn, so nothing waits for them.
  - name: addressreservationvalidationwebhook.clarion.dev
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-clarion-dev-v1alpha1-addressreservation}
    rules:
      - {apiGroups: [clarion.dev], apiVersions: [v1alpha1], operations: [CREATE, UPDATE, DELETE], resources: [addressreservations], scope: '*'}
    failurePolicy: Ignore
    timeoutSeconds: 5
    sideEffects: None
    admissionReviewVersions: [v1]
  - name: addressquotavalidationwebhook.clarion.dev
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-clarion-dev-v1alpha1-addressquota}
    rules:
      - {apiGroups: [clarion.dev], apiVersions: [v1alpha1], operations: [CREATE, UPDATE], resources: [addressquotas], scope: '*'}
    failurePolicy: Ignore
    timeoutSeconds: 5
    sideEffects: None
    admissionReviewVersions: [v1]
