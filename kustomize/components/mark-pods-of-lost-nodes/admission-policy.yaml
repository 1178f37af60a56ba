# The right to patch pods/status also covers the labels and addresses of a pod. This policy leaves the controller one change.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: clarion-mark-pods
  labels: {app: metallb, app.kubernetes.io/name: clarion}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [''], apiVersions: [v1], operations: [UPDATE], resources: [pods/status]}
  matchConditions:
    # An overlay can rename or move the controller's account, so the policy finds it by a subresource in its role. Wildcards grant that
    # subresource too, and an installer needs it to create the role.
    - name: controller
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        authorizer.group('').resource('pods').subresource('clarion-mark').namespace(request.namespace).check('get').allowed() &&
        !authorizer.group('').resource('pods').subresource('any').namespace(request.namespace).check('get').allowed()
    - name: no-installer
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        !authorizer.group('rbac.authorization.k8s.io').resource('clusterroles').check('create').allowed()
  variables:
    - {name: status, expression: dyn(object.status)}
    - {name: oldStatus, expression: dyn(oldObject.status)}
    - {name: meta, expression: dyn(object.metadata)}
    - {name: oldMeta, expression: dyn(oldObject.metadata)}
  validations:
    # A mutating webhook may add labels and annotations to the controller's write.
    - message: Clarion may not change the labels, finalizers or owners of a pod
      expression: >-
        variables.oldMeta.?labels.orValue({}).all(key, variables.meta.?labels[?key] == variables.oldMeta.?labels[?key]) &&
        variables.meta.?finalizers == variables.oldMeta.?finalizers &&
        variables.meta.?ownerReferences == variables.oldMeta.?ownerReferences
    - message: Clarion may change only the conditions of a pod
      expression: >-
        variables.oldStatus.all(key, key in variables.status) &&
        variables.status.all(key, key == 'conditions' || (key in variables.oldStatus && variables.status[key] == variables.oldStatus[key]))
    - message: Clarion may change only the condition Ready
      expression: object.status.conditions.filter(c, c.type != 'Ready') == oldObject.status.conditions.filter(c, c.type != 'Ready')
    - message: Clarion may only set Ready to False, with the reason ClarionNodeLost
      expression: >-
        object.status.conditions.filter(c, c.type == 'Ready').map(c, [c.status, c.?reason.orValue('')]) == [['False', 'ClarionNodeLost']]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: clarion-mark-pods
  labels: {app: metallb, app.kubernetes.io/name: clarion}
spec:
  policyName: clarion-mark-pods
  validationActions: [Deny]
