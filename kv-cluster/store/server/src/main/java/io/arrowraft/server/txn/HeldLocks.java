package io.arrowraft.server.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.txn.CommandMemoryLocks;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/** The in-memory locks held by one command. Moves between threads with the command. */
final class HeldLocks implements CommandMemoryLocks {
  private final MemoryLocks memoryLocks;
  private final long regionId;
  private final long term;
  private final long version;
  private final List<MemoryLocks.Held> held = new ArrayList<>();

  HeldLocks(MemoryLocks memoryLocks, long regionId, long term, long version) {
    this.memoryLocks = memoryLocks;
    this.regionId = regionId;
    this.term = term;
    this.version = version;
  }

  /**
   * {@inheritDoc}
   *
   * <p>Fails until this leader has synchronised its maximum timestamp to cover the reads served by
   * earlier leaders (rule 36).
   */
  @Override
  public Lock hold(Bytes key, LongFunction<Lock> lock) {
    if (!memoryLocks.isSynced(regionId, term, version)) {
      throw RegionErrors.maxTimestampNotSynced(regionId);
    }
    MemoryLocks.Held taken = memoryLocks.hold(key, lock);
    held.add(taken);
    return taken.lock();
  }

  /**
   * {@inheritDoc}
   *
   * <p>Fails like {@link #hold}, but with an error that clients without async commit also retry.
   */
  @Override
  public long sealedTs() {
    if (memoryLocks.isSynced(regionId, term, version)) {
      return memoryLocks.sealedTs();
    }
    throw RegionErrors.staleCommand(
        "the new leader of region " + regionId + " has not fetched a timestamp yet");
  }

  @Override
  public void release() {
    held.forEach(MemoryLocks.Held::close);
    held.clear();
  }
}
