# Members find each other through Spring Cloud's DiscoveryClient. The simple client used here reads the list below. With
# Eureka or Consul, no list is needed, and the hub registers its own port. Start up to three members with
# --spring.profiles.active=discovery --sample.instance=1 (or 2 or 3). The instance number selects the ports.
spring:
  cloud:
    discovery:
      client:
        simple:
          instances:
            uptime-monitor:
              - {uri: "http://127.0.0.1:8081", metadata: {processhub.hazelcast.port: "5711"}}
              - {uri: "http://127.0.0.1:8082", metadata: {processhub.hazelcast.port: "5712"}}
              - {uri: "http://127.0.0.1:8083", metadata: {processhub.hazelcast.port: "5713"}}
server:
  port: 808${sample.instance:1}
processhub:
  cluster:
    port: 571${sample.instance:1}
    join:
      mode: discovery-client
      min-members: 2                # wait for two members before running any monitor ...
      max-wait: 10s                 # ... but no longer than this
logging:
  level:
    org.springframework.cloud.loadbalancer.core: error   # hides the warning that the in-memory list is not cached
