{{- $plugins := dict "rmqtt-cluster-raft" "" "rmqtt-http-api" "" }}
{{- if not .Values.allowAnonymous }}
{{- $_ := set $plugins "rmqtt-auth-file" "" }}
{{- end }}
{{- $plugins = mergeOverwrite $plugins .Values.plugins }}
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
    {{- range $kind, $port := $listeners }}
    listener.{{ $kind }}.external.addr = "0.0.0.0:{{ $port }}"
    listener.{{ $kind }}.external.allow_anonymous = {{ $.Values.allowAnonymous }}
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
    {{- get $plugins "rmqtt-cluster-raft" | nindent 4 }}
  {{- range $name, $content := omit $plugins "rmqtt-cluster-raft" }}
  {{ $name }}.toml: {{ $content | quote }}
  {{- end }}
