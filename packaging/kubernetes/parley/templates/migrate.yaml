{{- /* Before an installation or an upgrade, the new version migrates the database. A recovery does not wait for it. */}}
{{- if and (.Values.config.store | default dict).url (not (.Values.config.recover | default dict).node) }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Values.region }}-migrate
  labels: {{- include "parley.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 3
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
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
      containers:
        - name: migrate
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - store
            - migrate
            - --store
            - {{ .Values.config.store.url | quote }}
            {{- range $name, $regions := .Values.config.zones }}
            - {{ printf "--zone=%s=%s" $name (join "," $regions) | quote }}
            {{- end }}
          {{- with .Values.env }}
          env: {{- toYaml . | nindent 12 }}
          {{- end }}
          securityContext: {{- include "parley.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - { name: secret, mountPath: /etc/parley, readOnly: true }
      volumes:
        - name: secret
          secret: { secretName: {{ .Values.secret | default .Values.region }}, defaultMode: 0440 }
{{- end }}
