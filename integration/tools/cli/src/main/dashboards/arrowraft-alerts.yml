# Prometheus alerting rules. They expect the job name arrowraft, as in prometheus.yml in this directory.
groups:
  - name: arrowraft
    rules:
      - alert: ArrowraftProcessGone
        expr: up{job="arrowraft"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is unreachable"
          description: "Restart the process with the same data directory. Its log is in logs/ under that directory."
      - alert: ArrowraftNoPlacementLeader
        expr: max(arrowraft_pd_leads) < 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "The placement driver has no leader"
          description: "No timestamps can be allocated, so transactions cannot run. Run arrowraft ctl health and check the members' logs."
      - alert: ArrowraftStoreSilent
        expr: max by (state) (arrowraft_pd_stores{state=~"disconnected|down"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} stores are {{ $labels.state }}"
          description: "Run arrowraft ctl store to identify them. The replicas of a down store are replaced after 30 minutes."
      - alert: ArrowraftRegionWithoutLeader
        expr: max(arrowraft_pd_leaderless_regions) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} regions have no known leader"
          description: "Their keys cannot be read or written. A region needs a majority of its replicas, so check for stores that are down."
      - alert: ArrowraftZoneFailureNotTolerated
        expr: max(max_over_time(arrowraft_pd_critical_zones[2m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} zones cannot fail without an outage"
          description: "Run arrowraft ctl zone to see what would become unavailable. Restart failed nodes, and spread the nodes over three zones."
      - alert: ArrowraftTaskFailed
        expr: increase(arrowraft_runtime_failed_tasks_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "A task failed with an unexpected exception on {{ $labels.instance }}"
          description: "The log has the stack trace; report it as a bug. If it names a log entry, run arrowraft ctl region check-consistency for that region."
      - alert: ArrowraftReplicaUnavailable
        expr: sum by (instance) (max_over_time(arrowraft_store_unavailable_replicas[2m])) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} are not applying their Raft log"
          description: "GET /status on the store lists each region with its state (restarting, stalled or damaged) and the reason."
      - alert: ArrowraftReplicasMissing
        expr: max(arrowraft_pd_missing_peer_regions) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} regions have fewer replicas than configured"
          description: "Check that at least as many stores are up as replicas are configured. Run arrowraft ctl operator to see repairs in progress."
      - alert: ArrowraftReplicasSilent
        expr: max(arrowraft_pd_down_peer_regions) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} regions have an unresponsive replica"
          description: "Run arrowraft ctl region to see which stores these regions are on."
      - alert: ArrowraftReplicasLagging
        expr: max(arrowraft_pd_pending_peer_regions) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} regions have a replica that is not catching up"
          description: "The usual cause is a slow disk or network. Check the snapshot panel of the dashboard."
      - alert: ArrowraftRefusesWork
        expr: sum by (instance) (rate(arrowraft_store_busy_total[5m]) + rate(arrowraft_server_scheduler_refused_commands_total[5m])) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} rejects {{ $value | humanize }} requests per second as busy"
          description: "The store is overloaded. Check that leaders are balanced; if they are, add a store."
      - alert: ArrowraftDiskSlow
        expr: histogram_quantile(0.99, sum by (le, instance) (rate(arrowraft_raft_append_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The p99 latency of Raft log writes on {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          description: "Every write waits for the Raft log. Check whether the disk is saturated by other work or is failing."
      - alert: ArrowraftElectionsGoOn
        expr: sum by (instance) (increase(arrowraft_raft_elections_total[10m])) > 50
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Replicas on {{ $labels.instance }} keep starting elections"
          description: "Leader heartbeats are not arriving in time. Check for a network partition, long process pauses or disk stalls."
      - alert: ArrowraftCallsFail
        expr: sum by (instance, method) (rate(grpc_server_processing_duration_seconds_count{statusCode=~"INTERNAL|UNKNOWN|DATA_LOSS"}[5m])) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.method }} calls are failing on {{ $labels.instance }}"
          description: "These status codes indicate a bug, not overload. Check the log of the process."
      - alert: ArrowraftCollectsGarbage
        expr: sum by (instance) (rate(jvm_gc_pause_seconds_sum{job="arrowraft"}[5m])) > 0.2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} spends {{ $value | humanizePercentage }} of its time in JVM GC pauses"
          description: "The heap is too small for the load."
      - alert: ArrowraftFewFilesLeft
        expr: process_files_open_files{job="arrowraft"} / process_files_max_files{job="arrowraft"} > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptor limit"
          description: "Raise the limit (ulimit -n) and restart the process."
      - alert: ArrowraftEngineStalls
        expr: rate(arrowraft_engine_stall_seconds_total[5m]) > 0.1 or arrowraft_engine_write_stopped > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.engine }} engine on {{ $labels.instance }} is stalling writes"
          description: "Writes arrive faster than the disk can compact them. Spread the load, or give the store a faster disk."
      - alert: ArrowraftCompactionBehind
        expr: arrowraft_engine_pending_compaction_bytes > 64e9
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of pending compaction"
          description: "Reads slow down, and writes will eventually stall. If a bulk load is running, consider throttling it."
      - alert: ArrowraftApplyBehind
        expr: arrowraft_apply_pending_entries > 100000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} entries that are committed but not applied"
          description: "Writes and follower reads on this store wait for these entries. Check the engine for write stalls."
      - alert: ArrowraftLogsNotApplied
        expr: arrowraft_store_apply_lag_max_entries > 50000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A region on {{ $labels.instance }} has {{ $value }} unapplied log entries"
          description: "Either a majority of its replicas is not responding, or the engine cannot keep up. Check for write stalls and for stores that are down."
      - alert: ArrowraftFollowerBehind
        expr: arrowraft_store_follower_lag_max_entries > 50000
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "A follower of a region whose leader is on {{ $labels.instance }} is {{ $value }} log entries behind"
          description: "The region is committing without this follower, so writes stop if one more store fails. Check for slow disks and pending snapshots."
      - alert: ArrowraftSlowRequests
        expr: rate(arrowraft_server_slow_requests_total[5m]) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanize }} requests per second are slow on {{ $labels.instance }}"
          description: "The store's log has a slow request entry for each, with a breakdown of its time."
      - alert: ArrowraftGarbageCollectionLags
        expr: max(arrowraft_gc_collectable_lag_seconds) > 2 * max(arrowraft_gc_life_time_seconds) + 3600
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "MVCC garbage collection lags by {{ $value }} s"
          description: "Run arrowraft ctl gc to see which service, region or transaction is holding back garbage collection."
      - alert: ArrowraftImportFilesWait
        expr: arrowraft_import_waiting_bytes > 0.8 * arrowraft_import_waiting_max_bytes
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanize1024 }}B of import files on {{ $labels.instance }} are waiting to be ingested"
          description: "Imports are rejected once the limit is reached. Files left by a killed importer expire after six hours."
      - alert: ArrowraftDiskSpaceLow
        expr: arrowraft_disk_available_bytes / arrowraft_disk_capacity_bytes < 0.2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} free"
          description: "A store with less than 20% free space receives no new replicas. Add a store or enlarge the disk."
      - alert: ArrowraftDiskAlmostFull
        expr: arrowraft_disk_available_bytes / arrowraft_disk_capacity_bytes < 0.08
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} free"
          description: "A store rejects new data shortly before its disk is full, and a placement driver member stops. Free some space or enlarge the disk."
      - alert: ArrowraftReplicaCorrupt
        expr: increase(arrowraft_store_damaged_replicas_total[1h]) > 0 or sum without (state) (arrowraft_store_unavailable_replicas{state="damaged"}) > 0
        labels:
          severity: warning
        annotations:
          summary: "A replica on {{ $labels.instance }} was found corrupt"
          description: "The placement driver rebuilds it from the other replicas. Check the store's log, disk and memory, and replace the store if this recurs."
      - alert: ArrowraftReplicasDiffer
        expr: increase(arrowraft_store_undecided_consistency_checks_total[1h]) > 0
        labels:
          severity: critical
        annotations:
          summary: "The replicas of a region that {{ $labels.instance }} leads differ, and no majority agrees"
          description: "This is not repaired automatically. The store's log names the region; run arrowraft ctl region check-consistency for it."
      - alert: ArrowraftCertificateExpiresSoon
        expr: arrowraft_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Replace the files; the server reloads them. If you already have, the server's log says why it rejected them."
      - alert: ArrowraftCertificateExpiring
        expr: arrowraft_tls_certificate_expiry_timestamp_seconds - time() < 2 * 86400
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "After that, new connections fail and the server cannot restart. Replace the files now."
      - alert: ArrowraftClockDrift
        expr: abs(arrowraft_clock_timestamp_seconds - timestamp(arrowraft_clock_timestamp_seconds)) > 2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from that of Prometheus by {{ $value | humanizeDuration }}"
          description: "Time travel, restores to a point in time, lock lifetimes and TTLs depend on the clocks. Check the time synchronization of both machines."
      - alert: ArrowraftBackupOld
        expr: time() - max by (job) (arrowraft_backup_last_timestamp_seconds) > 26 * 3600
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The cluster has no backup from the last 26 hours"
          description: "Check the job that runs arrowraft backup. If backups are not daily, change this rule's threshold."
      - alert: ArrowraftLogBackupBehind
        expr: time() - max by (job) (arrowraft_backup_log_checkpoint_timestamp_seconds > 0) > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The log backup is {{ $value | humanizeDuration }} behind"
          description: "Later changes cannot be restored. Check that arrowraft backup log is running and can write to its storage."
  - name: arrowraft-sql
    rules:
      - alert: ArrowraftSqlClusterUnavailable
        expr: rate(arrowraft_sql_errors_total{error="cluster_unavailable"}[2m]) > 0
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: "Statements on {{ $labels.instance }} cannot reach the cluster"
          description: "If other SQL servers are unaffected, check the network of this one. Otherwise run arrowraft ctl health and arrowraft ctl store."
      - alert: ArrowraftSqlCommitUnknown
        expr: increase(arrowraft_sql_errors_total{error="commit_outcome_unknown"}[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "A commit on {{ $labels.instance }} has an unknown outcome"
          description: "The client received error 1180. The application must check whether its changes exist before it repeats them."
      - alert: ArrowraftSqlInternalError
        expr: increase(arrowraft_sql_errors_total{error="internal"}[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "A statement failed with an internal error on {{ $labels.instance }}"
          description: "Report it as a bug, with the archive of arrowraft diagnose."
      - alert: ArrowraftSqlConnectionsHigh
        expr: arrowraft_sql_sessions / arrowraft_sql_sessions_limit > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has nearly reached its limit of sessions"
          description: "Reduce the connection pools, add an SQL server, or raise sql.max-connections."
      - alert: ArrowraftSqlMemoryHigh
        expr: arrowraft_sql_statement_memory_bytes / arrowraft_sql_statement_memory_limit_bytes > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Statements on {{ $labels.instance }} use nearly all of their memory"
          description: "Large statements will fail with error 3170. Find them with SHOW PROCESSLIST, or raise memory.heap-size."
      - alert: ArrowraftSqlTransactionOld
        expr: arrowraft_sql_oldest_transaction_seconds > 1800
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A transaction on {{ $labels.instance }} has been open for more than 30 minutes"
          description: "It holds back garbage collection and may hold locks. Find its session with SHOW PROCESSLIST, and end it with KILL."
      - alert: ArrowraftSqlAnalyticsQueued
        expr: arrowraft_sql_analytics_queued > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Analytical statements are waiting on {{ $labels.instance }}"
          description: "Add an SQL server, or move the longest queries to Spark."
      - alert: ArrowraftSqlBinlogBehind
        expr: min(arrowraft_sql_binlog_lag_seconds > 0) > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The binlog is more than 5 minutes behind"
          description: "Its consumers receive no recent changes. Check the logs of the SQL servers."
      - alert: ArrowraftSqlBinlogGap
        expr: increase(arrowraft_sql_binlog_gaps_total[1h]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has written a gap to the binlog"
          description: "Every consumer stops at the gap and needs a new snapshot."
