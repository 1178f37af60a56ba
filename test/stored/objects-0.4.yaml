apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Service
    spec:
      ports:
        - protocol: TCP
          port: 80
          targetPort: 80
      clusterIP: 10.96.162.88
      clusterIPs:
        - 10.96.162.88
      type: LoadBalancer
      sessionAffinity: None
      externalTrafficPolicy: Cluster
      ipFamilies:
        - IPv4
      ipFamilyPolicy: SingleStack
      allocateLoadBalancerNodePorts: false
      internalTrafficPolicy: Cluster
    status:
      loadBalancer:
        ingress:
          - ip: 192.0.2.129
            ipMode: VIP
      conditions:
        - type: clarion.dev/Announced
          status: "False"
          lastTransitionTime: "2027-01-05T10:10:17Z"
          reason: NotAdvertised
          message: "NoMatchingAdvertisement: no L2Advertisement covers the pool of its address and selects the Service (pool web). Create an L2Advertisement that does."
        - type: clarion.dev/AddressAssigned
          status: "True"
          lastTransitionTime: "2027-01-05T10:10:16Z"
          reason: Assigned
          message: 192.0.2.129 of pool web
    metadata:
      name: http
      namespace: default
      uid: 366c66cb-ea52-440f-b0aa-1b9d8ab0cd7b
      resourceVersion: "306"
      creationTimestamp: "2027-01-05T10:10:16Z"
      annotations:
        metallb.io/allow-shared-ip: key
        metallb.io/ip-allocated-from-pool: web
        status.clarion.dev/backup: '{"service":"default/http","uid":"366c66cb-ea52-440f-b0aa-1b9d8ab0cd7b","ips":["192.0.2.129"]}'
  - apiVersion: v1
    kind: Service
    spec:
      ports:
        - protocol: TCP
          port: 443
          targetPort: 443
      clusterIP: 10.96.219.118
      clusterIPs:
        - 10.96.219.118
      type: LoadBalancer
      sessionAffinity: None
      externalTrafficPolicy: Cluster
      ipFamilies:
        - IPv4
      ipFamilyPolicy: SingleStack
      allocateLoadBalancerNodePorts: false
      internalTrafficPolicy: Cluster
    status:
      loadBalancer:
        ingress:
          - ip: 192.0.2.129
            ipMode: VIP
      conditions:
        - type: clarion.dev/Announced
          status: "False"
          lastTransitionTime: "2027-01-05T10:10:17Z"
          reason: NotAdvertised
          message: "NoMatchingAdvertisement: no L2Advertisement covers the pool of its address and selects the Service (pool web). Create an L2Advertisement that does."
        - type: clarion.dev/AddressAssigned
          status: "True"
          lastTransitionTime: "2027-01-05T10:10:16Z"
          reason: Assigned
          message: 192.0.2.129 of pool web
    metadata:
      name: https
      namespace: default
      uid: b328c1be-6586-4772-85bf-6e9e3d3cae86
      resourceVersion: "307"
      creationTimestamp: "2027-01-05T10:10:16Z"
      annotations:
        metallb.io/allow-shared-ip: key
        metallb.io/ip-allocated-from-pool: web
        status.clarion.dev/backup: '{"service":"default/https","uid":"b328c1be-6586-4772-85bf-6e9e3d3cae86","ips":["192.0.2.129"]}'
  - apiVersion: v1
    kind: Service
    spec:
      ports:
        - protocol: TCP
          port: 80
          targetPort: 80
      clusterIP: 10.96.244.218
      clusterIPs:
        - 10.96.244.218
      type: LoadBalancer
      sessionAffinity: None
      externalTrafficPolicy: Cluster
      ipFamilies:
        - IPv4
      ipFamilyPolicy: SingleStack
      allocateLoadBalancerNodePorts: false
      internalTrafficPolicy: Cluster
    status:
      loadBalancer:
        ingress:
          - ip: 192.0.2.131
            ipMode: VIP
      conditions:
        - type: clarion.dev/Announced
          status: "False"
          lastTransitionTime: "2027-01-05T10:10:17Z"
          reason: NotAdvertised
          message: "NoMatchingAdvertisement: no L2Advertisement covers the pool of its address and selects the Service (pool web). Create an L2Advertisement that does."
        - type: clarion.dev/AddressAssigned
          status: "True"
          lastTransitionTime: "2027-01-05T10:10:16Z"
          reason: Assigned
          message: 192.0.2.131 of pool web
    metadata:
      name: reserved
      namespace: default
      uid: e25d7211-5e12-42e3-b42c-769718a5d7bc
      resourceVersion: "309"
      creationTimestamp: "2027-01-05T10:10:16Z"
      annotations:
        clarion.dev/reservation: vip
        metallb.io/ip-allocated-from-pool: web
        status.clarion.dev/backup: '{"service":"default/reserved","uid":"e25d7211-5e12-42e3-b42c-769718a5d7bc","ips":["192.0.2.131"]}'
  - apiVersion: v1
    kind: Service
    spec:
      ports:
        - protocol: TCP
          port: 80
          targetPort: 80
      clusterIP: 10.96.156.224
      clusterIPs:
        - 10.96.156.224
      type: LoadBalancer
      sessionAffinity: None
      externalTrafficPolicy: Cluster
      ipFamilies:
        - IPv4
      ipFamilyPolicy: SingleStack
      allocateLoadBalancerNodePorts: false
      internalTrafficPolicy: Cluster
    status:
      loadBalancer:
        ingress:
          - ip: 192.0.2.128
            ipMode: VIP
      conditions:
        - type: clarion.dev/Announced
          status: "False"
          lastTransitionTime: "2027-01-05T10:10:17Z"
          reason: NotAdvertised
          message: "NoMatchingAdvertisement: no L2Advertisement covers the pool of its address and selects the Service (pool web). Create an L2Advertisement that does."
        - type: clarion.dev/AddressAssigned
          status: "True"
          lastTransitionTime: "2027-01-05T10:10:16Z"
          reason: Assigned
          message: 192.0.2.128 of pool web
    metadata:
      name: web
      namespace: default
      uid: 29148dc7-7e34-4f2c-ada6-861827d4c761
      resourceVersion: "308"
      creationTimestamp: "2027-01-05T10:10:12Z"
      annotations:
        metallb.io/ip-allocated-from-pool: web
        status.clarion.dev/backup: '{"service":"default/web","uid":"29148dc7-7e34-4f2c-ada6-861827d4c761","ips":["192.0.2.128"]}'
  - apiVersion: metallb.io/v1beta1
    kind: IPAddressPool
    spec:
      addresses:
        - 192.0.2.128/29
      autoAssign: true
      avoidBuggyIPs: false
    status:
      assignedIPv4: 3
      assignedIPv6: 0
      availableIPv4: 4
      availableIPv6: 0
    metadata:
      annotations:
        clarion.dev/rest-released: 8760h
      creationTimestamp: "2027-01-05T10:10:12Z"
      generation: 1
      labels:
        zone: a
      name: web
      namespace: metallb-system
      resourceVersion: "303"
      uid: 126fbba6-b60f-428c-879c-7d6bf7a93504
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressReservation
    spec:
      allow:
        - namespaces:
            - default
      fromPool:
        ipv4: 2
        pool: web
      mode: Static
    status:
      addresses:
        - address: 192.0.2.131
          holder:
            name: reserved
            namespace: default
          state: Bound
        - address: 192.0.2.132
          state: Free
      chosen:
        - 192.0.2.131
        - 192.0.2.132
      conditions:
        - lastTransitionTime: "2027-01-05T10:10:16Z"
          message: ""
          observedGeneration: 1
          reason: InForce
          status: "True"
          type: Ready
        - lastTransitionTime: "2027-01-05T10:10:16Z"
          message: ""
          observedGeneration: 1
          reason: NoConflict
          status: "False"
          type: Conflict
      heldBy: default/reserved
    metadata:
      annotations:
        status.clarion.dev/backup: '{"reservation":"vip","fromPool":{"pool":"web","ipv4":2},"chosen":["192.0.2.131","192.0.2.132"]}'
      creationTimestamp: "2027-01-05T10:10:16Z"
      generation: 1
      name: vip
      resourceVersion: "304"
      uid: 20b72ee2-ac0a-43b4-814c-ed8853a1c52c
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    spec:
      address: 192.0.2.128
      holders:
        - allHolders: default/web
          name: web
          namespace: default
          uid: 29148dc7-7e34-4f2c-ada6-861827d4c761
      pool: web
    status:
      phase: Assigned
      since: "2027-01-05T10:10:16Z"
    metadata:
      creationTimestamp: "2027-01-05T10:10:16Z"
      generation: 1
      name: v4-192-0-2-128
      resourceVersion: "269"
      uid: 64a63269-8f36-4507-808a-6c4c25a485c2
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    spec:
      address: 192.0.2.129
      holders:
        - allHolders: default/http, default/https
          name: http
          namespace: default
          ports:
            - port: 80
              protocol: TCP
          uid: 366c66cb-ea52-440f-b0aa-1b9d8ab0cd7b
        - name: https
          namespace: default
          ports:
            - port: 443
              protocol: TCP
          uid: b328c1be-6586-4772-85bf-6e9e3d3cae86
      pool: web
      sharing:
        backend: ""
        key: key
    status:
      phase: Assigned
      since: "2027-01-05T10:10:16Z"
    metadata:
      creationTimestamp: "2027-01-05T10:10:16Z"
      generation: 2
      name: v4-192-0-2-129
      resourceVersion: "282"
      uid: 7ddd950b-830e-403c-84b4-dcb80ce4c007
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    spec:
      address: 192.0.2.130
      holders: []
      pool: web
    status:
      phase: Resting
      restingFor:
        name: gone
        namespace: default
      restsUntil: "2028-01-05T10:10:16Z"
      since: "2027-01-05T10:10:16Z"
    metadata:
      annotations:
        status.clarion.dev/backup: '{"phase":"Resting","since":"2027-01-05T10:10:16Z","restsUntil":"2028-01-05T10:10:16Z","restingFor":{"namespace":"default","name":"gone"}}'
      creationTimestamp: "2027-01-05T10:10:16Z"
      generation: 3
      name: v4-192-0-2-130
      resourceVersion: "302"
      uid: 60e082c7-72b6-472f-92c9-a58a534652d5
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    spec:
      address: 192.0.2.131
      holders:
        - allHolders: default/reserved
          name: reserved
          namespace: default
          uid: e25d7211-5e12-42e3-b42c-769718a5d7bc
      pool: web
    status:
      phase: Assigned
      since: "2027-01-05T10:10:16Z"
    metadata:
      creationTimestamp: "2027-01-05T10:10:16Z"
      generation: 1
      name: v4-192-0-2-131
      resourceVersion: "295"
      uid: f545d5a2-1f71-47a3-9fdb-b6ac375127a3
