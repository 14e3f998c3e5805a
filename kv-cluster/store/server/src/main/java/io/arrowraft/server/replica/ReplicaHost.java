package io.arrowraft.server.replica;

import io.arrowraft.pd.client.PdClient;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.server.region.RegionObservers;
import io.arrowraft.server.state.LocalSafePoint;
import io.arrowraft.storage.engine.Engine;
import java.util.List;
import java.util.Optional;

/**
 * The store services available to features that operate on replicas. Thread-safe.
 *
 * @param <R> the interface through which the replicas are accessed
 */
public interface ReplicaHost<R extends Replica> {
  Environment environment();

  long storeId();

  /** Returns the current limits, some of which may change at runtime. */
  Limits config();

  /** Returns the data engine. */
  Engine engine();

  RegionObservers observers();

  PdClient pd();

  /** Returns the worker pool for scans. */
  WorkerPool workers();

  StoreMeters meters();

  /** Returns the store's GC safe point. */
  LocalSafePoint safePoint();

  Directory<R> directory();

  CorruptionTracker corruptReplicas();

  /** Limits on a region and its log. See {@code RegionConfig} for details. */
  interface Limits {
    long splitBytes();

    long splitKeys();

    long entryBytesMax();

    int requestsPerRegionMax();

    long logEntriesKept();
  }

  /** Looks up the store's replicas. */
  interface Directory<R extends Replica> {
    Optional<R> find(long regionId);

    /** Returns all replicas, ordered by region id. */
    List<R> all();

    /** Returns the replicas with a prepared merge, ordered by region id. */
    List<R> merging();

    /**
     * Returns the region and its left neighbors, which may have been split from it since the
     * client's epoch. Each lists its leader as the first peer.
     */
    List<Region> withNeighbours(Region region);

    /**
     * Removes a stopped replica, unless another has already replaced it. Must be called on the
     * control loop.
     */
    void remove(Replica peer);
  }

  /** Tracks corrupt replicas, which must not be used. */
  interface CorruptionTracker {
    boolean contains(long regionId);

    /**
     * Marks a region's local replica as corrupt and stops it, provided that it has the given peer
     * id.
     */
    void report(long regionId, long peerId, String reason);

    /** Marks a region's local replica as corrupt and stops it, if there is one. */
    void reportHere(long regionId, String reason);
  }
}
