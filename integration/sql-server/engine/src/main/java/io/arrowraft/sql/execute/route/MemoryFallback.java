package io.arrowraft.sql.execute.route;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.result.ArrowBatches;
import io.arrowraft.sql.result.RowStream;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.InternalRow;

/**
 * A result that is computed again on another route if the server reaches its memory limit before
 * the first row.
 */
final class MemoryFallback implements RowStream {
  private RowStream rows;

  /** Starts the query on the other route. Null once that is no longer possible. */
  private Supplier<RowStream> fallback;

  private MemoryFallback(RowStream rows, Supplier<RowStream> fallback) {
    this.rows = rows;
    this.fallback = fallback;
  }

  static RowStream start(Supplier<RowStream> first, Supplier<RowStream> fallback) {
    try {
      return new MemoryFallback(first.get(), fallback);
    } catch (SqlException failure) {
      rethrowUnlessOutOfMemory(failure);
      return fallback.get();
    }
  }

  private static void rethrowUnlessOutOfMemory(SqlException failure) {
    if (failure.error() != SqlError.MEMORY_LIMIT) {
      throw failure;
    }
  }

  @Override
  public InternalRow next() {
    Supplier<RowStream> retry = fallback;
    if (retry != null) {
      fallback = null;
      try {
        return rows.next();
      } catch (SqlException failure) {
        rethrowUnlessOutOfMemory(failure);
        rows.close();
        rows = retry.get();
      }
    }
    return rows.next();
  }

  @Override
  public Optional<ArrowBatches> batches() {
    return rows.batches();
  }

  @Override
  public void close() {
    rows.close();
  }
}
