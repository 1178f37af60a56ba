kind: ConfigMap
apiVersion: v1
data:
  objects.json: '{"pools":[{"metadata":{"name":"web","labels":{"zone":"a"}},"spec":{"addresses":["192.0.2.128/29"],"autoAssign":true,"avoidBuggyIPs":false}}],"l2Advertisements":[]}'
metadata:
  name: clarion-kept-configuration
  namespace: metallb-system
  uid: 6893c369-e1f1-4784-9b75-01e6498b5118
  resourceVersion: "313"
  creationTimestamp: "2027-01-05T10:09:58Z"
  labels:
    app: metallb
