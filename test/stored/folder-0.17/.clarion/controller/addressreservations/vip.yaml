apiVersion: clarion.dev/v1alpha1
kind: AddressReservation
metadata:
  name: vip
  uid: cc3a312a-d3a4-5c28-8640-a6e1a519cd90
status:
  chosen:
    - 192.0.2.130
  heldBy: on/web
  addresses:
    - address: 192.0.2.130
      state: Bound
      holder:
        namespace: on
        name: web
  conditions:
    - type: Ready
      status: "True"
      reason: InForce
      message: ""
      lastTransitionTime: 2027-01-10T06:40:46Z
    - type: Conflict
      status: "False"
      reason: NoConflict
      message: ""
      lastTransitionTime: 2027-01-10T06:40:46Z
