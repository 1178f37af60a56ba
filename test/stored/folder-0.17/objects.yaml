apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: lan
  namespace: metallb-system
  annotations: {clarion.dev/rest-released: 8760h}
spec: {addresses: [192.0.2.128/29]}
---
apiVersion: clarion.dev/v1alpha1
kind: AddressReservation
metadata: {name: vip}
spec: {mode: Static, fromPool: {pool: lan, ipv4: 1}, allow: [{namespaces: ["on"]}]}
---
apiVersion: v1
kind: Service
metadata: {name: "no", namespace: "on"}
spec: {type: LoadBalancer, clusterIP: 10.96.0.10, ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: "on", annotations: {clarion.dev/reservation: vip}}
spec: {type: LoadBalancer, clusterIP: 10.96.0.11, ports: [{port: 80}]}
---
apiVersion: clarion.dev/v1alpha1
kind: AddressQuota
metadata: {name: few}
spec: {scope: EachNamespace, namespaces: ["on"], ipv4: 4}
