# An example for a cluster of three nodes or more. Copy it, and pass your copy to helm with --values.
# docs/layer2.md#keep-connections-open explains the options that protect connections, and their risks.

# The pods of a dead node leave their Services within seconds. This also runs two controllers on different nodes.
markPodsOfLostNodes:
  enabled: true
  # List the namespaces of your LoadBalancer Services, so that the controller can touch no other pod.
  namespaces: []

controller:
  # Moving IPs between two pools takes two Git commits. Their Services keep them for so long in between.
  releaseDelaySeconds: 900

speaker:
  # A cordon alone breaks no connection. The addresses move when the speaker stops.
  moveOnCordon: false
  # With `never`, a drain breaks connections once instead of twice, but addresses pile up on few nodes.
  # Choose it if one node can carry the traffic of all addresses.
  failoverReturnAfter: 90

bgp:
  # Speakers may read only these Secrets. List each passwordSecret of your BGPPeers.
  passwordSecrets: []

networkpolicies:
  enabled: true
  # `kubectl get endpointslice kubernetes -n default` shows this port. With a wrong one the controller does not start.
  apiPort: 6443
