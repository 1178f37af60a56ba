# A role cannot name fields. These policies take from the controller the most harmful changes that its roles permit: see docs/security.md.
# They see an object after all mutating webhooks, so they must not judge labels, annotations or finalizers.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: clarion-controller
  labels: {app: metallb, app.kubernetes.io/name: clarion}
spec:
  failurePolicy: Fail
  # The defaults are written out, or `kubectl apply` would report a change each time.
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - {apiGroups: [''], apiVersions: [v1], operations: [UPDATE], resources: [services/status], scope: '*'}
      - {apiGroups: [clarion.dev], apiVersions: ['*'], operations: [UPDATE], resources: [addressreservations], scope: '*'}
      - {apiGroups: [admissionregistration.k8s.io], apiVersions: [v1], operations: [UPDATE], resources: [validatingwebhookconfigurations], scope: '*'}
      - {apiGroups: [apiextensions.k8s.io], apiVersions: [v1], operations: [UPDATE], resources: [customresourcedefinitions], scope: '*'}
  matchConditions:
    # The policy finds the account by a subresource in its role. So it follows an overlay that renames the account, and it ends when the
    # role of an earlier release or of MetalLB comes back. Wildcards grant that subresource too, and an installer needs it to create the role.
    - name: controller
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        authorizer.group('clarion.dev').resource('addressclaims').subresource('controller').check('get').allowed() &&
        !authorizer.group('clarion.dev').resource('addressclaims').subresource('any').check('get').allowed()
    - name: no-installer
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        !authorizer.group('rbac.authorization.k8s.io').resource('clusterroles').check('create').allowed()
  variables:
    - {name: resource, expression: request.resource.resource}
    - {name: now, expression: dyn(object)}
    - {name: old, expression: dyn(oldObject)}
  validations:
    # The garbage collector deletes an object whose owner does not exist.
    - message: Clarion may not change the owners of an object
      expression: variables.now.metadata.?ownerReferences == variables.old.metadata.?ownerReferences
    - message: Clarion may not change the spec of a reservation
      expression: variables.resource != 'addressreservations' || variables.now.spec == variables.old.spec
    - message: Clarion may change only the caBundles of its webhooks
      expression: |-
        variables.resource != 'validatingwebhookconfigurations' || (
          size(variables.now.?webhooks.orValue([])) == size(variables.old.?webhooks.orValue([])) &&
          variables.now.?webhooks.orValue([]).all(hook, variables.old.webhooks.exists(old,
            hook.name == old.name && size(hook) == size(old) &&
            hook.all(key, key == 'clientConfig' || (key in old && hook[key] == old[key])) &&
            hook.clientConfig.?service == old.clientConfig.?service && hook.clientConfig.?url == old.clientConfig.?url)))
    - message: Clarion may change only the caBundle of a CRD
      expression: |-
        variables.resource != 'customresourcedefinitions' || (
          size(variables.now.spec) == size(variables.old.spec) &&
          variables.now.spec.all(key, key == 'conversion' || (key in variables.old.spec && variables.now.spec[key] == variables.old.spec[key])) &&
          variables.now.spec.conversion.?webhook.?conversionReviewVersions == variables.old.spec.conversion.?webhook.?conversionReviewVersions &&
          variables.now.spec.conversion.?webhook.?clientConfig.?service == variables.old.spec.conversion.?webhook.?clientConfig.?service &&
          variables.now.spec.conversion.?webhook.?clientConfig.?url == variables.old.spec.conversion.?webhook.?clientConfig.?url)
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: clarion-controller
  labels: {app: metallb, app.kubernetes.io/name: clarion}
spec:
  policyName: clarion-controller
  validationActions: [Deny]
---
# Secrets have their own policy, so that those of other namespaces never reach one.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: clarion-secrets
  labels: {app: metallb, app.kubernetes.io/name: clarion}
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: metallb-system}
    objectSelector: {}
    resourceRules:
      - {apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [secrets], scope: '*'}
  matchConditions:
    - name: controller
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        authorizer.group('clarion.dev').resource('addressclaims').subresource('controller').check('get').allowed() &&
        !authorizer.group('clarion.dev').resource('addressclaims').subresource('any').check('get').allowed()
    - name: no-installer
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        !authorizer.group('rbac.authorization.k8s.io').resource('clusterroles').check('create').allowed()
  validations:
    # Kubernetes would fill a Secret of another type with the token of any account of the namespace.
    - message: Clarion may create only Secrets of the type Opaque
      expression: object.type == 'Opaque'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: clarion-secrets
  labels: {app: metallb, app.kubernetes.io/name: clarion}
spec:
  policyName: clarion-secrets
  validationActions: [Deny]
