package io.arrowraft.sql.execute.write;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.Savepoint;
import io.arrowraft.rows.KeyedRow;
import io.arrowraft.rows.TableWriteBatch;
import io.arrowraft.rows.WriteOptions;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.session.SqlErrors;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;

/**
 * Changes the rows of one table for one statement. Changes take effect in order. They are sent to
 * the transaction, and their foreign keys are enforced, when they are flushed.
 */
final class StatementWriter {
  /** The number of rows that a statement locks and writes at a time. */
  static final int BATCH_ROWS = 1024;

  /**
   * The change of one row.
   *
   * @param before null for an insert
   * @param after null for a delete
   * @param number the position of an inserted row in its statement, from 1; otherwise 0
   */
  record Change(KeyedRow before, KeyedRow after, long number) {}

  private static final Set<SqlError> IGNORED =
      EnumSet.of(
          SqlError.CHECK_VIOLATED,
          SqlError.DUPLICATE_KEY,
          SqlError.NO_REFERENCED_ROW,
          SqlError.ROW_IS_REFERENCED);

  private final StatementContext context;
  private final CascadeConflicts cascades;
  private final TableWriteBatch batch;
  private final boolean ignore;
  private final List<Runnable> reports = new ArrayList<>();
  private List<Change> pending = new ArrayList<>();

  /**
   * Opens a table, which must still have the schema that the statement was planned with.
   *
   * @param ignore whether a row that violates a constraint is skipped with a warning
   */
  StatementWriter(StatementContext context, TableSchema planned, boolean ignore) {
    this.ignore = ignore && context.session().dialect() == Dialect.MYSQL;
    this.cascades = new CascadeConflicts(context);
    WriteOptions options =
        new WriteOptions(
            context.session().checksForeignKeys()
                ? WriteOptions.ForeignKeys.CASCADING
                : WriteOptions.ForeignKeys.UNCHECKED,
            Optional.of(DateTimeUtils.microsToInstant(context.startMicros())),
            Optional.of(context.session().timeZone()),
            cascades);
    this.context = context;
    this.batch =
        context.await(context.table(planned.tableName()).batch(context.transaction(), options));
    if (!schema().isSameVersion(planned)) {
      throw new TransactionAbortedException(
          ErrorCode.SCHEMA_CHANGED,
          "Table " + planned.tableName() + " changed after the transaction began");
    }
  }

  TableSchema schema() {
    return batch.schema();
  }

  /** Returns the batch, for computing rows and keys. Only this class may change rows through it. */
  TableWriteBatch batch() {
    return batch;
  }

  SourceConflicts conflicts() {
    return new SourceConflicts(context, schema().tableName());
  }

  /** Locks unique keys and their rows together, so that {@link #find} needs no round trip. */
  void lock(Collection<Bytes> uniqueKeys) {
    context.await(batch.lock(uniqueKeys));
  }

  /** Locks and returns the row that occupies a unique key. */
  Optional<KeyedRow> find(Bytes uniqueKey) {
    context.checkCancelled();
    lock(List.of(uniqueKey));
    Optional<KeyedRow> row = batch.find(uniqueKey);
    if (row.isPresent()) {
      context.redaction().onRowsOf(schema().tableName());
    }
    return row;
  }

  void insert(KeyedRow row, long number) {
    batch.insert(row);
    pending.add(new Change(null, row, number));
  }

  void update(KeyedRow before, KeyedRow after) {
    // Cascades of key changes do not commute with other changes, so they are not batched.
    boolean alone = batch.mayAffectChildren(before, after);
    if (alone) {
      flush();
    }
    batch.update(before, after);
    pending.add(new Change(before, after, 0));
    if (alone) {
      flush();
    }
  }

  void delete(KeyedRow row) {
    batch.delete(row);
    pending.add(new Change(row, null, 0));
  }

  /** Deletes a row whose keys a later change may reuse. */
  void deleteForReplacement(KeyedRow row) {
    boolean alone = batch.mayAffectChildren(row, null);
    if (alone) {
      flush();
    }
    delete(row);
    if (alone) {
      flush();
    }
  }

  /**
   * Changes the rows in a range of positions, and flushes. If {@code IGNORE} applies to a failure,
   * the range is undone and its halves are retried, until the violating rows are found.
   *
   * @param change must pass its other effects to {@link #report}
   */
  void apply(int from, int to, IntConsumer change) {
    runReports();
    Savepoint before = ignore ? context.transaction().savepoint() : null;
    try {
      IntStream.range(from, to).forEach(change);
      flush();
    } catch (SqlException failure) {
      requireIgnored(failure);
      context.transaction().rollbackTo(before);
      reports.clear();
      if (to - from > 1) {
        apply(from, (from + to) / 2, change);
        apply((from + to) / 2, to, change);
      } else {
        warn(failure);
      }
    }
    if (before != null) {
      context.transaction().release(before);
    }
    runReports();
  }

  private void runReports() {
    reports.forEach(Runnable::run);
    reports.clear();
  }

  /** Runs an action once the current changes of {@link #apply} are kept. */
  void report(Runnable action) {
    reports.add(action);
  }

  /** Computes a row. Returns empty if {@code IGNORE} skips it, because it violates a check. */
  Optional<KeyedRow> checked(Supplier<KeyedRow> row) {
    try {
      return Optional.of(row.get());
    } catch (InvalidRequestException failure) {
      requireIgnored(failure);
      report(() -> warn(SqlErrors.translate(failure)));
      return Optional.empty();
    }
  }

  private void requireIgnored(RuntimeException failure) {
    if (!ignore || !IGNORED.contains(SqlErrors.translate(failure).error())) {
      throw failure;
    }
  }

  private void warn(SqlException violation) {
    SqlException warning = context.redaction().apply(violation);
    context.session().warn(warning.error(), warning.getMessage());
  }

  /** Writes the pending changes, and enforces the foreign keys from and to their rows. */
  void flush() {
    List<Change> changes = pending;
    pending = new ArrayList<>();
    if (!changes.isEmpty()) {
      conflicts()
          .requireSameRows(
              changes.stream().map(Change::before).filter(Objects::nonNull).map(KeyedRow::key));
      context.markWritten(schema().tableName());
      context.reserve(batch.pendingBytes());
    }
    try {
      cascades.await(batch::flush);
    } catch (InvalidRequestException rejected) {
      throw switch (rejected.code()) {
        case KEY_EXISTS -> duplicate(changes, rejected);
        case NO_PARENT_ROW, ROW_IS_REFERENCED -> foreignKeyViolation(changes, rejected);
        default -> rejected;
      };
    } finally {
      batch.takeCascaded().forEach(this::afterCascade);
    }
  }

  private void afterCascade(TableName child, long bytes) {
    context.redaction().onRowsOf(child);
    context.markWritten(child);
    context.reserve(bytes);
  }

  /** The first sentence of the message is MySQL's, and names no values. */
  private static SqlException foreignKeyViolation(
      List<Change> changes, InvalidRequestException rejected) {
    long number =
        changes.stream()
            .filter(
                change ->
                    change.after() != null
                        && rejected.key().equals(Optional.of(change.after().key())))
            .mapToLong(Change::number)
            .findFirst()
            .orElse(0);
    String message = rejected.getMessage();
    return new SqlException(
        SqlErrors.translate(rejected).error(),
        WriteErrors.atRow(number, message),
        message.substring(0, message.indexOf("`). ") + 2),
        rejected);
  }

  private RuntimeException duplicate(List<Change> changes, InvalidRequestException rejected) {
    context.redaction().onRowsOf(schema().tableName());
    Bytes key = rejected.key().orElse(Bytes.EMPTY);
    for (int i = changes.size() - 1; i >= 0; i--) {
      Change change = changes.get(i);
      if (change.after() != null && batch.uniqueKeys(change.after()).contains(key)) {
        return duplicateEntry(change.after(), key, change.number(), rejected);
      }
    }
    return rejected;
  }

  /** Adds a warning for a row that was skipped, because {@link #find} returned another. */
  void warnOfDuplicate(KeyedRow row, Bytes key) {
    report(() -> warn(duplicateEntry(row, key, 0, null)));
  }

  /**
   * Returns MySQL's error for a duplicate. ORMs extract the name of the key from the end of the
   * message, so it has no row number in MySQL's dialect.
   */
  private SqlException duplicateEntry(KeyedRow row, Bytes key, long number, Throwable cause) {
    List<String> values =
        batch.positionsOf(key).stream().map(at -> WriteErrors.text(row.values()[at])).toList();
    String ending =
        WriteErrors.atRow(
            context.session().dialect() == Dialect.MYSQL ? 0 : number,
            "' for key '%s.%s'"
                .formatted(
                    schema().name(), batch.indexOf(key).map(IndexSchema::name).orElse("PRIMARY")));
    return new SqlException(
        SqlError.DUPLICATE_KEY,
        "Duplicate entry '" + String.join("-", values) + ending,
        "Duplicate entry '?" + ending,
        cause);
  }
}
