/** Reservations, a quota and Services that fill the web UI in the demo. Their IPs are above those of the demo's own Services. */
const service = (namespace: string, name: string, port: number): string => `
apiVersion: v1
kind: Service
metadata: {name: ${name}, namespace: ${namespace}}
spec: {type: LoadBalancer, ports: [{port: ${port}}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: ${name}, namespace: ${namespace}, labels: {kubernetes.io/service-name: ${name}}}
addressType: IPv4
endpoints: [{addresses: [198.51.100.1], conditions: {ready: true}}]
---`

export const TEAMS = `
apiVersion: clarion.dev/v1alpha1
kind: AddressReservation
metadata: {name: finance}
spec: {mode: Static, addresses: [192.0.2.160/28], autoBindNamespaces: [finance]}
---
apiVersion: clarion.dev/v1alpha1
kind: AddressReservation
metadata: {name: research}
spec: {mode: Static, addresses: [192.0.2.192-192.0.2.199], autoBindNamespaces: [research]}
---
apiVersion: clarion.dev/v1alpha1
kind: AddressReservation
metadata: {name: printers}
spec: {mode: Exclude, addresses: [192.0.2.248/29]}
---
apiVersion: clarion.dev/v1alpha1
kind: AddressQuota
metadata: {name: teams}
spec: {scope: EachNamespace, namespaces: [finance, research], ipv4: 4}
---
${service('finance', 'ledger', 443)}
${service('finance', 'payroll', 443)}
${service('finance', 'database', 5432)}
${service('research', 'notebooks', 8888)}
`
