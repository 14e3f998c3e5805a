package io.arrowraft.pd.quota;

import io.arrowraft.config.Setting;
import io.arrowraft.pd.settings.QuotaSettings;
import io.arrowraft.pd.settings.ScheduleConfig;
import java.util.Optional;

/** A quota, together with the wording of its error message. */
@SuppressWarnings("ImmutableEnumChecker") // A Setting is immutable.
public enum Quota {
  SERVICE_SAFE_POINTS(
      QuotaSettings.SERVICE_SAFE_POINTS,
      "service safe points",
      "Remove unused service safe points"),
  SERVICE_SAFE_POINTS_PER_CLIENT(
      QuotaSettings.SERVICE_SAFE_POINTS_PER_CLIENT,
      "service safe points of this client",
      "Remove unused service safe points"),
  STORES(QuotaSettings.STORES, "stores", "Remove tombstone stores"),
  REGIONS_PER_STORE(
      QuotaSettings.REGIONS_PER_STORE, "regions on one store", "Add stores, use fewer split keys"),
  KEYSPACES(QuotaSettings.KEYSPACES, "keyspaces", "Use an existing keyspace"),
  PLACEMENT_RULES(
      QuotaSettings.PLACEMENT_RULES, "placement rules and groups", "Delete unused rules"),
  METADATA_SIZE(
      QuotaSettings.METADATA_SIZE,
      "bytes of rules, keyspaces and scheduler settings",
      "Delete unused rules"),
  ETCD_LEASES(QuotaSettings.ETCD_LEASES, "leases", "Revoke unused leases"),
  ETCD_WATCHES(QuotaSettings.ETCD_WATCHES, "watches on one member", "Cancel unused watches");

  private final Setting<? extends Number> setting;
  private final String unit;
  private final String remedy;

  Quota(Setting<? extends Number> setting, String unit, String remedy) {
    this.setting = setting;
    this.unit = unit;
    this.remedy = remedy;
  }

  /** Returns an error message if {@code total}, the usage after a request, exceeds this quota. */
  public Optional<String> check(long total, ScheduleConfig config) {
    long max = config.get(setting).longValue();
    return total <= max
        ? Optional.empty()
        : Optional.of(
            "Quota exceeded: the request would result in %d %s, and %s is %d. %s, or raise the quota."
                .formatted(total, unit, setting.key(), max, remedy));
  }
}
