# SPDX-License-Identifier: Apache-2.0
scrape_configs:
  - job_name: containers
    scrape_interval: 5s
    docker_sd_configs:
      - host: unix:///discovery/docker.sock
        refresh_interval: 5s
        filters:
          - name: label
            values: [prometheus.path]
    relabel_configs:
      - source_labels: [__meta_docker_container_label_prometheus_path]
        target_label: __metrics_path__
      - source_labels: [__meta_docker_container_label_warren_node]
        target_label: node
