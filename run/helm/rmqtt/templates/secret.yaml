{{- if not .Values.existingSecret }}
{{- $current := lookup "v1" "Secret" .Release.Namespace (include "rmqtt.name" .) }}
{{- if or (not $current) (include "rmqtt.isSecretInRelease" .) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "rmqtt.name" . }}
  labels: {{- include "rmqtt.selector" . | nindent 4 }}
  {{- if not $current }}
  # A hook is not part of any revision, so a rollback cannot undo a rotation.
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/resource-policy: keep
  {{- end }}
data:
  {{- range list "cluster-secret" "api-token" }}
  {{ . }}: {{ dig "data" . "" $current | default (randAlphaNum 40 | b64enc) | quote }}
  {{- end }}
{{- end }}
{{- end }}
