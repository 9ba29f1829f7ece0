# Pauses a rolling update of the broker while one of its pods is unready, which the StatefulSet controller does not do.
# It covers the Helm chart and kubernetes.yaml in all namespaces, and needs Kubernetes 1.30. A cluster administrator applies it once:
#   kubectl apply -f run/kubernetes-rollout-policy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rmqtt-rollout
spec:
  # An error in this policy must not block the deletion of pods.
  failurePolicy: Ignore
  paramKind: {apiVersion: apps/v1, kind: StatefulSet}
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}
  matchConditions:
    - name: by-the-controller
      expression: request.userInfo.username == 'system:serviceaccount:kube-system:statefulset-controller'
    - name: of-the-broker
      expression: "['app', 'app.kubernetes.io/name'].exists(key, oldObject.metadata.?labels[?key].orValue('') == 'rmqtt')"
  variables:
    - name: isOwner
      expression: oldObject.metadata.ownerReferences.exists(owner, owner.uid == params.metadata.uid)
    - name: isReady
      expression: oldObject.status.?conditions.orValue([]).exists(each, each.type == 'Ready' && each.status == 'True')
    - name: isScaleDown
      expression: >-
        int(oldObject.metadata.name.find('[0-9]+$')) >= params.spec.?ordinals.?start.orValue(0) + params.spec.replicas
  validations:
    - expression: >-
        !variables.isOwner || !variables.isReady || variables.isScaleDown ||
        params.status.?readyReplicas.orValue(0) >= [params.spec.replicas, params.status.replicas].max()
      message: "Rolling update paused: another pod is not ready, so stopping this one could lose the quorum"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rmqtt-rollout
spec:
  policyName: rmqtt-rollout
  validationActions: [Deny]
  # The StatefulSets of the pod's namespace.
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
