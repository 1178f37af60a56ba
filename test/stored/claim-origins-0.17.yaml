apiVersion: v1
items:
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      name: v4-192-0-2-128
      annotations:
        status.clarion.dev/origins: '{"uid-of-waited":"first"}'
      creationTimestamp: "2027-01-09T03:00:00Z"
      uid: uid-of-v4-192-0-2-128
    spec:
      address: 192.0.2.128
      pool: lan
      holders:
        - namespace: default
          name: waited
          uid: uid-of-waited
          allHolders: default/waited
    status:
      phase: Assigned
      since: "2027-01-09T03:00:00Z"
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      name: v4-192-0-2-129
      annotations:
        status.clarion.dev/origins: '{"uid-of-restored":"backup"}'
      creationTimestamp: "2027-01-09T03:00:00Z"
      uid: uid-of-v4-192-0-2-129
    spec:
      address: 192.0.2.129
      pool: lan
      holders:
        - namespace: default
          name: restored
          uid: uid-of-restored
          allHolders: default/restored
    status:
      phase: Assigned
      since: "2027-01-09T03:00:00Z"
kind: List
