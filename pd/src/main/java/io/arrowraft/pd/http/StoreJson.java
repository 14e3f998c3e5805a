package io.arrowraft.pd.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.arrowraft.pd.region.StorePeers;
import io.arrowraft.pd.schedule.StoreView;
import io.arrowraft.pd.settings.ScheduleConfig;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreState;
import io.arrowraft.proto.pdpb.StoreStats;
import java.time.Duration;
import java.time.Instant;

/** Formats stores as JSON in PD's format. */
final class StoreJson {
  private final ScheduleConfig config;
  private final long nowMillis;

  /**
   * Creates a formatter.
   *
   * @param config provides the heartbeat timeouts after which a store is disconnected or down
   */
  StoreJson(ScheduleConfig config, long nowMillis) {
    this.config = config;
    this.nowMillis = nowMillis;
  }

  ObjectNode of(StoreView store, int leaders) {
    ObjectNode node = Json.object();
    node.set("store", meta(store.status()));
    node.set("status", status(store, leaders));
    return node;
  }

  private ObjectNode meta(StoreStatus store) {
    Store meta = store.meta();
    ObjectNode node =
        Json.object()
            .put("id", meta.getId())
            .put("address", meta.getAddress())
            .put("version", meta.getVersion())
            .put("status_address", meta.getStatusAddress())
            .put("start_timestamp", meta.getStartTimestamp())
            .put("state", meta.getStateValue())
            .put("state_name", stateName(store, config))
            .put("node_state", meta.getNodeStateValue())
            .put("node_state_name", meta.getNodeState().name());
    if (meta.getPhysicallyDestroyed()) {
      node.put("physically_destroyed", true);
    }
    if (hasSentHeartbeat(store)) {
      node.put("last_heartbeat", lastHeartbeat(store).toEpochMilli() * 1_000_000);
    }
    ArrayNode labels = node.putArray("labels");
    meta.getLabelsList()
        .forEach(
            label -> labels.addObject().put("key", label.getKey()).put("value", label.getValue()));
    return node;
  }

  private ObjectNode status(StoreView store, int leaders) {
    StoreStats stats = store.status().stats();
    StorePeers held = store.storePeers();
    ObjectNode node =
        Json.object()
            .put("capacity", Json.amount(stats.getCapacity()))
            .put("available", Json.amount(stats.getAvailable()))
            .put("used_size", Json.amount(stats.getUsedSize()))
            .put("leader_count", leaders)
            .put("leader_weight", store.weight().leader())
            .put("leader_score", store.leaderScore(0))
            .put("leader_size", held.leaderMib())
            .put("region_count", held.regions())
            .put("region_weight", store.weight().region())
            .put("region_score", store.regionScore(0))
            .put("region_size", held.mib())
            .put("learner_count", held.count(StorePeers.Kind.LEARNER))
            .put("pending_peer_count", held.pending())
            .put("slow_score", stats.getSlowScore())
            .put("is_busy", store.isBusy())
            .put("low_space", store.isLowOnSpace());
    addTimes(node, store.status());
    return node;
  }

  private void addTimes(ObjectNode node, StoreStatus store) {
    long startSeconds = store.meta().getStartTimestamp();
    // Omit an out-of-range start time reported by a store, so that listing the stores does not
    // fail.
    if (startSeconds > 0 && startSeconds <= Instant.MAX.getEpochSecond()) {
      node.put("start_ts", Instant.ofEpochSecond(startSeconds).toString());
    }
    if (hasSentHeartbeat(store)) {
      node.put("last_heartbeat_ts", lastHeartbeat(store).toString());
      if (startSeconds > 0) {
        Duration uptime =
            Duration.between(Instant.ofEpochSecond(startSeconds), lastHeartbeat(store));
        node.put("uptime", Json.span(uptime.isNegative() ? Duration.ZERO : uptime));
      }
    }
  }

  /** Returns the store's state name: Up, Disconnected, Down, Offline or Tombstone. */
  static String stateName(StoreStatus store, ScheduleConfig config) {
    if (store.meta().getState() != StoreState.Up) {
      return store.meta().getState().name();
    }
    if (!store.seenWithin(config.downAfter())) {
      return "Down";
    }
    return store.seenWithin(config.disconnectedAfter()) ? "Up" : "Disconnected";
  }

  private static boolean hasSentHeartbeat(StoreStatus store) {
    return store.stats().getStoreId() != 0;
  }

  private Instant lastHeartbeat(StoreStatus store) {
    return Instant.ofEpochMilli(nowMillis).minus(store.silence());
  }
}
