package io.arrowraft.spark.planner.error;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.coprocessor.read.ReadBatch;
import io.arrowraft.coprocessor.read.ReadFailedException;
import io.arrowraft.coprocessor.read.ReadStatistics;
import io.arrowraft.coprocessor.read.TableReader;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.PdException;
import io.arrowraft.spark.planner.error.TikvException.Code;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.collation.Collation;
import io.arrowraft.table.row.TableKeyFormatter;
import io.arrowraft.table.row.TableKeys;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.spark.sql.execution.streaming.runtime.QueryExecutionThread;

/**
 * Translates client failures into Spark errors, on the driver and in tasks. The kind of failure
 * determines the exception class, and the message includes a remedy.
 */
public final class ClusterFailures {
  private ClusterFailures() {}

  /** Runs a client call and translates its failure. */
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

  /** Returns the Spark error for a client failure. Other exceptions are returned unchanged. */
  public static RuntimeException translate(RuntimeException failure) {
    if (failure instanceof CancellationException
        && Thread.currentThread() instanceof QueryExecutionThread) {
      // Spark stops a stream by interrupting it, and reports a failure unless it sees this
      // exception.
      InterruptedIOException stopped = new InterruptedIOException(failure.getMessage());
      stopped.initCause(failure);
      return new UncheckedIOException(stopped);
    }
    if (failure instanceof ArrowraftException stalled && stalled.code() == ErrorCode.STALLED) {
      return TikvException.of(
          Code.OVERLOADED,
          withRemedy(
              String.valueOf(stalled.getMessage()),
              "Reduce the load, add stores, or raise the catalog option 'stall.seconds'."),
          stalled);
    }
    if (failure instanceof ArrowraftException client) {
      // Messages of the placement driver client already include the remedy.
      boolean complete = client.getCause() instanceof PdException;
      String reason = String.valueOf(client.getMessage());
      String message = complete ? reason : withRemedy(reason, client.remedy());
      return TikvException.of(codeOf(client), message, client);
    }
    if (failure instanceof PdException placement) {
      return TikvException.wrap(codeOf(placement), placement);
    }
    if (failure instanceof EvaluationException failed && failed.error().isOfSpark()) {
      return ArithmeticErrors.of(failed.error());
    }
    if (failure instanceof ReadFailedException read) {
      if (read.code() == ReadFailedException.Code.QUERY_CANCELLED) {
        return TikvException.wrap(Code.QUERY_CANCELLED, read);
      }
      return read.evaluationError()
          .map(
              error -> translate(new EvaluationException(error, String.valueOf(read.getMessage()))))
          .orElseGet(() -> TikvException.wrap(Code.READ_FAILED, read));
    }
    return failure;
  }

  private static String withRemedy(String message, String remedy) {
    return message + (message.endsWith(".") ? " " : ". ") + remedy;
  }

  /**
   * Like {@link #translate}, but for a write statement. The message identifies the affected key.
   */
  public static RuntimeException ofWrite(TableSchema table, ArrowraftException failure) {
    if (failure.code() == ErrorCode.KEY_EXISTS) {
      return TikvException.of(
          Code.KEY_EXISTS,
          duplicateKeyMessage(table, failure)
              + ", or the statement writes that key twice. The statement made no changes. Remove"
              + " the duplicate rows from its input."
              + collationNotes(duplicatedColumns(table, failure)),
          failure);
    }
    if (failure.code() == ErrorCode.KEY_TOO_LONG || failure.code() == ErrorCode.VALUE_TOO_LARGE) {
      String part =
          failure.code() == ErrorCode.KEY_TOO_LONG
              ? "the primary key or an indexed value"
              : "a row";
      return TikvException.of(
          codeOf(failure),
          "Cannot write to table %s: %s is too large (%s). Shorten it, or remove such rows from the input."
              .formatted(table.tableName(), part, failure.getMessage()),
          failure);
    }
    if (failure instanceof TransactionAbortedException lost && lost.key().isPresent()) {
      return TikvException.of(
          Code.CONFLICT,
          "Write conflict in table "
              + table.tableName()
              + ": another transaction wrote "
              + TableKeyFormatter.of(table, lost.key().get().toByteArray())
              + " while the statement was running. The statement made no changes. Run it again.",
          failure);
    }
    return translate(failure);
  }

  /**
   * Like {@link #translate}, but for a failure to write a commit marker.
   *
   * @param conflict the explanation and remedy if another writer holds the marker
   */
  public static RuntimeException ofMarker(
      TableSchema table, String conflict, RuntimeException failure) {
    return failure instanceof ArrowraftException client && codeOf(client) == Code.CONFLICT
        ? TikvException.of(
            Code.CONFLICT, "Cannot write to table " + table.tableName() + ": " + conflict, failure)
        : translate(failure);
  }

  /**
   * Returns the error message for a duplicate key. At commit time the client does not know the
   * key's table, so the client's message is replaced with one that names the table.
   */
  private static String duplicateKeyMessage(TableSchema table, ArrowraftException failure) {
    return failure instanceof InvalidRequestException rejected
            && rejected.key().isPresent()
            && rejected.table().isEmpty()
        ? "Table "
            + table.tableName()
            + " already has a row with "
            + TableKeyFormatter.of(table, rejected.key().get().toByteArray())
        : String.valueOf(failure.getMessage());
  }

  /** Returns the columns of the violated key, or of all unique keys if the failure names none. */
  private static List<Column> duplicatedColumns(TableSchema table, ArrowraftException failure) {
    Optional<Bytes> key =
        failure instanceof InvalidRequestException rejected ? rejected.key() : Optional.empty();
    Set<Long> ids = new HashSet<>();

    for (IndexSchema index : table.indexes()) {
      if (index.unique()
          && key.map(TableKeys.indexRange(table.tableId(), index.id())::contains).orElse(true)) {
        ids.addAll(index.columnIds());
      }
    }
    if (key.isEmpty() || ids.isEmpty()) {
      table.primaryKeyColumns().forEach(column -> ids.add(column.id()));
    }
    return table.columns().stream().filter(column -> ids.contains(column.id())).toList();
  }

  /** Returns the {@link #collationNote} of each collated column of a key. */
  public static String collationNotes(List<Column> key) {
    return key.stream()
        .flatMap(
            column ->
                column
                    .collation()
                    .map(collation -> collationNote(column.name(), collation))
                    .stream())
        .collect(Collectors.joining());
  }

  /** Returns a sentence to append to an error about keys that may be different for Spark. */
  public static String collationNote(String column, Collation collation) {
    return " Column %s has the collation %s, so strings that differ only in %s are the same key."
        .formatted(column, collation.sqlName(), collation.ignoredDifferences());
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

  /** A reader that translates the failures of its delegate. */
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
