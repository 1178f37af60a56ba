apiVersion: v1
kind: Service
metadata:
  namespace: on
  name: no
  uid: 05aaf634-a18b-c7bd-5590-2580f6677876
  resourceVersion: "2"
  annotations:
    metallb.io/ip-allocated-from-pool: lan
status:
  loadBalancer:
    ingress:
      - ip: 192.0.2.129
  conditions:
    - type: clarion.dev/AddressAssigned
      status: "True"
      reason: Assigned
      message: 192.0.2.129 of pool lan
      lastTransitionTime: 2027-01-10T06:40:45Z
    - type: clarion.dev/Announced
      status: "False"
      reason: NotAdvertised
      message: "NoMatchingAdvertisement: no advertisement applies to the Service (pool lan). Create an L2Advertisement or BGPAdvertisement for its pool, or correct spec.serviceSelectors of the existing one."
      lastTransitionTime: 2027-01-10T06:40:45Z
