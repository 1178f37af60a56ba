apiVersion: clarion.dev/v1alpha1
kind: AddressClaim
metadata:
  name: v4-192-0-2-129
  uid: b5625938-b810-4b19-90ba-883317dc0156
  resourceVersion: "1"
  creationTimestamp: 2027-01-05T10:11:25Z
spec:
  address: 192.0.2.129
  pool: lan
  holders:
    - namespace: on
      name: no
      uid: 05aaf634-a18b-c7bd-5590-2580f6677876
      allHolders: on/no
status:
  phase: Assigned
  since: 2027-01-05T10:11:25Z
