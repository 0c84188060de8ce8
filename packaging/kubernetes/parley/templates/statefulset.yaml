{{- include "parley.checkVoters" . }}
{{- $placed := (include "parley.config" . | fromYaml).log.replicas }}
{{- $turn := include "parley.turn" . | fromYaml }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Values.region }}
  labels: {{- include "parley.labels" . | nindent 4 }}
  {{- with include "parley.guardUpdates" . }}
  annotations: { parley/guard-updates: {{ quote . }} }
  {{- end }}
spec:
  {{- with (.Values.config.recover | default dict).node }}
  replicas: 1 # the node that recovers the region must be alone
  ordinals: { start: {{ include "parley.ordinal" (list $.Values .) }} }
  {{- else }}
  replicas: {{ include "parley.nodes" . }}
  ordinals: { start: 1 }
  {{- end }}
  serviceName: {{ .Values.region }}-peers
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
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # What a node does once it is told to end takes 10 s at most.
      terminationGracePeriodSeconds: {{ add .Values.deregisterSeconds 20 }}
      securityContext: {{- include "parley.podSecurity" . | nindent 8 }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.zones }}
          labelSelector:
            matchLabels: {{- include "parley.selector" . | nindent 14 }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "parley.selector" . | nindent 18 }}
      containers:
        - name: parley
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [serve, --config, /etc/parley/parley.yaml]
          env:
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: PARLEY_NODE, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            # IPv6 needs the brackets, and IPv4 allows them.
            - { name: PARLEY_PEER_ADVERTISE, value: "[$(POD_IP)]:7946" }
            - { name: PARLEY_PEER_TLS_CERT_FILE, value: /etc/parley/$(PARLEY_NODE).pem }
            - { name: PARLEY_PEER_TLS_KEY_FILE, value: /etc/parley/$(PARLEY_NODE).key }
            {{- if gt (include "parley.nodes" . | int) 1 }}
            - { name: PARLEY_GOSSIP_ADVERTISE, value: "[$(POD_IP)]:7947" }
            {{- end }}
            {{- if $placed }}
            # Kubernetes 1.35 and later copy this label from the pod's node. Without it, the variable is empty.
            - name: PARLEY_AVAILABILITY_ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
            {{- end }}
            {{- if $turn }}
            - { name: PARLEY_TURN_LISTEN, value: ":3478" }
            - { name: PARLEY_TURN_ADDRESS, valueFrom: { fieldRef: { fieldPath: status.hostIP } } }
            {{- end }}
            # Memory is collected before the limit is reached, at which the node would be killed.
            - { name: GOMEMLIMIT, value: {{ div (mul .Values.memoryMiB 9) 10 }}MiB }
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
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
          securityContext: {{- include "parley.containerSecurity" . | nindent 12 }}
          # Not ready before the node has the log that it missed, so that no update takes the next voter away too early. That may take hours.
          startupProbe:
            {{- /* With placed shards, --gate fails while any voter is down, and earlier versions lack --caught-up. */}}
            exec: { command: [/usr/bin/parley, status, {{ if $placed }}--caught-up{{ else }}--gate{{ end }}] }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 17280
          readinessProbe:
            httpGet: { path: /readyz, port: clients, scheme: HTTPS }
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
            - { name: config, mountPath: /etc/parley, readOnly: true }
      volumes:
        - name: config
          projected:
            defaultMode: 0440
            sources:
              - configMap: { name: {{ .Values.region }} }
              - secret: { name: {{ .Values.secret | default .Values.region }} }
              - secret:
                  name: {{ .Values.tlsSecret | default (printf "%s-tls" .Values.region) }}
                  items:
                    - { key: tls.crt, path: edge.pem }
                    - { key: tls.key, path: edge.key }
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
