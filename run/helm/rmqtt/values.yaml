replicaCount: 3
# With OnDelete, an upgrade stops no pod, and a pod is updated when you delete it.
updateStrategy: RollingUpdate

image:
  repository: rmqtt
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# A Secret with the keys cluster-secret and api-token, each of at least 16 characters. If empty, the chart generates one, and never changes
# it. Set it if you deploy through helm template or Argo CD, which would generate new values each time.
existingSecret: ""

cluster:
  # Further nodes serve clients, but do not vote.
  voters: 3
  # Replicas of each persistent session.
  sessionReplicas: 2
  # A pod that is gone for this long is removed from the membership.
  removeAfter: 5m
  domain: cluster.local
  # Leaves a pod unscheduled rather than spreading the pods unevenly over the zones. Every Kubernetes node then needs a zone label.
  requireZones: false

# Whether clients may connect without a user name. Otherwise, add users with rmqttd user add, or in the dashboard.
allowAnonymous: false

tls:
  # A kubernetes.io/tls Secret, which opens port 8883. A renewed certificate is loaded without a restart.
  secretName: ""
  # Serves the dashboard, the API and the probes over HTTPS, with the same certificate.
  https: false
  # Requires client certificates that the Secret's ca.crt has issued, and closes the plain ports 1883 and 8080.
  requireClientCertificate: false

# Further lines for rmqtt.toml. To override a key that the chart sets, use env.
config: ""
# Further plug-ins to start, each with the content of its file, as in rmqtt-sys-topic: 'publish_interval = "10s"'.
plugins: {}
# Further variables. One with the name of a variable of the chart, such as RMQTT_NODE_ZONE, replaces it.
env: []
# Further JVM options. The heap and direct memory are sized from resources.limits.memory.
javaOptions: ""

# The user of the broker's process, and the group that owns its volume.
userId: 999
groupId: 999
# Omits both ids, so that the platform assigns them. OpenShift's restricted policy requires that.
platformAssignsUser: false

service:
  type: ClusterIP
  annotations: {}

persistence:
  # To change it later, see docs/guides/kubernetes.md#grow-the-volumes
  size: 10Gi
  storageClass: ""

# Needs the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 30s
  # With tls.https: serverName, and ca for a private authority.
  tlsConfig: {}
  labels: {}

# The JVM sizes its heap by the memory limit. Request the same amount, or a busy pod may be evicted.
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}
nodeSelector: {}
tolerations: []
# The chart adds a preference for separate machines and zones.
affinity: {}
podAnnotations: {}

# For further files, such as the CA of a bridge.
extraVolumes: []
extraVolumeMounts: []
