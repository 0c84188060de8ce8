{{- /* The region's name. A quickstart defaults to the release's name. */}}
{{- define "parley.region" -}}
{{- $region := .Values.region | default (ternary .Release.Name "" (.Values.quickstart | default false)) }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,31}$" $region) }}
{{- fail (printf "region: %q: want a lowercase letter and up to 31 lowercase letters, digits or hyphens, such as us-east" $region) }}
{{- end }}
{{- $region }}
{{- end }}

{{- define "parley.selector" -}}
app.kubernetes.io/name: parley
app.kubernetes.io/instance: {{ include "parley.region" $ }}
{{- end }}

{{- define "parley.labels" -}}
{{ include "parley.selector" . }}
{{- with .Values.image.tag | splitList "@" | first }}
app.kubernetes.io/version: {{ quote . }}
{{- end }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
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
{{- $voters = printf "%s-%d" (include "parley.region" $) . | append $voters }}
{{- end }}
{{- $config := dict
  "region" (include "parley.region" $)
  "data_dir" "/data"
  "edge" (dict "listen" ":8443" "advertise" .Values.url "tls" (dict "cert_file" "edge.pem" "key_file" "edge.key"))
  "metrics" (dict "listen" ":9081")
  "peer" (dict "listen" ":7946" "tls" (dict "ca_file" "ca.pem"))
  "log" (dict "voters" $voters "format" "json")
  "links" .Values.links
  "auth" (dict "keys" (list (dict "id" "k1" "secret_file" "secret")))
}}
{{- if .Values.quickstart }}
{{- $_ := set $config.auth "accounts" (dict "enabled" true) }}
{{- end }}
{{- /* Defaults are left out: spelling them out would restart the pods of existing regions. */}}
{{- if not (has (len $voters) (list 1 3 5)) }}
{{- $_ := set $config.log "replicas" 3 }}
{{- end }}
{{- if ne (.Values.shards | default 4 | int) 4 }}
{{- $_ := set $config.log "shards" (int .Values.shards) }}
{{- end }}
{{- if gt (include "parley.nodes" . | int) 1 }}
{{- $_ := set $config "gossip" (dict "listen" ":7947" "join" (list (printf "%s-peers:7947" (include "parley.region" $))) "key_file" "gossip.key") }}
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

{{- /* The parley.yaml in the cluster. It is empty in an installation, and under helm template and Argo CD. */}}
{{- define "parley.installedConfig" -}}
{{- lookup "v1" "ConfigMap" .Release.Namespace (include "parley.region" $) | dig "data" "parley.yaml" "" }}
{{- end }}

{{- /* Fails unless the number of voters is valid. Stopping two voters that still hold replicas can take a shard's majority. */}}
{{- define "parley.checkVoters" -}}
{{- $voters := int .Values.voters }}
{{- if eq $voters 2 }}
{{- fail "voters: 2: want 1, or 3 to 64" }}
{{- end }}
{{- $installed := include "parley.installedConfig" . | fromYaml }}
{{- $before := dig "log" "voters" list $installed | len }}
{{- /* config.log.voters may replace the chart's list. */}}
{{- $after := min (len (include "parley.config" . | fromYaml).log.voters) (include "parley.nodes" .) | int }}
{{- if and (lt $after $before) (ne $after (int .Values.removedVotersAbove)) }}
{{- fail (printf "voters: %d: the region has %d. Run scale-voters, which first moves the shards off the others" $after $before) }}
{{- end }}
{{- /* The region stays placed without the setting, but would lose this check and its zones. */}}
{{- with dig "log" "replicas" 0 $installed }}
{{- if not (include "parley.config" $ | fromYaml).log.replicas }}
{{- fail (printf "config.log.replicas: missing: want %v, because placement can't be turned off" .) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The number of a node, from the region and its name. */}}
{{- define "parley.ordinal" -}}
{{- $region := index . 0 }}
{{- $number := index . 1 | trimPrefix (printf "%s-" $region) }}
{{- if not (regexMatch "^[1-9][0-9]*$" $number) }}
{{- fail (printf "config.recover.node: %s: want a node in the region, such as %s-1" (index . 1) $region) }}
{{- end }}
{{- $number }}
{{- end }}

{{- /*
Whether update-policy.yaml applies: "true", "false", or "" if nobody has chosen. Whoever deploys a release may have no
rights outside its namespace, so it has to opt in.
*/}}
{{- define "parley.guardUpdates" -}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "parley.region" $) }}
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
