# Runs three members from the sample application's jar. See docs/deployment.md.
# The member port is not published: only containers on this project's default network can reach it.
x-member: &member
  image: eclipse-temurin:25-jre
  command: java -XX:+ExitOnOutOfMemoryError -XX:MaxRAMPercentage=60 -jar /app.jar
  volumes:
    - ../../sample-app/target/sample-app-0.1.0-SNAPSHOT.jar:/app.jar:ro
    - ../../tls/ca.crt:/tls/ca.crt:ro
    - ../../tls/tls.crt:/tls/tls.crt:ro
    - ../../tls/tls.key:/tls/tls.key:ro
  stop_grace_period: 120s
  mem_limit: 512m
x-environment: &environment
  SERVER_PORT: 8080
  SPRING_SSL_BUNDLE_PEM_CLUSTER_KEYSTORE_CERTIFICATE: file:/tls/tls.crt
  SPRING_SSL_BUNDLE_PEM_CLUSTER_KEYSTORE_PRIVATEKEY: file:/tls/tls.key
  SPRING_SSL_BUNDLE_PEM_CLUSTER_TRUSTSTORE_CERTIFICATE: file:/tls/ca.crt
  PROCESSHUB_CLUSTER_SSL_BUNDLE: cluster
  PROCESSHUB_CLUSTER_JOIN_MODE: tcp
  PROCESSHUB_CLUSTER_JOIN_MEMBERS: one:5701,two:5701,three:5701
  PROCESSHUB_PARTITIONTOLERANCE_STRATEGY: majority-quorum
  PROCESSHUB_PARTITIONTOLERANCE_MAJORITYQUORUM_INITIALCLUSTERSIZE: 3
services:
  one:
    <<: *member
    environment: {<<: *environment, SERVER_ADDRESS: one, PROCESSHUB_CLUSTER_BINDADDRESS: one}
    ports: ["127.0.0.1:8080:8080"]
  two:
    <<: *member
    environment: {<<: *environment, SERVER_ADDRESS: two, PROCESSHUB_CLUSTER_BINDADDRESS: two}
    ports: ["127.0.0.1:8081:8080"]
  three:
    <<: *member
    environment: {<<: *environment, SERVER_ADDRESS: three, PROCESSHUB_CLUSTER_BINDADDRESS: three}
    ports: ["127.0.0.1:8082:8080"]
