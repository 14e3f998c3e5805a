package io.arrowraft.coprocessor.read;

import io.arrowraft.client.coprocessor.RegionRanges;
import io.arrowraft.client.txn.PassableLocks;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import java.util.ArrayDeque;
import java.util.List;
import org.apache.arrow.memory.ArrowBuf;

/**
 * State of the read of one region: what has come of it and what is still to come. Batches wait here
 * until the store has said which keys they cover; then they count, and those keys are never asked
 * for again. Belongs to the reader's thread.
 */
final class RegionRead implements AutoCloseable {
  private final RegionRanges target;
  private final ArrayDeque<ArrowBuf> held = new ArrayDeque<>();
  private List<KeyRange> left;
  private long heldBytes;
  private boolean aheadOfCoverage;
  private RegionStream stream;
  private PassableLocks passed = PassableLocks.NONE;

  RegionRead(RegionRanges target) {
    this.target = target;
    this.left = target.ranges();
  }

  RegionRanges target() {
    return target;
  }

  /** What the batches that count do not cover. */
  List<KeyRange> left() {
    return left;
  }

  boolean isOpen() {
    return stream != null;
  }

  RegionStream stream() {
    return stream;
  }

  /** The locks that its stream was to pass: the reader may know of more by now. */
  PassableLocks passed() {
    return passed;
  }

  void opened(RegionStream opened, PassableLocks passing) {
    stream = opened;
    passed = passing;
  }

  /** Takes the buffer over; returns how much is held back now. */
  long hold(ArrowBuf batch) {
    held.add(batch);
    heldBytes += batch.capacity();
    return heldBytes;
  }

  /**
   * What is held counts from now on, and covers the keys below {@code end}.
   *
   * @param end empty for all keys
   */
  void covered(Bytes end, ArrayDeque<ArrowBuf> deliverable) {
    handOut(deliverable);
    aheadOfCoverage = false;
    if (end.isEmpty()) {
      left = List.of();
      return;
    }
    KeyRange beyond = new KeyRange(end, Bytes.EMPTY);
    left = left.stream().flatMap(range -> range.intersection(beyond).stream()).toList();
  }

  /** Lets go of what is held. Until the store says what it covers, nothing can be read again. */
  void handOut(ArrayDeque<ArrowBuf> deliverable) {
    deliverable.addAll(held);
    held.clear();
    heldBytes = 0;
    aheadOfCoverage = true;
  }

  /** Whether some of what is {@link #left} has been handed out. */
  boolean isAheadOfCoverage() {
    return aheadOfCoverage;
  }

  /** Closes this one; what it has not covered can be read again from the start. */
  RegionRead again() {
    close();
    return new RegionRead(target.withRanges(left));
  }

  /** Frees what does not count, and cancels the stream. Idempotent. */
  @Override
  public void close() {
    if (stream != null) {
      stream.close();
    }
    held.forEach(ArrowBuf::close);
    held.clear();
    heldBytes = 0;
  }
}
