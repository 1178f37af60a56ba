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
