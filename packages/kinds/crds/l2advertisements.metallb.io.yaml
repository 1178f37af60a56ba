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
