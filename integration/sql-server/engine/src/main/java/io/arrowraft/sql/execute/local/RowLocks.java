package io.arrowraft.sql.execute.local;

import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.rows.LockingRead;
import io.arrowraft.sql.execute.local.access.ScanHints;
import io.arrowraft.sql.execute.local.runtime.BufferMemory;
import io.arrowraft.sql.execute.local.runtime.LocalCursor;
import io.arrowraft.sql.execute.local.runtime.LocalOperator;
import io.arrowraft.sql.execute.local.runtime.LocalRow;
import io.arrowraft.sql.execute.local.runtime.QueryRun;
import io.arrowraft.sql.execute.local.runtime.RowOrigin;
import io.arrowraft.table.TableName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Locks the stored rows from which the result of a query was computed, in the rounds of a {@link
 * LockingRead}.
 *
 * <p>A query that also reads tables without locking them needs at least two rounds. The previous
 * holder of a lock may have changed only those tables, as when it adds an item to a locked order.
 */
final class RowLocks {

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

  private LockingRead rounds;
  private boolean firstRound;

  /** Whether this round computed its result from a row that it then skipped. */
  private boolean usedSkippedRow;

  RowLocks(QueryRun run, boolean dependsOnUnlockedRows) {
    this.dependsOnUnlockedRows = dependsOnUnlockedRows;
    this.run = run;
    this.memory = new BufferMemory(run);
    run.onReset(
        () -> {
          subqueryRows = null;

          usedSkippedRow = false;
        });
  }

  /** Runs a query until all rows of its result are locked and current. */
  LocalCursor read(LocalOperator root) {
    rounds = new LockingRead(run.context().transaction());
    firstRound = true;
    return run.context().await(rounds.run(() -> CompletableFuture.completedFuture(round(root))));
  }

  private Optional<LocalCursor> round(LocalOperator root) {
    boolean repeat = firstRound && dependsOnUnlockedRows;
    if (!firstRound) {
      run.restart();
    }
    firstRound = false;
    List<LocalRow> result = take(root.open(), Long.MAX_VALUE, memory::add);
    if (!rounds.isStale() && !usedSkippedRow) {
      usedSkippedRow =
          lock(
              result,
              run.absentKeys().stream().reduce(subqueryRows, RowOrigin::both, RowOrigin::both));
    }
    return usedSkippedRow || (repeat && !result.isEmpty())
        ? Optional.empty()
        : Optional.of(LocalCursor.of(result));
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
    Map<Bytes, Bytes> asRead = new LinkedHashMap<>();
    batch.forEach(stored -> asRead.put(stored.key(), stored.value()));
    Set<Bytes> skipped = run.fetch(rounds.lock(run.context().table(table), asRead, wait));
    skipped.forEach(key -> run.account(BufferMemory.ENTRY_BYTES + key.length()));
    run.skippedRows().addAll(skipped);
    if (!rounds.isStale()) {
      asRead.keySet().removeAll(skipped);
      asRead.values().removeIf(Objects::isNull);
      run.afterLock(table, asRead);
    }
    return !skipped.isEmpty();
  }
}
