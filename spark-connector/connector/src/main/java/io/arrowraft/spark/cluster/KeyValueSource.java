package io.arrowraft.spark.cluster;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.spark.planner.cluster.connection.SharedClients;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.options.ClusterLocation;
import java.io.Serializable;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Reads the raw or transactional key-value pairs of a cluster. Serialized and sent to executors.
 */
public record KeyValueSource(ClusterLocation location, KeySpace space) implements Serializable {
  /** Returns the region start keys within a range, in order. */
  public List<Bytes> regionStarts(Bytes start, Bytes end) {
    return call(
        client ->
            space == KeySpace.RAW
                ? client.raw().regionStarts(start, end)
                : client.transactions().regionStarts(start, end));
  }

  /**
   * Returns the first pairs of a range.
   *
   * @param timestamp ignored for raw pairs, which are not versioned
   */
  public ScanPage scan(ScanRange range, long timestamp, int limit) {
    return call(
        client ->
            space == KeySpace.RAW
                ? client.raw().scan(range, limit)
                : client.snapshotAt(new Timestamp(timestamp)).scan(range, limit));
  }

  private <T> T call(Function<AsyncClient, CompletionStage<T>> request) {
    AsyncClient client = SharedClients.instance().to(location).client();
    return ClusterFailures.translated(() -> client.await(request.apply(client)));
  }
}
