apiVersion: clarion.dev/v1alpha1
kind: AddressClaim
metadata:
  name: v4-192-0-2-130
  annotations:
    status.clarion.dev/requests: '{"1275b412-5d7c-4b3a-9315-3723d3d18bb3":{"reservation":"vip"}}'
  uid: 2a70e3c7-e896-40d8-b800-25d46bf850f5
  resourceVersion: "1"
  creationTimestamp: 2027-01-05T10:11:26Z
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
  since: 2027-01-05T10:11:26Z
