{{- with and (.Values.podMonitor | default dict).enabled .Values.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "parley.region" $ }}
  labels: {{- merge (dict) (.labels | default dict) (include "parley.labels" $ | fromYaml) | toYaml | nindent 4 }}
spec:
  jobLabel: app.kubernetes.io/name # job="parley"
  selector:
    matchLabels: {{- include "parley.selector" $ | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      interval: {{ .interval | default "15s" }}
      honorLabels: true # keeps Parley's own region and node labels
{{- end }}
