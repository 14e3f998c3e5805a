package io.arrowraft.server.store;

import io.arrowraft.pd.client.PdClient;
import io.arrowraft.proto.store.StoreIdent;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.ClusterIdentity;
import io.arrowraft.runtime.rpc.ProtocolVersion;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads or creates the permanent store id and cluster id of a data directory, and persists the
 * cluster's protocol version. Thread-safe.
 */
final class StoreIdentity {
  private static final Logger LOG = LoggerFactory.getLogger(StoreIdentity.class);

  private final Engine engine;
  private final PdClient pd;
  private final Executor worker;
  private final ClusterIdentity cluster = new ClusterIdentity();

  StoreIdentity(Engine engine, PdClient pd, Executor worker) {
    this.engine = engine;
    this.pd = pd;
    this.worker = worker;
  }

  /**
   * Returns the cluster identity that this store sends with its calls and requires of incoming
   * calls.
   */
  ClusterIdentity cluster() {
    return cluster;
  }

  /** Loads the store's identity, or creates it if the directory is new. Completes on the worker. */
  CompletableFuture<StoreIdent> find() {
    return Async.on(worker, pd.clusterId()).thenCompose(this::findIn).thenApply(this::adopt);
  }

  /**
   * Like {@link #find}, but returns the stored identity unverified if the placement driver is
   * unreachable. The store can then listen for the tool that rebuilds the placement driver.
   */
  CompletableFuture<StoreIdent> findOrAssume() {
    return find()
        .exceptionallyCompose(
            failure ->
                RegionRecords.ident(engine)
                    .filter(stored -> StartupPdRetry.isUnreachable(failure))
                    .map(stored -> CompletableFuture.completedFuture(adopt(stored)))
                    .orElseGet(() -> CompletableFuture.failedFuture(failure)));
  }

  private StoreIdent adopt(StoreIdent ident) {
    cluster.setClusterId(ident.getClusterId());
    if (ProtocolVersion.parse(ident.getClusterVersion())
        .isAtLeast(ProtocolVersion.SENDS_CLUSTER_ID)) {
      cluster.requireClusterId();
    }
    return ident;
  }

  /**
   * Records that all nodes support at least protocol version {@code lowest}, which never decreases.
   * The version is persisted, because a restarted store serves requests before the placement driver
   * reports the version again.
   */
  void onClusterVersion(ProtocolVersion lowest) {
    if (!cluster.isClusterIdRequired() && lowest.isAtLeast(ProtocolVersion.SENDS_CLUSTER_ID)) {
      worker.execute(() -> persistVersion(lowest));
    }
  }

  private synchronized void persistVersion(ProtocolVersion lowest) {
    if (cluster.isClusterIdRequired()) {
      return;
    }
    StoreIdent known = RegionRecords.ident(engine).orElseThrow();
    persist(known.toBuilder().setClusterVersion(lowest.toString()).build());
    cluster.requireClusterId();
    LOG.atInfo()
        .addKeyValue("store", known.getStoreId())
        .addKeyValue("version", lowest)
        .log("All nodes now send their cluster id; rejecting calls without one");
  }

  /** Increments the version of the data directory durably, and returns it. */
  synchronized long nextDataVersion() {
    StoreIdent known = RegionRecords.ident(engine).orElseThrow();
    return persist(known.toBuilder().setDataVersion(known.getDataVersion() + 1).build())
        .getDataVersion();
  }

  private CompletableFuture<StoreIdent> findIn(long clusterId) {
    Optional<StoreIdent> stored = RegionRecords.ident(engine);
    if (stored.isPresent()) {
      long owner = stored.get().getClusterId();
      if (owner != clusterId) {
        return CompletableFuture.failedFuture(
            new StoreStartException(
                StoreStartException.Code.OTHER_CLUSTER,
                "The data directory belongs to cluster "
                    + owner
                    + " (as store "
                    + stored.get().getStoreId()
                    + "), but the placement driver serves cluster "
                    + clusterId
                    + ". Correct the placement driver address, or use an empty data directory."));
      }
      return CompletableFuture.completedFuture(stored.get());
    }
    return Async.on(worker, pd.allocateId())
        .thenApply(
            id -> persist(StoreIdent.newBuilder().setClusterId(clusterId).setStoreId(id).build()));
  }

  private StoreIdent persist(StoreIdent ident) {
    WriteBatch batch = new WriteBatch();
    RegionRecords.putIdent(batch, ident);
    engine.write(batch, true);
    return ident;
  }
}
