package io.arrowraft.client.internal.table.change;

import io.arrowraft.keys.Bytes;
import java.util.Optional;

/**
 * The result of checking one page of a table's rows.
 *
 * @param next the key at which the check continues; empty after the last page
 * @param violation the reason why the job must fail, if there is one
 */
record CheckedPage(int rows, Optional<Bytes> next, Optional<Violation> violation) {
  /**
   * A reason for which a job fails.
   *
   * @param recorded the reason in the job's record, which every user can read
   * @param detail the reason for the client that found it, which may name rows and values
   */
  record Violation(String recorded, String detail) {
    /** Returns a violation by rows, which only the detail identifies. */
    static Violation ofRows(String summary, String detail) {
      return new Violation(summary + ". Retry the change to see the rows.", detail);
    }
  }

  static CheckedPage violated(Violation violation) {
    return new CheckedPage(0, Optional.empty(), Optional.of(violation));
  }

  /** Returns a failure whose reason does not contain data of the table. */
  static CheckedPage violated(String reason) {
    return violated(new Violation(reason, reason));
  }
}
