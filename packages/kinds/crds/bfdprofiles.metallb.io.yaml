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
