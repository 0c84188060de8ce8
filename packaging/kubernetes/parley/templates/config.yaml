apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "parley.region" $ }}
  labels: {{- include "parley.labels" . | nindent 4 }}
data:
  parley.yaml: |
    {{- include "parley.config" . | nindent 4 }}
