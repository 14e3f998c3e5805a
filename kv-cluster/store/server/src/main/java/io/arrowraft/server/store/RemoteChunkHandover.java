package io.arrowraft.server.store;

import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.server.columnar.ChunkHandover;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands chunks over to the newest replica of their region that accepts them. The placement driver
 * adds a replica before it removes one, and peer ids increase, so the newest replica is usually the
 * replacement. If another move has begun, the newest replica has no data yet and rejects the
 * report.
 *
 * @param peers returns the replicas of a region; none if the region has been merged
 */
record RemoteChunkHandover(LongFunction<CompletableFuture<List<Peer>>> peers, Reports reports)
    implements ChunkHandover {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteChunkHandover.class);

  /** Reports the chunks of one table to a store. */
  @FunctionalInterface
  interface Reports {
    CompletionStage<Void> send(long storeId, long regionId, TableScan table);
  }

  static ChunkHandover of(PdClient pd, RemoteReplicas replicas) {
    return new RemoteChunkHandover(
        id -> pd.regionById(id).thenApply(region -> region.map(PdRegion::peers).orElse(List.of())),
        replicas::reportRemovedChunks);
  }

  @Override
  public void handOver(long regionId, List<TableScan> tables) {
    CompletableFuture<List<Peer>> replicas = peers.apply(regionId);
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (TableScan table : tables) {
      done =
          done.thenCompose(previous -> replicas)
              .thenCompose(candidates -> report(candidates, regionId, table))
              .exceptionally(failure -> logged(regionId, failure));
    }
  }

  private CompletionStage<Void> report(List<Peer> candidates, long regionId, TableScan table) {
    if (candidates.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    Peer newest = Collections.max(candidates, Comparator.comparingLong(Peer::getId));
    List<Peer> older = candidates.stream().filter(peer -> !peer.equals(newest)).toList();
    CompletionStage<Void> sent = reports.send(newest.getStoreId(), regionId, table);
    return older.isEmpty()
        ? sent
        : sent.exceptionallyCompose(rejected -> report(older, regionId, table));
  }

  private static Void logged(long regionId, Throwable failure) {
    LOG.atInfo()
        .addKeyValue("region", regionId)
        .addKeyValue("problem", failure.toString())
        .log("Failed to hand over column chunks; the next scan will rebuild them");
    return null;
  }
}
