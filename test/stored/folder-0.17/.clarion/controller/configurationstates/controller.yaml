apiVersion: metallb.io/v1beta1
kind: ConfigurationState
metadata:
  name: controller
  namespace: metallb-system
  labels:
    metallb.io/component-type: controller
status:
  result: Valid
  errorSummary: ""
  conditions:
    - type: poolReconcilerValid
      status: "True"
      reason: Reconciled
      message: "warning: IPAddressPool/lan, metadata.name: no valid advertisement covers it: no node answers for its addresses"
      lastTransitionTime: 2027-01-10T06:40:44Z
