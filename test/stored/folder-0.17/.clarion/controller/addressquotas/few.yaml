apiVersion: clarion.dev/v1alpha1
kind: AddressQuota
metadata:
  name: few
  uid: 3d1bda94-1905-d13e-cded-8d17c5fd8bce
status:
  used:
    - namespace: on
      ipv4: 2
      ipv6: 0
  conditions:
    - type: Ready
      status: "True"
      reason: InForce
      message: ""
      lastTransitionTime: 2027-01-10T06:40:46Z
    - type: Exceeded
      status: "False"
      reason: WithinLimit
      message: ""
      lastTransitionTime: 2027-01-10T06:40:46Z
