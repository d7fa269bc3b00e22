# Runs three members in Kubernetes. See docs/production/deployment.md.
apiVersion: v1
kind: ConfigMap
metadata: {name: feeds}
data:
  application.yml: |
    spring:
      application: {name: feeds}
      lifecycle: {timeout-per-shutdown-phase: 15s}
    server: {port: 8080, shutdown: graceful}
    processhub:
      preset: database
      durability: {initialize-schema: always}      # remove this if Flyway or Liquibase creates the tables
    management:
      server.port: 8081                    # allows stopping all children, so no Service exposes it (see the NetworkPolicy)
      endpoints.web.exposure.include: health, processhub, prometheus
      endpoint.processhub.access: unrestricted
      endpoint.health:
        show-details: always
        group.readiness: {include: "readinessState,processHub", show-details: never}      # halts a broken release
        probes: {enabled: true, add-additional-paths: true}      # /livez and /readyz on port 8080
---
apiVersion: v1
kind: Service
metadata: {name: feeds}
spec:
  selector: {app: feeds}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: feeds}
spec:
  replicas: 3
  progressDeadlineSeconds: 600      # then a halted release counts as failed; end it with kubectl rollout undo
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}   # a broken release stops at its first member
  selector:
    matchLabels: {app: feeds}
  template:
    metadata:
      labels: {app: feeds}
    spec:
      # This covers the preStop sleep, moving the children, and the shutdown of the web server and Hazelcast.
      terminationGracePeriodSeconds: 130
      topologySpreadConstraints:           # spreads members evenly across nodes
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: feeds}
      containers:
        - name: feeds
          image: registry.example.com/feeds:1.0      # replace with your image
          envFrom: [{secretRef: {name: feeds-database}}]
          env:
            - {name: SPRING_CONFIG_ADDITIONAL_LOCATION, value: "file:/config/"}
            # Without this flag, a JVM that runs out of memory may hang without releasing its children.
            # A buildpack image derives the heap size from the memory limit. With a Dockerfile, add -XX:MaxRAMPercentage=60.
            - {name: JAVA_TOOL_OPTIONS, value: "-XX:+ExitOnOutOfMemoryError"}
          ports:
            - {name: http, containerPort: 8080}
            - {name: members, containerPort: 5701}
            - {name: management, containerPort: 8081}
          lifecycle:
            # Kubernetes starts to terminate a pod while it still sends requests to it.
            preStop: {sleep: {seconds: 10}}          # requires Kubernetes 1.30 or later
          startupProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /livez, port: http}
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 5
          resources:
            # There is no CPU limit, because a throttled member starts slowly and delays the calls to its children.
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          volumeMounts: [{name: config, mountPath: /config}]
      volumes:
        - name: config
          configMap: {name: feeds}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: feeds}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow  # an unready pod must not block the drain of its node
  selector:
    matchLabels: {app: feeds}
---
# This policy restricts the member port (5701) to members. It restricts the management port (8081), which requires no
# authentication, to the monitoring namespace (Prometheus).
# Operators connect with: kubectl port-forward deployment/feeds 8081
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: feeds}
spec:
  podSelector:
    matchLabels: {app: feeds}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 8080}]
    - from:
        - podSelector:
            matchLabels: {app: feeds}
      ports: [{port: 5701}]
    - from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
      ports: [{port: 8081}]
