# Nodes of the cluster are emptied one after the other, so that every shard keeps its majority. Any two voters may share a shard.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "parley.region" $ }}
  labels: {{- include "parley.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "parley.selector" . | nindent 6 }}
