kind: ConfigMap
apiVersion: v1
data:
  dormant-peers: ""
  objects.json: '{"pools":[{"metadata":{"name":"web","labels":{"zone":"a"},"annotations":{"clarion.dev/rest-released":"8760h"}},"spec":{"addresses":["192.0.2.128/29"],"autoAssign":true,"avoidBuggyIPs":false}}],"l2Advertisements":[],"bgp":{"advertisements":[],"peers":[],"bfdProfiles":[],"communities":[],"signedPeers":[]}}'
metadata:
  name: clarion-kept-configuration
  namespace: metallb-system
  uid: 7da1dd23-3ddc-40c6-b385-12248c109438
  resourceVersion: "306"
  creationTimestamp: "2027-01-05T10:10:36Z"
  labels:
    app: metallb
