package io.arrowraft.pd.settings;

import io.arrowraft.config.Relation;
import io.arrowraft.config.Setting;
import io.arrowraft.proto.limits.NumberKind;
import io.arrowraft.rpc.limits.Limit;
import java.time.Duration;
import java.util.List;

/**
 * Settings of the whole cluster: scheduling, replication and garbage collection. Online changes are
 * replicated. Read the effective values from {@link EffectiveSettings#config}.
 */
public final class ClusterSettings {
  static final int REPLICAS_MAX = Limit.of(NumberKind.REPLICA_COUNT).max();

  public static final Setting<Integer> LEADER_SCHEDULE_LIMIT =
      Setting.integer("schedule.leader-schedule-limit", 8)
          .unit("operators")
          .online()
          .description("Maximum number of concurrent leader transfers.");

  public static final Setting<Integer> REGION_SCHEDULE_LIMIT =
      Setting.integer("schedule.region-schedule-limit", 2048)
          .unit("operators")
          .online()
          .description("Maximum number of concurrent region moves for balancing.");

  public static final Setting<Integer> REPLICA_SCHEDULE_LIMIT =
      Setting.integer("schedule.replica-schedule-limit", 16)
          .unit("operators")
          .online()
          .description("Maximum number of concurrent replica repairs.");

  public static final Setting<Integer> MERGE_SCHEDULE_LIMIT =
      Setting.integer("schedule.merge-schedule-limit", 8)
          .unit("merges")
          .online()
          .description("Maximum number of concurrent region merges. 0 disables merging.");

  public static final Setting<Integer> HOT_REGION_SCHEDULE_LIMIT =
      Setting.integer("schedule.hot-region-schedule-limit", 4)
          .unit("operators")
          .online()
          .description("Maximum number of concurrent moves of hot regions.");

  public static final Setting<Integer> HOT_REGION_CACHE_HITS_THRESHOLD =
      Setting.integer("schedule.hot-region-cache-hits-threshold", 3)
          .unit("reports")
          .range(1, 1_000)
          .online()
          .description("Number of high-traffic reports after which a region counts as hot.");

  public static final Setting<Integer> MAX_SNAPSHOT_COUNT =
      Setting.integer("schedule.max-snapshot-count", 64)
          .unit("snapshots")
          .online()
          .description(
              "A store that is sending, receiving or applying more snapshots than this receives no"
                  + " new peers.");

  public static final Setting<Integer> MAX_PENDING_PEER_COUNT =
      Setting.integer("schedule.max-pending-peer-count", 64)
          .unit("peers")
          .online()
          .description(
              "A store with more pending (lagging) peers than this receives no new peers.");

  public static final Setting<Integer> MAX_MERGE_REGION_SIZE =
      Setting.integer("schedule.max-merge-region-size", 20)
          .unit("MiB")
          .online()
          .description("Maximum size of a region that may be merged into an adjacent region.");

  public static final Setting<Integer> MAX_MERGE_REGION_KEYS =
      Setting.integer("schedule.max-merge-region-keys", 200_000)
          .unit("keys")
          .online()
          .description(
              "Maximum number of keys in a region that may be merged into an adjacent region.");

  public static final Setting<Duration> SPLIT_MERGE_INTERVAL =
      Setting.duration("schedule.split-merge-interval", "1h")
          .online()
          .description("Minimum time after a split before a region may be merged.");

  public static final Setting<Boolean> ENABLE_ONE_WAY_MERGE =
      Setting.flag("schedule.enable-one-way-merge", false)
          .online()
          .description("Merge a region only into the next region, never into the previous one.");

  public static final Setting<Boolean> ENABLE_CROSS_TABLE_MERGE =
      Setting.flag("schedule.enable-cross-table-merge", true)
          .online()
          .description("Allow merging regions that belong to different tables.");

  public static final Setting<Duration> PATROL_REGION_INTERVAL =
      Setting.duration("schedule.patrol-region-interval", "200ms")
          .range("10ms", "1h")
          .online()
          .description("Interval between scheduling rounds.");

  public static final Setting<Integer> PATROL_REGION_BATCH =
      Setting.integer("schedule.patrol-region-batch", 512)
          .unit("regions")
          .range(1, 1_000_000)
          .online()
          .description("Number of regions checked in each scheduling round.");

  public static final Setting<Duration> MAX_STORE_DOWN_TIME =
      Setting.duration("schedule.max-store-down-time", "30m")
          .online()
          .description(
              "After this time without a heartbeat, the replicas of a store are re-created on"
                  + " other stores.");

  public static final Setting<Duration> STORE_DISCONNECT_TIME =
      Setting.duration("schedule.store-disconnect-time", "20s")
          .online()
          .description(
              "After this time without a heartbeat, a store receives no new peers or leaders.");

  public static final Setting<Double> LOW_SPACE_RATIO =
      Setting.number("schedule.low-space-ratio", 0.8)
          .range(0, 1)
          .online()
          .description(
              "A store that uses more than this fraction of its capacity receives no new peers.");

  public static final Setting<Double> HIGH_SPACE_RATIO =
      Setting.number("schedule.high-space-ratio", 0.7)
          .range(0, 1)
          .online()
          .description(
              "Above this fraction of used capacity, balancing takes the free space of a store"
                  + " into account.");

  public static final Setting<Double> TOLERANT_SIZE_RATIO =
      Setting.number("schedule.tolerant-size-ratio", 0)
          .online()
          .description(
              "Tolerated size imbalance between stores, as a multiple of the average region size. 0"
                  + " selects the tolerance automatically.");

  public static final Setting<Double> STORE_LIMIT =
      Setting.number("schedule.store-limit", 15)
          .unit("peers per minute")
          .range("0.001", "1000000000")
          .online()
          .description(
              "Default limit on the rate at which peers are added to a store, and separately on the"
                  + " rate at which they are removed.");

  public static final Setting<Boolean> ENABLE_JOINT_CONSENSUS =
      Setting.flag("schedule.enable-joint-consensus", true)
          .online()
          .description("Use joint consensus to replace a peer in one membership change.");

  public static final Setting<Boolean> ENABLE_REMOVE_DOWN_REPLICA =
      Setting.flag("schedule.enable-remove-down-replica", true)
          .online()
          .description("Replace the replicas on stores that are down.");

  public static final Setting<Boolean> ENABLE_REPLACE_OFFLINE_REPLICA =
      Setting.flag("schedule.enable-replace-offline-replica", true)
          .online()
          .description("Replace the replicas on stores that are being drained.");

  public static final Setting<Boolean> ENABLE_MAKE_UP_REPLICA =
      Setting.flag("schedule.enable-make-up-replica", true)
          .online()
          .description("Add replicas to regions that have too few.");

  public static final Setting<Boolean> ENABLE_REMOVE_EXTRA_REPLICA =
      Setting.flag("schedule.enable-remove-extra-replica", true)
          .online()
          .description("Remove replicas from regions that have too many.");

  public static final Setting<Boolean> ENABLE_LOCATION_REPLACEMENT =
      Setting.flag("schedule.enable-location-replacement", true)
          .online()
          .description("Move replicas to improve their isolation by location.");

  public static final Setting<Boolean> HALT_SCHEDULING =
      Setting.flag("schedule.halt-scheduling", false)
          .online()
          .description("Stop all automatic scheduling.");

  public static final Setting<Integer> SLOW_STORE_EVICTING_SCORE =
      Setting.integer("schedule.slow-store-evicting-score", 80)
          .online()
          .description(
              "Slow score (1 to 100) at which leaders are moved off a store, provided that no other"
                  + " store is that slow. 0 disables this eviction.");

  public static final Setting<String> PRIMARY_ZONE =
      Setting.string("schedule.primary-zone", "")
          .online()
          .description(
              "The zone that holds the leaders of regions and of the placement driver while it is"
                  + " available. If empty, leaders are spread over all zones.");

  public static final Setting<Duration> PRIMARY_ZONE_RETURN_DELAY =
      Setting.duration("schedule.primary-zone-return-delay", "30s")
          .online()
          .description(
              "How long a node in a primary zone must run without a failure before leaders move to"
                  + " it.");

  public static final Setting<Integer> MAX_REPLICAS =
      Setting.integer("replication.max-replicas", 3)
          .unit("replicas")
          .range(1, REPLICAS_MAX)
          .online()
          .description("Number of voting replicas of each region.");

  public static final Setting<List<String>> LOCATION_LABELS =
      Setting.list("replication.location-labels")
          .online()
          .description(
              "Store labels that describe the topology, from the largest failure domain to the"
                  + " smallest, such as zone and host.");

  public static final Setting<String> ISOLATION_LEVEL =
      Setting.string("replication.isolation-level", "")
          .online()
          .description(
              "A location label in which all replicas of a region must differ. If empty,"
                  + " isolation is best effort.");

  public static final Setting<Boolean> STRICTLY_MATCH_LABEL =
      Setting.flag("replication.strictly-match-label", false)
          .online()
          .description("Reject a store whose labels do not match replication.location-labels.");

  public static final Setting<Boolean> ENABLE_PLACEMENT_RULES =
      Setting.flag("replication.enable-placement-rules", true)
          .online()
          .description(
              "Apply the stored placement rules. If disabled, only the default rule applies.");

  public static final Setting<List<String>> REJECT_LEADER =
      Setting.list("label-property.reject-leader")
          .matching(
              "labels such as zone=b",
              all -> all.stream().allMatch(label -> label.indexOf('=') > 0))
          .online()
          .description(
              "Stores with one of these labels, each given as KEY=VALUE, do not receive leaders.");

  public static final Setting<Boolean> GC_ENABLE =
      Setting.flag("gc.gc-enable", true)
          .online()
          .description("Advance the GC safe point automatically.");

  public static final Setting<Duration> GC_LIFE_TIME =
      Setting.duration("gc.gc-life-time", "10m")
          .range("1s", "876000h")
          .online()
          .description("How long old versions remain readable.");

  public static final Setting<Duration> GC_RUN_INTERVAL =
      Setting.duration("gc.gc-run-interval", "10m")
          .range("1s", "876000h")
          .online()
          .description("How often the GC safe point advances.");

  public static final Setting<Duration> GC_MAX_WAIT_TIME =
      Setting.duration("gc.gc-max-wait-time", "24h")
          .online()
          .description(
              "Maximum time for which a running transaction can hold back the GC safe point.");

  public static final Relation SPACE_RATIOS = Relation.atMost(HIGH_SPACE_RATIO, LOW_SPACE_RATIO);

  public static final Relation STORE_TIMEOUTS =
      Relation.atMost(STORE_DISCONNECT_TIME, MAX_STORE_DOWN_TIME);

  public static final Relation ISOLATION_IS_A_LABEL =
      new Relation(
          List.of(ISOLATION_LEVEL, LOCATION_LABELS),
          values ->
              values.get(ISOLATION_LEVEL).isEmpty()
                  || values.get(LOCATION_LABELS).contains(values.get(ISOLATION_LEVEL)),
          "%s must be one of the location-labels. Add it to %s.");

  private ClusterSettings() {}
}
