package io.arrowraft.pd.http;

import io.arrowraft.pd.history.History;
import io.arrowraft.pd.placement.PrimaryZones;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The parts of the replicated state that an extension maintains. Thread-safe. Unless stated
 * otherwise, a method fails with {@code NotLeaderException} on a follower.
 */
public interface ClusterRecords {
  /** Returns the records of a kind, oldest first. */
  CompletableFuture<List<History.Entry>> history(History.Kind kind);

  /** Adds records, without waiting for their replication. */
  CompletableFuture<Void> addHistory(List<History.Entry> entries);

  /** Replaces the primary zones of all key ranges. */
  CompletableFuture<Void> setPrimaryZones(List<PrimaryZones.Range> ranges);

  /** Returns the addresses of all stores by id. Followers serve this too. */
  CompletableFuture<Map<Long, String>> storeAddresses();
}
