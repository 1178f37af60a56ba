apiVersion: v1
items:
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      name: v4-192-0-2-128
    spec:
      address: 192.0.2.128
      holders:
        - allHolders: default/web
          name: web
          namespace: default
          uid: 791ecdce-0d48-4485-b01b-706e95813845
      pool: web
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      name: v4-192-0-2-129
    spec:
      address: 192.0.2.129
      holders:
        - allHolders: default/http, default/https
          name: http
          namespace: default
          ports:
            - port: 80
              protocol: TCP
          uid: c8d8bdeb-a3d5-4a65-a367-fcf180269188
        - name: https
          namespace: default
          ports:
            - port: 443
              protocol: TCP
          uid: 3dab386c-4750-437d-9044-992e42081616
      pool: web
      sharing:
        backend: ""
        key: key
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      name: v4-192-0-2-130
      annotations:
        status.clarion.dev/backup: '{"phase":"Resting","since":"2027-01-09T02:39:48Z","restsUntil":"2027-01-10T02:39:48Z","restingFor":{"namespace":"default","name":"gone"}}'
    spec:
      address: 192.0.2.130
      holders: []
      pool: web
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      name: v4-192-0-2-131
      annotations:
        status.clarion.dev/requests: '{"92eadfdf-2d3a-4f41-a0ab-e445bc0241e2":{"reservation":"vip"}}'
    spec:
      address: 192.0.2.131
      holders:
        - allHolders: default/reserved
          name: reserved
          namespace: default
          uid: 92eadfdf-2d3a-4f41-a0ab-e445bc0241e2
      pool: web
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressReservation
    metadata:
      name: vip
      annotations:
        status.clarion.dev/backup: '{"reservation":"vip","fromPool":{"pool":"web","ipv4":2},"chosen":["192.0.2.131","192.0.2.132"]}'
    spec:
      allow:
        - namespaces:
            - default
      fromPool:
        ipv4: 2
        pool: web
      mode: Static
  - apiVersion: metallb.io/v1beta1
    kind: IPAddressPool
    metadata:
      name: web
      namespace: metallb-system
    spec:
      addresses:
        - 192.0.2.128/29
      autoAssign: true
      avoidBuggyIPs: false
kind: List
