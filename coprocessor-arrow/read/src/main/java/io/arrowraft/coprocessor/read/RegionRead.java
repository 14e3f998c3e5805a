package io.arrowraft.coprocessor.read;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.coprocessor.RegionRanges;
import io.arrowraft.kv.txn.PassableLocks;
import java.util.ArrayDeque;
import java.util.List;
import org.apache.arrow.memory.ArrowBuf;

/**
 * Tracks the progress of reading one region. Batches are buffered here until the store confirms
 * which keys they cover. They are then delivered, and those keys are never requested again.
 * Confined to the reader's thread.
 */
final class RegionRead implements AutoCloseable {
  private final RegionRanges target;
  private final ArrayDeque<ArrowBuf> buffered = new ArrayDeque<>();
  private List<KeyRange> remaining;
  private long bufferedBytes;
  private boolean deliveredUnconfirmed;
  private RegionStream stream;
  private boolean acceptsRedirect = true;
  private boolean carriesBuildRows;
  private PassableLocks passed = PassableLocks.NONE;

  RegionRead(RegionRanges target) {
    this.target = target;
    this.remaining = target.ranges();
  }

  RegionRanges target() {
    return target;
  }

  /**
   * Returns the key ranges for which the store has not yet confirmed that all results were sent.
   */
  List<KeyRange> remaining() {
    return remaining;
  }

  boolean isOpen() {
    return stream != null;
  }

  RegionStream stream() {
    return stream;
  }

  /**
   * Returns the transaction locks that this stream's request was allowed to bypass. The reader may
   * have found more such locks since the stream was opened.
   */
  PassableLocks passed() {
    return passed;
  }

  void opened(RegionStream opened, PassableLocks passing) {
    stream = opened;
    passed = passing;
  }

  /** Buffers a batch, taking ownership of it, and returns the total buffered bytes. */
  long buffer(ArrowBuf batch) {
    buffered.add(batch);
    bufferedBytes += batch.capacity();
    return bufferedBytes;
  }

  /**
   * Moves the buffered batches to {@code deliverable} and marks the keys below {@code end} as
   * completely read.
   *
   * @param end the exclusive end key; empty for all keys
   */
  void covered(Bytes end, ArrayDeque<ArrowBuf> deliverable) {
    deliverBuffered(deliverable);
    deliveredUnconfirmed = false;
    if (end.isEmpty()) {
      remaining = List.of();
      return;
    }
    KeyRange beyond = new KeyRange(end, Bytes.EMPTY);
    remaining = remaining.stream().flatMap(range -> range.intersection(beyond).stream()).toList();
  }

  /**
   * Moves the buffered batches to {@code deliverable} before the store has confirmed which keys
   * those batches cover. Until that confirmation arrives, the region read cannot be retried.
   */
  void deliverBuffered(ArrayDeque<ArrowBuf> deliverable) {
    deliverable.addAll(buffered);
    buffered.clear();
    bufferedBytes = 0;
    deliveredUnconfirmed = true;
  }

  /**
   * Returns whether batches were delivered whose keys the store has not confirmed, so that a retry
   * would return duplicate rows.
   */
  boolean hasDeliveredUnconfirmed() {
    return deliveredUnconfirmed;
  }

  /** Closes this read and returns a new one for the ranges that are not yet covered. */
  RegionRead restart() {
    close();
    return new RegionRead(target.withRanges(remaining));
  }

  boolean acceptsRedirect() {
    return acceptsRedirect;
  }

  /** Same as {@link #restart}, but the leader must run the plan itself. */
  RegionRead restartWithoutRedirect() {
    RegionRead again = restart();
    again.acceptsRedirect = false;
    return again;
  }

  boolean carriesBuildRows() {
    return carriesBuildRows;
  }

  /** Same as {@link #restart}, but the request includes the rows of the plan's build sides. */
  RegionRead restartWithBuildRows() {
    RegionRead again = restart();
    again.acceptsRedirect = acceptsRedirect;
    again.carriesBuildRows = true;
    return again;
  }

  /** Cancels the stream and frees the unconfirmed batches. Idempotent. */
  @Override
  public void close() {
    if (stream != null) {
      stream.close();
    }
    buffered.forEach(ArrowBuf::close);
    buffered.clear();
    bufferedBytes = 0;
  }
}
