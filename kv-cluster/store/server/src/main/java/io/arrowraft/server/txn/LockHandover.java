package io.arrowraft.server.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.region.RegionObserver;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.MvccKeys;
import io.arrowraft.storage.mvcc.MvccReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Replicates a region's {@linkplain PessimisticLockTable in-memory locks} before a leader transfer
 * or a merge, and forgets them when the store loses the leadership in any other way. Thread-safe.
 */
public final class LockHandover implements RegionObserver {
  /** After this time the transfer or merge proceeds, and the remaining locks are lost. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Covers the replication of the locks and the transfer or merge that follows it. */
  private static final Duration SUSPENSION = Duration.ofSeconds(5);

  private static final long ENTRY_BYTES = 512 << 10;

  private final PessimisticLockTable table;
  private final RegionStore regions;
  private final WriteScheduler scheduler;
  private final EventLoop timers;
  private final TimeSource time;

  public LockHandover(
      PessimisticLockTable table,
      RegionStore regions,
      WriteScheduler scheduler,
      EventLoop timers,
      TimeSource time) {
    this.table = table;
    this.regions = regions;
    this.scheduler = scheduler;
    this.timers = timers;
    this.time = time;
  }

  @Override
  public void onEvent(RegionEvent event) {
    boolean lost = event instanceof RegionEvent.LeaderLost;
    // A new leader's first entry is empty. It shows that another store leads a part of a split.
    if (lost || (event instanceof RegionEvent.Applied entry && entry.mutations().isEmpty())) {
      regions
          .region(event.regionId())
          .filter(view -> lost || isLedElsewhere(view))
          .ifPresent(view -> table.removeAll(RegionBounds.of(view.region()).range()));
    }
  }

  private boolean isLedElsewhere(RegionView view) {
    return view.leader().filter(leader -> leader.getStoreId() != regions.storeId()).isPresent();
  }

  @Override
  public CompletionStage<Void> beforeHandover(Region region) {
    table.suspend(region.getId(), SUSPENSION);
    Iterator<Map.Entry<Bytes, Lock>> locks =
        table.within(RegionBounds.of(region).range()).entrySet().iterator();
    if (!locks.hasNext()) {
      return CompletableFuture.completedFuture(null);
    }
    RegionContext request =
        new RegionContext(
            region.getId(),
            region.getRegionEpoch(),
            Peer.getDefaultInstance(),
            0,
            false,
            Deadline.after(TIMEOUT, time));
    return Async.within(
        replicate(request, locks),
        TIMEOUT,
        timers,
        () -> new IllegalStateException("Timed out replicating the pessimistic locks"));
  }

  private CompletableFuture<Void> replicate(
      RegionContext request, Iterator<Map.Entry<Bytes, Lock>> rest) {
    List<Bytes> keys = new ArrayList<>();
    long bytes = 0;
    while (rest.hasNext() && bytes < ENTRY_BYTES) {
      Map.Entry<Bytes, Lock> next = rest.next();
      keys.add(MvccKeys.decode(next.getKey().unsafeArray()));
      bytes += PessimisticLockTable.sizeOf(next.getKey(), next.getValue());
    }
    return keys.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : scheduler
            .submit(request, new Replicate(table, keys, bytes), InternalCall.INSTANCE)
            .thenCompose(done -> replicate(request, rest));
  }

  /** Writes the pessimistic locks that some keys still have once their latches are held. */
  private record Replicate(PessimisticLockTable table, List<Bytes> latchKeys, long byteSize)
      implements WriteCommand<Void> {
    @Override
    public boolean addsData() {
      return false;
    }

    @Override
    public WriteOutcome<Void> evaluate(RegionSnapshot snapshot) {
      WriteBatch batch = new WriteBatch();
      try (MvccReader reader = table.reader(snapshot)) {
        for (Bytes key : latchKeys) {
          Lock lock = reader.lock(key);
          if (lock != null && lock.isPessimistic()) {
            batch.put(ColumnFamily.LOCK, Memcomparable.encode(key), lock.encode());
          }
        }
      }
      return new WriteOutcome<>(
          null,
          batch.operations(),
          applied -> {
            if (applied) {
              latchKeys.forEach(key -> table.remove(Bytes.wrap(Memcomparable.encode(key))));
            }
          });
    }
  }
}
