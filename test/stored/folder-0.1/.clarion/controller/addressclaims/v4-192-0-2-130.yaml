apiVersion: clarion.dev/v1alpha1
kind: AddressClaim
metadata:
  name: v4-192-0-2-130
  uid: ccbec015-e351-4a93-b7d5-ec1f673fbb7e
  resourceVersion: "1"
  creationTimestamp: 2027-01-05T10:11:17Z
spec:
  address: 192.0.2.130
  pool: lan
  holders:
    - namespace: on
      name: web
      uid: 1275b412-5d7c-4b3a-9315-3723d3d18bb3
status:
  phase: Assigned
  since: 2027-01-05T10:11:17Z
