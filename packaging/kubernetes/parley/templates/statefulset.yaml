{{- include "parley.checkVoters" . }}
{{- include "parley.checkStorage" . }}
{{- $turn := include "parley.turn" . | fromYaml }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "parley.region" $ }}
  labels: {{- include "parley.labels" . | nindent 4 }}
  {{- with include "parley.guardUpdates" . }}
  annotations: { parley/guard-updates: {{ quote . }} }
  {{- end }}
spec:
  {{- with (.Values.config.recover | default dict).node }}
  replicas: 1 # the node that recovers the region must be alone
  ordinals: { start: {{ include "parley.ordinal" (list (include "parley.region" $) .) }} }
  {{- else }}
  replicas: {{ include "parley.nodes" . }}
  ordinals: { start: 1 }
  {{- end }}
  serviceName: {{ include "parley.region" $ }}-peers
  # No voter is ready without a majority, so OrderedReady would never start the second. update-policy.yaml paces updates.
  podManagementPolicy: Parallel
  # With a partition, a pod that an operator deletes during an update returns with the new template.
  updateStrategy: { type: RollingUpdate, rollingUpdate: { partition: 0 } }
  minReadySeconds: {{ .Values.minReadySeconds }}
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  selector:
    matchLabels: {{- include "parley.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "parley.labels" . | nindent 8 }}
      annotations:
        # Another configuration is rolled out like another version.
        parley/config: {{ include "parley.checksum" . }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      automountServiceAccountToken: false
      {{- with include "parley.serviceAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      # What a node does once it is told to end takes 10 s at most.
      terminationGracePeriodSeconds: {{ add .Values.deregisterSeconds 20 }}
      {{- include "parley.pod" . | nindent 6 }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.zones | default (ternary "ScheduleAnyway" "DoNotSchedule" (.Values.quickstart | default false)) }}
          labelSelector:
            matchLabels: {{- include "parley.selector" . | nindent 14 }}
      affinity:
        podAntiAffinity:
          {{- if .Values.quickstart }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "parley.selector" . | nindent 20 }}
          {{- else }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "parley.selector" . | nindent 18 }}
          {{- end }}
      containers:
        - name: parley
          {{- include "parley.container" . | nindent 10 }}
          args: [serve, --config, /etc/parley/parley.yaml]
          terminationMessagePolicy: FallbackToLogsOnError # so that kubectl describe says why a node has exited
          env:
            - { name: PARLEY_NODE, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            {{- include "parley.env" . | nindent 12 }}
          ports:
            - { name: clients, containerPort: 8443 }
            - { name: peers, containerPort: 7946 }
            - { name: gossip, containerPort: 7947 }
            - { name: gossip-udp, containerPort: 7947, protocol: UDP }
            - { name: metrics, containerPort: 9081 }
            {{- with $turn }}
            # A load balancer would hide which pod has an allocation, and hostNetwork would expose every other port.
            - { name: turn, containerPort: 3478, hostPort: 3478 }
            - { name: turn-udp, containerPort: 3478, hostPort: 3478, protocol: UDP }
            {{- range untilStep (int .minPort) (add1 .maxPort | int) 1 }}
            - { containerPort: {{ . }}, hostPort: {{ . }}, protocol: UDP }
            {{- end }}
            {{- end }}
          resources:
            requests: { cpu: {{ .Values.cpu | quote }}, memory: {{ .Values.memoryMiB }}Mi }
            limits: { memory: {{ .Values.memoryMiB }}Mi }
          # Not ready before the node has the log that it missed, so that no update takes the next voter away too early. That may take hours.
          startupProbe:
            exec: { command: [/usr/bin/parley, status, --caught-up] }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 17280
          readinessProbe:
            {{- /* The kubelet sends no PROXY header, and its address may be in edge.proxies. */}}
            {{- $hasProxies := (.Values.config.edge | default dict).proxies | empty | not }}
            {{- if eq (.Values.readinessPort | default (ternary "metrics" "clients" $hasProxies)) "metrics" }}
            httpGet: { path: /readyz, port: metrics }
            {{- else }}
            httpGet: { path: /readyz, port: clients, scheme: HTTPS }
            {{- end }}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          # Not at the port for clients, which refuses requests while too many are connected.
          livenessProbe:
            httpGet: { path: /livez, port: metrics }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          lifecycle:
            preStop: { sleep: { seconds: {{ .Values.deregisterSeconds }} } }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp } # for parley backup check and imports
            - { name: config, mountPath: /etc/parley, readOnly: true }
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: config
          projected:
            defaultMode: 0440
            sources:
              - configMap: { name: {{ include "parley.region" $ }} }
              {{- include "parley.secretSources" . | nindent 14 }}
        - { name: tmp, emptyDir: {} }
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.disk.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: { storage: {{ .Values.disk.size }} }
