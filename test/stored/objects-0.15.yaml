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
      clusterIP: 10.96.10.254
      clusterIPs:
        - 10.96.10.254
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
          status: Unknown
          lastTransitionTime: "2027-01-05T10:10:41Z"
          reason: LeftToOthers
          message: the installation has no speaker and no advertisement, so another program must announce the address
        - type: clarion.dev/AddressAssigned
          status: "True"
          lastTransitionTime: "2027-01-05T10:10:35Z"
          reason: Assigned
          message: 192.0.2.129 of pool web
    metadata:
      name: http
      namespace: default
      uid: 07596cca-3352-4865-b8c4-88db34c3667e
      resourceVersion: "314"
      creationTimestamp: "2027-01-05T10:10:35Z"
      annotations:
        metallb.io/allow-shared-ip: key
        metallb.io/ip-allocated-from-pool: web
        status.clarion.dev/backup: '{"service":"default/http","ips":["192.0.2.129"]}'
  - apiVersion: v1
    kind: Service
    spec:
      ports:
        - protocol: TCP
          port: 443
          targetPort: 443
      clusterIP: 10.96.190.230
      clusterIPs:
        - 10.96.190.230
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
          status: Unknown
          lastTransitionTime: "2027-01-05T10:10:41Z"
          reason: LeftToOthers
          message: the installation has no speaker and no advertisement, so another program must announce the address
        - type: clarion.dev/AddressAssigned
          status: "True"
          lastTransitionTime: "2027-01-05T10:10:35Z"
          reason: Assigned
          message: 192.0.2.129 of pool web
    metadata:
      name: https
      namespace: default
      uid: bbad33af-47ca-4671-a7f8-9b35d2cbcf99
      resourceVersion: "312"
      creationTimestamp: "2027-01-05T10:10:35Z"
      annotations:
        metallb.io/allow-shared-ip: key
        metallb.io/ip-allocated-from-pool: web
        status.clarion.dev/backup: '{"service":"default/https","ips":["192.0.2.129"]}'
  - apiVersion: v1
    kind: Service
    spec:
      ports:
        - protocol: TCP
          port: 80
          targetPort: 80
      clusterIP: 10.96.229.141
      clusterIPs:
        - 10.96.229.141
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
          status: Unknown
          lastTransitionTime: "2027-01-05T10:10:41Z"
          reason: LeftToOthers
          message: the installation has no speaker and no advertisement, so another program must announce the address
        - type: clarion.dev/AddressAssigned
          status: "True"
          lastTransitionTime: "2027-01-05T10:10:35Z"
          reason: Assigned
          message: 192.0.2.131 of pool web
    metadata:
      name: reserved
      namespace: default
      uid: 10284eb0-cd28-4950-a9bb-247363187796
      resourceVersion: "313"
      creationTimestamp: "2027-01-05T10:10:35Z"
      annotations:
        clarion.dev/reservation: vip
        metallb.io/ip-allocated-from-pool: web
        status.clarion.dev/backup: '{"service":"default/reserved","ips":["192.0.2.131"]}'
  - apiVersion: v1
    kind: Service
    spec:
      ports:
        - protocol: TCP
          port: 80
          targetPort: 80
      clusterIP: 10.96.20.216
      clusterIPs:
        - 10.96.20.216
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
          status: Unknown
          lastTransitionTime: "2027-01-05T10:10:40Z"
          reason: LeftToOthers
          message: the installation has no speaker and no advertisement, so another program must announce the address
        - type: clarion.dev/AddressAssigned
          status: "True"
          lastTransitionTime: "2027-01-05T10:10:35Z"
          reason: Assigned
          message: 192.0.2.128 of pool web
    metadata:
      name: web
      namespace: default
      uid: 31235e11-5384-4157-98dc-bf524cc4e960
      resourceVersion: "311"
      creationTimestamp: "2027-01-05T10:10:32Z"
      annotations:
        metallb.io/ip-allocated-from-pool: web
        status.clarion.dev/backup: '{"service":"default/web","ips":["192.0.2.128"]}'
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
      creationTimestamp: "2027-01-05T10:10:32Z"
      generation: 1
      labels:
        zone: a
      name: web
      namespace: metallb-system
      resourceVersion: "303"
      uid: e57be681-7454-48c1-9e4e-1054ef64b57c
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
        - lastTransitionTime: "2027-01-05T10:10:35Z"
          message: ""
          observedGeneration: 1
          reason: InForce
          status: "True"
          type: Ready
        - lastTransitionTime: "2027-01-05T10:10:35Z"
          message: ""
          observedGeneration: 1
          reason: NoConflict
          status: "False"
          type: Conflict
      heldBy: default/reserved
    metadata:
      annotations:
        status.clarion.dev/backup: '{"reservation":"vip","fromPool":{"pool":"web","ipv4":2},"chosen":["192.0.2.131","192.0.2.132"]}'
      creationTimestamp: "2027-01-05T10:10:35Z"
      generation: 1
      name: vip
      resourceVersion: "304"
      uid: 48f0896a-b6a7-4169-98df-3b72916a1330
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    spec:
      address: 192.0.2.128
      holders:
        - allHolders: default/web
          name: web
          namespace: default
          uid: 31235e11-5384-4157-98dc-bf524cc4e960
      pool: web
    status:
      phase: Assigned
      since: "2027-01-05T10:10:35Z"
    metadata:
      creationTimestamp: "2027-01-05T10:10:35Z"
      generation: 1
      name: v4-192-0-2-128
      resourceVersion: "269"
      uid: a37da000-a0a8-4ece-bf2b-7f478911ba71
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
          uid: 07596cca-3352-4865-b8c4-88db34c3667e
        - name: https
          namespace: default
          ports:
            - port: 443
              protocol: TCP
          uid: bbad33af-47ca-4671-a7f8-9b35d2cbcf99
      pool: web
      sharing:
        backend: ""
        key: key
    status:
      phase: Assigned
      since: "2027-01-05T10:10:35Z"
    metadata:
      creationTimestamp: "2027-01-05T10:10:35Z"
      generation: 2
      name: v4-192-0-2-129
      resourceVersion: "283"
      uid: 1a3b86b8-b7ce-4faf-8c24-220486a954e7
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
      restsUntil: "2028-01-05T10:10:35Z"
      since: "2027-01-05T10:10:35Z"
    metadata:
      annotations:
        status.clarion.dev/backup: '{"phase":"Resting","since":"2027-01-05T10:10:35Z","restsUntil":"2028-01-05T10:10:35Z","restingFor":{"namespace":"default","name":"gone"}}'
      creationTimestamp: "2027-01-05T10:10:35Z"
      generation: 3
      name: v4-192-0-2-130
      resourceVersion: "302"
      uid: 8f09188e-00b1-4c10-95ce-1edd2aaa7a51
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    spec:
      address: 192.0.2.131
      holders:
        - allHolders: default/reserved
          name: reserved
          namespace: default
          uid: 10284eb0-cd28-4950-a9bb-247363187796
      pool: web
    status:
      phase: Assigned
      since: "2027-01-05T10:10:35Z"
    metadata:
      annotations:
        status.clarion.dev/requests: '{"10284eb0-cd28-4950-a9bb-247363187796":{"reservation":"vip"}}'
      creationTimestamp: "2027-01-05T10:10:35Z"
      generation: 1
      name: v4-192-0-2-131
      resourceVersion: "296"
      uid: 3ae14432-cfee-42f5-9f82-5fc9d141e5fa
