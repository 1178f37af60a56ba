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
          uid: 3d453337-9958-4149-9d3e-70fb12e31c85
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
          uid: 24d0aff4-9a1c-4daa-81fe-ee072f8c5ff0
        - name: https
          namespace: default
          ports:
            - port: 443
              protocol: TCP
          uid: 8a14e33f-36e1-48c7-985e-04cf44e1e33b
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
          uid: e14c8012-930a-45cc-86d9-0f74d9c915ac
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
