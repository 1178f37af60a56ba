apiVersion: clarion.dev/v1alpha1
kind: AddressClaim
metadata:
  name: v4-192-0-2-129
  uid: 898b91ea-adb2-4e20-a808-28ff05931aba
  resourceVersion: "1"
  creationTimestamp: 2027-01-09T02:40:16Z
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
  since: 2027-01-09T02:40:16Z
