{{- $clients := .Values.clients.type | default "LoadBalancer" }}
# Clients. TLS ends at the nodes, so the load balancer only passes TCP on. It must leave connections open that are silent for 90 s.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "parley.region" $ }}
  labels: {{- include "parley.labels" . | nindent 4 }}
  {{- with .Values.clients.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $clients }}
  {{- if ne $clients "ClusterIP" }}
  externalTrafficPolicy: Local # nodes see the address of the client, which limits.connections_per_address goes by
  {{- end }}
  {{- with .Values.clients.sourceRanges }}
  loadBalancerSourceRanges: {{- toYaml . | nindent 4 }}
  {{- end }}
  selector: {{- include "parley.selector" . | nindent 4 }}
  ports:
    - { name: clients, port: 443, targetPort: clients }
---
# The nodes of the region find each other by this name. They have to do so before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "parley.region" $ }}-peers
  labels: {{- include "parley.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "parley.selector" . | nindent 4 }}
  ports:
    - { name: peers, port: 7946, targetPort: peers }
    - { name: gossip, port: 7947, targetPort: gossip }
    - { name: gossip-udp, port: 7947, targetPort: gossip-udp, protocol: UDP }
    - { name: metrics, port: 9081, targetPort: metrics }
{{- if .Values.links }}
---
# Other regions. Any node answers them, inside mutual TLS.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "parley.region" $ }}-links
  labels: {{- include "parley.labels" . | nindent 4 }}
  {{- with .Values.peers.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.peers.type | default "LoadBalancer" }}
  {{- with .Values.peers.sourceRanges }}
  loadBalancerSourceRanges: {{- toYaml . | nindent 4 }}
  {{- end }}
  selector: {{- include "parley.selector" . | nindent 4 }}
  ports:
    - { name: peers, port: 7946, targetPort: peers }
{{- end }}
