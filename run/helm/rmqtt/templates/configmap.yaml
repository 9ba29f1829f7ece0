{{- $plugins := dict "rmqtt-cluster-raft" "" "rmqtt-http-api" "" }}
{{- if not .Values.allowAnonymous }}
{{- $_ := set $plugins "rmqtt-auth-file" "" }}
{{- end }}
{{- $plugins = mergeOverwrite $plugins .Values.plugins }}
{{- $api := get $plugins "rmqtt-http-api" }}
{{- if not (regexMatch "(?m)^\\s*message_expiry_interval\\s*=" $api) }}
{{- $_ := set $plugins "rmqtt-http-api" (print `message_expiry_interval = "0"` "\n" $api) }}
{{- end }}
{{- $listeners := dict "tcp" 1883 "ws" 8080 }}
{{- if .Values.tls.requireClientCertificate }}
{{- if not .Values.tls.secretName }}{{ fail "tls.requireClientCertificate requires tls.secretName" }}{{ end }}
{{- $listeners = dict }}
{{- end }}
{{- if .Values.tls.secretName }}
{{- $_ := set $listeners "tls" 8883 }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "rmqtt.name" . }}
  labels: {{- include "rmqtt.selector" . | nindent 4 }}
data:
  rmqtt.toml: |
    http.laddr = "0.0.0.0:6060"
    plugins.default_startups = {{ keys $plugins | sortAlpha | toJson }}
    {{- /* TOML does not allow a table header for a table that a dotted key has defined. */}}
    {{- if not (regexMatch "(?m)^[^#\\n]*\\bstore_full\\b|^\\s*\\[\\s*mqtt\\s*\\]" (default "" .Values.config)) }}
    mqtt.store_full.session_expiry_interval = "2h"
    {{- end }}
    {{- range $kind, $port := $listeners }}
    listener.{{ $kind }}.external.addr = "0.0.0.0:{{ $port }}"
    listener.{{ $kind }}.external.allow_anonymous = {{ $.Values.allowAnonymous }}
    listener.{{ $kind }}.external.max_inflight = 64
    listener.{{ $kind }}.external.max_mqueue_len = 100_000
    listener.{{ $kind }}.external.message_expiry_interval = "0"
    {{- if not (regexMatch "(?m)^[^#\\n]*message_retry_interval" (default "" $.Values.config)) }}
    listener.{{ $kind }}.external.message_retry_interval = "0"
    {{- end }}
    {{- if not (regexMatch "(?m)^[^#\\n]*\\bsession_expiry_interval" (default "" $.Values.config | replace "store_full.session_expiry_interval" "")) }}
    listener.{{ $kind }}.external.session_expiry_interval = "14d"
    {{- end }}
    {{- end }}
    {{- if .Values.tls.secretName }}
    listener.tls.external.cert = "/etc/rmqtt-tls/tls.crt"
    listener.tls.external.key = "/etc/rmqtt-tls/tls.key"
    {{- if .Values.tls.https }}
    http.cert = "/etc/rmqtt-tls/tls.crt"
    http.key = "/etc/rmqtt-tls/tls.key"
    {{- end }}
    {{- if .Values.tls.requireClientCertificate }}
    listener.tls.external.cross_certificate = true
    listener.tls.external.client_ca_certs = "/etc/rmqtt-tls/ca.crt"
    {{- end }}
    {{- end }}
    {{- .Values.config | nindent 4 }}
  rmqtt-cluster-raft.toml: |
    discovery.seeds = ["{{ include "rmqtt.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.cluster.domain }}"]
    discovery.expect = {{ min .Values.replicaCount 3 }}
    discovery.remove_after = {{ .Values.cluster.removeAfter | quote }}
    max_voters = {{ .Values.cluster.voters }}
    replicas = {{ .Values.cluster.sessionReplicas }}
    compression = "zstd"
    {{- if not (regexMatch "(?m)^\\s*on_stop\\s*=" (get $plugins "rmqtt-cluster-raft")) }}
    on_stop = "drain"
    {{- end }}
    {{- get $plugins "rmqtt-cluster-raft" | nindent 4 }}
  {{- range $name, $content := omit $plugins "rmqtt-cluster-raft" }}
  {{ $name }}.toml: {{ $content | quote }}
  {{- end }}
