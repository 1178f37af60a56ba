apiVersion: clarion.dev/v1alpha1
kind: AddressClaim
metadata:
  name: v4-192-0-2-128
  uid: 289e83a8-0153-4acc-b553-0ad0c4fb0926
  resourceVersion: "3"
  creationTimestamp: 2027-01-05T10:11:25Z
  annotations:
    status.clarion.dev/backup: '{"phase":"Resting","since":"2027-01-05T10:11:30Z","restsUntil":"2028-01-05T10:11:30Z","restingFor":{"namespace":"on","name":"gone"}}'
spec:
  address: 192.0.2.128
  pool: lan
  holders: []
status:
  phase: Resting
  since: 2027-01-05T10:11:30Z
  restsUntil: 2028-01-05T10:11:30Z
  restingFor:
    namespace: on
    name: gone
