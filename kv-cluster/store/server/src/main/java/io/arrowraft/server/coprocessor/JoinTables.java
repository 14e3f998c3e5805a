package io.arrowraft.server.coprocessor;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.join.JoinTable;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.plan.BuildSide;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.Timer;
import io.arrowraft.server.flow.StoreMemoryPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The hash tables of a store's joins. A table is built from the first request that carries its
 * rows, and serves the requests of the same query for other regions. It is dropped when no plan has
 * used it for {@link #IDLE_TIME}, or earlier if idle tables occupy much of the memory pool. Its
 * memory is reserved in that pool. Thread-safe.
 */
final class JoinTables implements AutoCloseable {
  static final Duration IDLE_TIME = Duration.ofSeconds(5);

  /** Idle tables may occupy the pool's size divided by this number. */
  private static final int IDLE_SHARE = 8;

  /** Limits the number of timers and of tables that are too small for the pool to count. */
  private static final int IDLE_MAX = 256;

  private static final class Entry {
    private final BuildSide key;
    private final PlanMemory memory;
    private final JoinTable table;
    private final long bytes;
    private int users;
    private Timer expiry;

    Entry(BuildSide key, PlanMemory memory, JoinTable table, long bytes) {
      this.key = key;
      this.memory = memory;
      this.table = table;
      this.bytes = bytes;
    }
  }

  private final StoreMemoryPool pool;
  private final EventLoop timers;

  /** By the build side without its rows. The key includes the types, on which operators rely. */
  private final Map<BuildSide, Entry> entries = new HashMap<>();

  /** The entries without users, least recently used first. */
  private final Set<Entry> idle = new LinkedHashSet<>();

  private long idleBytes;

  JoinTables(StoreMemoryPool pool, EventLoop timers) {
    this.pool = pool;
    this.timers = timers;
  }

  /** The tables that one plan uses. Confined to the plan's worker. */
  final class Lease implements AutoCloseable {
    private final List<Entry> used = new ArrayList<>();
    private final Map<UUID, JoinTable> tables = new HashMap<>();

    /**
     * Returns the tables of a plan by id, and builds those that are missing.
     *
     * @throws PlanRejectedException if the store lacks a table whose rows the plan omits
     */
    Map<UUID, JoinTable> tablesOf(Plan plan, WorkMeter meter) {
      if (tables.isEmpty()) {
        for (BuildSide side : plan.buildSides()) {
          Entry entry =
              acquire(
                  side,
                  JoinTable.PLAN_BYTES_MAX - used.stream().mapToLong(each -> each.bytes).sum(),
                  meter);
          used.add(entry);
          if (tables.put(side.id(), entry.table) != null) {
            throw new PlanRejectedException(
                "INVALID: Two joins of the plan have the same build side id.");
          }
        }
      }
      return tables;
    }

    @Override
    public void close() {
      used.forEach(JoinTables.this::release);
      used.clear();
    }
  }

  private Entry acquire(BuildSide side, long bytesMax, WorkMeter meter) {
    BuildSide key = side.withRows(Optional.empty());
    synchronized (this) {
      if (entries.containsKey(key)) {
        return use(entries.get(key));
      }
    }
    if (side.rows().isEmpty()) {
      throw PlanRejectedException.buildSideMissing();
    }
    PlanMemory memory = new PlanMemory(pool.open());
    boolean kept = false;
    try {
      MemoryBudget budget = new MemoryBudget(bytesMax, bytesMax, memory, false);
      JoinTable table = JoinTable.of(side, budget, meter);
      synchronized (this) {
        kept =
            entries.putIfAbsent(key, new Entry(key, memory, table, budget.reservedBytes())) == null;
        return use(entries.get(key));
      }
    } finally {
      if (!kept) {
        memory.close();
      }
    }
  }

  private Entry use(Entry entry) {
    leaveIdle(entry);
    entry.users++;
    return entry;
  }

  private synchronized void release(Entry entry) {
    if (--entry.users > 0) {
      return;
    }
    // The newest idle table stays, because its query is about to use it again.
    while (!idle.isEmpty()
        && (idle.size() >= IDLE_MAX || idleBytes + entry.bytes > pool.bytesMax() / IDLE_SHARE)) {
      drop(idle.iterator().next());
    }
    idle.add(entry);
    idleBytes += entry.bytes;
    entry.expiry = timers.schedule(IDLE_TIME, () -> drop(entry));
  }

  private boolean leaveIdle(Entry entry) {
    boolean wasIdle = idle.remove(entry);
    if (wasIdle) {
      idleBytes -= entry.bytes;
      entry.expiry.cancel();
    }
    return wasIdle;
  }

  private synchronized void drop(Entry entry) {
    if (leaveIdle(entry)) {
      entries.remove(entry.key);
      entry.memory.close();
    }
  }

  /** Drops the idle tables. Call after the last plan has finished. */
  @Override
  public synchronized void close() {
    List.copyOf(idle).forEach(this::drop);
  }
}
