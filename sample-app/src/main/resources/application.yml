spring:
  application:
    name: uptime-monitor            # also the cluster name: only members with the same name join each other
  config:
    # Loads the demo monitors. With sample.demo=false, the file does not exist and the optional import is skipped.
    import: "optional:classpath:demo-${sample.demo:true}.yml"
  main:
    banner-mode: "off"
  threads:
    virtual:
      enabled: true
  servlet:
    multipart:
      max-file-size: 16MB           # a CSV file with about 200,000 monitors
      max-request-size: 17MB

server:
  address: 127.0.0.1                # if server.port is not set, the sample uses the first free port from 8080
  shutdown: graceful

sample:
  escalate-after: 30s               # an open incident escalates after this time, again after twice this time, and so on
  directory: ${user.home}/.processhub-sample/${spring.application.name}-${processhub.cluster.port}   # see LocalDatabase

# The main ProcessHub settings. Except for durability, labels, migration and restart, these are the defaults, listed for illustration.
processhub:
  hub-id: uptime-monitor
  durability:                       # the Database class adds "preset: database" if spring.datasource.url is set
    initialize-schema: always
  distribution:
    strategy: consistent-hashing    # assigns each monitor to a member; a join moves as few as possible
    consistent-hashing:
      virtual-nodes: 256
  redundancy:
    strategy: singularity           # one instance of each monitor
  migration:
    strategy: hot-swap              # the new member creates a monitor before the old member stops it ...
    hot-swap:
      handover: true                # ... and receives its results
  synchronization:
    strategy: pubsub                # every change is sent to all members immediately
    pubsub:
      sync-interval: 15s            # how often members compare their views of the registry
  restart:
    mode: permanent                 # a monitor that fails is restarted, however often it fails
    backoff:
      initial: 100ms
      multiplier: 2
      max: 30s
      jitter: 0.2
  messages:
    receivers:
      incident:
        max-concurrent: 16          # in the whole cluster; reports go first, and the monitors' escalations take turns
  cluster:
    port: 5701                      # uses the first free port from this one upward
    labels:
      http: http://${server.address}:${server.port}   # the address that /cluster shows

management:
  health:
    db:
      enabled: false                # monitors keep running while the database is down
  endpoints:
    web:
      exposure:
        include: health,info,metrics,processhub   # curl localhost:8080/actuator/processhub
  endpoint:
    processhub:
      access: unrestricted          # enables the dashboard's actions; the default is read-only, but this server is loopback-only

# Log the sample and the hub at INFO level, and only warnings from other libraries.
logging:
  level:
    com.zaxxer: warn
    org.apache: warn
    org.springframework: warn
