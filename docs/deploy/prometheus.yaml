# A Prometheus configuration. Keep one of the two jobs. See docs/production/monitoring.md.
global: {scrape_interval: 15s, evaluation_interval: 15s}
rule_files: [alerts.yaml]
scrape_configs:
  # Members with fixed addresses. Add an entry for each environment.
  - job_name: feeds
    metrics_path: /actuator/prometheus
    static_configs:
      - targets: ['10.0.0.1:8080', '10.0.0.2:8080', '10.0.0.3:8080']
        labels: {namespace: production}
  # Pods with a port named "management", whether or not they are ready. Prometheus needs permission to list and watch pods.
  # Debian's build of Prometheus does not support this job.
  - job_name: pods
    metrics_path: /actuator/prometheus
    kubernetes_sd_configs: [{role: pod}]
    relabel_configs:
      - {source_labels: [__meta_kubernetes_pod_container_port_name], regex: management, action: keep}
      # A terminated pod still lists its address, which may now belong to another member.
      - {source_labels: [__meta_kubernetes_pod_phase], regex: Failed|Succeeded, action: drop}
      - {source_labels: [__meta_kubernetes_namespace], target_label: namespace}
      - {source_labels: [__meta_kubernetes_pod_label_app], target_label: job}
      - {source_labels: [__meta_kubernetes_pod_name], target_label: instance}
