package io.arrowraft.e2e.load;

import java.util.List;

/**
 * A transaction of the list-append workload, as its client observed it.
 *
 * @param invoked when the client began it, on the monotonic clock of the test
 * @param completed when the client received its outcome
 * @param steps the appends that were sent and the reads that returned, in order
 */
record ListTransaction(Kind kind, long invoked, long completed, Outcome outcome, List<Step> steps) {
  ListTransaction {
    steps = List.copyOf(steps);
  }

  /** Determines the guarantees of a transaction. */
  enum Kind {
    /** Reads from one snapshot, but its appends and locking reads use the latest version. */
    PESSIMISTIC,
    /** Reads from one snapshot, which may precede commits that were already acknowledged. */
    STALE,
    /** A single read without a timestamp. It is linearizable for its list, but has no snapshot. */
    POINT_READ
  }

  enum Outcome {
    COMMITTED,
    FAILED,
    UNKNOWN
  }

  sealed interface Step {
    long key();
  }

  /** Appends an element that is unique within its list. */
  record Append(long key, int element) implements Step {}

  /** Reads a whole list. A list that does not exist is empty. */
  record Read(long key, List<Integer> elements, boolean locking) implements Step {}
}
