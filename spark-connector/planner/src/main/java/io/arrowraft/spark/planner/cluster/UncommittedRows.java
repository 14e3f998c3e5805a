package io.arrowraft.spark.planner.cluster;

import io.arrowraft.coprocessor.engine.memory.MemoryAccount;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.read.TableReader;
import io.arrowraft.function.WarningLog;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.txn.KeyChange;
import io.arrowraft.spark.planner.columnar.BatchSource;
import io.arrowraft.spark.planner.columnar.ReadTask;
import io.arrowraft.spark.planner.error.ClusterFailures;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.arrow.memory.BufferAllocator;

/**
 * The rows that an open transaction has written to one table, which a scan overlays on the
 * committed rows. The stores skip the written keys, and this process runs the same plan over the
 * written rows, as if they were one more region.
 *
 * <pre>
 * writes         put 20, delete 21, put 35, put 90
 * task           [10, 50)
 * stores         [10, 20) [22, 35) [36, 50)
 * this process   20, 35
 * </pre>
 *
 * <p>Such a scan does not return its rows in key order, and cannot use an index. Immutable.
 */
public final class UncommittedRows {
  private final List<KeyChange> writes;
  private final List<Bytes> keys;
  private final MemoryAccount memory;
  private final Runnable checkCancelled;

  /**
   * Creates the overlay.
   *
   * @param writes puts and deletes of row keys, in key order
   * @param memory charged for running plans; thread-safe
   * @param checkCancelled throws if the query has been cancelled; thread-safe
   */
  public UncommittedRows(List<KeyChange> writes, MemoryAccount memory, Runnable checkCancelled) {
    this.writes = List.copyOf(writes);
    this.keys = writes.stream().map(KeyChange::key).toList();
    this.memory = memory;
    this.checkCancelled = checkCancelled;
  }

  /** Returns the number of rows that were inserted, updated or deleted. */
  public int size() {
    return writes.size();
  }

  /** Returns the parts of ascending ranges that the stores must read. */
  public List<KeyRange> storedRanges(List<KeyRange> ranges) {
    List<KeyRange> stored = new ArrayList<>();
    for (KeyRange range : ranges) {
      Bytes start = range.start();
      for (KeyChange write : within(range)) {
        stored.add(new KeyRange(start, write.key()));
        // No row key is a prefix of another. Unlike the key's successor, the end of its prefix
        // leaves no range between consecutive integers.
        start = KeyRange.prefixEnd(write.key().unsafeArray());
      }
      stored.add(new KeyRange(start, range.end()));
    }
    stored.removeIf(KeyRange::isEmpty);
    return stored;
  }

  private List<KeyChange> within(KeyRange range) {
    return writes.subList(
        countBefore(range.start()), range.end().isEmpty() ? size() : countBefore(range.end()));
  }

  private int countBefore(Bytes key) {
    int found = Collections.binarySearch(keys, key);
    return found >= 0 ? found : -found - 1;
  }

  /** Starts a table scan that sees these rows. */
  TableReader open(
      ReadTask task, BatchSource stores, BufferAllocator allocator, WarningLog warnings) {
    List<KeyRange> ranges = task.keyRanges();
    List<KeyChange> own = ranges.stream().flatMap(range -> within(range).stream()).toList();
    if (own.isEmpty()) {
      return stores.open(task);
    }
    // The plan must run even if all rows were deleted, because a count over no rows is 0.
    return new ClusterFailures.Reader(
        new OverlayReader(
            PlanCodec.decode(task.plan()),
            stores.open(ReadTask.of(task.plan(), storedRanges(ranges), task.timestamp())),
            own,
            allocator,
            memory,
            checkCancelled,
            warnings));
  }
}
