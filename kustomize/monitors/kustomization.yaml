# `kubectl apply -k kustomize/monitors` adds monitors and alerts to a running installation, and changes none of its objects.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
components:
  - ../components/prometheus
