# Runs `clarion netbox` once a minute. docs/reference/netbox.md has the overlay that sets your URL and your pools.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - rbac.yaml
  - cron-job.yaml
