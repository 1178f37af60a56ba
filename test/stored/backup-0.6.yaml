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
          uid: a7b06891-fe45-48b9-9a3a-c77fd9e90054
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
          uid: a73548c5-28eb-4341-8a51-2ea182eb9277
        - name: https
          namespace: default
          ports:
            - port: 443
              protocol: TCP
          uid: e4cb355d-2a09-44b6-b210-d778e34288f1
      pool: web
      sharing:
        backend: ""
        key: key
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      name: v4-192-0-2-130
    spec:
      address: 192.0.2.130
      holders:
        - allHolders: default/dns
          name: dns
          namespace: default
          uid: 1656b63e-693d-42c9-92a2-731b43aee5fe
      pool: web
  - apiVersion: metallb.io/v1beta1
    kind: IPAddressPool
    metadata:
      name: web
      namespace: metallb-system
    spec:
      addresses:
        - 192.0.2.128/28
      autoAssign: true
      avoidBuggyIPs: false
kind: List
