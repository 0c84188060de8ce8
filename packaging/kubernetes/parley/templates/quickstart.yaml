{{- /* Creates the Secrets that are missing. The role can't change one, and Helm never owns them, so they outlive the release. */}}
{{- if .Values.quickstart }}
{{- $name := printf "%s-secrets" (include "parley.region" $) }}
{{- $secret := .Values.secret | default (include "parley.region" $) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- include "parley.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-weight: "-5"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels: {{- include "parley.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-weight: "-5"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
rules:
  - { apiGroups: [""], resources: [secrets], verbs: [create] }
  - { apiGroups: [""], resources: [secrets], verbs: [get], resourceNames: [parley-shared, {{ quote $secret }}] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "parley.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-weight: "-5"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }} }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  labels: {{- include "parley.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-weight: "-4"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 3
  template:
    metadata:
      labels: { sidecar.istio.io/inject: "false" }
      annotations: { linkerd.io/inject: disabled }
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $name }}
      {{- include "parley.pod" . | nindent 6 }}
      containers:
        - name: secrets
          {{- include "parley.container" . | nindent 10 }}
          args:
            - helm-secrets
            - --account=/var/run/secrets/kubernetes.io/serviceaccount
            - --secret={{ $secret }}
            - --region={{ include "parley.region" $ }}
            {{- range until (include "parley.nodes" . | int) }}
            - --node={{ include "parley.region" $ }}-{{ add1 . }}
            {{- end }}
          resources: {{- include "parley.smallResources" . | nindent 12 }}
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: tmp, emptyDir: { medium: Memory } } # for the certificate authority's key
{{- end }}
