apiVersion: v1
kind: List
items:
  - spec:
      clusterIP: 10.96.0.10
      clusterIPs:
        - 10.96.0.10
      type: LoadBalancer
      ports:
        - port: 80
      ipFamilyPolicy: SingleStack
    status:
      loadBalancer:
        ingress:
          - ip: 10.0.0.129
      conditions:
        - type: clarion.dev/AddressAssigned
          status: "True"
          reason: Assigned
          message: 10.0.0.129 of pool lan
          lastTransitionTime: 2027-01-09T03:00:05Z
    apiVersion: v1
    kind: Service
    metadata:
      name: web
      namespace: shop
      uid: 00000000-0000-4000-8000-000000000010
      creationTimestamp: 2027-01-09T03:00:05Z
      resourceVersion: "124"
      annotations:
        metallb.io/ip-allocated-from-pool: lan
        status.clarion.dev/new-ips: '{"uid":"00000000-0000-4000-8000-000000000010","ips":["10.0.0.129"],"at":"2027-01-09T03:00:05Z","declined":[{"ip":"10.0.0.128","mac":"02:00:00:00:aa:01"}]}'
        status.clarion.dev/backup: '{"service":"shop/web","ips":["10.0.0.129"]}'
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      name: v4-10-0-0-128
      generation: 3
      uid: 00000000-0000-4000-8000-000000000011
      creationTimestamp: 2027-01-09T03:00:05Z
      resourceVersion: "125"
      annotations:
        status.clarion.dev/backup: '{"phase":"Resting","since":"2027-01-09T03:00:05Z","restsUntil":"2027-01-10T03:00:05Z"}'
        status.clarion.dev/declined-to: 02:00:00:00:aa:01
    spec:
      address: 10.0.0.128
      pool: lan
      holders: []
    status:
      phase: Resting
      since: 2027-01-09T03:00:05Z
      restsUntil: 2027-01-10T03:00:05Z
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      name: v4-10-0-0-129
      generation: 1
      uid: 00000000-0000-4000-8000-000000000013
      creationTimestamp: 2027-01-09T03:00:05Z
      resourceVersion: "122"
    spec:
      address: 10.0.0.129
      pool: lan
      holders:
        - namespace: shop
          name: web
          uid: 00000000-0000-4000-8000-000000000010
          allHolders: shop/web
    status:
      phase: Assigned
      since: 2027-01-09T03:00:05Z
  - apiVersion: metallb.io/v1beta1
    kind: ConfigurationState
    metadata:
      name: speaker-n1
      namespace: metallb-system
      labels:
        metallb.io/component-type: speaker
        metallb.io/node-name: n1
      ownerReferences:
        - apiVersion: v1
          kind: Pod
          name: speaker-n1
          uid: 00000000-0000-4000-8000-000000000002
          controller: false
      generation: 1
      uid: 00000000-0000-4000-8000-000000000007
      creationTimestamp: 2027-01-09T03:00:00Z
      resourceVersion: "129"
    status:
      conditions:
        - type: configReconcilerValid
          status: "True"
          reason: Reconciled
          message: ""
          lastTransitionTime: 2027-01-09T03:00:00Z
        - type: declined.clarion.dev/v4-10-0-0-129
          status: "True"
          reason: AnsweredBy:02:00:00:00:aa:02
          message: another machine answers for the new IP 10.0.0.129, so the controller
            chooses another
          lastTransitionTime: 2027-01-09T03:00:05Z
      result: Valid
      errorSummary: ""
