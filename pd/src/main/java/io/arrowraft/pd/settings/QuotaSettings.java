package io.arrowraft.pd.settings;

import io.arrowraft.config.Setting;
import java.time.Duration;

/**
 * Quotas on the objects that clients can create. Lowering a quota does not remove existing objects;
 * it only rejects new objects. Read the effective values from {@link EffectiveSettings#config}.
 */
public final class QuotaSettings {
  public static final Setting<Integer> SERVICE_SAFE_POINTS =
      count("quota.max-service-safe-points", 10_000)
          .description(
              "Maximum number of unexpired service safe points. Each running Spark query and stream uses one. Those of backups are counted separately.");

  public static final Setting<Integer> SERVICE_SAFE_POINTS_PER_CLIENT =
      count("quota.max-service-safe-points-per-client", 2_500)
          .description(
              "Maximum number of unexpired service safe points of one certificate name or, without TLS, of one host. Those of backups are counted separately.");

  public static final Setting<Duration> SERVICE_SAFE_POINT_TTL =
      Setting.duration("quota.max-service-safe-point-ttl", "840h")
          .range("1h", "876000h")
          .online()
          .description(
              "Maximum time for which a service safe point holds back garbage collection without being renewed.");

  public static final Setting<Integer> STORES =
      count("quota.max-stores", 2_000)
          .description("Maximum number of registered stores, including tombstones.");

  public static final Setting<Integer> REGIONS_PER_STORE =
      count("quota.max-regions-per-store", 50_000)
          .description(
              "Maximum number of replicas on one store. A split that would exceed it is rejected.");

  public static final Setting<Integer> KEYSPACES =
      count("quota.max-keyspaces", 4_096)
          .description("Maximum number of keyspaces in any state, excluding the default keyspace.");

  public static final Setting<Integer> PLACEMENT_RULES =
      count("quota.max-placement-rules", 4_096)
          .description("Maximum combined number of placement rules and rule groups.");

  public static final Setting<Long> METADATA_SIZE =
      Setting.size("quota.max-metadata-size", "16MiB")
          .range("1KiB", "1GiB")
          .online()
          .description(
              "Maximum total size of placement rules, rule groups, keyspaces and scheduler"
                  + " settings.");

  public static final Setting<Long> ETCD_SIZE =
      Setting.size("quota.max-etcd-size", "32MiB")
          .range("16MiB", "1GiB")
          .online()
          .description(
              "Maximum total size of the data in the etcd API and the meta storage API, including"
                  + " old versions. This data is kept in the heap.");

  public static final Setting<Integer> ETCD_LEASES =
      count("quota.max-etcd-leases", 10_000)
          .description("Maximum number of leases in the etcd API.");

  public static final Setting<Integer> ETCD_WATCHES =
      count("quota.max-etcd-watches", 10_000)
          .description(
              "Maximum number of watches of the etcd API and the meta storage API on each member.");

  private QuotaSettings() {}

  private static Setting.Builder<Integer> count(String key, int byDefault) {
    return Setting.integer(key, byDefault).range(1, 10_000_000).online();
  }
}
