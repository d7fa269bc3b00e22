# Runs three members with a majority quorum in Kubernetes, without a database. See docs/production/deployment.md.
apiVersion: v1
kind: ConfigMap
metadata: {name: feeds}
data:
  application.yml: |
    spring:
      application: {name: feeds}
      lifecycle: {timeout-per-shutdown-phase: 15s}
      ssl.bundle.pem.cluster:
        keystore: {certificate: "file:/var/run/tls/tls.crt", private-key: "file:/var/run/tls/tls.key"}
        truststore: {certificate: "file:/var/run/tls/ca.crt"}
        reload-on-update: true
    server: {port: 8080, shutdown: graceful}
    processhub:
      partition-tolerance: {strategy: majority-quorum, majority-quorum: {initial-cluster-size: 3}}
      durability: {store: none}            # states are lost if all members stop
      cluster:
        bind-address: ${POD_IP}
        member-name: ${POD_NAME}           # identifies a voter that returns with a new address
        ssl: {bundle: cluster}
        join:
          mode: kubernetes
          kubernetes: {service-name: feeds-members, expose-externally: false}
    management:
      server.port: 8081                    # allows stopping all children, so no Service exposes it (see the NetworkPolicy)
      endpoints.web.exposure.include: health, processhub, prometheus
      endpoint.processhub.access: unrestricted
      endpoint.health:
        show-details: always
        group.readiness: {include: "readinessState,processHub", show-details: never}
        probes: {enabled: true, add-additional-paths: true}      # /livez and /readyz on port 8080
---
apiVersion: v1
kind: Service
metadata: {name: feeds}
spec:
  selector: {app: feeds}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: v1
kind: Service
metadata: {name: feeds-members}
spec:
  clusterIP: None
  publishNotReadyAddresses: true           # members must find each other before they can be ready
  selector: {app: feeds}
  ports: [{name: members, port: 5701, targetPort: members}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: feeds}
---
# Hazelcast warns that NODE_AWARE is disabled, because it may not read pods. The hub does not use that feature.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: feeds}
rules:
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
  # If the API server is unreachable when a pod starts, Hazelcast uses this older API until the pod stops.
  - {apiGroups: [""], resources: [endpoints], resourceNames: [feeds-members], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: feeds}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: feeds}
subjects: [{kind: ServiceAccount, name: feeds}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: feeds}
spec:
  serviceName: feeds-members
  # With this policy, a rollout replaces a pod even while another is down, which costs the quorum. Roll out only while all are ready.
  # On Kubernetes 1.35.0 to 1.35.3, a rollback does not replace the broken pod until you delete it.
  podManagementPolicy: Parallel            # the first pod cannot become ready alone
  replicas: 3
  selector:
    matchLabels: {app: feeds}
  template:
    metadata:
      labels: {app: feeds}
    spec:
      serviceAccountName: feeds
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
          env:
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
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
          volumeMounts: [{name: config, mountPath: /config}, {name: tls, mountPath: /var/run/tls}]
      volumes:
        - name: config
          configMap: {name: feeds}
        - name: tls
          secret: {secretName: feeds-tls}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: feeds}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: feeds}
---
# This policy restricts the member port (5701) to members. It restricts the management port (8081), which requires no
# authentication, to the monitoring namespace (Prometheus).
# Operators connect with: kubectl port-forward statefulset/feeds 8081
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
