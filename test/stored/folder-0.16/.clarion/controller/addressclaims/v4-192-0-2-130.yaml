apiVersion: clarion.dev/v1alpha1
kind: AddressClaim
metadata:
  name: v4-192-0-2-130
  annotations:
    status.clarion.dev/requests: '{"1275b412-5d7c-4b3a-9315-3723d3d18bb3":{"reservation":"vip"}}'
  uid: 1d3c1018-f2b3-4cf4-864d-10e975770ce8
  resourceVersion: "1"
  creationTimestamp: 2027-01-09T02:40:24Z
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
  since: 2027-01-09T02:40:24Z
