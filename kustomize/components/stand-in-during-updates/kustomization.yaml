# While a speaker's pod is replaced, a neighbour answers with that node's MAC, so open connections survive (docs/keep-connections.md).
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: speakers.yaml
