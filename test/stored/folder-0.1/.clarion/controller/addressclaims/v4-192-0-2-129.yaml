apiVersion: clarion.dev/v1alpha1
kind: AddressClaim
metadata:
  name: v4-192-0-2-129
  uid: c4e7db9b-e395-4d27-ba76-f45103fe2577
  resourceVersion: "1"
  creationTimestamp: 2027-01-05T10:11:16Z
spec:
  address: 192.0.2.129
  pool: lan
  holders:
    - namespace: on
      name: no
      uid: 05aaf634-a18b-c7bd-5590-2580f6677876
status:
  phase: Assigned
  since: 2027-01-05T10:11:16Z
