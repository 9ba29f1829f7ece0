{{- define "rmqtt.name" -}}
{{ ternary .Release.Name (printf "%s-rmqtt" .Release.Name) (contains "rmqtt" .Release.Name) | trunc 52 | trimSuffix "-" }}
{{- end }}

{{- define "rmqtt.selector" -}}
app.kubernetes.io/name: rmqtt
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "rmqtt.secret" -}}
{{ .Values.existingSecret | default (include "rmqtt.name" .) }}
{{- end }}

{{- define "rmqtt.scheme" -}}
{{- if and .Values.tls.https (not .Values.tls.secretName) }}{{ fail "tls.https requires tls.secretName" }}{{ end -}}
{{- if .Values.tls.https }}https{{ else }}http{{ end -}}
{{- end }}
