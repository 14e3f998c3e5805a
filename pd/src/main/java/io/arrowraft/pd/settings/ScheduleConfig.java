package io.arrowraft.pd.settings;

import io.arrowraft.config.Configuration;
import io.arrowraft.config.Setting;
import io.arrowraft.pd.operator.Operator;
import java.time.Duration;

/** The effective settings at one point in time, including the replicated online changes. */
public record ScheduleConfig(Configuration values) {

  public <T> T get(Setting<T> setting) {
    return values.get(setting);
  }

  /** Interval between two scheduling rounds. */
  public Duration interval() {
    return get(ClusterSettings.PATROL_REGION_INTERVAL);
  }

  /** Time without a heartbeat after which a store's peers are replaced. */
  public Duration downAfter() {
    return get(ClusterSettings.MAX_STORE_DOWN_TIME);
  }

  /** Time without a heartbeat after which a store receives no new peers or leaders. */
  public Duration disconnectedAfter() {
    return get(ClusterSettings.STORE_DISCONNECT_TIME);
  }

  /** Returns the maximum number of concurrent operators of a kind. */
  public int limit(Operator.Kind kind) {
    return switch (kind) {
      case REPLICA -> get(ClusterSettings.REPLICA_SCHEDULE_LIMIT);
      case REGION -> get(ClusterSettings.REGION_SCHEDULE_LIMIT);
      case LEADER -> get(ClusterSettings.LEADER_SCHEDULE_LIMIT);
      case HOT -> get(ClusterSettings.HOT_REGION_SCHEDULE_LIMIT);
      case MERGE -> 2 * get(ClusterSettings.MERGE_SCHEDULE_LIMIT);
      case SPLIT, ADMIN -> Integer.MAX_VALUE;
    };
  }
}
