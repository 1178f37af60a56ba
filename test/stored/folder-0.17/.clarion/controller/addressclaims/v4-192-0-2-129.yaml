apiVersion: clarion.dev/v1alpha1
kind: AddressClaim
metadata:
  name: v4-192-0-2-129
  annotations:
    status.clarion.dev/origins: '{"05aaf634-a18b-c7bd-5590-2580f6677876":"first"}'
  uid: f679d4eb-75d9-4b5e-a941-eadef2cbbd10
  resourceVersion: "1"
  creationTimestamp: 2027-01-10T06:40:45Z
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
  since: 2027-01-10T06:40:45Z
