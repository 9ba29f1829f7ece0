{{- $strategy := .Values.updateStrategy | default "RollingUpdate" }}
{{- $pod := include "rmqtt.pod" . }}
{{- $checksum := print $strategy $pod | sha256sum }}
{{- $current := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "rmqtt.name" .) }}
{{- if and $current (eq $strategy "RollingUpdate") (ne $checksum (dig "metadata" "annotations" "checksum/rollout" "" $current)) }}
{{- include "rmqtt.checkRollout" (dict "root" . "replicas" (min $current.spec.replicas .Values.replicaCount)) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "rmqtt.name" . }}
  labels: {{- include "rmqtt.selector" . | nindent 4 }}
  annotations:
    checksum/rollout: {{ quote $checksum }}
spec:
  serviceName: {{ include "rmqtt.name" . }}-nodes
  replicas: {{ .Values.replicaCount }}
  # The ordinal is the node id.
  ordinals: {start: 1}
  # No node is ready without a quorum, so they start together. An update still replaces one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy: {type: {{ $strategy }}}
  selector:
    matchLabels: {{- include "rmqtt.selector" . | nindent 6 }}
  template: {{- $pod }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.persistence.size }}}

{{- define "rmqtt.pod" }}
    metadata:
      labels: {{- include "rmqtt.selector" . | nindent 8 }}
      annotations:
        checksum/config: {{ include (print .Template.BasePath "/configmap.yaml") . | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      terminationGracePeriodSeconds: 40
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      affinity: {{ include "rmqtt.affinity" . }}
      topologySpreadConstraints:
        {{- if .Values.cluster.requireZones }}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {{- include "rmqtt.selector" . | nindent 14 }}
        {{- end }}
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "rmqtt.selector" . | nindent 14 }}
      securityContext:
        runAsNonRoot: true
        {{- if not .Values.platformAssignsUser }}
        runAsUser: {{ .Values.userId | default 999 | int64 }}
        fsGroup: {{ .Values.groupId | default 999 | int64 }}
        {{- end }}
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: rmqtt
          image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          command: ["/bin/sh", "-ec"]
          args:
            - |
              # The broker writes changes back to its files, so it gets copies.
              mkdir -p /var/lib/rmqtt/config/plugins /var/lib/rmqtt/plugins
              cd /var/lib/rmqtt/config
              cp /etc/rmqtt-config/*.toml plugins
              mv -f plugins/rmqtt.toml .
              # Changes of listeners then persist in the data directory, instead of in a file that each start replaces.
              chmod a-w rmqtt.toml
              (umask 077; touch passwd)
              # Deployed plug-in jars persist on the volume, beside links to those of the image.
              find /var/lib/rmqtt/plugins -type l -delete
              find /opt/rmqtt/plugins/ -maxdepth 1 -name '*.jar' -exec cp --symbolic-link --no-clobber {} /var/lib/rmqtt/plugins ';'
              id=${POD_NAME##*-}
              # Only the first three pods may found a cluster, so no DNS answer can cause a second one.
              [ "$id" -le 3 ] || export RMQTT_PLUGIN_RMQTT_CLUSTER_RAFT_DISCOVERY_EXPECT=0
              exec /bin/sh /opt/rmqtt/deploy/entrypoint -f rmqtt.toml --id "$id" --plugins-dir /var/lib/rmqtt/plugins
          env:
            {{- $overrides := include "rmqtt.replacedEnv" . | fromJson }}
            {{- range include "rmqtt.defaultEnv" . | fromYamlArray }}
            {{- if not (hasKey $overrides .name) }}
            {{- list . | toYaml | nindent 12 }}
            {{- end }}
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- if not .Values.tls.requireClientCertificate }}
            - {name: mqtt, containerPort: 1883}
            {{- end }}
            - {name: http, containerPort: 6060}
          # A rolling update continues only when every session has all its replicas again.
          startupProbe:
            httpGet: {path: /api/v1/health/replicated, port: http, scheme: {{ include "rmqtt.scheme" . | upper | quote }}}
            periodSeconds: 2
            timeoutSeconds: 6
            failureThreshold: 1800
          readinessProbe:
            httpGet: {path: /api/v1/health/ready, port: http, scheme: {{ include "rmqtt.scheme" . | upper | quote }}}
            periodSeconds: 5
            timeoutSeconds: 6
          livenessProbe:
            httpGet: {path: /api/v1/health/live, port: http, scheme: {{ include "rmqtt.scheme" . | upper | quote }}}
            timeoutSeconds: 6
            failureThreshold: 6
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/rmqtt}
            - {name: config, mountPath: /etc/rmqtt-config}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
            {{- if .Values.tls.secretName }}
            - {name: tls, mountPath: /etc/rmqtt-tls}
            {{- end }}
      volumes:
        - name: config
          configMap: {name: {{ include "rmqtt.name" . }}}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- with .Values.tls.secretName }}
        - name: tls
          secret: {secretName: {{ quote . }}}
        {{- end }}
{{- end }}

{{- define "rmqtt.defaultEnv" }}
- name: POD_NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
# From version 1.35 on, Kubernetes copies this label from the node to the pod. Without the label, the value is empty.
- name: RMQTT_NODE_ZONE
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
- name: RMQTT_JAVA_OPTS
  value: {{ .Values.javaOptions | quote }}
- name: RMQTT_PLUGIN_RMQTT_CLUSTER_RAFT_SECRET
  valueFrom: {secretKeyRef: {name: {{ include "rmqtt.secret" . | quote }}, key: cluster-secret}}
- name: RMQTT_PLUGIN_RMQTT_CLUSTER_RAFT_SECONDARY_SECRET
  valueFrom: {secretKeyRef: {name: {{ include "rmqtt.secret" . | quote }}, key: cluster-secondary-secret, optional: true}}
- name: RMQTT_PLUGIN_RMQTT_HTTP_API_HTTP_BEARER_TOKEN
  valueFrom: {secretKeyRef: {name: {{ include "rmqtt.secret" . | quote }}, key: api-token}}
{{- end }}
