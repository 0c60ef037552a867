# Pauses a rolling update of Waggle while one of its pods is down. A disruption budget covers only evictions.
# Apply it once for all namespaces; it needs Kubernetes 1.30. See docs/operations/kubernetes.md.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: waggle-rollout
spec:
  paramKind: {apiVersion: apps/v1, kind: StatefulSet}
  matchConstraints:
    objectSelector:
      matchLabels: {app.kubernetes.io/name: waggle}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}
  matchConditions:
    - name: by-the-statefulset-controller
      expression: >-
        request.userInfo.username in
        ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
    - name: of-a-ready-pod
      expression: >-
        !has(oldObject.metadata.deletionTimestamp) && has(oldObject.status.conditions) &&
        oldObject.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')
  validations:
    - expression: >-
        !oldObject.metadata.?ownerReferences.orValue([]).exists(owner, owner.name == params.metadata.name) ||
        params.status.?availableReplicas.orValue(0) >= params.spec.replicas
      message: Another pod of this Waggle cluster is not ready, and stopping this one too could cost the quorum
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: waggle-rollout
spec:
  policyName: waggle-rollout
  validationActions: [Deny]
  paramRef:
    selector:
      matchLabels: {app.kubernetes.io/name: waggle}
    parameterNotFoundAction: Allow
