apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "rmqtt.name" . }}
  labels: {{- include "rmqtt.selector" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "rmqtt.selector" . | nindent 6 }}
