package io.arrowraft.server.ingest;

import io.arrowraft.proto.importsst.SSTMeta;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.runtime.Async;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.storage.engine.SortedFiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the files that this store has built to the other replicas of a region, which saves them
 * the encoding and compression. Thread-safe.
 */
final class ReplicaCopies {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaCopies.class);

  private final RegionStore regions;
  private final StagedFiles staged;
  private final SortedFiles files;
  private final ReplicaFiles replicas;
  private final Executor workers;
  private final Semaphore permits;

  ReplicaCopies(
      RegionStore regions,
      StagedFiles staged,
      SortedFiles files,
      ReplicaFiles replicas,
      Executor workers,
      int concurrentMax) {
    this.regions = regions;
    this.staged = staged;
    this.files = files;
    this.replicas = replicas;
    this.workers = workers;
    this.permits = new Semaphore(concurrentMax);
  }

  /**
   * Copies the files of one stream. Performs disk I/O.
   *
   * @return the ids of the stores that have staged their copies
   */
  CompletionStage<List<Long>> copy(SSTMeta meta, Duration timeout) {
    FileNames.check(meta);
    // Only the leader may be the source, because an upload is validated against the stored
    // versions.
    Optional<RegionView> led =
        regions
            .region(meta.getRegionId())
            .filter(
                view ->
                    view.isLeader()
                        && view.region().getRegionEpoch().equals(meta.getRegionEpoch()));
    List<String> names = FileNames.names(meta);
    // Otherwise a client could ingest the files during the copy and upload others under their
    // names.
    staged.reserve(names);
    return CompletableFuture.completedFuture(names)
        .thenCompose(
            reserved -> {
              List<StagedFile> records =
                  reserved.stream().flatMap(name -> staged.find(name).stream()).toList();
              return led.isEmpty() || records.isEmpty() || !permits.tryAcquire()
                  ? CompletableFuture.completedFuture(List.<Long>of())
                  : sendToPeers(led.get(), meta, records, timeout)
                      .whenComplete((stores, failure) -> permits.release());
            })
        .whenComplete((stores, failure) -> staged.end(names));
  }

  private CompletionStage<List<Long>> sendToPeers(
      RegionView view, SSTMeta meta, List<StagedFile> records, Duration timeout) {
    CompletionStage<List<Long>> copied = CompletableFuture.completedFuture(new ArrayList<>());
    for (Peer peer : view.region().getPeersList()) {
      long store = peer.getStoreId();
      if (store == regions.storeId()) {
        continue;
      }
      CompletionStage<Throwable> sent =
          new FileSender(files, workers, meta, records)
              .send(replicas, store, timeout)
              .handle((none, failure) -> failure);
      copied =
          copied.thenCombine(
              sent,
              (stores, failure) -> {
                if (failure == null) {
                  stores.add(store);
                } else {
                  LOG.info(
                      "Failed to copy imported files, so the client must upload their pairs: region={}, store={}, cause={}",
                      meta.getRegionId(),
                      store,
                      Async.cause(failure).toString());
                }
                return stores;
              });
    }
    return copied;
  }
}
