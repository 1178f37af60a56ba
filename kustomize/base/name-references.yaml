# With namePrefix or nameSuffix these follow the names of the objects that they mean.
nameReference:
  - kind: ValidatingWebhookConfiguration
    fieldSpecs:
      - {kind: ClusterRole, path: rules/resourceNames}
      - {kind: Deployment, path: spec/template/spec/containers/env/value}
  - kind: Deployment
    fieldSpecs:
      - {kind: Role, path: rules/resourceNames}
      - {kind: Deployment, path: spec/template/spec/containers/env/value}
  - kind: Secret
    fieldSpecs:
      - {kind: Deployment, path: spec/template/spec/containers/env/value}
  - kind: Service
    fieldSpecs:
      - {kind: CustomResourceDefinition, path: spec/conversion/webhook/clientConfig/service/name}
      - {kind: Deployment, path: spec/template/spec/containers/env/value}
  - kind: ValidatingAdmissionPolicy
    fieldSpecs:
      - {kind: ValidatingAdmissionPolicyBinding, path: spec/policyName}
# The policy for Secrets follows the namespace of an overlay.
namespace:
  - {kind: ValidatingAdmissionPolicy, path: spec/matchConstraints/namespaceSelector/matchLabels/kubernetes.io\/metadata.name}
