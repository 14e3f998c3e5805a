package io.arrowraft.server.store;

import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.server.columnar.ChunkHandover;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands chunks over to the newest replica of their region. The placement driver adds a replica
 * before it removes one, and peer ids increase, so the newest replica is the replacement.
 */
record RemoteChunkHandover(PdClient pd, RemoteReplicas replicas) implements ChunkHandover {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteChunkHandover.class);

  @Override
  public void handOver(long regionId, List<TableScan> tables) {
    CompletableFuture<Void> unused =
        pd.regionById(regionId)
            .thenCompose(
                region ->
                    region.stream()
                        .flatMap(found -> found.peers().stream())
                        .max(Comparator.comparingLong(Peer::getId))
                        .map(newest -> report(newest.getStoreId(), regionId, tables))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)))
            .exceptionally(failure -> logged(regionId, failure));
  }

  private CompletableFuture<Void> report(long storeId, long regionId, List<TableScan> tables) {
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (TableScan table : tables) {
      done =
          done.thenCompose(previous -> replicas.reportRemovedChunks(storeId, regionId, table))
              .exceptionally(failure -> logged(regionId, failure));
    }
    return done;
  }

  private static Void logged(long regionId, Throwable failure) {
    LOG.atInfo()
        .addKeyValue("region", regionId)
        .addKeyValue("problem", failure.toString())
        .log("Failed to hand over column chunks; the next scan will rebuild them");
    return null;
  }
}
