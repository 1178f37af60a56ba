apiVersion: clarion.dev/v1alpha1
kind: AddressClaim
metadata:
  name: v4-192-0-2-130
  annotations:
    status.clarion.dev/requests: '{"1275b412-5d7c-4b3a-9315-3723d3d18bb3":{"reservation":"vip"}}'
    status.clarion.dev/origins: '{"1275b412-5d7c-4b3a-9315-3723d3d18bb3":"first"}'
  uid: dda4d4b2-f2a8-4af4-8503-dccb21e515f7
  resourceVersion: "1"
  creationTimestamp: 2027-01-10T06:40:46Z
spec:
  address: 192.0.2.130
  pool: lan
  holders:
    - namespace: on
      name: web
      uid: 1275b412-5d7c-4b3a-9315-3723d3d18bb3
      allHolders: on/web
status:
  phase: Assigned
  since: 2027-01-10T06:40:46Z
