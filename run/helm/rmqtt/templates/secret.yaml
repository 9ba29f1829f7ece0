{{- if not .Values.existingSecret }}
{{- $current := (lookup "v1" "Secret" .Release.Namespace (include "rmqtt.name" .)).data | default dict }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "rmqtt.name" . }}
  labels: {{- include "rmqtt.selector" . | nindent 4 }}
data:
  {{- range list "cluster-secret" "api-token" }}
  {{ . }}: {{ get $current . | default (randAlphaNum 40 | b64enc) | quote }}
  {{- end }}
{{- end }}
