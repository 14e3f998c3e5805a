package io.arrowraft.storage.raftlog;

import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.log.GroupLogState;
import io.arrowraft.raft.log.LogCache;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.raft.log.LogWrite;
import io.arrowraft.raft.log.StoredEntries;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.Mailbox;
import io.arrowraft.runtime.OwnedLoop;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.EnginePressure;
import io.arrowraft.storage.engine.IterateOptions;
import io.arrowraft.storage.engine.WriteBatch;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;

/**
 * Stores the Raft logs of all groups in one engine. Does not own the engine: the caller closes it
 * after {@link #close}.
 */
public final class RaftLogEngine implements LogStore {
  private static final ColumnFamily FAMILY = ColumnFamily.RAFT;

  /**
   * Ranges up to this many entries are deleted key by key, because range tombstones slow down later
   * reads of nearby keys.
   */
  private static final long POINT_DELETES_MAX = 4_096;

  /** Maximum number of writes in one batch. */
  private static final int BATCH_MAX = 4_096;

  /**
   * A batch is written once it reaches this size, because several copies of it are held in memory.
   */
  private static final long BATCH_BYTES_MAX = 16L << 20;

  /**
   * Numbers of level-0 files and full memtables at which the engine itself starts throttling
   * writes.
   */
  private static final double LEVEL0_FILES_FULL = 40;

  private static final double BUFFERS_FULL = 5;

  /** Size limit of the cache of recent entries, shared by all groups. */
  private static final long CACHE_BYTES_MAX = 128L << 20;

  private final LogCache cache = new LogCache(CACHE_BYTES_MAX);
  private final Engine engine;
  private final FaultHandler faults;
  private final Mailbox<LogWrite> mailbox;
  private final LongAdder syncs = new LongAdder();
  private final LongAdder batches = new LongAdder();
  private final LongAdder groupWrites = new LongAdder();
  private volatile boolean stopped;

  /** Thread pool for log fetches. If null, fetches run on the calling thread. */
  private volatile WorkerPool readers;

  private volatile Runnable afterBatch = () -> {};

  /**
   * Creates the log store.
   *
   * @param engine the engine that holds the logs
   * @param writer a dedicated event loop, which blocks on disk I/O
   * @param faults notified when a write fails
   */
  public RaftLogEngine(Engine engine, EventLoop writer, FaultHandler faults) {
    this.engine = engine;
    this.faults = faults;
    // The queue is unbounded, because each Raft group limits its own in-flight writes and no write
    // may be dropped.
    mailbox =
        new Mailbox<>(
            new OwnedLoop(writer, this::stopNode), Integer.MAX_VALUE, BATCH_MAX, this::writeBatch);
  }

  @Override
  public void submit(LogWrite write) {
    mailbox.offer(write);
  }

  @Override
  public boolean afterEachBatch(Runnable hook) {
    afterBatch = hook;
    return true;
  }

  /** Discards pending writes. The groups must already be closed. */
  public void close() {
    stopped = true;
  }

  /**
   * Registers metrics. The ratio of writes to batches and syncs shows how effective group commit
   * is.
   */
  public void measure(MeterRegistry meters) {
    FunctionCounter.builder("arrowraft_raft_log_batches_total", this, RaftLogEngine::batches)
        .description("Number of batches written to the Raft log")
        .register(meters);
    FunctionCounter.builder("arrowraft_raft_log_syncs_total", this, RaftLogEngine::syncs)
        .description("Number of Raft log batches that were synced to disk")
        .register(meters);
    FunctionCounter.builder("arrowraft_raft_log_writes_total", this, RaftLogEngine::writes)
        .description("Number of Raft group writes, before they are combined into batches")
        .register(meters);
    Gauge.builder("arrowraft_raft_log_cache_bytes", cache, LogCache::bytes)
        .description("Size of the in-memory cache of recent Raft log entries")
        .register(meters);
  }

  /** Returns the number of writes by all groups since startup. */
  public long writes() {
    return groupWrites.sum();
  }

  /** Returns the number of synced batches since startup. */
  public long syncs() {
    return syncs.sum();
  }

  /** Returns the number of batches written since startup. */
  public long batches() {
    return batches.sum();
  }

  private void writeBatch(List<LogWrite> writes) {
    if (stopped) {
      return;
    }
    int from = 0;
    while (from < writes.size() && !stopped) {
      WriteBatch batch = new WriteBatch();
      boolean sync = false;
      int to = from;
      while (to < writes.size() && batch.byteSize() < BATCH_BYTES_MAX) {
        add(writes.get(to), batch);
        sync |= writes.get(to).sync();
        to++;
      }
      write(batch, sync, writes.subList(from, to));
      from = to;
    }
  }

  private void write(WriteBatch batch, boolean sync, List<LogWrite> writes) {
    try {
      engine.write(batch, sync);
    } catch (EngineException failure) {
      stopNode(failure);
      return;
    }
    batches.increment();
    groupWrites.add(writes.size());
    if (sync) {
      syncs.increment();
    }
    writes.forEach(write -> write.durable().run());
    afterBatch.run();
  }

  /**
   * Stops the node. The groups must not continue, because their writes may or may not be on disk.
   */
  private void stopNode(RuntimeException failure) {
    stopped = true;
    faults.fatal("raft log", failure);
  }

  private static void add(LogWrite write, WriteBatch batch) {
    long group = write.groupId();
    if (write.destroy()) {
      batch.deleteRange(FAMILY, RaftLogFormat.groupStart(group), RaftLogFormat.groupEnd(group));
      return;
    }
    deleteEntries(write, batch);
    for (Entry entry : write.entries()) {
      byte[] key = RaftLogFormat.entryKey(group, entry.index());
      batch.put(FAMILY, key, RaftLogFormat.encode(key, entry));
    }
    byte[] key = RaftLogFormat.stateKey(group);
    batch.put(FAMILY, key, RaftLogFormat.encode(key, write.state()));
  }

  private static void deleteEntries(LogWrite write, WriteBatch batch) {
    if (write.deleteFrom() >= write.deleteTo()) {
      return;
    }
    if (write.deleteTo() - write.deleteFrom() > POINT_DELETES_MAX) {
      batch.deleteRange(
          FAMILY,
          RaftLogFormat.entryKey(write.groupId(), write.deleteFrom()),
          RaftLogFormat.entryKey(write.groupId(), write.deleteTo()));
      return;
    }
    for (long index = write.deleteFrom(); index < write.deleteTo(); index++) {
      batch.delete(FAMILY, RaftLogFormat.entryKey(write.groupId(), index));
    }
  }

  @Override
  public Optional<GroupLogState> load(long groupId) {
    byte[] key = RaftLogFormat.stateKey(groupId);
    try {
      byte[] value = engine.get(FAMILY, key);
      return value == null ? Optional.empty() : Optional.of(RaftLogFormat.decodeState(key, value));
    } catch (CorruptDataException unreadable) {
      throw ofGroup(groupId, unreadable);
    }
  }

  /**
   * Attributes corruption in a group's key range to that group, since other groups are unaffected.
   */
  private static CorruptDataException ofGroup(long groupId, CorruptDataException unreadable) {
    return unreadable.group().isPresent() || unreadable.corruptRange().isEmpty()
        ? unreadable
        : CorruptDataException.ofGroup(
            groupId,
            "Failed to read the Raft log of group " + groupId + ": " + unreadable.getMessage(),
            unreadable);
  }

  @Override
  public List<Entry> entries(long groupId, long low, long high, long bytesMax) {
    List<Entry> result = new ArrayList<>();
    byte[] first = RaftLogFormat.entryKey(groupId, low);
    IterateOptions range =
        IterateOptions.range(first, RaftLogFormat.entryKey(groupId, high)).withoutFillingCache();
    long bytes = 0;
    try (EngineIterator iterator = engine.iterator(FAMILY, range)) {
      boolean valid = iterator.seek(first);
      for (long index = low; index < high; index++) {
        byte[] key = RaftLogFormat.entryKey(groupId, index);
        if (!valid || !Arrays.equals(iterator.key(), key)) {
          throw RaftLogFormat.corrupt("entry", key, "missing");
        }
        Entry entry = RaftLogFormat.decodeEntry(key, index, iterator.value());
        bytes += entry.sizeBytes();
        if (bytes > bytesMax && !result.isEmpty()) {
          break;
        }
        result.add(entry);
        valid = iterator.next();
      }
    } catch (CorruptDataException unreadable) {
      throw ofGroup(groupId, unreadable);
    }
    return result;
  }

  /**
   * Runs long reads on {@code pool} instead of the calling thread. Must be called before any read.
   */
  public RaftLogEngine readingOn(WorkerPool pool) {
    readers = pool;
    return this;
  }

  @Override
  public CompletableFuture<StoredEntries> fetch(
      long groupId, long low, long high, long bytesMax, boolean withPrevious) {
    WorkerPool pool = readers;
    if (pool == null) {
      return LogStore.super.fetch(groupId, low, high, bytesMax, withPrevious);
    }
    CompletableFuture<StoredEntries> result = new CompletableFuture<>();
    try {
      pool.execute(
          () -> {
            try {
              result.complete(
                  LogStore.super.fetch(groupId, low, high, bytesMax, withPrevious).join());
            } catch (EngineException failure) {
              result.completeExceptionally(failure);
            }
          });
    } catch (RejectedExecutionException full) {
      result.completeExceptionally(full);
    }
    return result;
  }

  @Override
  public LogCache cache() {
    return cache;
  }

  @Override
  public double writePressure() {
    EnginePressure pressure = engine.pressure();
    return pressure.writesStopped()
        ? 1
        : Math.max(
            pressure.level0Files() / LEVEL0_FILES_FULL, pressure.fullBuffers() / BUFFERS_FULL);
  }

  @Override
  public List<Long> groups() {
    List<Long> result = new ArrayList<>();
    try (EngineIterator iterator = engine.iterator(FAMILY, IterateOptions.all())) {
      boolean valid = iterator.seek(RaftLogFormat.groupStart(0));
      while (valid) {
        long group = RaftLogFormat.groupOf(iterator.key());
        result.add(group);
        valid = iterator.seek(RaftLogFormat.groupEnd(group));
      }
    }
    return result;
  }
}
