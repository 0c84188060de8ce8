{{- with and (.Values.ingress | default dict).enabled .Values.ingress }}
{{- $host := (urlParse $.Values.url).hostname }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "parley.region" $ }}
  labels: {{- include "parley.labels" $ | nindent 4 }}
  {{- with .annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - { hosts: [{{ quote $host }}], secretName: {{ include "parley.tlsSecret" $ }} }
  rules:
    - host: {{ quote $host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: { name: {{ include "parley.region" $ }}, port: { name: clients } }
{{- end }}
