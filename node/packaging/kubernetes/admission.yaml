# Refuses a manifest that has fewer replicas than are running. After `kubectl scale --replicas=5`, applying `replicas: 3` would delete
# two voters while the rollout stops a third. `kubectl scale` uses the scale subresource, which this policy does not match.
# Both objects are cluster-scoped, and protect the installations in all namespaces.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: holdfast-replicas
  labels: { app.kubernetes.io/name: holdfast }
spec:
  # The defaults are spelled out, so that a server-side apply does not conflict with an earlier client-side apply.
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector:
      matchLabels: { app.kubernetes.io/name: holdfast }
    resourceRules:
      - { apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [statefulsets, deployments], scope: "*" }
  matchConditions:
    # The sync service, the back office and the backup scheduler run one replica, so a manifest may always return them to it.
    - name: nodes-or-order-service
      expression: "oldObject.spec.selector.?matchLabels[?'app.kubernetes.io/component'].orValue('') in ['node', 'order']"
  validations:
    - expression: object.spec.replicas >= oldObject.spec.replicas
      # The default reason is Invalid, to which `kubectl apply --force` responds by deleting the workload and creating it again.
      reason: Forbidden
      messageExpression: >-
        'this change would scale %s from %d to %d replicas: set "replicas: %d" in its manifest, or scale down with kubectl scale first'.format(
        [object.metadata.name, oldObject.spec.replicas, object.spec.replicas, oldObject.spec.replicas])
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: holdfast-replicas
  labels: { app.kubernetes.io/name: holdfast }
spec:
  policyName: holdfast-replicas
  validationActions: [Deny]
