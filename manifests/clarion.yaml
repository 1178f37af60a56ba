# Clarion, to be applied as it is. Made from kustomize/base and packages/kinds/crds by `npm run generate`; edit there.
apiVersion: v1
kind: Namespace
metadata:
  name: metallb-system
  labels:
    app.kubernetes.io/name: clarion
    # Speakers share their node's network and open packet sockets: that is `privileged`. Controllers would pass `restricted`.
    pod-security.kubernetes.io/enforce: privileged
    pod-security.kubernetes.io/audit: privileged
    pod-security.kubernetes.io/warn: privileged
---
# Generated from packages/kinds/src by `npm run generate`; edit there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: addressclaims.clarion.dev
spec:
  group: clarion.dev
  names:
    kind: AddressClaim
    listKind: AddressClaimList
    plural: addressclaims
    singular: addressclaim
  scope: Cluster
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Address
          type: string
          jsonPath: .spec.address
        - name: Pool
          type: string
          jsonPath: .spec.pool
        - name: Holders
          type: string
          jsonPath: .spec.holders[*].allHolders
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Since
          type: date
          jsonPath: .status.since
        - name: Rests For
          type: string
          jsonPath: .status.restingFor.name
          priority: 10
        - name: Until
          type: string
          jsonPath: .status.restsUntil
          priority: 10
      schema:
        openAPIV3Schema:
          description: Assigns one address to Services. Written by the controller.
          type: object
          properties:
            apiVersion:
              description: Group and version of the kind.
              type: string
            kind:
              description: The kind.
              type: string
            metadata:
              type: object
            spec:
              description: The address and the Services that have it.
              type: object
              properties:
                address:
                  description: The claimed address in its canonical form, such as 192.0.2.10 or 2001:db8::a.
                  type: string
                  maxLength: 45
                  x-kubernetes-validations:
                    - rule: isIP(self) && ip.isCanonical(self)
                      message: must be an IP address in its canonical form
                    - rule: self == oldSelf
                      message: the address of a claim cannot change
                pool:
                  description: The IPAddressPool of the address.
                  type: string
                sharing:
                  description: "What another Service needs to share the address. Absent: the address is not shared."
                  type: object
                  properties:
                    key:
                      description: The sharing key of every holder.
                      type: string
                    backend:
                      description: The selector of every holder with externalTrafficPolicy Local; empty for Cluster.
                      type: string
                  required:
                    - key
                    - backend
                holders:
                  description: The Services that have the address.
                  type: array
                  items:
                    type: object
                    properties:
                      namespace:
                        description: The Service’s namespace.
                        type: string
                        pattern: ^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$
                        maxLength: 63
                      name:
                        description: The Service’s name.
                        type: string
                        pattern: ^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$
                        maxLength: 63
                      allHolders:
                        description: "On the first holder: all holders, as `kubectl get addressclaims` shows them. A change of the list replaces
                          it."
                        type: string
                      uid:
                        description: Uid of the Service, which a recreated Service of the same name does not have.
                        type: string
                      ports:
                        description: Ports of the address that the Service uses. No other holder can use them.
                        type: array
                        items:
                          type: object
                          properties:
                            protocol:
                              description: TCP, UDP or SCTP.
                              type: string
                            port:
                              description: Port of the Service.
                              type: integer
                              format: int32
                              minimum: 1
                              maximum: 65535
                          required:
                            - protocol
                            - port
                      releasing:
                        description: "Set while the Service releases the address: its resourceVersion at the beginning. Its ports stay taken
                          until then."
                        type: string
                    required:
                      - namespace
                      - name
                      - uid
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - uid
              required:
                - address
                - pool
            status:
              description: State of the claim.
              type: object
              properties:
                phase:
                  description: Assigned, Resting (kept for its former Service), or Releasing.
                  type: string
                  enum:
                    - Assigned
                    - Resting
                    - Releasing
                since:
                  description: When the phase began. A claim that was restored without its status has none.
                  type: string
                  format: date-time
                restingFor:
                  description: "While it rests: the Service that gets it back when it is recreated."
                  type: object
                  properties:
                    namespace:
                      description: Its namespace.
                      type: string
                      pattern: ^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$
                      maxLength: 63
                    name:
                      description: Its name.
                      type: string
                      pattern: ^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$
                      maxLength: 63
                  required:
                    - namespace
                    - name
                restsUntil:
                  description: "While it rests: the time until which it does."
                  type: string
                  format: date-time
                restored:
                  description: "While it rests: it came from a backup, and its Service has not been created yet."
                  type: boolean
              required:
                - phase
          required:
            - spec
          x-kubernetes-validations:
            - rule: "self.metadata.name == (self.spec.address.contains(':') ? 'v6-' + (self.spec.address +
                '::').split('::')[0].split(':').filter(g, g != '').map(g, ('000' + g).substring(size(g) - 1)).join('') +
                '00000000000000000000000000000000'.substring(4 * size(self.spec.address.split(':').filter(g, g != '')))
                + (self.spec.address + '::').split('::')[1].split(':').filter(g, g != '').map(g, ('000' +
                g).substring(size(g) - 1)).join('') : 'v4-' + self.spec.address.replace('.', '-'))"
              message: "a claim is named after its address: v4-192-0-2-10, or v6- and the 32 hex digits"
---
# Generated from packages/kinds/src by `npm run generate`; edit there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: addressquotas.clarion.dev
spec:
  group: clarion.dev
  names:
    kind: AddressQuota
    listKind: AddressQuotaList
    plural: addressquotas
    singular: addressquota
  scope: Cluster
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Scope
          type: string
          jsonPath: .spec.scope
        - name: IPv4
          type: integer
          jsonPath: .spec.ipv4
        - name: IPv6
          type: integer
          jsonPath: .spec.ipv6
        - name: Fullest
          type: string
          jsonPath: .status.used[0].namespace
        - name: Used IPv4
          type: integer
          jsonPath: .status.used[0].ipv4
        - name: Used IPv6
          type: integer
          jsonPath: .status.used[0].ipv6
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          description: Limits how many addresses the Services of a namespace can have.
          type: object
          properties:
            apiVersion:
              description: Group and version of the kind.
              type: string
            kind:
              description: The kind.
              type: string
            metadata:
              type: object
            spec:
              description: The namespaces and their limit.
              type: object
              properties:
                scope:
                  description: "EachNamespace: the limit applies to each namespace. Together: it applies to all of them together."
                  type: string
                  enum:
                    - EachNamespace
                    - Together
                namespaces:
                  description: Names of namespaces.
                  type: array
                  minItems: 1
                  maxItems: 256
                  items:
                    type: string
                    pattern: ^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$
                    maxLength: 63
                  x-kubernetes-list-type: atomic
                namespaceSelectors:
                  description: Labels of namespaces. One selector must match; an empty one matches all.
                  type: array
                  minItems: 1
                  maxItems: 256
                  items:
                    description: Matches what fulfils all of its conditions; an empty one matches everything.
                    type: object
                    properties:
                      matchLabels:
                        description: Labels with the value each must have.
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        description: Conditions, all of which must hold.
                        type: array
                        items:
                          type: object
                          properties:
                            key:
                              description: A label.
                              type: string
                            operator:
                              description: In, NotIn, Exists or DoesNotExist.
                              type: string
                            values:
                              description: For In and NotIn; empty otherwise.
                              type: array
                              items:
                                type: string
                              x-kubernetes-list-type: atomic
                          required:
                            - key
                            - operator
                        x-kubernetes-list-type: atomic
                    x-kubernetes-map-type: atomic
                  x-kubernetes-list-type: atomic
                pools:
                  description: "IPAddressPools whose addresses count. Absent: all."
                  type: array
                  minItems: 1
                  maxItems: 256
                  items:
                    type: string
                    maxLength: 253
                  x-kubernetes-list-type: atomic
                ipv4:
                  description: "Limit of IPv4 addresses. Absent: no limit."
                  type: integer
                  format: int32
                  minimum: 0
                ipv6:
                  description: "Limit of IPv6 addresses. Absent: no limit."
                  type: integer
                  format: int32
                  minimum: 0
              required:
                - scope
              x-kubernetes-validations:
                - rule: has(self.namespaces) || has(self.namespaceSelectors)
                  message: needs namespaces or namespaceSelectors; [{}] selects all
                - rule: has(self.ipv4) || has(self.ipv6)
                  message: needs ipv4 or ipv6
            status:
              description: Counted by the controller.
              type: object
              properties:
                used:
                  description: Addresses in use, for at most a hundred namespaces, the fullest first.
                  type: array
                  items:
                    type: object
                    properties:
                      namespace:
                        description: "The namespace. Empty: all of them together."
                        type: string
                      ipv4:
                        description: IPv4 addresses in use.
                        type: integer
                        format: int32
                        minimum: 0
                      ipv6:
                        description: IPv6 addresses in use.
                        type: integer
                        format: int32
                        minimum: 0
                    required:
                      - namespace
                      - ipv4
                      - ipv6
                  x-kubernetes-list-type: atomic
                conditions:
                  description: "Ready: the quota is in force. Exceeded: more addresses are in use than it allows."
                  type: array
                  items:
                    type: object
                    properties:
                      type:
                        description: The statement that the condition is about.
                        type: string
                        pattern: ^([a-z0-9](?:[-a-z0-9]*[a-z0-9])?(?:\.[a-z0-9](?:[-a-z0-9]*[a-z0-9])?)*\/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                        maxLength: 316
                      status:
                        description: Whether it holds.
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      reason:
                        description: Why, in one word for programs.
                        type: string
                        pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                        minLength: 1
                        maxLength: 1024
                      message:
                        description: Why, for people; may be empty.
                        type: string
                        maxLength: 32768
                      lastTransitionTime:
                        description: Since when the status is as it is.
                        type: string
                        format: date-time
                      observedGeneration:
                        description: metadata.generation of what was judged.
                        type: integer
                        format: int64
                        minimum: 0
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
          required:
            - spec
---
# Generated from packages/kinds/src by `npm run generate`; edit there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: addressreservations.clarion.dev
spec:
  group: clarion.dev
  names:
    kind: AddressReservation
    listKind: AddressReservationList
    plural: addressreservations
    singular: addressreservation
  scope: Cluster
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Mode
          type: string
          jsonPath: .spec.mode
        - name: First Range
          type: string
          jsonPath: .status.addresses[0].address
        - name: Holder
          type: string
          jsonPath: .status.heldBy
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
        - name: Conflict
          type: string
          jsonPath: .status.conditions[?(@.type=="Conflict")].reason
          priority: 10
        - name: Addresses
          type: string
          jsonPath: .spec.addresses
          priority: 10
        - name: Chosen
          type: string
          jsonPath: .status.chosen
          priority: 10
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          description: Reserves addresses for certain Services, or excludes them.
          type: object
          properties:
            apiVersion:
              description: Group and version of the kind.
              type: string
            kind:
              description: The kind.
              type: string
            metadata:
              type: object
            spec:
              description: The addresses, and the Services that may have them.
              type: object
              properties:
                mode:
                  description: "Static: only the Services below can have the addresses. Exclude: no Service can."
                  type: string
                  enum:
                    - Static
                    - Exclude
                addresses:
                  description: Addresses, ranges and CIDRs of both families.
                  type: array
                  minItems: 1
                  maxItems: 256
                  items:
                    type: string
                    maxLength: 95
                    x-kubernetes-validations:
                      - rule: "self.contains('-') ? self.split('-').all(end, isIP(end.trim())) : isIP(self) || isCIDR(self)"
                        message: must be an address, a range (192.0.2.40-192.0.2.49) or a CIDR
                  x-kubernetes-list-type: atomic
                fromPool:
                  description: "Instead of addresses: how many to choose from a pool, once."
                  type: object
                  properties:
                    pool:
                      description: An IPAddressPool.
                      type: string
                      minLength: 1
                      maxLength: 253
                    ipv4:
                      description: How many IPv4 addresses.
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 16
                    ipv6:
                      description: How many IPv6 addresses.
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 16
                  required:
                    - pool
                  x-kubernetes-validations:
                    - rule: "(has(self.ipv4) ? self.ipv4 : 0) + (has(self.ipv6) ? self.ipv6 : 0) > 0"
                      message: must request at least one address
                    - rule: self == oldSelf
                      message: "the addresses are chosen once: create another reservation"
                allow:
                  description: Services that may request the addresses. One entry must match, with everything it says.
                  type: array
                  maxItems: 64
                  items:
                    type: object
                    properties:
                      namespaces:
                        description: Names of namespaces.
                        type: array
                        minItems: 1
                        maxItems: 64
                        items:
                          type: string
                          pattern: ^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$
                          maxLength: 63
                        x-kubernetes-list-type: atomic
                      namespaceSelector:
                        description: Labels of namespaces. An empty selector matches all.
                        type: object
                        properties:
                          matchLabels:
                            description: Labels with the value each must have.
                            type: object
                            additionalProperties:
                              type: string
                          matchExpressions:
                            description: Conditions, all of which must hold.
                            type: array
                            items:
                              type: object
                              properties:
                                key:
                                  description: A label.
                                  type: string
                                operator:
                                  description: In, NotIn, Exists or DoesNotExist.
                                  type: string
                                values:
                                  description: For In and NotIn; empty otherwise.
                                  type: array
                                  items:
                                    type: string
                                  x-kubernetes-list-type: atomic
                              required:
                                - key
                                - operator
                            x-kubernetes-list-type: atomic
                        x-kubernetes-map-type: atomic
                      serviceSelector:
                        description: Labels of Services. Needs namespaces or a namespaceSelector.
                        type: object
                        properties:
                          matchLabels:
                            description: Labels with the value each must have.
                            type: object
                            additionalProperties:
                              type: string
                          matchExpressions:
                            description: Conditions, all of which must hold.
                            type: array
                            items:
                              type: object
                              properties:
                                key:
                                  description: A label.
                                  type: string
                                operator:
                                  description: In, NotIn, Exists or DoesNotExist.
                                  type: string
                                values:
                                  description: For In and NotIn; empty otherwise.
                                  type: array
                                  items:
                                    type: string
                                  x-kubernetes-list-type: atomic
                              required:
                                - key
                                - operator
                            x-kubernetes-list-type: atomic
                        x-kubernetes-map-type: atomic
                    x-kubernetes-validations:
                      - rule: has(self.namespaces) || has(self.namespaceSelector)
                        message: "needs namespaces or a namespaceSelector: the labels of a Service alone must not give it an address"
                  x-kubernetes-list-type: atomic
                autoBind:
                  description: Services that get an address of the reservation without a request.
                  type: array
                  maxItems: 64
                  items:
                    type: object
                    properties:
                      namespace:
                        description: Its namespace.
                        type: string
                        pattern: ^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$
                        maxLength: 63
                      name:
                        description: Its name.
                        type: string
                        pattern: ^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$
                        maxLength: 63
                    required:
                      - namespace
                      - name
                  x-kubernetes-list-type: atomic
                autoBindNamespaces:
                  description: Namespaces whose Services get an address of the reservation without a request.
                  type: array
                  maxItems: 64
                  items:
                    type: string
                    pattern: ^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$
                    maxLength: 63
                  x-kubernetes-list-type: atomic
                expires:
                  description: After this time no Service gets the addresses. Services that have one keep it.
                  type: string
                  format: date-time
              required:
                - mode
              x-kubernetes-validations:
                - rule: has(self.addresses) != has(self.fromPool)
                  message: needs either addresses or fromPool
                - rule: self.mode == 'Static' || (!has(self.allow) && !has(self.autoBind) && !has(self.expires))
                  message: allow, autoBind and expires are for mode Static
                - rule: self.mode == 'Static' || !has(self.autoBindNamespaces)
                  message: autoBindNamespaces is for mode Static
            status:
              description: Written by the controller.
              type: object
              properties:
                chosen:
                  description: The addresses chosen by fromPool. They do not change.
                  type: array
                  items:
                    type: string
                  x-kubernetes-list-type: atomic
                heldBy:
                  description: Summary of the Services that have its addresses.
                  type: string
                addresses:
                  description: At most a hundred addresses. For a range or CIDR, only those in use are listed.
                  type: array
                  items:
                    type: object
                    properties:
                      address:
                        description: An address, or an entry of more than one as it is written.
                        type: string
                      state:
                        description: Free, Bound (a Service that may have it has it), HeldByOther, or OutsidePools (no pool contains it).
                        type: string
                        enum:
                          - Free
                          - Bound
                          - HeldByOther
                          - OutsidePools
                      holder:
                        description: The Service that has it, or the first of several.
                        type: object
                        properties:
                          namespace:
                            description: Its namespace.
                            type: string
                            pattern: ^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$
                            maxLength: 63
                          name:
                            description: Its name.
                            type: string
                            pattern: ^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$
                            maxLength: 63
                        required:
                          - namespace
                          - name
                    required:
                      - address
                      - state
                  x-kubernetes-list-type: atomic
                conditions:
                  description: "Ready: the reservation is in force. Conflict: an exclusion or an older reservation has some of its
                    addresses."
                  type: array
                  items:
                    type: object
                    properties:
                      type:
                        description: The statement that the condition is about.
                        type: string
                        pattern: ^([a-z0-9](?:[-a-z0-9]*[a-z0-9])?(?:\.[a-z0-9](?:[-a-z0-9]*[a-z0-9])?)*\/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                        maxLength: 316
                      status:
                        description: Whether it holds.
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      reason:
                        description: Why, in one word for programs.
                        type: string
                        pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                        minLength: 1
                        maxLength: 1024
                      message:
                        description: Why, for people; may be empty.
                        type: string
                        maxLength: 32768
                      lastTransitionTime:
                        description: Since when the status is as it is.
                        type: string
                        format: date-time
                      observedGeneration:
                        description: metadata.generation of what was judged.
                        type: integer
                        format: int64
                        minimum: 0
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
          required:
            - spec
---
# Generated from packages/kinds/src by `npm run generate`; edit there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bfdprofiles.metallb.io
spec:
  group: metallb.io
  names:
    kind: BFDProfile
    listKind: BFDProfileList
    plural: bfdprofiles
    singular: bfdprofile
  scope: Namespaced
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Passive Mode
          type: boolean
          jsonPath: .spec.passiveMode
        - name: Transmit Interval
          type: integer
          jsonPath: .spec.transmitInterval
        - name: Receive Interval
          type: integer
          jsonPath: .spec.receiveInterval
        - name: Multiplier
          type: integer
          jsonPath: .spec.detectMultiplier
      schema:
        openAPIV3Schema:
          description: How BFD watches over BGP sessions that name this profile.
          type: object
          properties:
            apiVersion:
              description: Group and version of the kind.
              type: string
            kind:
              description: The kind.
              type: string
            metadata:
              type: object
            spec:
              description: Timers and modes.
              type: object
              properties:
                receiveInterval:
                  description: Shortest time between control packets that can be received, in milliseconds. The default is 300.
                  type: integer
                  format: int32
                  minimum: 10
                  maximum: 60000
                transmitInterval:
                  description: Shortest time between control packets to send, in milliseconds. The default is 300.
                  type: integer
                  format: int32
                  minimum: 10
                  maximum: 60000
                detectMultiplier:
                  description: "Missed packets after which the session is down. Absent: 3."
                  type: integer
                  format: int32
                  minimum: 2
                  maximum: 255
                echoInterval:
                  description: The shortest interval at which the router may send echo packets, in milliseconds. The default is 50 if
                    echoMode is set.
                  type: integer
                  format: int32
                  minimum: 10
                  maximum: 60000
                echoMode:
                  description: Lets the router send echo packets; speakers send none. IPv4 and one hop only.
                  type: boolean
                passiveMode:
                  description: Waits for the peer to begin.
                  type: boolean
                minimumTtl:
                  description: Lowest TTL of a packet that is taken, in a session over several hops.
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 254
            status:
              description: Not in use.
              type: object
---
# Generated from packages/kinds/src by `npm run generate`; edit there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bgpadvertisements.metallb.io
spec:
  group: metallb.io
  names:
    kind: BGPAdvertisement
    listKind: BGPAdvertisementList
    plural: bgpadvertisements
    singular: bgpadvertisement
  scope: Namespaced
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: IPAddressPools
          type: string
          jsonPath: .spec.ipAddressPools
        - name: IPAddressPool Selectors
          type: string
          jsonPath: .spec.ipAddressPoolSelectors
        - name: Peers
          type: string
          jsonPath: .spec.peers
        - name: Node Selectors
          type: string
          jsonPath: .spec.nodeSelectors
          priority: 10
      schema:
        openAPIV3Schema:
          description: Announces addresses of pools to BGP peers.
          type: object
          properties:
            apiVersion:
              description: Group and version of the kind.
              type: string
            kind:
              description: The kind.
              type: string
            metadata:
              type: object
            spec:
              description: The announced addresses, their attributes, and the peers that receive them.
              type: object
              properties:
                aggregationLength:
                  description: Prefix length of the IPv4 routes that are announced, in bits.
                  type: integer
                  format: int32
                  minimum: 1
                  default: 32
                aggregationLengthV6:
                  description: Prefix length of the IPv6 routes that are announced, in bits.
                  type: integer
                  format: int32
                  default: 128
                asPathPrepend:
                  description: How often the own AS number is repeated for external peers.
                  type: integer
                  minimum: 1
                  maximum: 10
                localPref:
                  description: LOCAL_PREF of the routes for peers of the own AS; higher is preferred.
                  type: integer
                  format: int32
                communities:
                  description: "Communities of the routes: 65000:1, large:65000:1:2, or the name of one in a Community."
                  type: array
                  items:
                    type: string
                ipAddressPools:
                  description: "Names of the pools it is for. No names and no selectors: every pool."
                  type: array
                  items:
                    type: string
                ipAddressPoolSelectors:
                  description: Labels of further pools it is for; any selector may match.
                  type: array
                  items:
                    description: Matches what fulfils all of its conditions; an empty one matches everything.
                    type: object
                    properties:
                      matchLabels:
                        description: Labels with the value each must have.
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        description: Conditions, all of which must hold.
                        type: array
                        items:
                          type: object
                          properties:
                            key:
                              description: A label.
                              type: string
                            operator:
                              description: In, NotIn, Exists or DoesNotExist.
                              type: string
                            values:
                              description: For In and NotIn; empty otherwise.
                              type: array
                              items:
                                type: string
                              x-kubernetes-list-type: atomic
                          required:
                            - key
                            - operator
                        x-kubernetes-list-type: atomic
                    x-kubernetes-map-type: atomic
                nodeSelectors:
                  description: "Labels of the nodes that announce; any selector may match. Empty: every node."
                  type: array
                  items:
                    description: Matches what fulfils all of its conditions; an empty one matches everything.
                    type: object
                    properties:
                      matchLabels:
                        description: Labels with the value each must have.
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        description: Conditions, all of which must hold.
                        type: array
                        items:
                          type: object
                          properties:
                            key:
                              description: A label.
                              type: string
                            operator:
                              description: In, NotIn, Exists or DoesNotExist.
                              type: string
                            values:
                              description: For In and NotIn; empty otherwise.
                              type: array
                              items:
                                type: string
                              x-kubernetes-list-type: atomic
                          required:
                            - key
                            - operator
                        x-kubernetes-list-type: atomic
                    x-kubernetes-map-type: atomic
                peers:
                  description: "Names of the BGPPeers that hear of it. Empty: every peer."
                  type: array
                  items:
                    type: string
                serviceSelectors:
                  description: "Labels of the Services it is for; any selector may match. Empty: every Service."
                  type: array
                  items:
                    description: Matches what fulfils all of its conditions; an empty one matches everything.
                    type: object
                    properties:
                      matchLabels:
                        description: Labels with the value each must have.
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        description: Conditions, all of which must hold.
                        type: array
                        items:
                          type: object
                          properties:
                            key:
                              description: A label.
                              type: string
                            operator:
                              description: In, NotIn, Exists or DoesNotExist.
                              type: string
                            values:
                              description: For In and NotIn; empty otherwise.
                              type: array
                              items:
                                type: string
                              x-kubernetes-list-type: atomic
                          required:
                            - key
                            - operator
                        x-kubernetes-list-type: atomic
                    x-kubernetes-map-type: atomic
              x-kubernetes-validations:
                - rule: "!has(self.serviceSelectors) || size(self.serviceSelectors) == 0 || (!has(self.aggregationLength) ||
                    self.aggregationLength == 32) && (!has(self.aggregationLengthV6) || self.aggregationLengthV6 ==
                    128)"
                  message: "serviceSelectors and aggregationLength are mutually exclusive: with serviceSelectors leave both lengths out"
            status:
              description: Not in use.
              type: object
---
# Generated from packages/kinds/src by `npm run generate`; edit there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bgppeers.metallb.io
spec:
  group: metallb.io
  names:
    kind: BGPPeer
    listKind: BGPPeerList
    plural: bgppeers
    singular: bgppeer
  scope: Namespaced
  versions:
    - name: v1beta1
      served: true
      storage: false
      deprecated: true
      deprecationWarning: v1beta1 is deprecated, please use v1beta2
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Address
          type: string
          jsonPath: .spec.peerAddress
        - name: ASN
          type: string
          jsonPath: .spec.peerASN
        - name: BFD Profile
          type: string
          jsonPath: .spec.bfdProfile
        - name: Multi Hops
          type: string
          jsonPath: .spec.ebgpMultiHop
      schema:
        openAPIV3Schema:
          description: "A router that nodes open a BGP session with. Deprecated: use v1beta2."
          type: object
          properties:
            apiVersion:
              description: Group and version of the kind.
              type: string
            kind:
              description: The kind.
              type: string
            metadata:
              type: object
            spec:
              description: The session.
              type: object
              properties:
                myASN:
                  description: AS number of this end.
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 4294967295
                peerASN:
                  description: AS number of the peer.
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 4294967295
                peerAddress:
                  description: Address of the peer.
                  type: string
                sourceAddress:
                  description: Address of this end, to connect from.
                  type: string
                peerPort:
                  description: "TCP port of the peer; 0 or none: 179."
                  type: integer
                  minimum: 0
                  maximum: 16384
                holdTime:
                  description: Silence after which the peer counts as gone, such as 90s; 0s or at least 3s.
                  type: string
                keepaliveTime:
                  description: Time between keepalives, such as 30s.
                  type: string
                routerID:
                  description: BGP identifier of this end, written as an IPv4 address.
                  type: string
                nodeSelectors:
                  description: "Labels of the nodes that peer; any selector may match. Empty: every node."
                  type: array
                  items:
                    type: object
                    properties:
                      matchLabels:
                        description: Labels with the value each must have.
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        description: Conditions, all of which must hold.
                        type: array
                        items:
                          type: object
                          properties:
                            key:
                              description: A label.
                              type: string
                            operator:
                              description: In, NotIn, Exists or DoesNotExist.
                              type: string
                            values:
                              description: Values for the operator.
                              type: array
                              minItems: 1
                              items:
                                type: string
                          required:
                            - key
                            - operator
                            - values
                password:
                  description: Password of TCP MD5 signatures.
                  type: string
                bfdProfile:
                  description: "Name of the BFDProfile of the session; absent: no BFD."
                  type: string
                ebgpMultiHop:
                  description: Whether routers may lie between this end and a peer of another AS.
                  type: boolean
              required:
                - myASN
                - peerASN
                - peerAddress
            status:
              description: Not in use.
              type: object
    - name: v1beta2
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Address
          type: string
          jsonPath: .spec.peerAddress
        - name: ASN
          type: string
          jsonPath: .spec.peerASN
        - name: BFD Profile
          type: string
          jsonPath: .spec.bfdProfile
        - name: Multi Hops
          type: string
          jsonPath: .spec.ebgpMultiHop
      schema:
        openAPIV3Schema:
          description: A router that nodes open a BGP session with.
          type: object
          properties:
            apiVersion:
              description: Group and version of the kind.
              type: string
            kind:
              description: The kind.
              type: string
            metadata:
              type: object
            spec:
              description: The session.
              type: object
              properties:
                myASN:
                  description: AS number of this end.
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 4294967295
                peerASN:
                  description: AS number of the peer. Either this or dynamicASN.
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 4294967295
                localASN:
                  description: AS number shown to this peer instead of myASN.
                  type: integer
                  format: int64
                  minimum: 1
                  maximum: 4294967295
                dynamicASN:
                  description: Takes any peer of the own AS (internal) or of another one (external). Either this or peerASN.
                  type: string
                  enum:
                    - internal
                    - external
                peerAddress:
                  description: Address of the peer. Either this or interface.
                  type: string
                interface:
                  description: Interface at whose other end the peer is (BGP unnumbered). Either this or peerAddress.
                  type: string
                sourceAddress:
                  description: Address of this end, to connect from.
                  type: string
                peerPort:
                  description: TCP port of the peer.
                  type: integer
                  minimum: 1
                  maximum: 16384
                  default: 179
                holdTime:
                  description: "Silence after which the peer counts as gone; 0s or at least 3s. Absent: three times keepaliveTime, or else
                    30s."
                  type: string
                keepaliveTime:
                  description: "Time between keepalives, such as 30s. Absent: a third of the hold time."
                  type: string
                connectTime:
                  description: "Longest time between attempts to connect, from 1s to 65535s in whole seconds. Absent: 10s."
                  type: string
                  x-kubernetes-validations:
                    - rule: duration(self).getSeconds() >= 1 && duration(self).getSeconds() <= 65535
                      message: "connectTime: from 1s to 65535s"
                    - rule: duration(self).getMilliseconds() % 1000 == 0
                      message: "connectTime: whole seconds"
                routerID:
                  description: BGP identifier of this end, written as an IPv4 address.
                  type: string
                nodeSelectors:
                  description: "Labels of the nodes that peer; any selector may match. Empty: every node."
                  type: array
                  items:
                    description: Matches what fulfils all of its conditions; an empty one matches everything.
                    type: object
                    properties:
                      matchLabels:
                        description: Labels with the value each must have.
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        description: Conditions, all of which must hold.
                        type: array
                        items:
                          type: object
                          properties:
                            key:
                              description: A label.
                              type: string
                            operator:
                              description: In, NotIn, Exists or DoesNotExist.
                              type: string
                            values:
                              description: For In and NotIn; empty otherwise.
                              type: array
                              items:
                                type: string
                              x-kubernetes-list-type: atomic
                          required:
                            - key
                            - operator
                        x-kubernetes-list-type: atomic
                    x-kubernetes-map-type: atomic
                password:
                  description: Password of TCP MD5 signatures. Either this or passwordSecret.
                  type: string
                passwordSecret:
                  description: Secret of type kubernetes.io/basic-auth whose key `password` holds the password.
                  type: object
                  properties:
                    name:
                      description: Its name.
                      type: string
                    namespace:
                      description: Its namespace, which must be that of this object.
                      type: string
                  x-kubernetes-map-type: atomic
                bfdProfile:
                  description: "Name of the BFDProfile of the session; absent: no BFD."
                  type: string
                enableGracefulRestart:
                  description: Lets the peer keep routes while this end restarts. It cannot be changed once set.
                  type: boolean
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: enableGracefulRestart cannot be changed
                ebgpMultiHop:
                  description: Whether routers may lie between this end and a peer of another AS.
                  type: boolean
                vrf:
                  description: Name of the VRF whose interface the session uses.
                  type: string
                disableMP:
                  description: Deprecated and without effect.
                  type: boolean
                  default: false
                dualStackAddressFamily:
                  description: Exchanges routes of both families in one session, whichever its own is.
                  type: boolean
                  default: false
              required:
                - myASN
            status:
              description: Not in use.
              type: object
  conversion:
    strategy: Webhook
    webhook:
      clientConfig:
        service:
          namespace: metallb-system
          name: metallb-webhook-service
          path: /convert
      conversionReviewVersions:
        - v1
        - v1beta1
---
# Generated from packages/kinds/src by `npm run generate`; edit there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: communities.metallb.io
spec:
  group: metallb.io
  names:
    kind: Community
    listKind: CommunityList
    plural: communities
    singular: community
  scope: Namespaced
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: Gives BGP communities names for BGPAdvertisements to use.
          type: object
          properties:
            apiVersion:
              description: Group and version of the kind.
              type: string
            kind:
              description: The kind.
              type: string
            metadata:
              type: object
            spec:
              description: Names for communities.
              type: object
              properties:
                communities:
                  description: Communities by name.
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        description: The name advertisements use.
                        type: string
                      value:
                        description: 65000:1 or large:65000:1:2.
                        type: string
            status:
              description: Not in use.
              type: object
---
# Generated from packages/kinds/src by `npm run generate`; edit there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: configurationstates.metallb.io
spec:
  group: metallb.io
  names:
    kind: ConfigurationState
    listKind: ConfigurationStateList
    plural: configurationstates
    singular: configurationstate
  scope: Namespaced
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Result
          type: string
          jsonPath: .status.result
        - name: ErrorSummary
          type: string
          jsonPath: .status.errorSummary
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          description: Whether the configuration is valid, for the controller or the speaker of a node.
          type: object
          properties:
            apiVersion:
              description: Group and version of the kind.
              type: string
            kind:
              description: The kind.
              type: string
            metadata:
              type: object
            status:
              description: Written by the program of this name.
              type: object
              properties:
                result:
                  description: Whether the configuration is in use as written.
                  type: string
                  enum:
                    - Valid
                    - Invalid
                    - Unknown
                errorSummary:
                  description: The faults, one on each line. Empty if there are none.
                  type: string
                conditions:
                  description: Conditions of the parts of the configuration.
                  type: array
                  items:
                    type: object
                    properties:
                      type:
                        description: The statement that the condition is about.
                        type: string
                        pattern: ^([a-z0-9](?:[-a-z0-9]*[a-z0-9])?(?:\.[a-z0-9](?:[-a-z0-9]*[a-z0-9])?)*\/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                        maxLength: 316
                      status:
                        description: Whether it holds.
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      reason:
                        description: Why, in one word for programs.
                        type: string
                        pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                        minLength: 1
                        maxLength: 1024
                      message:
                        description: Why, for people; may be empty.
                        type: string
                        maxLength: 32768
                      lastTransitionTime:
                        description: Since when the status is as it is.
                        type: string
                        format: date-time
                      observedGeneration:
                        description: metadata.generation of what was judged.
                        type: integer
                        format: int64
                        minimum: 0
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
---
# Generated from packages/kinds/src by `npm run generate`; edit there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ipaddresspools.metallb.io
spec:
  group: metallb.io
  names:
    kind: IPAddressPool
    listKind: IPAddressPoolList
    plural: ipaddresspools
    singular: ipaddresspool
  scope: Namespaced
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Auto Assign
          type: boolean
          jsonPath: .spec.autoAssign
        - name: Avoid Buggy IPs
          type: boolean
          jsonPath: .spec.avoidBuggyIPs
        - name: Addresses
          type: string
          jsonPath: .spec.addresses
      schema:
        openAPIV3Schema:
          description: A pool of addresses for Services of type LoadBalancer.
          type: object
          properties:
            apiVersion:
              description: Group and version of the kind.
              type: string
            kind:
              description: The kind.
              type: string
            metadata:
              type: object
            spec:
              description: Addresses for Services.
              type: object
              properties:
                addresses:
                  description: CIDRs (192.0.2.0/24) and ranges (192.0.2.10-192.0.2.20), of both families.
                  type: array
                  items:
                    type: string
                autoAssign:
                  description: Whether Services get an address of the pool without a request.
                  type: boolean
                  default: true
                avoidBuggyIPs:
                  description: Leaves out IPv4 addresses that end in .0 or .255.
                  type: boolean
                  default: false
                serviceAllocation:
                  description: "Restricts the pool to namespaces and Services. Absent: any Service may use it."
                  type: object
                  properties:
                    priority:
                      description: Pools with a lower number are tried first; 0 or none comes last.
                      type: integer
                    namespaces:
                      description: Names of namespaces whose Services may use the pool.
                      type: array
                      items:
                        type: string
                    namespaceSelectors:
                      description: Labels of such namespaces; any selector may match.
                      type: array
                      items:
                        description: Matches what fulfils all of its conditions; an empty one matches everything.
                        type: object
                        properties:
                          matchLabels:
                            description: Labels with the value each must have.
                            type: object
                            additionalProperties:
                              type: string
                          matchExpressions:
                            description: Conditions, all of which must hold.
                            type: array
                            items:
                              type: object
                              properties:
                                key:
                                  description: A label.
                                  type: string
                                operator:
                                  description: In, NotIn, Exists or DoesNotExist.
                                  type: string
                                values:
                                  description: For In and NotIn; empty otherwise.
                                  type: array
                                  items:
                                    type: string
                                  x-kubernetes-list-type: atomic
                              required:
                                - key
                                - operator
                            x-kubernetes-list-type: atomic
                        x-kubernetes-map-type: atomic
                    serviceSelectors:
                      description: Labels of Services that may use the pool; any selector may match.
                      type: array
                      items:
                        description: Matches what fulfils all of its conditions; an empty one matches everything.
                        type: object
                        properties:
                          matchLabels:
                            description: Labels with the value each must have.
                            type: object
                            additionalProperties:
                              type: string
                          matchExpressions:
                            description: Conditions, all of which must hold.
                            type: array
                            items:
                              type: object
                              properties:
                                key:
                                  description: A label.
                                  type: string
                                operator:
                                  description: In, NotIn, Exists or DoesNotExist.
                                  type: string
                                values:
                                  description: For In and NotIn; empty otherwise.
                                  type: array
                                  items:
                                    type: string
                                  x-kubernetes-list-type: atomic
                              required:
                                - key
                                - operator
                            x-kubernetes-list-type: atomic
                        x-kubernetes-map-type: atomic
              required:
                - addresses
            status:
              description: Counted by the controller.
              type: object
              properties:
                assignedIPv4:
                  description: IPv4 addresses held by Services.
                  type: integer
                  format: int64
                assignedIPv6:
                  description: IPv6 addresses held by Services.
                  type: integer
                  format: int64
                availableIPv4:
                  description: IPv4 addresses that are free.
                  type: integer
                  format: int64
                availableIPv6:
                  description: IPv6 addresses that are free; 9223372036854775807 also stands for more.
                  type: integer
                  format: int64
              required:
                - assignedIPv4
                - assignedIPv6
                - availableIPv4
                - availableIPv6
          required:
            - spec
---
# Generated from packages/kinds/src by `npm run generate`; edit there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: l2advertisements.metallb.io
spec:
  group: metallb.io
  names:
    kind: L2Advertisement
    listKind: L2AdvertisementList
    plural: l2advertisements
    singular: l2advertisement
  scope: Namespaced
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: IPAddressPools
          type: string
          jsonPath: .spec.ipAddressPools
        - name: IPAddressPool Selectors
          type: string
          jsonPath: .spec.ipAddressPoolSelectors
        - name: Interfaces
          type: string
          jsonPath: .spec.interfaces
        - name: Node Selectors
          type: string
          jsonPath: .spec.nodeSelectors
          priority: 10
      schema:
        openAPIV3Schema:
          description: Announces addresses of pools on the local network, by answering ARP and NDP.
          type: object
          properties:
            apiVersion:
              description: Group and version of the kind.
              type: string
            kind:
              description: The kind.
              type: string
            metadata:
              type: object
            spec:
              description: The announced addresses, and the nodes and interfaces that announce them.
              type: object
              properties:
                ipAddressPools:
                  description: "Names of the pools it is for. No names and no selectors: every pool."
                  type: array
                  items:
                    type: string
                ipAddressPoolSelectors:
                  description: Labels of further pools it is for; any selector may match.
                  type: array
                  items:
                    description: Matches what fulfils all of its conditions; an empty one matches everything.
                    type: object
                    properties:
                      matchLabels:
                        description: Labels with the value each must have.
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        description: Conditions, all of which must hold.
                        type: array
                        items:
                          type: object
                          properties:
                            key:
                              description: A label.
                              type: string
                            operator:
                              description: In, NotIn, Exists or DoesNotExist.
                              type: string
                            values:
                              description: For In and NotIn; empty otherwise.
                              type: array
                              items:
                                type: string
                              x-kubernetes-list-type: atomic
                          required:
                            - key
                            - operator
                        x-kubernetes-list-type: atomic
                    x-kubernetes-map-type: atomic
                nodeSelectors:
                  description: "Labels of the nodes that may answer; any selector may match. Empty: every node."
                  type: array
                  items:
                    description: Matches what fulfils all of its conditions; an empty one matches everything.
                    type: object
                    properties:
                      matchLabels:
                        description: Labels with the value each must have.
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        description: Conditions, all of which must hold.
                        type: array
                        items:
                          type: object
                          properties:
                            key:
                              description: A label.
                              type: string
                            operator:
                              description: In, NotIn, Exists or DoesNotExist.
                              type: string
                            values:
                              description: For In and NotIn; empty otherwise.
                              type: array
                              items:
                                type: string
                              x-kubernetes-list-type: atomic
                          required:
                            - key
                            - operator
                        x-kubernetes-list-type: atomic
                    x-kubernetes-map-type: atomic
                preferredNodeSelectors:
                  description: Nodes to prefer among those that may answer; the highest sum of weights wins. MetalLB has it since 0.16.2.
                  type: array
                  items:
                    type: object
                    properties:
                      weight:
                        description: Added to the score of each node that matches.
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 100
                      preference:
                        description: Labels of the nodes to prefer.
                        type: object
                        properties:
                          matchLabels:
                            description: Labels with the value each must have.
                            type: object
                            additionalProperties:
                              type: string
                          matchExpressions:
                            description: Conditions, all of which must hold.
                            type: array
                            items:
                              type: object
                              properties:
                                key:
                                  description: A label.
                                  type: string
                                operator:
                                  description: In, NotIn, Exists or DoesNotExist.
                                  type: string
                                values:
                                  description: For In and NotIn; empty otherwise.
                                  type: array
                                  items:
                                    type: string
                                  x-kubernetes-list-type: atomic
                              required:
                                - key
                                - operator
                            x-kubernetes-list-type: atomic
                        x-kubernetes-map-type: atomic
                    required:
                      - weight
                      - preference
                interfaces:
                  description: "Names of the interfaces that answer, on every node. Empty: every interface."
                  type: array
                  items:
                    type: string
                serviceSelectors:
                  description: "Labels of the Services it is for; any selector may match. Empty: every Service."
                  type: array
                  items:
                    description: Matches what fulfils all of its conditions; an empty one matches everything.
                    type: object
                    properties:
                      matchLabels:
                        description: Labels with the value each must have.
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        description: Conditions, all of which must hold.
                        type: array
                        items:
                          type: object
                          properties:
                            key:
                              description: A label.
                              type: string
                            operator:
                              description: In, NotIn, Exists or DoesNotExist.
                              type: string
                            values:
                              description: For In and NotIn; empty otherwise.
                              type: array
                              items:
                                type: string
                              x-kubernetes-list-type: atomic
                          required:
                            - key
                            - operator
                        x-kubernetes-list-type: atomic
                    x-kubernetes-map-type: atomic
            status:
              description: Not in use.
              type: object
---
# Generated from packages/kinds/src by `npm run generate`; edit there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: servicebgpstatuses.metallb.io
spec:
  group: metallb.io
  names:
    kind: ServiceBGPStatus
    listKind: ServiceBGPStatusList
    plural: servicebgpstatuses
    singular: servicebgpstatus
  scope: Namespaced
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Node
          type: string
          jsonPath: .status.node
        - name: Service Name
          type: string
          jsonPath: .status.serviceName
        - name: Service Namespace
          type: string
          jsonPath: .status.serviceNamespace
      schema:
        openAPIV3Schema:
          description: Which BGP peers a node announces the addresses of a Service to.
          type: object
          properties:
            apiVersion:
              description: Group and version of the kind.
              type: string
            kind:
              description: The kind.
              type: string
            metadata:
              type: object
            spec:
              description: Not in use.
              type: object
            status:
              description: Written by the speaker of the node.
              type: object
              properties:
                node:
                  description: The node that announces.
                  type: string
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: Value is immutable
                serviceName:
                  description: The Service’s name.
                  type: string
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: Value is immutable
                serviceNamespace:
                  description: The Service’s namespace.
                  type: string
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: Value is immutable
                peers:
                  description: The BGPPeers it is announced to, in the order of their names.
                  type: array
                  items:
                    type: string
---
# Generated from packages/kinds/src by `npm run generate`; edit there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: servicel2statuses.metallb.io
spec:
  group: metallb.io
  names:
    kind: ServiceL2Status
    listKind: ServiceL2StatusList
    plural: servicel2statuses
    singular: servicel2status
  scope: Namespaced
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Allocated Node
          type: string
          jsonPath: .status.node
        - name: Service Name
          type: string
          jsonPath: .status.serviceName
        - name: Service Namespace
          type: string
          jsonPath: .status.serviceNamespace
      schema:
        openAPIV3Schema:
          description: Which node answers for the addresses of a Service on the local network.
          type: object
          properties:
            apiVersion:
              description: Group and version of the kind.
              type: string
            kind:
              description: The kind.
              type: string
            metadata:
              type: object
            spec:
              description: Not in use.
              type: object
            status:
              description: Written by the speaker of the node.
              type: object
              properties:
                node:
                  description: The node that announces.
                  type: string
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: Value is immutable
                serviceName:
                  description: The Service’s name.
                  type: string
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: Value is immutable
                serviceNamespace:
                  description: The Service’s namespace.
                  type: string
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: Value is immutable
                interfaces:
                  description: The interfaces that answer for it.
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        description: Its name.
                        type: string
---
# The controller's permissions: only the verbs that it uses. Names are MetalLB's, so that applying this in its place leaves no wider role behind.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: controller
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: metallb-system:controller
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  - apiGroups: ['']
    resources: [services]
    verbs: [get, list, watch]
  - apiGroups: ['']
    resources: [services/status]
    verbs: [patch]
  # Pools are pinned to namespaces by their labels, and an operator confirms a mass release by an annotation on our own.
  - apiGroups: ['']
    resources: [namespaces]
    verbs: [list, watch]
  # Which node selectors of BGP objects meet on a node, and which addresses of pools the cluster itself uses.
  - apiGroups: ['']
    resources: [nodes]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [servicecidrs]
    verbs: [list, watch]
  # With BGP, the condition Announced depends on where the endpoints are.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: ['']
    resources: [events]
    verbs: [create, patch]
  # Whom API servers trust when they call the webhooks is written into these two, and nothing else.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [metallb-webhook-configuration]
    verbs: [list, watch, patch]
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames: [bgppeers.metallb.io]
    verbs: [list, watch, patch]
  - apiGroups: [clarion.dev]
    resources: [addressclaims]
    verbs: [get, list, watch, create, patch, delete]
  # This subresource does not exist. The admission policies recognize the holders of this role by it.
  - apiGroups: [clarion.dev]
    resources: [addressclaims/controller]
    verbs: [get]
  - apiGroups: [clarion.dev]
    resources: [addressreservations, addressquotas]
    verbs: [get, list, watch]
  # An annotation keeps the chosen addresses in backups.
  - apiGroups: [clarion.dev]
    resources: [addressreservations]
    verbs: [patch]
  - apiGroups: [clarion.dev]
    resources: [addressreservations/status, addressquotas/status]
    verbs: [patch]
  # Permission to read its metrics.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: metallb-system:controller
  labels: {app: metallb, app.kubernetes.io/name: clarion}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: metallb-system:controller
subjects:
  - kind: ServiceAccount
    name: controller
    namespace: metallb-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: controller
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  - apiGroups: [metallb.io]
    resources:
      - ipaddresspools
      - l2advertisements
      - bgpadvertisements
      - bgppeers
      - bfdprofiles
      - communities
      - servicel2statuses
    verbs: [list, watch]
  - apiGroups: [metallb.io]
    resources: [ipaddresspools/status]
    verbs: [patch]
  - apiGroups: [metallb.io]
    resources: [configurationstates]
    verbs: [list, watch, create]
  - apiGroups: [metallb.io]
    resources: [configurationstates]
    resourceNames: [controller]
    verbs: [get, patch]
  - apiGroups: [metallb.io]
    resources: [configurationstates/status]
    resourceNames: [controller]
    verbs: [patch]
  # The name of the Lease follows --lb-class.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, patch]
  # The gossip Secret is made, never read.
  - apiGroups: ['']
    resources: [secrets]
    verbs: [create]
  - apiGroups: ['']
    resources: [secrets]
    resourceNames: [metallb-webhook-cert]
    verbs: [list, watch, patch]
  # Owners of what it makes: the Deployment of the Secret, its own pod of its ConfigurationState.
  - apiGroups: [apps]
    resources: [deployments]
    resourceNames: [controller]
    verbs: [get]
  # The reports of a speaker count only while its pod runs. Early marking probes the addresses of these pods.
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, watch]
  # The configuration in force, for programs that start while its kinds are gone.
  - apiGroups: ['']
    resources: [configmaps]
    verbs: [create]
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [clarion-kept-configuration]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: controller
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: controller
subjects:
  - kind: ServiceAccount
    name: controller
    namespace: metallb-system
---
# A role cannot name fields. These policies take from the controller the most harmful changes that its roles permit: see docs/security.md.
# They see an object after all mutating webhooks, so they must not judge labels, annotations or finalizers.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: clarion-controller
  labels: {app: metallb, app.kubernetes.io/name: clarion}
spec:
  failurePolicy: Fail
  # The defaults are written out, or `kubectl apply` would report a change each time.
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - {apiGroups: [''], apiVersions: [v1], operations: [UPDATE], resources: [services/status], scope: '*'}
      - {apiGroups: [clarion.dev], apiVersions: ['*'], operations: [UPDATE], resources: [addressreservations], scope: '*'}
      - {apiGroups: [admissionregistration.k8s.io], apiVersions: [v1], operations: [UPDATE], resources: [validatingwebhookconfigurations], scope: '*'}
      - {apiGroups: [apiextensions.k8s.io], apiVersions: [v1], operations: [UPDATE], resources: [customresourcedefinitions], scope: '*'}
  matchConditions:
    # The policy finds the account by a subresource in its role. So it follows an overlay that renames the account, and it ends when the
    # role of an earlier release or of MetalLB comes back. Wildcards grant that subresource too, and an installer needs it to create the role.
    - name: controller
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        authorizer.group('clarion.dev').resource('addressclaims').subresource('controller').check('get').allowed() &&
        !authorizer.group('clarion.dev').resource('addressclaims').subresource('any').check('get').allowed()
    - name: no-installer
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        !authorizer.group('rbac.authorization.k8s.io').resource('clusterroles').check('create').allowed()
  variables:
    - {name: resource, expression: request.resource.resource}
    - {name: now, expression: dyn(object)}
    - {name: old, expression: dyn(oldObject)}
  validations:
    # The garbage collector deletes an object whose owner does not exist.
    - message: Clarion may not change the owners of an object
      expression: variables.now.metadata.?ownerReferences == variables.old.metadata.?ownerReferences
    - message: Clarion may not change the spec of a reservation
      expression: variables.resource != 'addressreservations' || variables.now.spec == variables.old.spec
    - message: Clarion may change only the caBundles of its webhooks
      expression: |-
        variables.resource != 'validatingwebhookconfigurations' || (
          size(variables.now.?webhooks.orValue([])) == size(variables.old.?webhooks.orValue([])) &&
          variables.now.?webhooks.orValue([]).all(hook, variables.old.webhooks.exists(old,
            hook.name == old.name && size(hook) == size(old) &&
            hook.all(key, key == 'clientConfig' || (key in old && hook[key] == old[key])) &&
            hook.clientConfig.?service == old.clientConfig.?service && hook.clientConfig.?url == old.clientConfig.?url)))
    - message: Clarion may change only the caBundle of a CRD
      expression: |-
        variables.resource != 'customresourcedefinitions' || (
          size(variables.now.spec) == size(variables.old.spec) &&
          variables.now.spec.all(key, key == 'conversion' || (key in variables.old.spec && variables.now.spec[key] == variables.old.spec[key])) &&
          variables.now.spec.conversion.?webhook.?conversionReviewVersions == variables.old.spec.conversion.?webhook.?conversionReviewVersions &&
          variables.now.spec.conversion.?webhook.?clientConfig.?service == variables.old.spec.conversion.?webhook.?clientConfig.?service &&
          variables.now.spec.conversion.?webhook.?clientConfig.?url == variables.old.spec.conversion.?webhook.?clientConfig.?url)
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: clarion-controller
  labels: {app: metallb, app.kubernetes.io/name: clarion}
spec:
  policyName: clarion-controller
  validationActions: [Deny]
---
# Secrets have their own policy, so that those of other namespaces never reach one.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: clarion-secrets
  labels: {app: metallb, app.kubernetes.io/name: clarion}
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: metallb-system}
    objectSelector: {}
    resourceRules:
      - {apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [secrets], scope: '*'}
  matchConditions:
    - name: controller
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        authorizer.group('clarion.dev').resource('addressclaims').subresource('controller').check('get').allowed() &&
        !authorizer.group('clarion.dev').resource('addressclaims').subresource('any').check('get').allowed()
    - name: no-installer
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        !authorizer.group('rbac.authorization.k8s.io').resource('clusterroles').check('create').allowed()
  validations:
    # Kubernetes would fill a Secret of another type with the token of any account of the namespace.
    - message: Clarion may create only Secrets of the type Opaque
      expression: object.type == 'Opaque'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: clarion-secrets
  labels: {app: metallb, app.kubernetes.io/name: clarion}
spec:
  policyName: clarion-secrets
  validationActions: [Deny]
---
# A speaker's permissions: the verbs that it uses, and the watches of MetalLB's speakers, which have these roles during a migration.
# It writes nothing on Services. rbac-bgp.yaml adds those for BGP.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: speaker
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: metallb-system:speaker
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  - apiGroups: ['']
    resources: [services, nodes]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: ['']
    resources: [events]
    verbs: [create, patch]
  # MetalLB's speakers watch these in all namespaces. Otherwise they could not report their IPs.
  - apiGroups: [metallb.io]
    resources: [servicel2statuses, configurationstates]
    verbs: [list, watch]
  # Only MetalLB's speakers watch these, and do not start without them.
  - apiGroups: ['']
    resources: [namespaces, endpoints]
    verbs: [list, watch]
  # Permission to read its metrics.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: metallb-system:speaker
  labels: {app: metallb, app.kubernetes.io/name: clarion}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: metallb-system:speaker
subjects:
  - kind: ServiceAccount
    name: speaker
    namespace: metallb-system
---
# Called as in MetalLB, where it lets both programs read every Secret here: applied in its place, this takes that back.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pod-lister
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements]
    verbs: [list, watch]
  - apiGroups: [metallb.io]
    resources: [servicel2statuses]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [metallb.io]
    resources: [servicel2statuses/status]
    verbs: [patch]
  - apiGroups: [metallb.io]
    resources: [configurationstates]
    verbs: [get, list, watch, create, patch]
  - apiGroups: [metallb.io]
    resources: [configurationstates/status]
    verbs: [patch]
  # The other speakers' addresses; its own pod owns what it says of itself.
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, watch]
  # The gossip key, where the file is not mounted yet.
  - apiGroups: ['']
    resources: [secrets]
    resourceNames: [memberlist]
    verbs: [list, watch]
  # The configuration that was in force, where its kinds are gone.
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [clarion-kept-configuration]
    verbs: [get]
  # Only MetalLB's speakers watch these, and do not start without them.
  - apiGroups: ['']
    resources: [configmaps]
    verbs: [list, watch]
  - apiGroups: [metallb.io]
    resources: [addresspools]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pod-lister
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-lister
subjects:
  - kind: ServiceAccount
    name: speaker
    namespace: metallb-system
---
# What a speaker needs for BGP. Layer 2 works without the roles of this file.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: clarion-bgp
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  - apiGroups: [metallb.io]
    resources: [bgppeers, bgpadvertisements, bfdprofiles, communities]
    verbs: [list, watch]
  - apiGroups: [metallb.io]
    resources: [servicebgpstatuses]
    verbs: [list, watch, create, delete]
  - apiGroups: [metallb.io]
    resources: [servicebgpstatuses/status]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: clarion-bgp
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: clarion-bgp
subjects:
  - kind: ServiceAccount
    name: speaker
    namespace: metallb-system
---
# A BGPPeer can name any Secret of this namespace. A speaker asks for each Secret by its name, so you can add resourceNames to this rule.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: clarion-bgp-passwords
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  - apiGroups: ['']
    resources: [secrets]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: clarion-bgp-passwords
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: clarion-bgp-passwords
subjects:
  - kind: ServiceAccount
    name: speaker
    namespace: metallb-system
---
# What people may do, by the roles that they have already: these rules are added to `view`, `edit` and `admin`. Bound in one namespace,
# those give nothing beyond it, so a tenant gains nothing: all that counts lies in ours, or in none.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: metallb-system:view
  labels:
    app: metallb
    app.kubernetes.io/name: clarion
    rbac.authorization.k8s.io/aggregate-to-view: 'true'
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
rules:
  # No bgppeers: a password may stand in one.
  - apiGroups: [metallb.io]
    resources:
      - ipaddresspools
      - l2advertisements
      - bgpadvertisements
      - bfdprofiles
      - communities
      - configurationstates
      - servicel2statuses
      - servicebgpstatuses
    verbs: [get, list, watch]
  - apiGroups: [clarion.dev]
    resources: [addressclaims, addressquotas, addressreservations]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: metallb-system:edit
  labels:
    app: metallb
    app.kubernetes.io/name: clarion
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
rules:
  # Claims are the controller's, and quotas are for who is above those they bind, as with ResourceQuota: neither is written by these.
  - apiGroups: [metallb.io]
    resources: [bgppeers]
    verbs: [get, list, watch]
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements, bgpadvertisements, bgppeers, bfdprofiles, communities]
    verbs: [create, update, patch, delete, deletecollection]
  - apiGroups: [clarion.dev]
    resources: [addressreservations]
    verbs: [create, update, patch, delete, deletecollection]
---
# What `clarion` reads for a person or a script: lists, watches and one Lease. Bind the ClusterRole by a ClusterRoleBinding, the Roles by
# RoleBindings; nobody has them before.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: clarion-view
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  - apiGroups: ['']
    resources: [services, namespaces, nodes]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [servicecidrs]
    verbs: [list, watch]
  # Whether a connection that fails may be blocked on purpose.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: [clarion.dev]
    resources: [addressclaims, addressreservations, addressquotas]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: clarion-view
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements, bgpadvertisements, servicel2statuses, configurationstates]
    verbs: [list, watch]
  - apiGroups: ['']
    resources: [pods]
    verbs: [list, watch]
  # Whether a controller leads. The name of the Lease follows --lb-class.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get]
---
# Apart from the rest: who may forward ports of the speakers' pods reaches every loopback port of every node, for these pods are on the
# nodes' own network. Without it `clarion` computes what it cannot ask.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: clarion-ask-speakers
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
rules:
  # Kubernetes 1.35 asks for create too where the connection is a WebSocket.
  - apiGroups: ['']
    resources: [pods/portforward]
    verbs: [get, create]
---
# Links that never announce, as regular expressions: what container networks make. Read once, when a speaker starts.
apiVersion: v1
kind: ConfigMap
metadata:
  name: metallb-excludel2
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
data:
  excludel2.yaml: |
    announcedInterfacesToExclude:
      - ^docker.*
      - ^cbr.*
      - ^dummy.*
      - ^virbr.*
      - ^lxcbr.*
      - ^veth.*
      - ^lo$
      - ^cali.*
      - ^tunl.*
      - ^flannel.*
      - ^kube-ipvs.*
      - ^cni.*
      - ^nodelocaldns.*
      - ^lxc.*
---
# Admission (docs/reference/configuration-faults.md#webhooks). The controller writes the caBundles and the certificate; names and paths are MetalLB's.
apiVersion: v1
kind: Service
metadata:
  name: metallb-webhook-service
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
spec:
  selector: {app: metallb, component: controller}
  ports:
    - {name: webhook, port: 443, targetPort: 9443}
---
# Its keys are the controller's to write: applying this again leaves them.
apiVersion: v1
kind: Secret
metadata:
  name: metallb-webhook-cert
  namespace: metallb-system
  labels: {app: metallb, app.kubernetes.io/name: clarion}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: metallb-webhook-configuration
  labels: {app: metallb, app.kubernetes.io/name: clarion}
webhooks:
  - name: ipaddresspoolvalidationwebhook.metallb.io
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-metallb-io-v1beta1-ipaddresspool}
    rules:
      - {apiGroups: [metallb.io], apiVersions: [v1beta1], operations: [CREATE, UPDATE], resources: [ipaddresspools], scope: '*'}
    failurePolicy: Fail
    timeoutSeconds: 10
    sideEffects: None
    admissionReviewVersions: [v1]
  - name: l2advertisementvalidationwebhook.metallb.io
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-metallb-io-v1beta1-l2advertisement}
    rules:
      - {apiGroups: [metallb.io], apiVersions: [v1beta1], operations: [CREATE, UPDATE], resources: [l2advertisements], scope: '*'}
    failurePolicy: Fail
    timeoutSeconds: 10
    sideEffects: None
    admissionReviewVersions: [v1]
  - name: bgpadvertisementvalidationwebhook.metallb.io
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-metallb-io-v1beta1-bgpadvertisement}
    rules:
      - {apiGroups: [metallb.io], apiVersions: [v1beta1], operations: [CREATE, UPDATE], resources: [bgpadvertisements], scope: '*'}
    failurePolicy: Fail
    timeoutSeconds: 10
    sideEffects: None
    admissionReviewVersions: [v1]
  - name: bgppeersvalidationwebhook.metallb.io
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-metallb-io-v1beta2-bgppeer}
    rules:
      - {apiGroups: [metallb.io], apiVersions: [v1beta2], operations: [CREATE, UPDATE], resources: [bgppeers], scope: '*'}
    failurePolicy: Fail
    timeoutSeconds: 10
    sideEffects: None
    admissionReviewVersions: [v1]
  - name: bfdprofilevalidationwebhook.metallb.io
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-metallb-io-v1beta1-bfdprofile}
    rules:
      - {apiGroups: [metallb.io], apiVersions: [v1beta1], operations: [CREATE, UPDATE], resources: [bfdprofiles], scope: '*'}
    failurePolicy: Fail
    timeoutSeconds: 10
    sideEffects: None
    admissionReviewVersions: [v1]
  - name: communityvalidationwebhook.metallb.io
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-metallb-io-v1beta1-community}
    rules:
      - {apiGroups: [metallb.io], apiVersions: [v1beta1], operations: [CREATE, UPDATE], resources: [communities], scope: '*'}
    failurePolicy: Fail
    timeoutSeconds: 10
    sideEffects: None
    admissionReviewVersions: [v1]
  # Objects can be deleted while no webhook answers.
  - name: ipaddresspooldeletionwebhook.metallb.io
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-metallb-io-v1beta1-ipaddresspool}
    rules:
      - {apiGroups: [metallb.io], apiVersions: [v1beta1], operations: [DELETE], resources: [ipaddresspools], scope: '*'}
    failurePolicy: Ignore
    timeoutSeconds: 5
    sideEffects: None
    admissionReviewVersions: [v1]
  - name: bfdprofiledeletionwebhook.metallb.io
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-metallb-io-v1beta1-bfdprofile}
    rules:
      - {apiGroups: [metallb.io], apiVersions: [v1beta1], operations: [DELETE], resources: [bfdprofiles], scope: '*'}
    failurePolicy: Ignore
    timeoutSeconds: 5
    sideEffects: None
    admissionReviewVersions: [v1]
  # These only warn, so nothing waits for them.
  - name: addressreservationvalidationwebhook.clarion.dev
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-clarion-dev-v1alpha1-addressreservation}
    rules:
      - {apiGroups: [clarion.dev], apiVersions: [v1alpha1], operations: [CREATE, UPDATE, DELETE], resources: [addressreservations], scope: '*'}
    failurePolicy: Ignore
    timeoutSeconds: 5
    sideEffects: None
    admissionReviewVersions: [v1]
  - name: addressquotavalidationwebhook.clarion.dev
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate-clarion-dev-v1alpha1-addressquota}
    rules:
      - {apiGroups: [clarion.dev], apiVersions: [v1alpha1], operations: [CREATE, UPDATE], resources: [addressquotas], scope: '*'}
    failurePolicy: Ignore
    timeoutSeconds: 5
    sideEffects: None
    admissionReviewVersions: [v1]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: controller
  namespace: metallb-system
  labels: {app: metallb, component: controller, app.kubernetes.io/name: clarion, app.kubernetes.io/component: controller}
spec:
  replicas: 1 # more stand by: one leads, whatever their number
  revisionHistoryLimit: 3
  selector: # MetalLB's: it cannot be changed, and applying either manifest over the other has to work
    matchLabels: {app: metallb, component: controller}
  template:
    metadata:
      labels: {app: metallb, component: controller, app.kubernetes.io/name: clarion, app.kubernetes.io/component: controller}
      annotations: {prometheus.io/scrape: 'true', prometheus.io/port: '9120', prometheus.io/scheme: https}
    spec:
      serviceAccountName: controller
      priorityClassName: system-cluster-critical
      terminationGracePeriodSeconds: 10 # writes under way are answered, the Lease is released, webhooks answer on for 5 s
      nodeSelector: {kubernetes.io/os: linux}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
        runAsGroup: 65534
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: controller
          image: localhost/clarion:0.18.0
          command: [/controller]
          args: [--port=9120, --log-level=info] # the defaults, in MetalLB's order, for patches that append or replace one
          env:
            - name: METALLB_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: METALLB_POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: METALLB_ML_SECRET_NAME
              value: memberlist
            - name: METALLB_DEPLOYMENT
              value: controller
            - name: CLARION_WEBHOOK_CONFIGURATION
              value: metallb-webhook-configuration
            - name: CLARION_WEBHOOK_SECRET
              value: metallb-webhook-cert
            - name: CLARION_WEBHOOK_SERVICE
              value: metallb-webhook-service
          ports:
            - {name: metricshttps, containerPort: 9120}
            - {name: health, containerPort: 17472}
            - {name: webhook-server, containerPort: 9443}
          startupProbe: # A start on a busy node may take three minutes. The short period keeps readiness prompt.
            httpGet: {path: /healthz, port: health}
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 180
          livenessProbe:
            httpGet: {path: /healthz, port: health}
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 1
            failureThreshold: 3
          readinessProbe:
            httpGet: {path: /readyz, port: health}
            periodSeconds: 1 # The first pool can be created only when the webhook is ready.
            timeoutSeconds: 1
            failureThreshold: 15
          resources:
            requests: {cpu: 100m, memory: 128Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: cert, mountPath: /tmp/k8s-webhook-server/serving-certs, readOnly: true}
      volumes:
        # The controller reads these files only with --disable-cert-rotation, when cert-manager or another tool fills the Secret.
        - name: cert
          secret: {secretName: metallb-webhook-cert, optional: true}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: speaker
  namespace: metallb-system
  labels: {app: metallb, component: speaker, app.kubernetes.io/name: clarion, app.kubernetes.io/component: speaker}
spec:
  selector: # MetalLB's: it cannot be changed, and applying either manifest over the other has to work
    matchLabels: {app: metallb, component: speaker}
  minReadySeconds: 2 # The new speaker takes its addresses back before its stand-in is replaced.
  revisionHistoryLimit: 10
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 1}
  template:
    metadata:
      labels: {app: metallb, component: speaker, app.kubernetes.io/name: clarion, app.kubernetes.io/component: speaker}
      annotations: {prometheus.io/scrape: 'true', prometheus.io/port: '9120', prometheus.io/scheme: https}
    spec:
      serviceAccountName: speaker
      hostNetwork: true # it answers on the node's links
      priorityClassName: system-node-critical
      terminationGracePeriodSeconds: 5 # it leaves the ring, and others take over at once
      nodeSelector: {kubernetes.io/os: linux}
      tolerations:
        - {key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule}
        - {key: node-role.kubernetes.io/master, operator: Exists, effect: NoSchedule}
      securityContext:
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: speaker
          image: localhost/clarion:0.18.0
          command: [/speaker]
          args: [--port=9120, --log-level=info] # the defaults, in MetalLB's order, for patches that append or replace one
          env:
            - name: METALLB_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: METALLB_POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: METALLB_NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: METALLB_ML_BIND_ADDR
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: METALLB_ML_LABELS
              value: app=metallb,component=speaker
            - name: METALLB_ML_SECRET_KEY_PATH
              value: /etc/ml_secret_key
            - name: CLARION_STATE_DIR
              value: /var/lib/clarion
          ports:
            - {name: metricshttps, containerPort: 9120}
            - {name: memberlist-tcp, containerPort: 7946, protocol: TCP}
            - {name: memberlist-udp, containerPort: 7946, protocol: UDP}
          startupProbe: # A start on a busy node may take three minutes. The short period keeps readiness prompt.
            httpGet: {host: 127.0.0.1, path: /healthz, port: 17472}
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 180
          livenessProbe:
            httpGet: {host: 127.0.0.1, path: /healthz, port: 17472}
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 9
          readinessProbe:
            httpGet: {host: 127.0.0.1, path: /readyz, port: 17472}
            periodSeconds: 5
            timeoutSeconds: 1
            failureThreshold: 3
          resources:
            # Without a share of its own a busy node starves it, and the others take it for dead; a limit does the same to it all by itself.
            requests: {cpu: 100m, memory: 128Mi}
          securityContext:
            runAsUser: 0 # only root keeps NET_RAW when it starts the program
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL], add: [NET_RAW]}
          volumeMounts:
            - {name: memberlist, mountPath: /etc/ml_secret_key, readOnly: true}
            - {name: metallb-excludel2, mountPath: /etc/metallb, readOnly: true}
            - {name: memberlist-config, mountPath: /etc/metallb/memberlist, readOnly: true}
            - {name: state, mountPath: /var/lib/clarion}
      volumes:
        # The last facts, for a container that restarts while the API server is away.
        - {name: state, emptyDir: {sizeLimit: 128Mi}}
        # Optional: on a new cluster the controller makes it while speakers start, and they take it from the API then.
        - name: memberlist
          secret: {secretName: memberlist, defaultMode: 256, optional: true} # 0400
        - name: metallb-excludel2
          configMap: {name: metallb-excludel2, defaultMode: 256} # 0400
        # Yours, if you want gossip to be quicker or more patient.
        - name: memberlist-config
          configMap: {name: metallb-memberlist-config, defaultMode: 256, optional: true} # 0400
