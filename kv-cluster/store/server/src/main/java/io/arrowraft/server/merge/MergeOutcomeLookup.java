package io.arrowraft.server.merge;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.runtime.Async;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries other stores to find out whether a region was merged. Thread-safe. */
record MergeOutcomeLookup(long storeId, RegionMerges.Remote others) {
  private static final Logger LOG = LoggerFactory.getLogger(MergeOutcomeLookup.class);

  /**
   * Returns whether any other store has a record that {@code region} was merged into another
   * region. Queries the stores of its former peers and the stores of the region that now owns its
   * range. A false result is inconclusive.
   */
  CompletableFuture<Boolean> haveSeenMerged(Region region, Region owner) {
    Set<Long> witnesses = new TreeSet<>();
    Stream.of(region, owner)
        .flatMap(each -> each.getPeersList().stream())
        .forEach(peer -> witnesses.add(peer.getStoreId()));
    witnesses.remove(storeId);
    List<CompletableFuture<Boolean>> responses =
        witnesses.stream().map(witness -> hasSeenMerged(witness, region.getId())).toList();
    return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
        .thenApply(all -> responses.stream().anyMatch(CompletableFuture::join));
  }

  private CompletableFuture<Boolean> hasSeenMerged(long witness, long regionId) {
    return others
        .hasMerged(witness, regionId)
        .exceptionally(
            failure -> {
              LOG.debug(
                  "Failed to query a store about a merge: store={}, region={}, reason={}",
                  witness,
                  regionId,
                  Async.cause(failure).getMessage());
              return false;
            })
        .toCompletableFuture();
  }
}
