# Unit tests of the alerting rules, for `promtool test rules`. Time starts at the Unix timestamp 0.
rule_files: [arrowraft-alerts.yml]
evaluation_interval: 1m
tests:
  - name: disk space
    interval: 1m
    input_series:
      - {series: 'arrowraft_disk_available_bytes{instance="fine"}', values: '21+0x20'}
      - {series: 'arrowraft_disk_capacity_bytes{instance="fine"}', values: '100+0x20'}
      - {series: 'arrowraft_disk_available_bytes{instance="low"}', values: '19+0x20'}
      - {series: 'arrowraft_disk_capacity_bytes{instance="low"}', values: '100+0x20'}
      - {series: 'arrowraft_disk_available_bytes{instance="full"}', values: '7+0x20'}
      - {series: 'arrowraft_disk_capacity_bytes{instance="full"}', values: '100+0x20'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="ArrowraftDiskSpaceLow", instance="low"}', value: 1}
          - {labels: '{alertname="ArrowraftDiskSpaceLow", instance="full"}', value: 1}
          - {labels: '{alertname="ArrowraftDiskAlmostFull", instance="full"}', value: 1}
  - name: zones
    interval: 1m
    input_series:
      - {series: 'arrowraft_pd_critical_zones{instance="leader"}', values: '0+0x4 2+0x3 0+0x4 1+0x20'}
      - {series: 'arrowraft_pd_critical_zones{instance="follower"}', values: '0+0x40'}
    promql_expr_test:
      # A short outage, such as the restart of a store, does not alert.
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="ArrowraftZoneFailureNotTolerated"}', value: 1}
  - name: corrupt replicas
    interval: 1m
    input_series:
      - {series: 'arrowraft_store_damaged_replicas_total{instance="repaired"}', values: '0+0x5 1+0x90'}
      - {series: 'arrowraft_store_damaged_replicas_total{instance="fine"}', values: '0+0x95'}
      - {series: 'arrowraft_store_undecided_consistency_checks_total{instance="leader"}', values: '0+0x5 1+0x90'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="ArrowraftReplicaCorrupt", instance="repaired"}', value: 1}
          - {labels: '{alertname="ArrowraftReplicasDiffer", instance="leader"}', value: 1}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 80m
        exp_samples: []
  - name: certificates
    interval: 1m
    input_series:
      - {series: 'arrowraft_tls_certificate_expiry_timestamp_seconds{instance="fine"}', values: '1300000+0x20'}
      - {series: 'arrowraft_tls_certificate_expiry_timestamp_seconds{instance="soon"}', values: '1200000+0x20'}
      - {series: 'arrowraft_tls_certificate_expiry_timestamp_seconds{instance="tomorrow"}', values: '86400+0x20'}
      - {series: 'arrowraft_tls_certificate_expiry_timestamp_seconds{instance="plaintext"}', values: '+Inf +Inf +Inf +Inf +Inf +Inf +Inf +Inf +Inf +Inf +Inf +Inf +Inf +Inf +Inf +Inf'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="ArrowraftCertificateExpiresSoon", instance="soon"}', value: 1}
          - {labels: '{alertname="ArrowraftCertificateExpiresSoon", instance="tomorrow"}', value: 1}
          - {labels: '{alertname="ArrowraftCertificateExpiring", instance="tomorrow"}', value: 1}
  - name: clocks
    interval: 1m
    input_series:
      - {series: 'arrowraft_clock_timestamp_seconds{instance="fine"}', values: '1+60x20'}
      - {series: 'arrowraft_clock_timestamp_seconds{instance="ahead"}', values: '3+60x20'}
      - {series: 'arrowraft_clock_timestamp_seconds{instance="behind"}', values: '-3+60x20'}
      - {series: 'arrowraft_clock_timestamp_seconds{instance="slow scrape"}', values: '0+60x13 845 900+60x5'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="ArrowraftClockDrift", instance="ahead"}', value: 1}
          - {labels: '{alertname="ArrowraftClockDrift", instance="behind"}', value: 1}
  - name: backups
    interval: 1m
    input_series:
      - {series: 'arrowraft_backup_last_timestamp_seconds{job="fine", instance="current"}', values: '-3600+0x80'}
      - {series: 'arrowraft_backup_last_timestamp_seconds{job="fine", instance="cut off"}', values: '-99000+0x80'}
      - {series: 'arrowraft_backup_last_timestamp_seconds{job="old"}', values: '-99000+0x80'}
      - {series: 'arrowraft_backup_log_checkpoint_timestamp_seconds{job="fine"}', values: '1+60x80'}
      - {series: 'arrowraft_backup_log_checkpoint_timestamp_seconds{job="no log"}', values: '0+0x80'}
      - {series: 'arrowraft_backup_log_checkpoint_timestamp_seconds{job="stuck"}', values: '60+0x80'}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="ArrowraftBackupOld", job="old"}', value: 1}
          - {labels: '{alertname="ArrowraftLogBackupBehind", job="stuck"}', value: 1}
  - name: SQL servers
    interval: 1m
    input_series:
      - {series: 'arrowraft_sql_errors_total{instance="fine", error="cluster_unavailable"}', values: '0+0x5 9+0x14'}
      - {series: 'arrowraft_sql_errors_total{instance="fine", error="commit_outcome_unknown"}', values: '0+0x9 0+0x10'}
      - {series: 'arrowraft_sql_errors_total{instance="fine", error="internal"}', values: '0+0x9 0+0x10'}
      - {series: 'arrowraft_sql_sessions{instance="fine"}', values: '89+0x20'}
      - {series: 'arrowraft_sql_sessions_limit{instance="fine"}', values: '100+0x20'}
      - {series: 'arrowraft_sql_statement_memory_bytes{instance="fine"}', values: '89+0x20'}
      - {series: 'arrowraft_sql_statement_memory_limit_bytes{instance="fine"}', values: '100+0x20'}
      - {series: 'arrowraft_sql_oldest_transaction_seconds{instance="fine"}', values: '0+60x20'}
      - {series: 'arrowraft_sql_analytics_queued{instance="fine"}', values: '0+0x9 3+0x10'}
      - {series: 'arrowraft_sql_binlog_lag_seconds{instance="fine"}', values: '0+0x20'}
      - {series: 'arrowraft_sql_binlog_gaps_total{instance="fine"}', values: '0+0x9 0+0x10'}
      - {series: 'arrowraft_sql_errors_total{instance="bad", error="cluster_unavailable"}', values: '0+5x20'}
      - {series: 'arrowraft_sql_errors_total{instance="bad", error="commit_outcome_unknown"}', values: '0+0x9 1+0x10'}
      - {series: 'arrowraft_sql_errors_total{instance="bad", error="internal"}', values: '0+0x9 1+0x10'}
      - {series: 'arrowraft_sql_sessions{instance="bad"}', values: '91+0x20'}
      - {series: 'arrowraft_sql_sessions_limit{instance="bad"}', values: '100+0x20'}
      - {series: 'arrowraft_sql_statement_memory_bytes{instance="bad"}', values: '91+0x20'}
      - {series: 'arrowraft_sql_statement_memory_limit_bytes{instance="bad"}', values: '100+0x20'}
      - {series: 'arrowraft_sql_oldest_transaction_seconds{instance="bad"}', values: '1200+60x20'}
      - {series: 'arrowraft_sql_analytics_queued{instance="bad"}', values: '1+0x20'}
      - {series: 'arrowraft_sql_binlog_lag_seconds{instance="bad"}', values: '400+0x20'}
      - {series: 'arrowraft_sql_binlog_gaps_total{instance="bad"}', values: '0+0x9 1+0x10'}
      - {series: 'arrowraft_sql_errors_total{instance="fine", error="duplicate_key"}', values: '0+100x20'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="ArrowraftSqlClusterUnavailable", instance="bad"}', value: 1}
          - {labels: '{alertname="ArrowraftSqlCommitUnknown", instance="bad"}', value: 1}
          - {labels: '{alertname="ArrowraftSqlInternalError", instance="bad"}', value: 1}
          - {labels: '{alertname="ArrowraftSqlConnectionsHigh", instance="bad"}', value: 1}
          - {labels: '{alertname="ArrowraftSqlMemoryHigh", instance="bad"}', value: 1}
          - {labels: '{alertname="ArrowraftSqlTransactionOld", instance="bad"}', value: 1}
          - {labels: '{alertname="ArrowraftSqlAnalyticsQueued", instance="bad"}', value: 1}
          - {labels: '{alertname="ArrowraftSqlBinlogBehind"}', value: 1}
          - {labels: '{alertname="ArrowraftSqlBinlogGap", instance="bad"}', value: 1}
