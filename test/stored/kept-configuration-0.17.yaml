apiVersion: v1
kind: ConfigMap
metadata:
  name: clarion-kept-configuration
  namespace: metallb-system
  uid: 327bbb33-bb03-4727-a15a-915ae6140f7b
  resourceVersion: "386"
  creationTimestamp: 2027-01-10T07:04:17Z
  labels:
    app: metallb
data:
  objects.json: '{"pools":[{"metadata":{"name":"web","labels":{}},"spec":{"addresses":["192.0.2.128/29"],"autoAssign":true,"avoidBuggyIPs":false}}],"l2Advertisements":[],"bgp":{"advertisements":[],"peers":[],"bfdProfiles":[],"communities":[],"signedPeers":[]},"later":[{"pools":[{"metadata":{"name":"dmz","labels":{}},"spec":{"addresses":["203.0.113.0/29"],"autoAssign":true,"avoidBuggyIPs":false}}],"l2Advertisements":[],"bgp":{"advertisements":[],"peers":[],"bfdProfiles":[],"communities":[],"signedPeers":[]}}]}'
