package io.arrowraft.sql.result;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.InternalRow;

/** The rows of a result, in Catalyst's representation. Used by one thread at a time. */
public interface RowStream extends AutoCloseable {
  /** Returns the next row, or null after the last one. A row is valid until the next call. */
  InternalRow next();

  /**
   * Returns the same data as Arrow batches, if they are available without conversion from rows. It
   * must be called before {@link #next}, which may then not be used.
   */
  default Optional<ArrowBatches> batches() {
    return Optional.empty();
  }

  /** Stops the work and releases its memory. Idempotent. */
  @Override
  void close();

  static RowStream of(List<? extends InternalRow> rows) {
    Iterator<? extends InternalRow> remaining = rows.iterator();
    return new RowStream() {
      @Override
      public InternalRow next() {
        return remaining.hasNext() ? remaining.next() : null;
      }

      @Override
      public void close() {}
    };
  }
}
