package io.arrowraft.storage.memory;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.EnginePressure;
import io.arrowraft.storage.engine.EngineSnapshot;
import io.arrowraft.storage.engine.IterateOptions;
import io.arrowraft.storage.engine.MemoryUsage;
import io.arrowraft.storage.engine.SortedFiles;
import io.arrowraft.storage.engine.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * An in-memory engine that models durability. A {@link #crash} preserves all synced batches and a
 * random prefix of the unsynced ones. States are immutable and share structure, so retaining the
 * state after each unsynced batch costs only the modified tree paths.
 */
public final class MemoryEngine implements Engine {
  /**
   * Maximum number of unsynced batches that a crash can lose. Older batches become durable, like
   * dirty pages that the operating system eventually writes back.
   */
  private static final int UNSYNCED_STATES_MAX = 8_192;

  private final Object writeLock = new Object();
  private final Deque<MemoryState> unsynced = new ArrayDeque<>();

  /** Number of write batches that have become durable and been removed from {@link #unsynced}. */
  private long durableBatches;

  private MemoryState durable;
  private volatile MemoryState visible;
  private volatile boolean closed;
  private volatile EnginePressure pressure = EnginePressure.NONE;

  private final MemorySortedFiles sortedFiles;

  /** Creates an empty engine. */
  public MemoryEngine() {
    this(MemoryState.EMPTY, new TreeMap<>());
  }

  private MemoryEngine(MemoryState state, TreeMap<String, List<WriteBatch.Put>> files) {
    this.durable = state;
    this.visible = state;
    this.sortedFiles = new MemorySortedFiles(files, this::open);
  }

  @Override
  public byte[] get(ColumnFamily family, byte[] key) {
    return open().get(family, key);
  }

  @Override
  public int get(ColumnFamily family, ByteBuffer key, ByteBuffer value) {
    return open().get(family, key, value);
  }

  @Override
  public EngineIterator iterator(ColumnFamily family, IterateOptions options) {
    return open().iterator(family, options);
  }

  @Override
  public EngineSnapshot snapshot() {
    return new MemorySnapshot(open());
  }

  @Override
  public void write(WriteBatch batch, boolean sync) {
    Objects.requireNonNull(batch, "batch");
    synchronized (writeLock) {
      MemoryState next = open().apply(batch);
      visible = next;
      unsynced.addLast(next);
      if (sync) {
        makeDurable();
        return;
      }
      if (unsynced.size() > UNSYNCED_STATES_MAX) {
        durable = unsynced.removeFirst();
        durableBatches++;
      }
    }
  }

  @Override
  public void sync() {
    synchronized (writeLock) {
      open();
      makeDurable();
    }
  }

  @Override
  public SortedFiles sortedFiles() {
    return sortedFiles;
  }

  @Override
  public void ingest(List<SortedFiles.Name> files) {
    synchronized (writeLock) {
      open();
      makeDurable();
      for (SortedFiles.Name file : files) {
        visible = visible.apply(sortedFiles.batchOf(file));
        durable = visible;
        durableBatches++;
      }
    }
  }

  @Override
  public long approximateSize(ColumnFamily family, byte[] start, byte[] end) {
    return open().tree(family).byteSize(start, end);
  }

  /** Returns the value set by {@link #simulatePressure}. This engine has no background work. */
  @Override
  public EnginePressure pressure() {
    open();
    return pressure;
  }

  /** Simulates a flush and compaction backlog. */
  public void simulatePressure(EnginePressure simulated) {
    pressure = simulated;
  }

  @Override
  public MemoryUsage memoryUsage() {
    return new MemoryUsage(0, open().byteSize(), 0);
  }

  /**
   * Closes the engine immediately. Open readers stay usable because they hold immutable states. All
   * writes survive, as after a process exit without a machine failure.
   */
  @Override
  public void close() {
    synchronized (writeLock) {
      closed = true;
    }
  }

  /**
   * Simulates a power failure. Closes this engine and returns a new one with the durable state plus
   * a random prefix of the unsynced batches.
   */
  public MemoryEngine crash(RandomGenerator random) {
    synchronized (writeLock) {
      closed = true;
      int kept = random.nextInt(unsynced.size() + 1);
      MemoryState survivor = durable;
      Iterator<MemoryState> states = unsynced.iterator();
      for (int i = 0; i < kept; i++) {
        survivor = states.next();
      }
      return new MemoryEngine(survivor, sortedFiles.crash(random));
    }
  }

  /** Reopens a closed engine with all its data. */
  public MemoryEngine reopen() {
    synchronized (writeLock) {
      if (!closed) {
        throw new EngineException(
            EngineException.Kind.IN_USE,
            "The memory engine is still open. Close it before reopening it.");
      }
      return new MemoryEngine(visible, sortedFiles.finished());
    }
  }

  /** Returns the number of batches that a crash could lose now. */
  public int unsyncedBatches() {
    synchronized (writeLock) {
      return unsynced.size();
    }
  }

  /** Returns the number of batches written so far, for use with {@link #syncTo}. */
  public long written() {
    synchronized (writeLock) {
      return durableBatches + unsynced.size();
    }
  }

  /**
   * Makes the first {@code batches} write batches durable. This models a sync that ran concurrently
   * with later writes: {@code batches} is the value of {@link #written} when the sync started.
   */
  public void syncTo(long batches) {
    synchronized (writeLock) {
      open();
      while (durableBatches < batches && !unsynced.isEmpty()) {
        durable = unsynced.removeFirst();
        durableBatches++;
      }
    }
  }

  private void makeDurable() {
    sortedFiles.onSync();
    durable = visible;
    durableBatches += unsynced.size();
    unsynced.clear();
  }

  private MemoryState open() {
    if (closed) {
      throw new EngineException(EngineException.Kind.CLOSED, "The engine is closed");
    }
    return visible;
  }
}
