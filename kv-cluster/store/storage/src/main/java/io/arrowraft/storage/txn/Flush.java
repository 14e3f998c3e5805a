package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.mvcc.MvccReader;
import java.util.List;
import java.util.Objects;

/**
 * Prewrites part of a pipelined transaction before the rest of its writes are known. The
 * transaction may write a key more than once: a later flush replaces the lock and value of an
 * earlier one, and a delayed earlier flush has no effect.
 *
 * <p>For example, if flush 1 puts a=1 and flush 2 deletes a, the key stays deleted when flush 1 is
 * retried after flush 2. If flush 1 puts a=1 and flush 2 inserts a=2, flush 2 fails because a
 * exists.
 *
 * @param prewrite the mutations to write; must use two-phase commit
 * @param generation the flush's sequence number within its transaction, starting at 1. With
 *     multiple writers, the upper 32 bits hold the writer id. A writer with an id of 2^30 or more
 *     is a closing writer, which runs after all others have finished
 */
public record Flush(Prewrite prewrite, long generation) implements Command<Prewrite.Result> {
  private static final long CLOSING_WRITERS = 1L << 30;

  public Flush {
    Objects.requireNonNull(prewrite, "prewrite");
    if (generation < 1) {
      throw new IllegalArgumentException(
          "Flush generation must be at least 1, but was " + generation);
    }
    if (!prewrite.commitMode().isTwoPhase() || prewrite.isPessimistic()) {
      throw new IllegalArgumentException(
          "A pipelined transaction must be optimistic and use two-phase commit");
    }
  }

  /** Returns the id of the writer that sent a flush; 0 for a single-writer transaction. */
  static long writerOf(long generation) {
    return generation >>> Integer.SIZE;
  }

  static boolean isClosing(long generation) {
    return writerOf(generation) >= CLOSING_WRITERS;
  }

  @Override
  public List<Bytes> latchKeys() {
    return prewrite.latchKeys();
  }

  @Override
  public CommandOutcome<Prewrite.Result> evaluate(MvccReader reader) {
    return prewrite.evaluate(reader, new FlushLocks(prewrite, generation, 0));
  }

  @Override
  public CommandOutcome<Prewrite.Result> evaluate(
      MvccReader reader, CommandMemoryLocks memoryLocks) {
    return prewrite.evaluate(
        reader, new FlushLocks(prewrite, generation, prewrite.commitFloor(memoryLocks)));
  }
}
