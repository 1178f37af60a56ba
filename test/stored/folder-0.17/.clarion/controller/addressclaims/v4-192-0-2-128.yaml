apiVersion: clarion.dev/v1alpha1
kind: AddressClaim
metadata:
  name: v4-192-0-2-128
  annotations:
    status.clarion.dev/backup: '{"phase":"Resting","since":"2027-01-10T06:40:46Z","restsUntil":"2028-01-10T06:40:46Z","restingFor":{"namespace":"on","name":"gone"}}'
  uid: 87602394-4c54-4da7-a482-5c092ad8e4d0
  resourceVersion: "3"
  creationTimestamp: 2027-01-10T06:40:44Z
spec:
  address: 192.0.2.128
  pool: lan
  holders: []
status:
  phase: Resting
  since: 2027-01-10T06:40:46Z
  restsUntil: 2028-01-10T06:40:46Z
  restingFor:
    namespace: on
    name: gone
