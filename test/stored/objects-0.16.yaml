apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Service
    metadata:
      name: http
      namespace: default
      uid: c8d8bdeb-a3d5-4a65-a367-fcf180269188
      resourceVersion: "330"
      creationTimestamp: 2027-01-09T02:39:46Z
      annotations:
        metallb.io/allow-shared-ip: key
        metallb.io/ip-allocated-from-pool: web
        status.clarion.dev/backup: '{"service":"default/http","ips":["192.0.2.129"]}'
    spec:
      ports:
        - protocol: TCP
          port: 80
          targetPort: 80
      clusterIP: 10.96.217.129
      clusterIPs:
        - 10.96.217.129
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
          lastTransitionTime: 2027-01-09T02:39:53Z
          reason: LeftToOthers
          message: the installation has no speaker and no advertisement, so another program must announce the address
        - type: clarion.dev/AddressAssigned
          status: "True"
          lastTransitionTime: 2027-01-09T02:39:47Z
          reason: Assigned
          message: 192.0.2.129 of pool web
  - apiVersion: v1
    kind: Service
    metadata:
      name: https
      namespace: default
      uid: 3dab386c-4750-437d-9044-992e42081616
      resourceVersion: "328"
      creationTimestamp: 2027-01-09T02:39:47Z
      annotations:
        metallb.io/allow-shared-ip: key
        metallb.io/ip-allocated-from-pool: web
        status.clarion.dev/backup: '{"service":"default/https","ips":["192.0.2.129"]}'
    spec:
      ports:
        - protocol: TCP
          port: 443
          targetPort: 443
      clusterIP: 10.96.132.152
      clusterIPs:
        - 10.96.132.152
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
          lastTransitionTime: 2027-01-09T02:39:53Z
          reason: LeftToOthers
          message: the installation has no speaker and no advertisement, so another program must announce the address
        - type: clarion.dev/AddressAssigned
          status: "True"
          lastTransitionTime: 2027-01-09T02:39:47Z
          reason: Assigned
          message: 192.0.2.129 of pool web
  - apiVersion: v1
    kind: Service
    metadata:
      name: reserved
      namespace: default
      uid: 92eadfdf-2d3a-4f41-a0ab-e445bc0241e2
      resourceVersion: "329"
      creationTimestamp: 2027-01-09T02:39:47Z
      annotations:
        clarion.dev/reservation: vip
        metallb.io/ip-allocated-from-pool: web
        status.clarion.dev/backup: '{"service":"default/reserved","ips":["192.0.2.131"]}'
    spec:
      ports:
        - protocol: TCP
          port: 80
          targetPort: 80
      clusterIP: 10.96.33.30
      clusterIPs:
        - 10.96.33.30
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
          lastTransitionTime: 2027-01-09T02:39:53Z
          reason: LeftToOthers
          message: the installation has no speaker and no advertisement, so another program must announce the address
        - type: clarion.dev/AddressAssigned
          status: "True"
          lastTransitionTime: 2027-01-09T02:39:47Z
          reason: Assigned
          message: 192.0.2.131 of pool web
  - apiVersion: v1
    kind: Service
    metadata:
      name: web
      namespace: default
      uid: 791ecdce-0d48-4485-b01b-706e95813845
      resourceVersion: "325"
      creationTimestamp: 2027-01-09T02:39:41Z
      annotations:
        metallb.io/ip-allocated-from-pool: web
        status.clarion.dev/backup: '{"service":"default/web","ips":["192.0.2.128"]}'
    spec:
      ports:
        - protocol: TCP
          port: 80
          targetPort: 80
      clusterIP: 10.96.183.84
      clusterIPs:
        - 10.96.183.84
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
          lastTransitionTime: 2027-01-09T02:39:51Z
          reason: LeftToOthers
          message: the installation has no speaker and no advertisement, so another program must announce the address
        - type: clarion.dev/AddressAssigned
          status: "True"
          lastTransitionTime: 2027-01-09T02:39:46Z
          reason: Assigned
          message: 192.0.2.128 of pool web
  - apiVersion: metallb.io/v1beta1
    kind: IPAddressPool
    metadata:
      creationTimestamp: 2027-01-09T02:39:41Z
      generation: 1
      name: web
      namespace: metallb-system
      resourceVersion: "322"
      uid: af07f97b-51cd-4b3e-a460-6f1d9e24c9e1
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
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressReservation
    metadata:
      annotations:
        status.clarion.dev/backup: '{"reservation":"vip","fromPool":{"pool":"web","ipv4":2},"chosen":["192.0.2.131","192.0.2.132"]}'
      creationTimestamp: 2027-01-09T02:39:47Z
      generation: 1
      name: vip
      resourceVersion: "321"
      uid: 60daec40-2a63-4ef9-983d-f1dcff9e47d2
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
        - lastTransitionTime: 2027-01-09T02:39:47Z
          message: ""
          observedGeneration: 1
          reason: InForce
          status: "True"
          type: Ready
        - lastTransitionTime: 2027-01-09T02:39:47Z
          message: ""
          observedGeneration: 1
          reason: NoConflict
          status: "False"
          type: Conflict
      heldBy: default/reserved
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      creationTimestamp: 2027-01-09T02:39:46Z
      generation: 1
      name: v4-192-0-2-128
      resourceVersion: "282"
      uid: 59dbc25b-db1c-45cd-8e01-2124e5d456ec
    spec:
      address: 192.0.2.128
      holders:
        - allHolders: default/web
          name: web
          namespace: default
          uid: 791ecdce-0d48-4485-b01b-706e95813845
      pool: web
    status:
      phase: Assigned
      since: 2027-01-09T02:39:46Z
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      creationTimestamp: 2027-01-09T02:39:46Z
      generation: 2
      name: v4-192-0-2-129
      resourceVersion: "297"
      uid: 0fc2d9ef-6cf2-43c7-a99c-7006d1b72fe7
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
    status:
      phase: Assigned
      since: 2027-01-09T02:39:46Z
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      annotations:
        status.clarion.dev/backup: '{"phase":"Resting","since":"2027-01-09T02:39:48Z","restsUntil":"2027-01-10T02:39:48Z","restingFor":{"namespace":"default","name":"gone"}}'
      creationTimestamp: 2027-01-09T02:39:47Z
      generation: 3
      name: v4-192-0-2-130
      resourceVersion: "320"
      uid: 04d23262-fb89-461f-8789-3dc6dd4e2663
    spec:
      address: 192.0.2.130
      holders: []
      pool: web
    status:
      phase: Resting
      restingFor:
        name: gone
        namespace: default
      restsUntil: 2027-01-10T02:39:48Z
      since: 2027-01-09T02:39:48Z
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      annotations:
        status.clarion.dev/requests: '{"92eadfdf-2d3a-4f41-a0ab-e445bc0241e2":{"reservation":"vip"}}'
      creationTimestamp: 2027-01-09T02:39:47Z
      generation: 1
      name: v4-192-0-2-131
      resourceVersion: "312"
      uid: 31447d04-c8a6-4aed-8be4-3b35a12101e3
    spec:
      address: 192.0.2.131
      holders:
        - allHolders: default/reserved
          name: reserved
          namespace: default
          uid: 92eadfdf-2d3a-4f41-a0ab-e445bc0241e2
      pool: web
    status:
      phase: Assigned
      since: 2027-01-09T02:39:47Z
