package io.arrowraft.server.stream;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.HoldingTask;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.ReadBlockedException;
import io.arrowraft.server.region.ReadGuard;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.txn.MemoryLocks;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.server.txn.ReplicaReads;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.IterateOptions;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.MvccKeys;
import io.arrowraft.storage.mvcc.ReadView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;

/**
 * Computes resolved timestamps on any replica (correctness rule 48). It acts as a reader of the
 * whole region that lowers its timestamp below any blocking lock instead of waiting:
 *
 * <ol>
 *   <li>The leader records the read, so any commit timestamp that it chooses later (async and
 *       one-phase commit) is higher. A lower one that it has chosen but not yet applied appears as
 *       an in-memory lock, in which case nothing is resolved.
 *   <li>A snapshot is taken under the lease or by read index. A later leader, or a client that
 *       prewrites later, fetches later timestamps.
 *   <li>Every other transaction that may commit at or below the timestamp has a lock in that
 *       snapshot.
 *   <li>The result is added to the stream after the snapshot's last entry.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class TimestampResolver {
  private final RegionStore regions;
  private final ReadGuard guard;
  private final WorkerPool workers;

  /**
   * Creates the resolver.
   *
   * @param workers the pool that scans locks
   */
  public TimestampResolver(RegionStore regions, MemoryLocks memoryLocks, WorkerPool workers) {
    this.regions = regions;
    this.guard = new ReplicaReads(memoryLocks);
    this.workers = workers;
  }

  /**
   * Computes a resolved timestamp and adds a {@link StreamEvent.Resolved} to the stream. The event
   * is dropped if it is obsolete by then or the consumer is far behind.
   *
   * @param timestamp the upper limit for the result; must have been issued by the placement driver
   * @return the resolved timestamp. Fails like a read of the region. After a {@link
   *     ReadBlockedException}, retry with the same timestamp, which no new commit can block
   */
  public CompletableFuture<Long> resolve(ChangeStream stream, long timestamp, Deadline deadline) {
    if (timestamp == Timestamps.MAX) {
      throw new IllegalArgumentException(
          "The maximum timestamp cannot be resolved. Use a timestamp from the placement driver.");
    }
    CompletableFuture<Long> done = new CompletableFuture<>();
    read(stream.regionId(), timestamp, deadline)
        .whenComplete(
            (view, failure) -> {
              if (failure != null) {
                done.completeExceptionally(Async.cause(failure));
                return;
              }
              Runnable reject =
                  () -> {
                    view.close();
                    done.completeExceptionally(
                        RegionErrors.serverIsBusy(
                            BusyCause.QUEUE_FULL, "no worker is available to scan the locks"));
                  };
              try {
                workers.execute(
                    new HoldingTask(() -> publish(stream, view, timestamp, done), reject));
              } catch (RejectedExecutionException full) {
                reject.run();
              }
            });
    return done;
  }

  private CompletionStage<RegionSnapshot> read(long regionId, long timestamp, Deadline deadline) {
    RegionView here = regions.region(regionId).orElse(null);
    if (here == null) {
      return CompletableFuture.failedFuture(RegionErrors.regionNotFound(regionId));
    }
    KeyRange plain = RegionBounds.of(here.region()).userKeys();
    byte[] readDescription = ReplicaReads.describeSealed(plain, ReadView.at(timestamp));
    // Always check the local in-memory locks, because this replica may become the leader before the
    // snapshot is taken.
    Optional<byte[]> blocking = guard.check(readDescription);
    if (blocking.isPresent()) {
      return CompletableFuture.failedFuture(new ReadBlockedException(regionId, blocking.get()));
    }
    RegionContext request =
        new RegionContext(
            regionId, here.region().getRegionEpoch(), here.peer(), 0, !here.isLeader(), deadline);
    return here.isLeader() ? regions.snapshot(request) : regions.snapshot(request, readDescription);
  }

  private void publish(
      ChangeStream stream, RegionSnapshot view, long timestamp, CompletableFuture<Long> done) {
    long resolved;
    try (view) {
      resolved = belowLocks(view, timestamp);
      stream.offer(view.appliedIndex(), List.of(new StreamEvent.Resolved(view.region(), resolved)));
    } catch (RuntimeException failure) {
      done.completeExceptionally(regions.readFailure(stream.regionId(), failure));
      return;
    }
    done.complete(resolved);
  }

  /** Returns the highest timestamp, up to the given one, at which no lock blocks a reader. */
  private static long belowLocks(RegionSnapshot view, long timestamp) {
    Region region = view.region();
    IterateOptions range =
        IterateOptions.range(region.getStartKey().toByteArray(), region.getEndKey().toByteArray());
    ReadView reader = ReadView.at(timestamp);
    try (EngineIterator locks = view.data().iterator(ColumnFamily.LOCK, range)) {
      for (boolean more = locks.seekToFirst(); more; more = locks.next()) {
        Lock lock = Lock.decode(locks.value());
        if (reader.checkLock(MvccKeys.decode(locks.key()), lock) == ReadView.Verdict.BLOCKED) {
          long blocksFrom = Timestamps.max(lock.startTs(), lock.earliestCommitTs());
          reader = ReadView.at(blocksFrom == 0 ? 0 : blocksFrom - 1);
        }
      }
    }
    return reader.readTs();
  }
}
