{{- define "parley.selector" -}}
app.kubernetes.io/name: parley
app.kubernetes.io/instance: {{ .Values.region }}
{{- end }}

{{- define "parley.labels" -}}
{{ include "parley.selector" . }}
app.kubernetes.io/version: {{ .Values.image.tag | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "parley.podSecurity" -}}
runAsNonRoot: true
runAsUser: 65532
runAsGroup: 65532
fsGroup: 65532
fsGroupChangePolicy: OnRootMismatch
seccompProfile: { type: RuntimeDefault }
{{- end }}

{{- define "parley.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: { drop: [ALL] }
{{- end }}

{{- /* The number of pods. */}}
{{- define "parley.nodes" -}}
{{ max .Values.replicas .Values.voters }}
{{- end }}

{{- /* The relay's values, or nothing if it is off. helm upgrade --reuse-values may lack the defaults. */}}
{{- define "parley.turn" -}}
{{- $turn := merge (deepCopy (.Values.turn | default dict)) (dict "minPort" 61000 "maxPort" 61199 "nat" list) }}
{{- if $turn.enabled }}
{{- if or (lt (int $turn.maxPort) (int $turn.minPort)) (ge (sub $turn.maxPort $turn.minPort) 1000) }}
{{- fail (printf "turn.maxPort: %d: want turn.minPort plus 0 to 999" (int $turn.maxPort)) }}
{{- end }}
{{- toYaml $turn }}
{{- end }}
{{- end }}

{{- /* parley.yaml, the same for all nodes. What differs from node to node are the variables PARLEY_... of the StatefulSet. */}}
{{- define "parley.config" -}}
{{- $voters := list }}
{{- range untilStep 1 (add1 .Values.voters | int) 1 }}
{{- $voters = printf "%s-%d" $.Values.region . | append $voters }}
{{- end }}
{{- $config := dict
  "region" .Values.region
  "data_dir" "/data"
  "edge" (dict "listen" ":8443" "advertise" .Values.url "tls" (dict "cert_file" "edge.pem" "key_file" "edge.key"))
  "metrics" (dict "listen" ":9081")
  "peer" (dict "listen" ":7946" "tls" (dict "ca_file" "ca.pem"))
  "log" (dict "voters" $voters "format" "json")
  "links" .Values.links
  "auth" (dict "keys" (list (dict "id" "k1" "secret_file" "secret")))
}}
{{- /* Defaults are left out: spelling them out would restart the pods of existing regions. */}}
{{- if not (has (len $voters) (list 1 3 5)) }}
{{- $_ := set $config.log "replicas" 3 }}
{{- end }}
{{- if ne (.Values.shards | default 4 | int) 4 }}
{{- $_ := set $config.log "shards" (int .Values.shards) }}
{{- end }}
{{- if gt (include "parley.nodes" . | int) 1 }}
{{- $_ := set $config "gossip" (dict "listen" ":7947" "join" (list (printf "%s-peers:7947" .Values.region)) "key_file" "gossip.key") }}
{{- end }}
{{- with include "parley.turn" . | fromYaml }}
{{- $_ := set $config "turn" (dict "min_port" (int .minPort) "max_port" (int .maxPort) "nat" .nat) }}
{{- end }}
{{- mustMergeOverwrite $config (deepCopy .Values.config) | toYaml }}
{{- end }}

{{- /*
A checksum of the settings that need a restart. After a recovery, the only voter must not restart. With log.replicas,
the placement table says who votes, so a change of log.voters restarts nothing either.
*/}}
{{- define "parley.checksum" -}}
{{- $config := omit (include "parley.config" . | fromYaml) "recover" }}
{{- if $config.log.replicas }}
{{- $_ := unset $config.log "voters" }}
{{- end }}
{{- $config | toYaml | sha256sum }}
{{- end }}

{{- /* Fails unless the number of voters is valid. Stopping two voters that still hold replicas can take a shard's majority. */}}
{{- define "parley.checkVoters" -}}
{{- $voters := int .Values.voters }}
{{- if eq $voters 2 }}
{{- fail "voters: 2: want 1, or 3 to 64" }}
{{- end }}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace .Values.region | dig "data" "parley.yaml" "" | fromYaml }}
{{- $before := dig "log" "voters" list $installed | len }}
{{- if and (dig "log" "replicas" 0 $installed) (lt $voters $before) (ne $voters (int .Values.removedVotersAbove)) }}
{{- fail (printf "voters: %d: the region has %d. Run scale-voters, which first moves the shards off the others" $voters $before) }}
{{- end }}
{{- /* The region stays placed without the setting, but would lose this check, its zones and its startup probe. */}}
{{- with dig "log" "replicas" 0 $installed }}
{{- if not (include "parley.config" $ | fromYaml).log.replicas }}
{{- fail (printf "config.log.replicas: missing: want %v, because placement can't be turned off" .) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The number of a node, from the values and its name. */}}
{{- define "parley.ordinal" -}}
{{- $values := index . 0 }}
{{- $number := index . 1 | trimPrefix (printf "%s-" $values.region) }}
{{- if not (regexMatch "^[1-9][0-9]*$" $number) }}
{{- fail (printf "config.recover.node: %s: want a node in the region, such as %s-1" (index . 1) $values.region) }}
{{- end }}
{{- $number }}
{{- end }}

{{- /*
Whether update-policy.yaml applies: "true", "false", or "" if nobody has chosen. Whoever deploys a release may have no
rights outside its namespace, so it has to opt in.
*/}}
{{- define "parley.guardUpdates" -}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace .Values.region }}
{{- if kindIs "bool" .Values.guardUpdates }}
{{- .Values.guardUpdates }}
{{- else if $installed }}
{{- dig "metadata" "annotations" "parley/guard-updates" "" $installed }}
{{- end }}
{{- end }}

{{- /* Not empty if config.store.url has a password, after the user or as a parameter. */}}
{{- define "parley.hasStorePassword" -}}
{{- if dig "url" "" (.Values.config.store | default dict) | toString | regexMatch "://[^/]*:[^/]*@|[?&](ssl)?password=" }}true{{ end }}
{{- end }}
