package io.arrowraft.spark.error;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.coprocessor.read.ReadBatch;
import io.arrowraft.coprocessor.read.ReadFailedException;
import io.arrowraft.coprocessor.read.ReadStatistics;
import io.arrowraft.coprocessor.read.TableReader;
import io.arrowraft.pd.client.PdException;
import io.arrowraft.spark.error.TikvException.Code;
import io.arrowraft.table.KeyText;
import io.arrowraft.table.TableSchema;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import org.apache.spark.sql.execution.streaming.runtime.QueryExecutionThread;

/**
 * The one place where failures of the client become errors of Spark, on the driver and in tasks:
 * the class by what happened, the message with what the user can do about it.
 */
public final class ClusterFailures {
  private ClusterFailures() {}

  /** Runs a call of the client, whose failure Spark's user will read. */
  public static <T> T translated(Supplier<T> call) {
    try {
      return call.get();
    } catch (ArrowraftException
        | PdException
        | ReadFailedException
        | CancellationException failure) {
      throw translate(failure);
    }
  }

  /** What Spark's user reads; failures of other kinds stay as they are. */
  public static RuntimeException translate(RuntimeException failure) {
    if (failure instanceof CancellationException
        && Thread.currentThread() instanceof QueryExecutionThread) {
      // Spark stops a stream by an interrupt, and reports a failure unless it sees this exception.
      InterruptedIOException stopped = new InterruptedIOException(failure.getMessage());
      stopped.initCause(failure);
      return new UncheckedIOException(stopped);
    }
    if (failure instanceof ArrowraftException stalled && stalled.code() == ErrorCode.STALLED) {
      return TikvException.of(
          Code.OVERLOADED,
          stalled.getMessage()
              + ". Reduce the load, add stores, or raise the catalog option 'stall.seconds'",
          stalled);
    }
    if (failure instanceof ArrowraftException client) {
      // What the placement driver's client says names the remedy already.
      boolean complete = client.getCause() instanceof PdException;
      String remedy = complete ? "" : " (" + client.remedy() + ")";
      return TikvException.of(codeOf(client), client.getMessage() + remedy, client);
    }
    if (failure instanceof PdException placement) {
      return TikvException.of(codeOf(placement), placement.getMessage(), placement);
    }
    if (failure instanceof ReadFailedException read) {
      return read.evaluationError()
          .<RuntimeException>map(ArithmeticErrors::of)
          .orElseGet(() -> TikvException.of(Code.READ_FAILED, read.getMessage(), read));
    }
    return failure;
  }

  /** As {@link #translate}, of a statement that writes: names the key that it is about. */
  public static RuntimeException ofWrite(TableSchema table, ArrowraftException failure) {
    if (failure.code() == ErrorCode.KEY_EXISTS) {
      return TikvException.of(
          Code.KEY_EXISTS,
          existing(table, failure)
              + ", or the statement makes two such rows; it has changed nothing: leave such rows out"
              + " of it",
          failure);
    }
    if (failure.code() == ErrorCode.KEY_TOO_LONG || failure.code() == ErrorCode.VALUE_TOO_LARGE) {
      String part =
          failure.code() == ErrorCode.KEY_TOO_LONG
              ? "the primary key or an indexed value"
              : "a row";
      return TikvException.of(
          codeOf(failure),
          "table %s: %s is too large (%s); shorten it, or leave such rows out"
              .formatted(table.tableName(), part, failure.getMessage()),
          failure);
    }
    if (failure instanceof TransactionAbortedException lost && lost.key().isPresent()) {
      return TikvException.of(
          Code.CONFLICT,
          "table "
              + table.tableName()
              + ": somebody else wrote "
              + KeyText.of(table, lost.key().get().toByteArray())
              + " while the statement ran, which has changed nothing; run it again",
          failure);
    }
    return translate(failure);
  }

  /** As {@link #translate}, of writing the number of a stream's micro-batch. */
  public static RuntimeException ofStream(
      TableSchema table, String stream, RuntimeException failure) {
    return failure instanceof ArrowraftException client && codeOf(client) == Code.CONFLICT
        ? TikvException.of(
            Code.CONFLICT,
            "table "
                + table.tableName()
                + ": another driver writes stream "
                + stream
                + "; run one at a time from a checkpoint",
            failure)
        : translate(failure);
  }

  /** What the client says, which does not know the table of a key that the commit is about. */
  private static String existing(TableSchema table, ArrowraftException failure) {
    return failure instanceof InvalidRequestException refused
            && refused.key().isPresent()
            && !failure.getMessage().startsWith("table ")
        ? "table "
            + table.tableName()
            + " has a row with "
            + KeyText.of(table, refused.key().get().toByteArray())
            + " already"
        : failure.getMessage();
  }

  private static Code codeOf(ArrowraftException failure) {
    return switch (failure.code()) {
      case WRITE_CONFLICT, SCHEMA_CHANGED, TRANSACTION_ABORTED, LOCK_WAIT_TIMEOUT -> Code.CONFLICT;
      case OUTCOME_UNKNOWN -> Code.OUTCOME_UNKNOWN;

      case PLACEMENT_UNREACHABLE -> Code.NO_PLACEMENT_DRIVER;
      case TIMESTAMP_TOO_OLD -> Code.INVALID_TIMESTAMP;
      default ->
          failure instanceof InvalidRequestException ? Code.INVALID_REQUEST : Code.READ_FAILED;
    };
  }

  private static Code codeOf(PdException failure) {
    return switch (failure.code()) {
      case UNREACHABLE, TIMEOUT -> Code.NO_PLACEMENT_DRIVER;
      case REJECTED -> Code.INVALID_REQUEST;
      default -> Code.READ_FAILED;
    };
  }

  /** A reader whose failures are translated. */
  public record Reader(TableReader reader) implements TableReader {
    @Override
    public Optional<ReadBatch> next() {
      return translated(reader::next);
    }

    @Override
    public ReadStatistics statistics() {
      return reader.statistics();
    }

    @Override
    public void close() {
      reader.close();
    }
  }
}
