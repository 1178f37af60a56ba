apiVersion: clarion.dev/v1alpha1
kind: AddressClaim
metadata:
  name: v4-192-0-2-128
  uid: e2c4f23a-0f40-4451-9184-b86003f74b13
  resourceVersion: "3"
  creationTimestamp: 2027-01-09T02:40:01Z
  annotations:
    status.clarion.dev/backup: '{"phase":"Resting","since":"2027-01-09T02:40:32Z","restsUntil":"2028-01-09T02:40:32Z","restingFor":{"namespace":"on","name":"gone"}}'
spec:
  address: 192.0.2.128
  pool: lan
  holders: []
status:
  phase: Resting
  since: 2027-01-09T02:40:32Z
  restsUntil: 2028-01-09T02:40:32Z
  restingFor:
    namespace: on
    name: gone
