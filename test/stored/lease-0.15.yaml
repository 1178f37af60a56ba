kind: Lease
apiVersion: coordination.k8s.io/v1
spec:
  holderIdentity: vm_3df84af5-a9fa-42ec-97d2-cdda9b2750b0
  leaseDurationSeconds: 10
  acquireTime: "2027-01-05T10:10:32.386000Z"
  renewTime: "2027-01-05T10:10:41.620000Z"
  leaseTransitions: 0
metadata:
  name: clarion-controller
  namespace: metallb-system
  uid: 62881118-7f1c-4014-986e-8baba7f82523
  resourceVersion: "315"
  creationTimestamp: "2027-01-05T10:10:32Z"
  annotations:
    clarion.dev/alone: vm_3df84af5-a9fa-42ec-97d2-cdda9b2750b0
