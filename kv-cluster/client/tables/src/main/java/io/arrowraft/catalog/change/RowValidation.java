package io.arrowraft.catalog.change;

import io.arrowraft.catalog.change.SchemaChangeException.Kind;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.function.stored.RowRules;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.ValueException;
import io.arrowraft.table.row.ForeignKeyLink;
import io.arrowraft.table.row.RowReader;
import io.arrowraft.table.row.TableKeyFormatter;
import io.arrowraft.table.row.TableKeys;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Checks existing rows against constraints. Writers already enforce these, or cannot write at all.
 * It therefore suffices to read each row once, at any later timestamp and without locks. A
 * violation fails the future with a {@link SchemaChangeException}.
 */
final class RowValidation {
  private static final int PAGE_ROWS = 4096;

  private final Transactions transactions;

  RowValidation(Transactions transactions) {
    this.transactions = transactions;
  }

  /** Checks the page that begins at {@code start} against the constraints that a job is adding. */
  CompletableFuture<CheckedPage> nextPage(Job job, Bytes start) {
    return now()
        .thenCompose(
            snapshot ->
                SchemaRecords.find(snapshot, job.table())
                    .thenApply(
                        found ->
                            found
                                .filter(table -> table.tableId() == job.tableId())
                                .orElseThrow(
                                    () -> SchemaChangeException.of("the table was dropped")))
                    .thenCompose(
                        table ->
                            page(
                                snapshot,
                                table,
                                start,
                                rows -> check(snapshot, job, table, rows))));
  }

  private static CompletableFuture<Void> check(
      SnapshotReader snapshot, Job job, TableSchema table, Map<Bytes, Object[]> rows) {
    RowRules rules = new RowRules(table);
    rows.forEach(
        (key, row) -> {
          try {
            rules.check(row);
          } catch (ValueException violation) {
            throw SchemaChangeException.ofRows(
                violation.reason() == ValueException.Reason.NULL_NOT_ALLOWED
                    ? Kind.NULL_NOT_ALLOWED
                    : Kind.CHECK_VIOLATED,
                "existing rows are invalid",
                "the existing row with %s is invalid. %s Update or delete such rows first."
                    .formatted(
                        TableKeyFormatter.of(table, key.unsafeArray()), violation.getMessage()));
          }
        });
    return Async.forEach(
        table.enforcedKeys().stream()
            .filter(key -> key.validating() && job.checksForeignKeys())
            .toList(),
        key ->
            SchemaRecords.find(snapshot, key.parent())
                .thenCompose(
                    parent -> {
                      Relationship tables = new Relationship(key, table, parent);
                      tables.requireOpen();
                      return requireParents(snapshot, tables, rows);
                    }));
  }

  /**
   * Checks that all rows of the child have a parent.
   *
   * @param beforePage runs before each page is read
   */
  CompletableFuture<Void> requireParents(
      Relationship tables, Supplier<CompletableFuture<Void>> beforePage) {
    tables.requireOpen();
    return requireParents(
        tables, TableKeys.tableRange(tables.child().tableId()).start(), beforePage);
  }

  private CompletableFuture<Void> requireParents(
      Relationship tables, Bytes start, Supplier<CompletableFuture<Void>> beforePage) {
    return beforePage
        .get()
        .thenCompose(ready -> now())
        .thenCompose(
            snapshot ->
                page(
                    snapshot,
                    tables.child(),
                    start,
                    rows -> requireParents(snapshot, tables, rows)))
        .thenCompose(
            page ->
                page.next()
                    .map(next -> requireParents(tables, next, beforePage))
                    .orElseGet(() -> CompletableFuture.completedFuture(null)));
  }

  private static CompletableFuture<Void> requireParents(
      SnapshotReader snapshot, Relationship tables, Map<Bytes, Object[]> rows) {
    ForeignKey key = tables.key();
    Optional<ForeignKeyLink> link = tables.link();
    int[] positions = ForeignKeyLink.positions(key, tables.child().asWritten());
    Map<List<Object>, Optional<Bytes>> needed = new LinkedHashMap<>();
    for (Object[] row : rows.values()) {
      ForeignKeyLink.reference(positions, row)
          .ifPresent(
              reference ->
                  needed.computeIfAbsent(
                      reference, absent -> link.flatMap(to -> to.parentKey(reference))));
    }
    return snapshot
        .batchGet(needed.values().stream().flatMap(Optional::stream).toList())
        .thenAccept(
            found ->
                needed.forEach(
                    (reference, parentKey) -> {
                      if (parentKey.filter(found::containsKey).isEmpty()) {
                        throw SchemaChangeException.ofRows(
                            Kind.NO_PARENT_ROW,
                            "rows would violate foreign key " + key.name(),
                            "A row of table %s refers to %s, which table %s would not have. This violates foreign key %s. Correct or delete that row first."
                                .formatted(
                                    tables.child().tableName(),
                                    ForeignKeyLink.describe(key, reference),
                                    key.parent(),
                                    key.name()));
                      }
                    }));
  }

  private static CompletableFuture<CheckedPage> page(
      SnapshotReader snapshot,
      TableSchema table,
      Bytes start,
      Function<Map<Bytes, Object[]>, CompletableFuture<Void>> check) {
    return snapshot
        .scan(start, TableKeys.tableRange(table.tableId()).end(), PAGE_ROWS)
        .thenCompose(
            page -> {
              RowReader reader = new RowReader(table.asWritten());
              Map<Bytes, Object[]> rows = new LinkedHashMap<>();
              page.pairs()
                  .forEach(
                      pair ->
                          rows.put(
                              pair.key(),
                              reader.read(pair.key().unsafeArray(), pair.value().unsafeArray())));
              return check
                  .apply(rows)
                  .thenApply(valid -> new CheckedPage(rows.size(), page.continuation()));
            });
  }

  private CompletableFuture<SnapshotReader> now() {
    return transactions.timestamp().thenApply(transactions::snapshotAt);
  }
}
