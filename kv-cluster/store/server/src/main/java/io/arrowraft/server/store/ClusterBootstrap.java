package io.arrowraft.server.store;

import io.arrowraft.pd.client.ColumnarLabel;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.runtime.Async;
import io.arrowraft.server.state.InitialLog;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.server.state.RegionSizeStats;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the cluster's first region if it does not exist yet. The region is first written locally
 * with a "prepared" marker, then reported to the placement driver. The marker is removed once the
 * outcome is known. If another store bootstrapped first, the region is removed too. A store that
 * crashes before then finds the marker at startup and retries.
 */
final class ClusterBootstrap {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterBootstrap.class);

  private final Engine engine;
  private final PdClient pd;
  private final Executor worker;

  ClusterBootstrap(Engine engine, PdClient pd, Executor worker) {
    this.engine = engine;
    this.pd = pd;
    this.worker = worker;
  }

  /** Bootstraps the cluster if necessary. Completes on the worker once the first region exists. */
  CompletableFuture<Void> run(Store store) {
    return Async.on(worker, pd.isBootstrapped())
        .thenCompose(
            bootstrapped -> {
              Optional<Region> prepared = RegionRecords.preparedBootstrap(engine);
              if (bootstrapped) {
                return prepared.isPresent()
                    ? resolvePrepared(prepared.get())
                    : CompletableFuture.<Void>completedFuture(null);
              }
              return prepared
                  .map(CompletableFuture::completedFuture)
                  .orElseGet(() -> prepare(store))
                  .thenCompose(region -> register(store, region));
            });
  }

  private CompletableFuture<Region> prepare(Store store) {
    if (!RegionRecords.allRegionStates(engine).isEmpty()) {
      return CompletableFuture.failedFuture(
          new StoreStartException(
              StoreStartException.Code.CLUSTER_LOST,
              "The data directory of store "
                  + store.getId()
                  + " contains regions, but the placement driver reports that the cluster was never"
                  + " bootstrapped. Restore the placement driver's data directory."));
    }
    if (store.getLabelsList().stream()
        .anyMatch(label -> ColumnarLabel.is(label.getKey(), label.getValue()))) {
      return CompletableFuture.failedFuture(
          new StoreStartException(
              StoreStartException.Code.COLUMNAR_FIRST,
              "A store labelled engine=columnar holds only learners and cannot bootstrap a cluster."
                  + " Start another store first."));
    }
    return Async.on(worker, pd.allocateId())
        .thenCompose(
            regionId ->
                Async.on(worker, pd.allocateId())
                    .thenApply(peerId -> persist(store.getId(), regionId, peerId)));
  }

  private Region persist(long storeId, long regionId, long peerId) {
    Region region =
        Region.newBuilder()
            .setId(regionId)
            .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(1))
            .addPeers(Peer.newBuilder().setId(peerId).setStoreId(storeId))
            .build();
    WriteBatch batch = new WriteBatch();
    RegionRecords.putPreparedBootstrap(batch, region);
    RegionRecords.putRegionState(
        batch,
        RegionState.newBuilder()
            .setPhase(RegionPhase.NORMAL)
            .setRegion(region)
            .setPeerId(peerId)
            .build());
    RegionRecords.putApplyState(batch, regionId, InitialLog.applyState(RegionSizeStats.ZERO));
    engine.write(batch, true);
    return region;
  }

  private CompletableFuture<Void> register(Store store, Region region) {
    return Async.on(worker, pd.bootstrap(store, region))
        .thenCompose(
            first -> {
              if (!first) {
                return resolvePrepared(region);
              }
              LOG.atInfo()
                  .addKeyValue("store", store.getId())
                  .addKeyValue("region", region.getId())
                  .log("Bootstrapped the cluster");
              clearMark();
              return CompletableFuture.<Void>completedFuture(null);
            });
  }

  /**
   * Checks whether the cluster's first region is the one that this store prepared, which is
   * possible after a crash or a lost response. If it is not, deletes the prepared region.
   */
  private CompletableFuture<Void> resolvePrepared(Region prepared) {
    return Async.on(worker, pd.regionById(prepared.getId()))
        .thenAccept(
            found -> {
              if (found.isPresent()) {
                clearMark();
              } else {
                withdraw(prepared);
              }
            });
  }

  private void clearMark() {
    WriteBatch batch = new WriteBatch();
    RegionRecords.clearPreparedBootstrap(batch);
    engine.write(batch, true);
  }

  private void withdraw(Region prepared) {
    LOG.atInfo()
        .addKeyValue("withdrawn", prepared.getId())
        .log("Another store bootstrapped the cluster; discarding the prepared region");
    WriteBatch batch = new WriteBatch();
    RegionRecords.clearPreparedBootstrap(batch);
    RegionRecords.deleteRegion(batch, prepared.getId());
    engine.write(batch, true);
  }
}
