# The nodes find each other through this name, before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "rmqtt.name" . }}-nodes
  labels: {{- include "rmqtt.selector" . | nindent 4 }}
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "rmqtt.selector" . | nindent 4 }}
  ports:
    - {name: grpc, port: 5363}
    - {name: raft, port: 6003}
    - {name: http, port: 6060}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "rmqtt.name" . }}
  labels: {{- include "rmqtt.selector" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "rmqtt.selector" . | nindent 4 }}
  ports:
    {{- if not .Values.tls.requireClientCertificate }}
    - {name: mqtt, port: 1883}
    - {name: ws, port: 8080}
    {{- end }}
    {{- if .Values.tls.secretName }}
    - {name: mqtts, port: 8883}
    {{- end }}
