# Scrapes the cluster that `./arrowraft up` starts by default. The placement driver serves metrics on its client port.
scrape_configs:
  - job_name: arrowraft
    scrape_interval: 15s
    static_configs:
      - targets: ["127.0.0.1:2379", "127.0.0.1:20180", "127.0.0.1:20181", "127.0.0.1:20182", "127.0.0.1:10080"]
rule_files:
  - arrowraft-alerts.yml
