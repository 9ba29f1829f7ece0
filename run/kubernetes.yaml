# A three-node cluster without Helm. Build the image (run/Dockerfile) and set its name below. Then create the Secret once, and apply:
#   kubectl create secret generic rmqtt --from-literal=node-secret="$(openssl rand -hex 24)" --from-literal=api-token="$(openssl rand -hex 24)"
#   kubectl apply -f run/kubernetes.yaml
#   kubectl exec rmqtt-0 -- rmqttd user add pump-1     # when the pods are ready: prints the password of the first device
# The nodes derive mutual TLS from node-secret. api-token signs in to the dashboard and the HTTP API.
# A node ID is the pod ordinal plus one. To scale out, add addresses to the ConfigMap, apply it, and increase replicas.
# Update only while all pods are ready; kubernetes-rollout-policy.yaml enforces that.
apiVersion: v1
kind: ConfigMap
metadata:
  name: rmqtt
data:
  rmqtt.toml: |
    listener.tcp.external.addr = "0.0.0.0:1883"
    # Not "local": a sidecar proxy connects from loopback.
    listener.tcp.external.allow_anonymous = false
    http.laddr = "0.0.0.0:6060"
    plugins.dir = "plugins/"
    plugins.default_startups = ["rmqtt-cluster-raft", "rmqtt-http-api"]
  rmqtt-cluster-raft.toml: |
    laddr = "0.0.0.0:6003"
    node_grpc_addrs = ["1@rmqtt-0.rmqtt:5363", "2@rmqtt-1.rmqtt:5363", "3@rmqtt-2.rmqtt:5363"]
    raft_peer_addrs = ["1@rmqtt-0.rmqtt:6003", "2@rmqtt-1.rmqtt:6003", "3@rmqtt-2.rmqtt:6003"]
---
# Headless service for node-to-node traffic; it includes pods that are not ready yet.
apiVersion: v1
kind: Service
metadata:
  name: rmqtt
  labels: {app: rmqtt}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: rmqtt}
  ports:
    - {name: grpc, port: 5363}
    - {name: raft, port: 6003}
---
# Service for clients, and for operators through kubectl port-forward.
apiVersion: v1
kind: Service
metadata:
  name: rmqtt-clients
  labels: {app: rmqtt}
spec:
  selector: {app: rmqtt}
  ports:
    - {name: mqtt, port: 1883}
    - {name: http, port: 6060}
---
# Only the broker pods may connect to the gRPC and Raft ports.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: rmqtt
spec:
  podSelector:
    matchLabels: {app: rmqtt}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: rmqtt}
      ports:
        - {port: 5363}
        - {port: 6003}
    - ports:
        - {port: 1883}
        - {port: 6060}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rmqtt
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: rmqtt}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: rmqtt
  labels: {app: rmqtt}
spec:
  serviceName: rmqtt
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: rmqtt}
  template:
    metadata:
      labels: {app: rmqtt}
    spec:
      # Draining takes at most 15 s, and shutdown at most 20 s.
      terminationGracePeriodSeconds: 40
      # Prefers separate machines and zones. A spread constraint for zones would disable the one below on machines without a zone.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: rmqtt}}}
            - weight: 100
              podAffinityTerm: {topologyKey: topology.kubernetes.io/zone, labelSelector: {matchLabels: {app: rmqtt}}}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {app: rmqtt}}
      securityContext:
        runAsNonRoot: true
        # On OpenShift, remove both ids: the platform assigns them.
        runAsUser: 999
        fsGroup: 999
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: rmqtt
          image: rmqtt:latest
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          command: ["/bin/sh", "-c"]
          args:
            - |
              mkdir -p /var/lib/rmqtt/config/plugins /var/lib/rmqtt/plugins
              # Read-only, so that changes of listeners persist in the data directory.
              install -m 444 /etc/rmqtt-config/rmqtt.toml /var/lib/rmqtt/config/rmqtt.toml
              cp /etc/rmqtt-config/rmqtt-*.toml /var/lib/rmqtt/config/plugins/
              printf 'http_bearer_token = "%s"\n' "$API_TOKEN" >> /var/lib/rmqtt/config/plugins/rmqtt-http-api.toml
              printf 'secret = "%s"\n' "$NODE_SECRET" >> /var/lib/rmqtt/config/plugins/rmqtt-cluster-raft.toml
              exec /opt/rmqtt/bin/rmqttd -f /var/lib/rmqtt/config/rmqtt.toml \
                --id $((${HOSTNAME##*-} + 1)) --data-dir /var/lib/rmqtt/data --plugins-dir /var/lib/rmqtt/plugins
          env:
            - name: API_TOKEN
              valueFrom: {secretKeyRef: {name: rmqtt, key: api-token}}
            - name: NODE_SECRET
              valueFrom: {secretKeyRef: {name: rmqtt, key: node-secret}}
          ports:
            - {name: mqtt, containerPort: 1883}
            - {name: http, containerPort: 6060}
            - {name: grpc, containerPort: 5363}
            - {name: raft, containerPort: 6003}
          # Allows an hour, because a restart would begin the recovery of a large store again.
          # A rolling update continues only when every session has all its replicas again.
          startupProbe:
            httpGet: {path: /api/v1/health/replicated, port: http}
            periodSeconds: 2
            timeoutSeconds: 6
            failureThreshold: 1800
          # If you set http.cert, add "scheme: HTTPS" to all three probes.
          readinessProbe:
            httpGet: {path: /api/v1/health/ready, port: http}
            periodSeconds: 5
            timeoutSeconds: 6
          livenessProbe:
            httpGet: {path: /api/v1/health/live, port: http}
            periodSeconds: 10
            timeoutSeconds: 6
            failureThreshold: 6
          resources:
            requests: {cpu: 500m, memory: 2Gi}
            limits: {memory: 2Gi}
          volumeMounts:
            - {name: config, mountPath: /etc/rmqtt-config}
            - {name: data, mountPath: /var/lib/rmqtt}
      volumes:
        - name: config
          configMap: {name: rmqtt}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
