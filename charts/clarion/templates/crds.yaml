{{- /* Made from kustomize/base by `npm run generate`; edit there. */ -}}
{{- include "clarion.complete" . }}
{{- if or .Values.crds.enabled .Values.crds.clarion }}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: addressclaims.clarion.dev
  annotations:
    helm.sh/resource-policy: keep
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
                        description: "On the first holder: all holders, as `kubectl get addressclaims` shows them. A change of the list replaces it."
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
                        description: "Set while the Service releases the address: its resourceVersion at the beginning. Its ports stay taken until then."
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
            - rule: "self.metadata.name == (self.spec.address.contains(':') ? 'v6-' + (self.spec.address + '::').split('::')[0].split(':').filter(g, g != '').map(g, ('000' + g).substring(size(g) - 1)).join('') + '00000000000000000000000000000000'.substring(4 * size(self.spec.address.split(':').filter(g, g != ''))) + (self.spec.address + '::').split('::')[1].split(':').filter(g, g != '').map(g, ('000' + g).substring(size(g) - 1)).join('') : 'v4-' + self.spec.address.replace('.', '-'))"
              message: "a claim is named after its address: v4-192-0-2-10, or v6- and the 32 hex digits"
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: addressquotas.clarion.dev
  annotations:
    helm.sh/resource-policy: keep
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
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: addressreservations.clarion.dev
  annotations:
    helm.sh/resource-policy: keep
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
                  description: "Ready: the reservation is in force. Conflict: an exclusion or an older reservation has some of its addresses."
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
{{- end }}
{{- if .Values.crds.enabled }}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bfdprofiles.metallb.io
  annotations:
    helm.sh/resource-policy: keep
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
                  description: The shortest interval at which the router may send echo packets, in milliseconds. The default is 50 if echoMode is set.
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
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bgpadvertisements.metallb.io
  annotations:
    helm.sh/resource-policy: keep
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
                - rule: "!has(self.serviceSelectors) || size(self.serviceSelectors) == 0 || (!has(self.aggregationLength) || self.aggregationLength == 32) && (!has(self.aggregationLengthV6) || self.aggregationLengthV6 == 128)"
                  message: "serviceSelectors and aggregationLength are mutually exclusive: with serviceSelectors leave both lengths out"
            status:
              description: Not in use.
              type: object
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bgppeers.metallb.io
  annotations:
    helm.sh/resource-policy: keep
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
                  description: "Silence after which the peer counts as gone; 0s or at least 3s. Absent: three times keepaliveTime, or else 30s."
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
{{- if include "clarion.webhooks" . }}
  conversion:
    strategy: Webhook
    webhook:
      clientConfig:
        service:
          namespace: "{{ .Release.Namespace }}"
          name: metallb-webhook-service
          path: /convert
      conversionReviewVersions:
        - v1
        - v1beta1
{{- end }}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: communities.metallb.io
  annotations:
    helm.sh/resource-policy: keep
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
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: configurationstates.metallb.io
  annotations:
    helm.sh/resource-policy: keep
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
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ipaddresspools.metallb.io
  annotations:
    helm.sh/resource-policy: keep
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
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: l2advertisements.metallb.io
  annotations:
    helm.sh/resource-policy: keep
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
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: servicebgpstatuses.metallb.io
  annotations:
    helm.sh/resource-policy: keep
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
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: servicel2statuses.metallb.io
  annotations:
    helm.sh/resource-policy: keep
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
{{- end }}
