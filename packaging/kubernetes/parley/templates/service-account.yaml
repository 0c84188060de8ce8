{{- with and (.Values.serviceAccount | default dict).create .Values.serviceAccount }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "parley.serviceAccount" $ | quote }}
  labels: {{- include "parley.labels" $ | nindent 4 }}
  {{- with .annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
