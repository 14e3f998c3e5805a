# Rules for Prometheus. The job is called arrowraft in prometheus.yml beside this file.
groups:
  - name: arrowraft
    rules:
      - alert: ArrowraftProcessGone
        expr: up{job="arrowraft"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "Start it again on the same data directory; its log is in logs/ there."
      - alert: ArrowraftNoPlacementLeader
        expr: max(arrowraft_pd_leads) < 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "no member of the placement driver leads"
          description: "Nobody gets timestamps: transactions stop. See arrowraft ctl health, and the members' logs."
      - alert: ArrowraftStoreSilent
        expr: max by (state) (arrowraft_pd_stores{state=~"disconnected|down"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} stores are {{ $labels.state }}"
          description: "arrowraft ctl store names them. Replicas of a down store are replaced after 30 minutes."
      - alert: ArrowraftRegionWithoutLeader
        expr: max(arrowraft_pd_leaderless_regions) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} regions have no known leader"
          description: "Their keys cannot be read or written. Look for stores that are gone: a region needs a majority."
      - alert: ArrowraftTaskFailed
        expr: increase(arrowraft_runtime_failed_tasks_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "A task failed with an unexpected exception on {{ $labels.instance }}"
          description: "The log has the stack trace; report it as a bug. If it names a log entry, run arrowraft ctl check-consistency for that region."
      - alert: ArrowraftReplicaUnavailable
        expr: sum by (instance) (max_over_time(arrowraft_store_unavailable_replicas[2m])) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} do not apply their Raft log"
          description: "GET /status on the store lists each region with its state (restarting, stalled or damaged) and the reason."
      - alert: ArrowraftReplicasMissing
        expr: max(arrowraft_pd_missing_peer_regions) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} regions have fewer replicas than wanted"
          description: "Are there as many stores that are up as replicas are wanted? See arrowraft ctl operator."
      - alert: ArrowraftReplicasSilent
        expr: max(arrowraft_pd_down_peer_regions) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} regions have a replica that is silent"
          description: "arrowraft ctl region shows which stores they are on."
      - alert: ArrowraftReplicasLagging
        expr: max(arrowraft_pd_pending_peer_regions) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} regions have a replica that does not catch up"
          description: "A slow disk or network; see snapshots in the dashboard."
      - alert: ArrowraftRefusesWork
        expr: sum by (instance) (rate(arrowraft_store_busy_total[5m]) + rate(arrowraft_server_scheduler_refused_commands_total[5m])) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses {{ $value | humanize }} requests a second as busy"
          description: "More is asked than this store can do. Are leaders balanced? Else add a store."
      - alert: ArrowraftDiskSlow
        expr: histogram_quantile(0.99, sum by (le, instance) (rate(arrowraft_raft_append_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "1 % of the log's writes on {{ $labels.instance }} take {{ $value | humanizeDuration }} or more"
          description: "Everything waits for the log. Is the disk full of other work, or failing?"
      - alert: ArrowraftElectionsGoOn
        expr: sum by (instance) (increase(arrowraft_raft_elections_total[10m])) > 50
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "replicas on {{ $labels.instance }} keep asking for votes"
          description: "Leaders are not heard in time: a partition, long pauses of a process, or a disk that stalls."
      - alert: ArrowraftCallsFail
        expr: sum by (instance, method) (rate(grpc_server_processing_duration_seconds_count{statusCode=~"INTERNAL|UNKNOWN|DATA_LOSS"}[5m])) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "calls of {{ $labels.method }} fail on {{ $labels.instance }}"
          description: "These statuses mean a defect, not load. See the log of the process."
      - alert: ArrowraftCollectsGarbage
        expr: sum by (instance) (rate(jvm_gc_pause_seconds_sum{job="arrowraft"}[5m])) > 0.2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} stands still for {{ $value | humanizePercentage }} of the time"
          description: "Its heap is too small for its load."
      - alert: ArrowraftFewFilesLeft
        expr: process_files_open_files{job="arrowraft"} / process_files_max_files{job="arrowraft"} > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has used {{ $value | humanizePercentage }} of the files it may open"
          description: "Raise the limit (ulimit -n) and restart the process."
      - alert: ArrowraftEngineStalls
        expr: rate(arrowraft_engine_stall_seconds_total[5m]) > 0.1 or arrowraft_engine_write_stopped > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "the {{ $labels.engine }} engine on {{ $labels.instance }} holds up writers"
          description: "More is written than the disk can compact. Spread the load, or give the store a faster disk."
      - alert: ArrowraftCompactionBehind
        expr: arrowraft_engine_pending_compaction_bytes > 64e9
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B to compact"
          description: "Reads slow down, and in the end writes are held up. Is a load under way that could be slower?"
      - alert: ArrowraftApplyBehind
        expr: arrowraft_apply_pending_entries > 100000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} entries committed and not applied"
          description: "Its writers and followers' readers wait for them. See the stalls of its engine."
      - alert: ArrowraftLogsNotApplied
        expr: arrowraft_store_apply_lag_max_entries > 50000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "a region on {{ $labels.instance }} has {{ $value }} log entries that are not applied"
          description: "Its majority does not answer, or its engine cannot keep up. See stalls, and stores that are gone."
      - alert: ArrowraftFollowerBehind
        expr: arrowraft_store_follower_lag_max_entries > 50000
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "a follower of a region led on {{ $labels.instance }} lacks {{ $value }} log entries"
          description: "The region does without it: another store less, and writes stop. See slow disks and snapshots."
      - alert: ArrowraftSlowRequests
        expr: rate(arrowraft_server_slow_requests_total[5m]) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanize }} requests a second take long on {{ $labels.instance }}"
          description: "Its log names them and says where they spent the time (slow request)."
      - alert: ArrowraftGarbageCollectionLags
        expr: max(arrowraft_gc_collectable_lag_seconds) > 2 * max(arrowraft_gc_life_time_seconds) + 3600
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "old versions are kept for {{ $value }} s"
          description: "arrowraft ctl gc shows which service, region or transaction holds garbage collection back."
      - alert: ArrowraftImportFilesWait
        expr: arrowraft_import_waiting_bytes > 0.8 * arrowraft_import_waiting_max_bytes
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanize1024 }}B on {{ $labels.instance }} wait to be ingested"
          description: "Soon imports are refused. An importer that was killed leaves files; they go six hours later."
