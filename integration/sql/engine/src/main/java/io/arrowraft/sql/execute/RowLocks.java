package io.arrowraft.sql.execute;

import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.execute.access.ScanHints;
import io.arrowraft.sql.execute.runtime.BufferMemory;
import io.arrowraft.sql.execute.runtime.LocalCursor;
import io.arrowraft.sql.execute.runtime.LocalOperator;
import io.arrowraft.sql.execute.runtime.LocalRow;
import io.arrowraft.sql.execute.runtime.QueryRun;
import io.arrowraft.sql.execute.runtime.RowOrigin;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Locks the rows of a locking read.
 *
 * <p>A round runs the query on the latest committed data, locks the stored rows from which its
 * result was computed, and compares them with what it read. If one differs, another transaction has
 * committed in between, and the query runs again. Rows stay locked across rounds and cannot differ
 * a second time.
 *
 * <p>A query that also reads tables without locking them needs at least two rounds. The previous
 * holder of a lock may have changed only those tables, as when it adds an item to a locked order.
 */
final class RowLocks {
  /** Same as the default of TiDB's {@code pessimistic-txn.max-retry-count}. */
  private static final int ROUNDS_MAX = 256;

  private static final int BATCH_ROWS = 1024;

  /**
   * Key order keeps two statements that lock the same rows from deadlocking. Rows that may be
   * skipped come first, because the statement must not wait for rows that depend on skipped ones.
   */
  private static final Comparator<RowOrigin.Stored> LOCK_ORDER =
      Comparator.comparing((RowOrigin.Stored row) -> !row.waitPolicy().skipLocked())
          .thenComparing(RowOrigin.Stored::key);

  private final QueryRun run;
  private final BufferMemory memory;
  private final boolean dependsOnUnlockedRows;
  private RowOrigin subqueryRows;

  /** Whether a locked row differed from what this round read. */
  private boolean changed;

  /** Whether this round computed its result from a row that it then skipped. */
  private boolean usedSkippedRow;

  RowLocks(QueryRun run, boolean dependsOnUnlockedRows) {
    this.dependsOnUnlockedRows = dependsOnUnlockedRows;
    this.run = run;
    this.memory = new BufferMemory(run);
    run.onReset(
        () -> {
          subqueryRows = null;
          changed = false;
          usedSkippedRow = false;
        });
  }

  /** Runs a query until all rows of its result are locked and current. */
  LocalCursor read(LocalOperator root) {
    int conflicts = 0;
    for (boolean repeat = dependsOnUnlockedRows; ; repeat = false) {
      List<LocalRow> result = take(root.open(), Long.MAX_VALUE, memory::add);
      if (!changed && !usedSkippedRow) {
        usedSkippedRow =
            lock(
                result,
                run.absentKeys().stream().reduce(subqueryRows, RowOrigin::both, RowOrigin::both));
      }
      if (!changed && !usedSkippedRow && (!repeat || result.isEmpty())) {
        return LocalCursor.of(result);
      }
      if (changed && ++conflicts == ROUNDS_MAX) {
        throw SqlError.LOCK_WAIT_TIMEOUT.exception(
            "Other transactions changed the selected rows during each of %d attempts to lock them. Retry the statement, or use SKIP LOCKED.",
            ROUNDS_MAX);
      }
      run.restart();
    }
  }

  /** Adds the row of a scalar subquery to those that this round locks. */
  void addSubqueryRow(LocalRow row) {
    memory.add(row);
    subqueryRows = RowOrigin.both(subqueryRows, row.origin());
  }

  /**
   * Returns the operator for {@code SKIP LOCKED}, which is placed below the limit. It locks only as
   * many rows as the limit still needs, and drops those that another transaction holds.
   *
   * @param independent whether the other rows of the input stay the same without a skipped row.
   *     Otherwise the query runs again without it
   */
  LocalOperator skipping(
      LocalOperator input, ScanHints.Limit limit, boolean independent, RowOperators operators) {
    BufferMemory batchMemory = new BufferMemory(run);
    return operators.of(
        input.output(),
        List.of(input),
        () -> "Lock rows, skipping locked ones",
        () -> {
          LocalCursor rows = input.open();
          long[] wanted = {limit == null ? Long.MAX_VALUE : limit.rows().getAsLong()};
          return LocalCursor.concat(
              () -> {
                batchMemory.clear();
                long count = Math.max(1, Math.min(BATCH_ROWS, wanted[0]));
                List<LocalRow> batch = take(rows, count, batchMemory::add);
                if (batch.isEmpty()) {
                  return null;
                }
                usedSkippedRow |= lock(batch, null) && !independent;
                batch.removeIf(this::isSkipped);
                batch.replaceAll(locked -> new LocalRow(locked.values(), null));
                wanted[0] -= batch.size();
                return usedSkippedRow ? null : LocalCursor.of(batch);
              });
        });
  }

  private static List<LocalRow> take(LocalCursor rows, long count, Consumer<LocalRow> reserve) {
    List<LocalRow> batch = new ArrayList<>();
    while (batch.size() < count) {
      LocalRow row = rows.next();
      if (row == null) {
        break;
      }
      reserve.accept(row);
      batch.add(row);
    }
    return batch;
  }

  private boolean isSkipped(LocalRow row) {
    return RowOrigin.flatten(row.origin()).stream()
        .anyMatch(stored -> run.skippedRows().contains(stored.key()));
  }

  /** Locks the origins of rows and one more origin, and returns whether any row was skipped. */
  private boolean lock(List<LocalRow> rows, RowOrigin more) {
    NavigableSet<RowOrigin.Stored> pending = new TreeSet<>(LOCK_ORDER);
    pending.addAll(RowOrigin.flatten(more));
    rows.forEach(row -> pending.addAll(RowOrigin.flatten(row.origin())));
    boolean skipped = false;
    while (!pending.isEmpty() && (!skipped || pending.first().waitPolicy().skipLocked())) {
      RowOrigin.Stored first = pending.first();
      List<RowOrigin.Stored> batch = new ArrayList<>();
      while (batch.size() < BATCH_ROWS
          && !pending.isEmpty()
          && pending.first().table().equals(first.table())
          && pending.first().waitPolicy().equals(first.waitPolicy())) {
        batch.add(pending.pollFirst());
      }
      skipped |= lockBatch(first.table(), first.waitPolicy(), batch);
    }
    return skipped;
  }

  private boolean lockBatch(TableName table, LockWaitPolicy wait, List<RowOrigin.Stored> batch) {
    StatementContext context = run.context();
    List<Bytes> keys = batch.stream().map(RowOrigin.Stored::key).toList();
    Map<Bytes, Bytes> current =
        run.fetch(context.table(table).lockRows(context.transaction(), keys, wait));
    boolean skipped = false;
    for (RowOrigin.Stored stored : batch) {
      Bytes value = current.get(stored.key());
      if (value == null && wait.skipLocked()) {
        run.account(BufferMemory.ENTRY_BYTES + stored.key().length());
        run.skippedRows().add(stored.key());
        skipped = true;
      } else {
        changed |= !Objects.equals(stored.value(), value);
      }
    }
    return skipped;
  }
}
