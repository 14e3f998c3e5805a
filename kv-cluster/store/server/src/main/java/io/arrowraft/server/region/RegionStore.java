package io.arrowraft.server.region;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Provides access to the regions of a store. Thread-safe. Every returned stage completes by its
 * request's deadline, on any thread.
 *
 * <p>All requests are checked in this order: the store id of {@link RegionContext#peer()}, the
 * presence of the region, whether the request is {@link #outdated}, the peer id, leadership (except
 * for replica reads), the term if specified, and the epoch. The caller must check key ranges
 * against {@link RegionSnapshot#region()}.
 */
public interface RegionStore {
  /** Returns this store's id in the cluster. */
  long storeId();

  /**
   * Returns an epoch error if this store leads the region and its range has changed since the
   * request's epoch. The check runs on the calling thread, because every client sends such requests
   * after a split. Returns empty if the request's epoch is current, or if the check can be decided
   * only on the region's event loop.
   */
  Optional<RegionErrorException> outdated(RegionContext request);

  /**
   * Returns a snapshot that contains every write to the region acknowledged before this call. The
   * leader's lease guarantees this if it is valid; otherwise a read index does. The snapshot covers
   * the whole store, so the caller must stay within the region's range, which is taken from the
   * same snapshot. The caller must close it.
   *
   * <p>For a {@linkplain RegionContext#staleAt stale read} at a closed timestamp, any replica
   * returns its current snapshot instead.
   *
   * @return the snapshot; fails with {@link RegionErrorException}
   */
  CompletionStage<RegionSnapshot> snapshot(RegionContext request);

  /**
   * Like {@link #snapshot}, for a read that the leader must check. If this replica is not the
   * leader, a description of the read is passed to the leader's {@link ReadGuard} before the read
   * index is confirmed. On the leader, the caller has already performed that check.
   *
   * @param readDescription description of the read for the guard
   * @return the snapshot; fails with {@link ReadBlockedException} if the guard blocks the read
   */
  CompletionStage<RegionSnapshot> snapshot(RegionContext request, byte[] readDescription);

  /**
   * Opens a snapshot on the calling thread, without sending a Raft message or waking the region.
   * The caller must close it.
   *
   * @return empty if this replica could not read under its lease even if that had not expired
   * @throws RegionErrorException if the request fails a check
   */
  Optional<LeaderSnapshot> leaderSnapshot(RegionContext request);

  /** Returns the state of the local replica if it is a leader, without waking the region. */
  Optional<Leadership> leadership(long regionId);

  /** Lets the local replica, if there is one, serve stale reads up to a closed timestamp. */
  void setClosed(long regionId, ClosedTimestamp closed);

  /**
   * Reports that the local replica's stored data is corrupt. The replica is marked, stops serving
   * and voting, and is replaced (correctness rule 55).
   */
  void reportCorrupt(long regionId, String reason);

  /**
   * Converts a read failure to the error for the client. On corruption, it marks the replica as
   * corrupt and returns a region error, so that the client retries on another replica.
   */
  default Throwable readFailure(long regionId, Throwable failure) {
    if (failure instanceof EngineException engine
        && engine.kind() == EngineException.Kind.CORRUPTION) {
      reportCorrupt(regionId, "a read failed: " + failure.getMessage());
      return RegionErrors.regionNotFound(regionId);
    }
    return failure;
  }

  /**
   * Replicates {@code mutations}. Completes when they are applied on this store and visible to
   * later snapshots.
   *
   * @param term term of the snapshot from which the mutations were computed, or 0 if they depend on
   *     no data. The write is rejected with {@code StaleCommand} if leadership has changed since,
   *     even if this replica is the leader again
   * @param mutations mutations of stored keys, all within the region
   * @return a stage that fails with {@link RegionErrorException} if the write will never be
   *     applied, or with {@link UndeterminedResultException} if the outcome is unknown
   */
  CompletionStage<Void> write(
      RegionContext request, long term, List<WriteBatch.Operation> mutations);

  /**
   * Replicates the removal of old versions. Completes when it is applied on this store.
   *
   * @param term as for {@link #write}, but must not be 0
   * @return a stage that fails in the same ways as {@link #write}
   */
  CompletionStage<Void> collect(RegionContext request, long term, CollectStep step);

  /**
   * Raises the GC safe point to a value from the placement driver. The value persists across
   * restarts.
   */
  void raiseSafePoint(long safePoint);

  /** Returns this store's GC safe point, or 0 if none is set. */
  long safePoint();

  /**
   * Ingests staged files on every replica of a region. Completes when they are ingested on this
   * store. Both parts of the request's epoch must match the region's.
   *
   * @param files the records of the staged files, or an empty list to only validate the request. A
   *     majority of the replicas must have the files, or the region may be lost
   * @return a stage that fails in the same ways as {@link #write}
   */
  CompletionStage<Void> ingest(RegionContext request, List<StagedFile> files);

  /**
   * Returns the index that a replica must have applied to see every write acknowledged before this
   * call.
   *
   * @return the read index; fails with {@link RegionErrorException}
   */
  CompletionStage<Long> readIndex(RegionContext request);

  /**
   * Splits a region.
   *
   * @param splitKeys start keys of the new regions, as region keys (memcomparable-encoded for
   *     transactional data, unencoded for raw data). Keys outside the region or equal to its start
   *     key are ignored
   * @return the regions that now cover the range, in key order, once the split is applied on this
   *     store; fails with {@link RegionErrorException} or {@link UndeterminedResultException}
   */
  CompletionStage<List<Region>> split(RegionContext request, List<byte[]> splitKeys);

  /**
   * Hashes a region's data at its applied index, so that replicas can be compared.
   *
   * @return the hash; fails with {@link RegionErrorException} if the region is not on this store
   */
  CompletionStage<RegionHash> regionHash(long regionId);

  /**
   * Returns the current view of a region, or empty if this store has no initialized replica of it.
   */
  Optional<RegionView> region(long regionId);

  /** Returns all regions with an initialized replica on this store, in key order. */
  List<RegionView> regions();

  /**
   * Returns all regions recorded as having data on this store, whether or not their replicas are
   * running. Corrupt replicas are excluded.
   */
  CompletionStage<List<Region>> storedRegions();

  /**
   * Returns a region's load counters. If the region is not on this store, the counts are discarded.
   */
  RegionLoad load(long regionId);

  /** Returns the registry for observers of applied entries. */
  RegionObservers observers();
}
