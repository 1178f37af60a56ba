apiVersion: v1
kind: List
items:
  - apiVersion: metallb.io/v1beta1
    kind: ConfigurationState
    metadata:
      name: speaker-n1
      namespace: metallb-system
      labels:
        metallb.io/component-type: speaker
        metallb.io/node-name: n1
    status:
      result: Valid
      errorSummary: ""
      conditions:
        - type: configReconcilerValid
          status: "True"
          reason: Reconciled
          message: ""
          lastTransitionTime: "2027-01-05T10:00:00Z"
        - type: clarion.dev/Waiting
          status: "True"
          reason: WaitsForCNIAgent
          message: the node has had Cilium’s taint since its boot, so it gets traffic only if no other node can
          lastTransitionTime: "2027-01-05T10:00:00Z"
  - apiVersion: metallb.io/v1beta1
    kind: ConfigurationState
    metadata:
      name: speaker-n2
      namespace: metallb-system
      labels:
        metallb.io/component-type: speaker
        metallb.io/node-name: n2
    status:
      result: Valid
      errorSummary: ""
      conditions:
        - type: configReconcilerValid
          status: "True"
          reason: Reconciled
          message: ""
          lastTransitionTime: "2027-01-05T10:00:00Z"
        - type: clarion.dev/NodeUnhealthy
          status: "True"
          reason: ForwardingOff
          message: "RanksLast: IP forwarding is turned off on the node; the node gets traffic only if no healthy node can take it"
          lastTransitionTime: "2027-01-05T10:00:00Z"
        - type: clarion.dev/NodesLost
          status: "True"
          reason: NotHeard
          message: n3
          lastTransitionTime: "2027-01-05T10:00:00Z"
