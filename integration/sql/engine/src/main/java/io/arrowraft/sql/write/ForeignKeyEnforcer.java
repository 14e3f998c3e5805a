package io.arrowraft.sql.write;

import io.arrowraft.client.internal.table.KeyedRow;
import io.arrowraft.client.internal.table.RowPage;
import io.arrowraft.client.internal.table.RowQuery;
import io.arrowraft.client.internal.table.StoredRow;
import io.arrowraft.client.internal.table.TableHandle;
import io.arrowraft.client.internal.txn.TransactionalReader;
import io.arrowraft.keys.Bytes;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.write.TableWriter.Change;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableConstraint.ReferentialAction;
import io.arrowraft.table.TableConstraint.ReferentialActions;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Enforces foreign keys for one statement, after each flush of a table.
 *
 * <p>The lock on the parent row prevents orphans. A transaction that writes a reference holds that
 * lock until it commits. A transaction that deletes the parent or changes its key holds the same
 * lock, and only then reads the children, at a new timestamp. It therefore sees every child that
 * was added earlier, and none can be added later.
 */
final class ForeignKeyEnforcer {
  /** The same limit as MySQL's. */
  private static final int CASCADE_DEPTH_MAX = 15;

  private static final int SCANS_AT_ONCE = 32;
  private static final int PAGE_ROWS = 128;

  private final StatementWriters writers;
  private int depth;

  ForeignKeyEnforcer(StatementWriters writers) {
    this.writers = writers;
  }

  /**
   * Returns whether a change may remove a key that other rows refer to.
   *
   * @param after null for a delete
   */
  boolean mayAffectChildren(TableSchema table, KeyedRow before, KeyedRow after) {
    if (childTables(table).isEmpty() || !ForeignKeyReferences.areChecked(writers.context())) {
      return false;
    }
    return after == null
        || !after.key().equals(before.key())
        || table.indexes().stream()
            .filter(index -> index.unique())
            .flatMap(index -> index.columnIds().stream().map(table::indexOf))
            .anyMatch(at -> !Objects.deepEquals(before.values()[at], after.values()[at]));
  }

  private static List<TableName> childTables(TableSchema table) {
    List<TableName> children = ForeignKeyReferences.children(table);
    for (ForeignKey key : ForeignKeyReferences.enforcedKeys(table)) {
      if (key.parent().equals(table.tableName()) && !children.contains(key.parent())) {
        children.add(key.parent());
      }
    }
    return children;
  }

  /** Applies the referential actions for changes that were just written, and checks references. */
  void enforce(TableWriter table, List<Change> changes) {
    TableSchema schema = table.schema();
    List<Change> removals = new ArrayList<>(0);
    for (Change change : changes) {
      if (change.before() != null && mayAffectChildren(schema, change.before(), change.after())) {
        removals.add(change);
      }
    }
    if (!removals.isEmpty()) {
      for (TableName name : childTables(schema)) {
        writers.find(name).ifPresent(children -> applyActions(schema, removals, children));
      }
    }
    for (ForeignKey key : ForeignKeyReferences.enforcedKeys(schema)) {
      if (ForeignKeyReferences.areChecked(writers.context())) {
        requireParents(key, schema, changes);
      }
    }
  }

  private void requireParents(ForeignKey key, TableSchema child, List<Change> changes) {
    List<Integer> positions = ForeignKeyLink.positions(key, child);
    Map<List<Object>, Change> added = new LinkedHashMap<>();
    for (Change change : changes) {
      Optional<List<Object>> after = referenceOf(positions, change.after());
      if (after.isPresent() && !after.equals(referenceOf(positions, change.before()))) {
        added.putIfAbsent(after.get(), change);
      }
    }
    if (added.isEmpty()) {
      return;
    }
    Map.Entry<List<Object>, Change> first = added.entrySet().iterator().next();
    TableWriter parents =
        writers
            .find(key.parent())
            .orElseThrow(() -> noParent(key, child, first.getKey(), first.getValue()));
    ForeignKeyLink link = ForeignKeyLink.of(key, child, parents.schema());
    Map<List<Object>, Optional<Bytes>> keys = new LinkedHashMap<>();
    added.keySet().forEach(reference -> keys.put(reference, link.parentKey(parents, reference)));
    parents.lock(keys.values().stream().flatMap(Optional::stream).toList());
    added.forEach(
        (reference, change) -> {
          // The conversion back must be exact, or deleting the parent would not find this child.
          Optional<KeyedRow> parent = keys.get(reference).flatMap(parents.batch()::find);
          if (parent.flatMap(link::referenceTo).filter(reference::equals).isEmpty()) {
            throw noParent(key, child, reference, change);
          }
        });
    parents.flush();
  }

  private static Optional<List<Object>> referenceOf(List<Integer> positions, KeyedRow row) {
    return row == null
        ? Optional.empty()
        : ForeignKeyLink.reference(positions, at -> row.values()[at]);
  }

  private void applyActions(TableSchema parent, List<Change> removals, TableWriter children) {
    // Makes the commit fail if the child table gains a foreign key in the meantime.
    children.lock(List.of());
    for (ForeignKey key : ForeignKeyReferences.enforcedKeys(children.schema())) {
      if (key.parent().equals(parent.tableName())) {
        ForeignKeyLink link = ForeignKeyLink.of(key, children.schema(), parent);
        Map<List<Object>, Change> removed = new LinkedHashMap<>();
        for (Change change : removals) {
          Optional<List<Object>> before = link.referenceTo(change.before());
          if (before.isPresent()
              && (change.after() == null || !before.equals(link.referenceTo(change.after())))) {
            removed.put(before.get(), change);
          }
        }
        if (!removed.isEmpty()) {
          visitChildren(link, children, removed);
        }
      }
    }
  }

  /** Scans for the rows with removed references, several ranges at a time. */
  private void visitChildren(
      ForeignKeyLink link, TableWriter children, Map<List<Object>, Change> removed) {
    StatementContext context = writers.context();
    TableHandle table = context.table(link.child().tableName());
    TransactionalReader latest = context.reads().advance();
    Deque<RowQuery> queries =
        new ArrayDeque<>(removed.keySet().stream().map(link::childrenQuery).distinct().toList());
    while (!queries.isEmpty()) {
      List<RowQuery> started = new ArrayList<>();
      List<CompletableFuture<RowPage>> pages = new ArrayList<>();
      while (!queries.isEmpty() && started.size() < SCANS_AT_ONCE) {
        pages.add(table.scan(latest, queries.peek(), PAGE_ROWS));
        started.add(queries.remove());
      }
      List<Bytes> found = new ArrayList<>();
      for (int i = 0; i < pages.size(); i++) {
        RowPage page = context.await(pages.get(i));
        for (StoredRow row : page.rows()) {
          ForeignKeyLink.reference(link.childPositions(), row.row()::get)
              .filter(removed::containsKey)
              .ifPresent(reference -> found.add(row.rowKey()));
        }
        if (page.continuation().isPresent()) {
          queries.add(started.get(i).continuedAt(page.continuation()));
        }
      }
      if (!applyToRows(link, children, found, removed)) {
        visitChildren(link, children, removed);
        return;
      }
    }
  }

  /**
   * Locks the rows and applies the action to them.
   *
   * @return false if a row no longer had its key, so that the scan may have missed its new one
   */
  private boolean applyToRows(
      ForeignKeyLink link,
      TableWriter children,
      List<Bytes> rowKeys,
      Map<List<Object>, Change> removed) {
    boolean complete = true;
    children.lock(rowKeys);
    depth++;
    for (Bytes rowKey : rowKeys) {
      KeyedRow row = children.find(rowKey).orElse(null);
      // Another transaction may have changed the row between the scan and the lock.
      Optional<List<Object>> reference =
          referenceOf(link.childPositions(), row).filter(removed::containsKey);
      complete &= reference.isPresent();
      if (reference.isPresent()) {
        apply(link, children, row, reference.get(), removed.get(reference.get()).after());
      }
    }
    children.flush();
    depth--;
    return complete;
  }

  private void apply(
      ForeignKeyLink link,
      TableWriter children,
      KeyedRow row,
      List<Object> reference,
      KeyedRow newParent) {
    ForeignKey key = link.key();
    ReferentialActions actions = key.actions().orElseThrow();
    ReferentialAction action = newParent == null ? actions.onDelete() : actions.onUpdate();
    if (action == ReferentialAction.RESTRICT || action == ReferentialAction.NO_ACTION) {
      String summary =
          "Cannot delete or update a parent row: a foreign key constraint fails (CONSTRAINT `%s`)"
              .formatted(key.name());
      String message =
          "%s. Table %s has a row that refers to %s in table %s. Delete or change that row first."
              .formatted(
                  summary,
                  link.child().tableName(),
                  ForeignKeyLink.describe(key, reference),
                  key.parent());
      throw new SqlException(SqlError.ROW_IS_REFERENCED, message, summary, null);
    }
    if (depth > CASCADE_DEPTH_MAX) {
      throw SqlError.CASCADE_TOO_DEEP.exception(
          "The cascade of foreign key %s exceeds the maximum depth of %d. Delete or change the deepest rows first.",
          key.name(), CASCADE_DEPTH_MAX);
    }
    if (action == ReferentialAction.CASCADE && newParent == null) {
      children.delete(row);
      return;
    }
    Object[] values =
        link.parentPositions().stream()
            .map(at -> action == ReferentialAction.CASCADE ? newParent.values()[at] : null)
            .toArray();
    int[] positions = link.childPositions().stream().mapToInt(at -> at).toArray();
    children.update(row, children.batch().changed(row, positions, values));
  }

  private static SqlException noParent(
      ForeignKey key, TableSchema child, List<Object> reference, Change change) {
    String summary =
        "Cannot add or update a child row: a foreign key constraint fails (CONSTRAINT `%s`)"
            .formatted(key.name());
    String message =
        "%s. Table %s has no row with %s for table %s to refer to. Insert that row first."
            .formatted(
                summary, key.parent(), ForeignKeyLink.describe(key, reference), child.tableName());
    return new SqlException(
        SqlError.NO_REFERENCED_ROW, WriteErrors.atRow(change.number(), message), summary, null);
  }
}
