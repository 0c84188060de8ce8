{{- /*
With podManagementPolicy: Parallel, the StatefulSet controller replaces a pod while one with a lower number is down, and
older versions also ignore minReadySeconds. It never asks the disruption budget. This policy refuses its
deletions until the StatefulSet's own status has every pod available, and the controller retries when that changes.

Helm keeps both objects: once the last binding is gone, an API server stops watching StatefulSets until it restarts,
even for later policies (https://github.com/kubernetes/kubernetes/issues/130887).
*/}}
{{- if eq (include "parley.guardUpdates" .) "true" }}
{{- $name := printf "parley.%s.%s" .Release.Namespace .Release.Name }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "parley.labels" . | nindent 4 }}
  annotations: { helm.sh/resource-policy: keep }
spec:
  failurePolicy: Fail
  paramKind: { apiVersion: apps/v1, kind: StatefulSet }
  matchConstraints:
    namespaceSelector:
      matchLabels: { kubernetes.io/metadata.name: {{ .Release.Namespace | quote }} }
    objectSelector:
      matchLabels: {{- include "parley.selector" . | nindent 8 }}
    resourceRules:
      - { apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE] }
  matchConditions:
    - name: by-the-controller
      expression: >-
        request.userInfo.username in
        ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
    # A pod that isn't ready may need the update.
    - name: pod-is-ready
      expression: >-
        !has(oldObject.metadata.deletionTimestamp) &&
        oldObject.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
  variables:
    - name: isOff
      expression: >-
        has(params.metadata.deletionTimestamp) ||
        params.metadata.?annotations[?'parley/guard-updates'].orValue('') == 'false'
    - name: index
      expression: int(oldObject.metadata.labels['apps.kubernetes.io/pod-index']) - params.spec.ordinals.start
    - name: isScaledAway
      expression: variables.index < 0 || variables.index >= params.spec.replicas
    - name: areAllAvailable
      expression: >-
        [params.spec.replicas, params.status.?replicas.orValue(0)].all(n,
        params.status.?availableReplicas.orValue(0) >= n)
  validations:
    - expression: variables.isOff || variables.isScaledAway || variables.areAllAvailable
      reason: Forbidden
      message: the update is waiting until every pod has been ready for minReadySeconds
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels: {{- include "parley.labels" . | nindent 4 }}
  annotations: { helm.sh/resource-policy: keep }
spec:
  policyName: {{ $name }}
  paramRef: { name: {{ include "parley.region" $ }}, namespace: {{ .Release.Namespace | quote }}, parameterNotFoundAction: Allow }
  validationActions: [Deny]
{{- end }}
