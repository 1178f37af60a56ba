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
          uid: 06a77cb5-d335-4986-a0d7-962d7ef6b805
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
          uid: d3154dd3-4645-4a41-8109-a807d0498bd3
        - name: https
          namespace: default
          ports:
            - port: 443
              protocol: TCP
          uid: a55c70eb-2818-4922-98e0-f776c91791ff
      pool: web
      sharing:
        backend: ""
        key: key
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      name: v4-192-0-2-130
      annotations:
        status.clarion.dev/backup: '{"phase":"Resting","since":"2027-01-10T07:04:22Z","restsUntil":"2027-01-11T07:04:22Z","restingFor":{"namespace":"default","name":"gone"}}'
    spec:
      address: 192.0.2.130
      holders: []
      pool: web
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      name: v4-192-0-2-131
      annotations:
        status.clarion.dev/requests: '{"4ee2cf6f-00be-47bf-ad4c-7c18e504335b":{"reservation":"vip"}}'
    spec:
      address: 192.0.2.131
      holders:
        - allHolders: default/reserved
          name: reserved
          namespace: default
          uid: 4ee2cf6f-00be-47bf-ad4c-7c18e504335b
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
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressQuota
    metadata:
      name: few
    spec:
      ipv4: 4
      namespaces:
        - default
      scope: EachNamespace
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
