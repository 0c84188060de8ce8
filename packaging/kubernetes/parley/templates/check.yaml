{{- /*
Any pod that restarts reads the ConfigMap, so an invalid one must never be applied. This hook checks a copy first, as the
last node would read it. A rollback needs that too, because it can return to a revision that was refused.

An installation checks only the settings, because its Secrets and volumes may not exist yet. Under helm template and
Argo CD, every render is an installation.
*/}}
{{- $name := printf "%s-check" (include "parley.region" $) }}
{{- $node := (.Values.config.recover | default dict).node | default (printf "%s-%s" (include "parley.region" $) (include "parley.nodes" .)) }}
{{- $backups := (.Values.config.backup | default dict).to | default "" | toString }}
{{- range .Values.env }}
{{- if eq .name "PARLEY_BACKUP_TO" }}{{ $backups = .value | default "" }}{{ end }}
{{- end }}
{{- range .Values.extraVolumeMounts }}
{{- if hasPrefix (printf "%s/" (clean .mountPath)) (printf "%s/" $backups) }}{{ $backups = "" }}{{ end }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "parley.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade,pre-rollback
    helm.sh/hook-weight: "-3"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
data:
  parley.yaml: |
    {{- include "parley.config" . | nindent 4 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  labels: {{- include "parley.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade,pre-rollback
    helm.sh/hook-weight: "-2"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  template:
    metadata:
      # A service mesh's sidecar would keep the Job from ending.
      labels: { sidecar.istio.io/inject: "false" }
      annotations: { linkerd.io/inject: disabled }
    spec:
      restartPolicy: Never
      {{- include "parley.hookAccount" . | nindent 6 }}
      {{- include "parley.pod" . | nindent 6 }}
      containers:
        - name: check
          {{- include "parley.container" . | nindent 10 }}
          args: [config, check, --quiet, {{ if .Release.IsInstall }}--skip-files, {{ end }}/etc/parley/parley.yaml]
          env:
            - { name: PARLEY_NODE, value: {{ quote $node }} }
            {{- include "parley.env" . | nindent 12 }}
          resources: {{- include "parley.smallResources" . | nindent 12 }}
          volumeMounts:
            - { name: config, mountPath: /etc/parley, readOnly: true }
            {{- if regexMatch "^/data(/|$)" $backups }}
            - { name: data, mountPath: {{ quote $backups }} } # the check wants this directory, which is on a node's disk
            {{- end }}
            {{- with and .Release.IsUpgrade .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: config
          projected:
            defaultMode: 0440
            sources:
              - configMap: { name: {{ $name }} }
              {{- if .Release.IsUpgrade }}
              {{- include "parley.secretSources" . | nindent 14 }}
              {{- end }}
        - { name: data, emptyDir: {} }
        {{- with and .Release.IsUpgrade .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
