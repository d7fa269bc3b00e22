# Runs three members in Kubernetes. docs/deployment.md explains the settings.
apiVersion: v1
kind: ConfigMap
metadata: {name: feeds}
data:
  application.yml: |
    spring:
      application: {name: feeds}
      lifecycle: {timeout-per-shutdown-phase: 15s}
      ssl.bundle.pem.cluster:
        keystore: {certificate: "file:/tls/tls.crt", private-key: "file:/tls/tls.key"}
        truststore: {certificate: "file:/tls/ca.crt"}
        reload-on-update: true
    server: {port: 8080, address: "${POD_IP}", shutdown: graceful}
    processhub:
      partition-tolerance: {strategy: majority-quorum, majority-quorum: {initial-cluster-size: 3}}
      migration: {strategy: hot-swap, hot-swap: {handover: true}}
      shutdown-timeout: 60s
      cluster:
        port: 5701
        bind-address: ${POD_IP}
        member-name: ${POD_NAME}           # identifies the member when its pod is recreated with a new address
        ssl: {bundle: cluster}
        join:
          mode: kubernetes
          kubernetes: {service-dns: feeds-members}
    management:
      server.port: 8081                    # allows stopping all children, so no Service exposes it (see the NetworkPolicy)
      endpoints.web.exposure.include: health, processhub, prometheus
      endpoint.processhub.access: unrestricted
      endpoint.health:
        show-details: always
        probes: {enabled: true, add-additional-paths: true}      # /livez and /readyz on port 8080
        group.readiness.include: readinessState, processHub
---
# Headless service through which members discover each other before they are ready.
apiVersion: v1
kind: Service
metadata: {name: feeds-members}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: feeds}
  ports: [{name: members, port: 5701}]
---
# Service for application requests.
apiVersion: v1
kind: Service
metadata: {name: feeds}
spec:
  selector: {app: feeds}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: feeds}
spec:
  serviceName: feeds-members
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: feeds}
  template:
    metadata:
      labels: {app: feeds}
    spec:
      terminationGracePeriodSeconds: 130
      topologySpreadConstraints:           # spreads members evenly across nodes
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor          # excludes failed nodes from the calculation
          labelSelector:
            matchLabels: {app: feeds}
      containers:
        - name: feeds
          image: registry.example.com/feeds:1.0      # replace with your image
          env:
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: SPRING_CONFIG_ADDITIONAL_LOCATION, value: "file:/config/"}
            - {name: JAVA_TOOL_OPTIONS, value: "-XX:+ExitOnOutOfMemoryError"}
          ports:
            - {name: http, containerPort: 8080}
            - {name: members, containerPort: 5701}
            - {name: management, containerPort: 8081}
          lifecycle:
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
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          volumeMounts: [{name: config, mountPath: /config}, {name: tls, mountPath: /tls, readOnly: true}]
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
# Operators connect with: kubectl port-forward feeds-0 8081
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
