package io.arrowraft.sql.route;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.result.ArrowBatches;
import io.arrowraft.sql.result.RowStream;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.InternalRow;

/**
 * A result that is computed again on Spark, which can spill to disk, if the server reaches its
 * memory limit before the first row.
 */
final class SparkFallback implements RowStream {
  private RowStream rows;

  /** Starts the query on Spark. Null once that is no longer possible. */
  private Supplier<RowStream> onSpark;

  private SparkFallback(RowStream rows, Supplier<RowStream> onSpark) {
    this.rows = rows;
    this.onSpark = onSpark;
  }

  static RowStream start(Supplier<RowStream> inServer, Supplier<RowStream> onSpark) {
    try {
      return new SparkFallback(inServer.get(), onSpark);
    } catch (SqlException failure) {
      rethrowUnlessOutOfMemory(failure);
      return onSpark.get();
    }
  }

  private static void rethrowUnlessOutOfMemory(SqlException failure) {
    if (failure.error() != SqlError.MEMORY_LIMIT) {
      throw failure;
    }
  }

  @Override
  public InternalRow next() {
    Supplier<RowStream> retry = onSpark;
    if (retry != null) {
      onSpark = null;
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
