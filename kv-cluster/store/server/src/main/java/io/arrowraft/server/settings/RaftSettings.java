package io.arrowraft.server.settings;

import io.arrowraft.config.Relation;
import io.arrowraft.config.Setting;
import io.arrowraft.raft.RaftGroupConfig;
import io.arrowraft.raft.grpc.RpcTransportOptions;
import io.arrowraft.runtime.SharedDefaults;
import java.time.Duration;
import java.util.List;

/** Raft timing, the Raft log, snapshots, region splits and heartbeats of a store. */
public final class RaftSettings {
  private static final RaftGroupConfig RAFT = RaftGroupConfig.defaults();
  private static final int SNAPSHOTS_MAX = RpcTransportOptions.defaults().snapshotsMax();

  public static final Setting<Duration> TICK_INTERVAL =
      Setting.duration("raftstore.raft-base-tick-interval", RAFT.tickInterval())
          .range("10ms", "1s")
          .description("Duration of a Raft tick. Use the same value on all stores.");

  public static final Setting<Integer> ELECTION_TICKS =
      Setting.integer("raftstore.raft-election-timeout-ticks", RAFT.raft().electionTicks())
          .unit("ticks")
          .range(3, 100)
          .description(
              "A follower starts an election after one to two times this many ticks without a"
                  + " message from the leader. Use the same value on all stores.");

  public static final Setting<Integer> HEARTBEAT_TICKS =
      Setting.integer("raftstore.raft-heartbeat-ticks", RAFT.raft().heartbeatTicks())
          .unit("ticks")
          .range(1, 100)
          .description(
              "Number of ticks between a Raft leader's heartbeats. Use the same value on all"
                  + " stores.");

  public static final Setting<Boolean> HIBERNATE =
      Setting.flag("raftstore.hibernate-regions", true)
          .description(
              "Whether idle regions hibernate, which stops their Raft ticks and heartbeats.");

  public static final Setting<Integer> HIBERNATE_TICKS =
      Setting.integer("raftstore.hibernate-after-ticks", 50)
          .unit("ticks")
          .range(20, 1_000_000)
          .description(
              "Number of ticks without a request after which a region hibernates. It then has no lease, so"
                  + " the next read waits for a round of heartbeats. Raise it if replicas are far apart.");

  public static final Setting<Long> ENTRY_SIZE =
      Setting.size("raftstore.raft-entry-max-size", RAFT.entryBytesMax())
          .range("8MiB", "32MiB")
          .description(
              "Maximum size of a Raft log entry, which limits the size of one write to a region.");

  public static final Setting<Duration> LOG_GC_INTERVAL =
      Setting.duration("raftstore.raft-log-gc-tick-interval", "10s")
          .range("100ms", "1h")
          .description("How often Raft logs are compacted.");

  public static final Setting<Integer> LOG_ENTRIES_KEPT =
      Setting.integer("raftstore.raft-log-gc-threshold", 1_024)
          .unit("entries")
          .description(
              "Number of applied entries that a region's Raft log retains for lagging followers.");

  public static final Setting<Integer> LOG_ENTRIES_MAX =
      Setting.integer("raftstore.raft-log-gc-count-limit", 65_536)
          .unit("entries")
          .description(
              "Maximum follower lag for which the leader retains Raft log entries. A follower that"
                  + " lags further receives a snapshot.");

  public static final Setting<Duration> LOG_STALL_TIMEOUT =
      Setting.duration("raftstore.log-stall-timeout", "3s")
          .range("500ms", "10m")
          .description(
              "How long Raft log writes may stall before the store transfers its region leaderships"
                  + " to other stores.");

  public static final Setting<Duration> REGION_HEARTBEAT =
      Setting.duration("raftstore.pd-heartbeat-tick-interval", "1m")
          .range("100ms", "10m")
          .description("How often a leader reports an unchanged region to the placement driver.");

  public static final Setting<Duration> STORE_HEARTBEAT =
      Setting.duration("raftstore.pd-store-heartbeat-tick-interval", "10s")
          .range("100ms", "10m")
          .description(
              "How often the store sends a heartbeat to the placement driver. Keep it well below"
                  + " the placement driver's schedule.store-disconnect-time.");

  public static final Setting<Duration> PEER_DOWN_AFTER =
      Setting.duration("raftstore.max-peer-down-duration", "10m")
          .range("1s", "720h")
          .description("How long a peer may be unresponsive before its leader reports it as down.");

  public static final Setting<Duration> LEADER_MISSING_AFTER =
      Setting.duration("raftstore.max-leader-missing-duration", "1m")
          .range("1s", "24h")
          .description(
              "After this time without a leader, a replica checks with the placement driver whether"
                  + " it has been removed from its region.");

  public static final Setting<Duration> CONSISTENCY_INTERVAL =
      Setting.duration("raftstore.consistency-check-interval", "24h")
          .range("0s", "8760h")
          .description(
              "How often a background check compares the data of each region's replicas. 0s"
                  + " disables the check.");

  public static final Setting<Long> CONSISTENCY_RATE =
      Setting.size("raftstore.consistency-check-bytes-per-sec", "16MiB")
          .range("1KiB", "1TiB")
          .description(
              "Maximum amount of data that background consistency checks read per second.");

  public static final Setting<Long> SNAPSHOT_RATE =
      Setting.size("server.snap-io-max-bytes-per-sec", "100MiB")
          .range("1MiB", "1TiB")
          .online()
          .description(
              "Bandwidth limit for Raft snapshots, per second. It applies separately to sending and"
                  + " receiving.");

  public static final Setting<Integer> SNAPSHOTS_SENT =
      Setting.integer("server.concurrent-send-snap-limit", SNAPSHOTS_MAX)
          .unit("snapshots")
          .range(1, SNAPSHOTS_MAX)
          .online()
          .description("Maximum number of Raft snapshots that the store sends concurrently.");

  public static final Setting<Integer> SNAPSHOTS_RECEIVED =
      Setting.integer("server.concurrent-recv-snap-limit", SNAPSHOTS_MAX)
          .unit("snapshots")
          .range(1, 1_024)
          .online()
          .description("Maximum number of Raft snapshots that the store receives concurrently.");

  public static final Setting<Long> SPLIT_SIZE =
      Setting.size("coprocessor.region-split-size", SharedDefaults.REGION_SPLIT_BYTES)
          .range("1KiB", "1TiB")
          .online()
          .description("Target size of a region. A region is split at 1.5 times this size.");

  public static final Setting<Integer> SPLIT_KEYS =
      Setting.integer("coprocessor.region-split-keys", 2_560_000)
          .unit("keys")
          .range(2, 1_000_000_000)
          .online()
          .description(
              "Target number of keys in a region. A region is split at 1.5 times this number.");

  public static final Setting<Duration> SPLIT_CHECK_INTERVAL =
      Setting.duration("raftstore.split-region-check-tick-interval", "2s")
          .range("100ms", "1h")
          .description(
              "How often the store checks whether regions that received writes need to be split.");

  public static final Setting<Integer> SPLIT_QPS =
      Setting.integer("split.qps-threshold", 3_000)
          .unit("requests per second")
          .description(
              "Read or write request rate at which a region is split, if it is sustained for 10"
                  + " seconds. 0 disables load-based splits.");

  public static final Setting<Integer> SPLIT_TABLE_QPS =
      Setting.integer("split.table-qps-threshold", 100)
          .unit("requests per second")
          .description(
              "Request rate at which a table that shares a region gets its own, if the rate is sustained for 20 seconds. 0 disables these splits.");

  public static final Setting<Long> SPLIT_BYTE_RATE =
      Setting.size("split.byte-threshold", "30MiB")
          .range("1KiB", "1TiB")
          .description(
              "Read or write throughput per second at which a region is split, if it is sustained"
                  + " for 10 seconds.");

  public static final Relation HEARTBEAT = Relation.below(HEARTBEAT_TICKS, ELECTION_TICKS);

  /**
   * Requires an election timeout that a leader's lease cannot outlast. See {@link
   * RaftGroupConfig#withElection}.
   */
  public static final Relation ELECTION_OUTLASTS_LEASE =
      new Relation(
          List.of(TICK_INTERVAL, ELECTION_TICKS),
          values ->
              RaftGroupConfig.isSafeElection(values.get(TICK_INTERVAL), values.get(ELECTION_TICKS)),
          "%s and %s give an election timeout that is shorter than the default, so a leader's lease"
              + " could outlast it. Increase one of them.");

  public static final Relation LOG_ENTRIES = Relation.below(LOG_ENTRIES_KEPT, LOG_ENTRIES_MAX);

  public static final Relation ENTRY_FITS =
      Relation.atMost(ENTRY_SIZE, StorageSettings.PENDING_BYTES);

  private RaftSettings() {}
}
