apiVersion: v1
kind: ConfigMap
metadata:
  name: clarion-kept-configuration
  namespace: metallb-system
  labels:
    app: metallb
data:
  objects.json: '{"pools":[{"metadata":{"name":"web","labels":{"zone":"a"},"annotations":{"clarion.dev/rest-released":"8760h"}},"spec":{"addresses":["192.0.2.128/29"],"autoAssign":true,"avoidBuggyIPs":false}}],"l2Advertisements":[],"bgp":{"advertisements":[],"peers":[],"bfdProfiles":[],"communities":[],"signedPeers":[]},"later":[{"pools":[{"metadata":{"name":"dmz","labels":{"zone":"a"},"annotations":{"clarion.dev/rest-released":"8760h"}},"spec":{"addresses":["203.0.113.0/29"],"autoAssign":true,"avoidBuggyIPs":false}}],"l2Advertisements":[],"bgp":{"advertisements":[],"peers":[],"bfdProfiles":[],"communities":[],"signedPeers":[]}}]}'
