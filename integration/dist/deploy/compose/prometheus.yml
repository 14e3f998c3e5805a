scrape_configs:
  - job_name: arrowraft
    scrape_interval: 15s
    static_configs:
      - targets: ["pd:2379", "store-1:20180", "store-2:20180", "store-3:20180", "sql:10080"]
rule_files:
  - arrowraft-alerts.yml
