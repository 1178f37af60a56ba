apiVersion: clarion.dev/v1alpha1
kind: AddressClaim
metadata:
  name: v4-192-0-2-128
  uid: e105ee1c-c559-49b8-bcfc-322be5a71408
  resourceVersion: "3"
  creationTimestamp: 2027-01-05T10:11:16Z
spec:
  address: 192.0.2.128
  pool: lan
  holders: []
status:
  phase: Resting
  since: 2027-01-05T10:11:21Z
  restsUntil: 2028-01-05T10:11:21Z
  restingFor:
    namespace: on
    name: gone
