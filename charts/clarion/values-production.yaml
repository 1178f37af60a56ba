# An example for a cluster of three nodes or more. Copy it, and pass your copy to helm with --values.

# The pods of a dead node leave their Services within seconds. This also runs two controllers on different nodes.
markPodsOfLostNodes:
  enabled: true
  # List the namespaces of your LoadBalancer Services, so that the controller can touch no other pod.
  namespaces: []

bgp:
  # Speakers may read only these Secrets. List each passwordSecret of your BGPPeers.
  passwordSecrets: []

networkpolicies:
  enabled: true
  # `kubectl get endpointslice kubernetes -n default` shows this port. With a wrong one the controller does not start.
  apiPort: 6443
