apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Service
    metadata:
      name: http
      namespace: default
      uid: d3154dd3-4645-4a41-8109-a807d0498bd3
      resourceVersion: "343"
      creationTimestamp: 2027-01-10T07:04:16Z
      annotations:
        metallb.io/allow-shared-ip: key
        metallb.io/ip-allocated-from-pool: web
        status.clarion.dev/backup: '{"service":"default/http","ips":["192.0.2.129"]}'
    spec:
      ports:
        - protocol: TCP
          port: 80
          targetPort: 80
      clusterIP: 10.96.224.43
      clusterIPs:
        - 10.96.224.43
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
          lastTransitionTime: 2027-01-10T07:04:23Z
          reason: LeftToOthers
          message: the installation has no speaker and no advertisement, so another program must announce the address
        - type: clarion.dev/AddressAssigned
          status: "True"
          lastTransitionTime: 2027-01-10T07:04:17Z
          reason: Assigned
          message: 192.0.2.129 of pool web
  - apiVersion: v1
    kind: Service
    metadata:
      name: https
      namespace: default
      uid: a55c70eb-2818-4922-98e0-f776c91791ff
      resourceVersion: "344"
      creationTimestamp: 2027-01-10T07:04:18Z
      annotations:
        metallb.io/allow-shared-ip: key
        metallb.io/ip-allocated-from-pool: web
        status.clarion.dev/backup: '{"service":"default/https","ips":["192.0.2.129"]}'
    spec:
      ports:
        - protocol: TCP
          port: 443
          targetPort: 443
      clusterIP: 10.96.72.96
      clusterIPs:
        - 10.96.72.96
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
          lastTransitionTime: 2027-01-10T07:04:24Z
          reason: LeftToOthers
          message: the installation has no speaker and no advertisement, so another program must announce the address
        - type: clarion.dev/AddressAssigned
          status: "True"
          lastTransitionTime: 2027-01-10T07:04:19Z
          reason: Assigned
          message: 192.0.2.129 of pool web
  - apiVersion: v1
    kind: Service
    metadata:
      name: reserved
      namespace: default
      uid: 4ee2cf6f-00be-47bf-ad4c-7c18e504335b
      resourceVersion: "346"
      creationTimestamp: 2027-01-10T07:04:19Z
      annotations:
        clarion.dev/reservation: vip
        metallb.io/ip-allocated-from-pool: web
        status.clarion.dev/backup: '{"service":"default/reserved","ips":["192.0.2.131"]}'
    spec:
      ports:
        - protocol: TCP
          port: 80
          targetPort: 80
      clusterIP: 10.96.197.150
      clusterIPs:
        - 10.96.197.150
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
          lastTransitionTime: 2027-01-10T07:04:25Z
          reason: LeftToOthers
          message: the installation has no speaker and no advertisement, so another program must announce the address
        - type: clarion.dev/AddressAssigned
          status: "True"
          lastTransitionTime: 2027-01-10T07:04:21Z
          reason: Assigned
          message: 192.0.2.131 of pool web
  - apiVersion: v1
    kind: Service
    metadata:
      name: web
      namespace: default
      uid: 06a77cb5-d335-4986-a0d7-962d7ef6b805
      resourceVersion: "342"
      creationTimestamp: 2027-01-10T07:04:07Z
      annotations:
        metallb.io/ip-allocated-from-pool: web
        status.clarion.dev/backup: '{"service":"default/web","ips":["192.0.2.128"]}'
    spec:
      ports:
        - protocol: TCP
          port: 80
          targetPort: 80
      clusterIP: 10.96.236.248
      clusterIPs:
        - 10.96.236.248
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
          lastTransitionTime: 2027-01-10T07:04:23Z
          reason: LeftToOthers
          message: the installation has no speaker and no advertisement, so another program must announce the address
        - type: clarion.dev/AddressAssigned
          status: "True"
          lastTransitionTime: 2027-01-10T07:04:16Z
          reason: Assigned
          message: 192.0.2.128 of pool web
  - apiVersion: metallb.io/v1beta1
    kind: IPAddressPool
    metadata:
      creationTimestamp: 2027-01-10T07:04:06Z
      generation: 1
      name: web
      namespace: metallb-system
      resourceVersion: "340"
      uid: d8102e86-c754-4076-b822-ec5b7ef9178e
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
      creationTimestamp: 2027-01-10T07:04:19Z
      generation: 1
      name: vip
      resourceVersion: "335"
      uid: 1b620fa2-c202-4bc1-8e61-297ae7bd5a20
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
        - lastTransitionTime: 2027-01-10T07:04:20Z
          message: ""
          observedGeneration: 1
          reason: InForce
          status: "True"
          type: Ready
        - lastTransitionTime: 2027-01-10T07:04:20Z
          message: ""
          observedGeneration: 1
          reason: NoConflict
          status: "False"
          type: Conflict
      heldBy: default/reserved
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressQuota
    metadata:
      creationTimestamp: 2027-01-10T07:04:06Z
      generation: 1
      name: few
      resourceVersion: "341"
      uid: 7e6939d6-6eee-4067-adce-6ce8ff4acee1
    spec:
      ipv4: 4
      namespaces:
        - default
      scope: EachNamespace
    status:
      conditions:
        - lastTransitionTime: 2027-01-10T07:04:17Z
          message: ""
          observedGeneration: 1
          reason: InForce
          status: "True"
          type: Ready
        - lastTransitionTime: 2027-01-10T07:04:17Z
          message: ""
          observedGeneration: 1
          reason: WithinLimit
          status: "False"
          type: Exceeded
      used:
        - ipv4: 3
          ipv6: 0
          namespace: default
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      creationTimestamp: 2027-01-10T07:04:16Z
      generation: 1
      name: v4-192-0-2-128
      resourceVersion: "291"
      uid: 20b68c83-00b9-4f75-b0d9-97575c3c002b
    spec:
      address: 192.0.2.128
      holders:
        - allHolders: default/web
          name: web
          namespace: default
          uid: 06a77cb5-d335-4986-a0d7-962d7ef6b805
      pool: web
    status:
      phase: Assigned
      since: 2027-01-10T07:04:16Z
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      creationTimestamp: 2027-01-10T07:04:17Z
      generation: 2
      name: v4-192-0-2-129
      resourceVersion: "311"
      uid: 47ae2126-46a1-45b5-8345-bb5b12c792e4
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
    status:
      phase: Assigned
      since: 2027-01-10T07:04:17Z
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      annotations:
        status.clarion.dev/backup: '{"phase":"Resting","since":"2027-01-10T07:04:22Z","restsUntil":"2027-01-11T07:04:22Z","restingFor":{"namespace":"default","name":"gone"}}'
      creationTimestamp: 2027-01-10T07:04:19Z
      generation: 3
      name: v4-192-0-2-130
      resourceVersion: "339"
      uid: 9bad9cf5-baa9-4312-a751-4ee6d2dbe0f9
    spec:
      address: 192.0.2.130
      holders: []
      pool: web
    status:
      phase: Resting
      restingFor:
        name: gone
        namespace: default
      restsUntil: 2027-01-11T07:04:22Z
      since: 2027-01-10T07:04:22Z
  - apiVersion: clarion.dev/v1alpha1
    kind: AddressClaim
    metadata:
      annotations:
        status.clarion.dev/requests: '{"4ee2cf6f-00be-47bf-ad4c-7c18e504335b":{"reservation":"vip"}}'
      creationTimestamp: 2027-01-10T07:04:21Z
      generation: 1
      name: v4-192-0-2-131
      resourceVersion: "329"
      uid: 0c909785-2122-423e-92a7-cfe8edd837fb
    spec:
      address: 192.0.2.131
      holders:
        - allHolders: default/reserved
          name: reserved
          namespace: default
          uid: 4ee2cf6f-00be-47bf-ad4c-7c18e504335b
      pool: web
    status:
      phase: Assigned
      since: 2027-01-10T07:04:21Z
