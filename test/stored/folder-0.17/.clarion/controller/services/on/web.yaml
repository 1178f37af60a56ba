apiVersion: v1
kind: Service
metadata:
  namespace: on
  name: web
  uid: 1275b412-5d7c-4b3a-9315-3723d3d18bb3
  resourceVersion: "2"
  annotations:
    metallb.io/ip-allocated-from-pool: lan
status:
  loadBalancer:
    ingress:
      - ip: 192.0.2.130
  conditions:
    - type: clarion.dev/AddressAssigned
      status: "True"
      reason: Assigned
      message: 192.0.2.130 of pool lan
      lastTransitionTime: 2027-01-10T06:40:46Z
    - type: clarion.dev/Announced
      status: "False"
      reason: NotAdvertised
      message: "NoMatchingAdvertisement: no advertisement applies to the Service (pool lan). Create an L2Advertisement or BGPAdvertisement for its pool, or correct spec.serviceSelectors of the existing one."
      lastTransitionTime: 2027-01-10T06:40:47Z
