apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: lan
  namespace: metallb-system
status:
  assignedIPv4: 2
  assignedIPv6: 0
  availableIPv4: 6
  availableIPv6: 0
