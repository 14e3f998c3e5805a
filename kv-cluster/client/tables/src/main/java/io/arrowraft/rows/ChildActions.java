package io.arrowraft.rows;

import io.arrowraft.catalog.record.BackReference;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.txn.CommitCheck;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableConstraint.ReferentialAction;
import io.arrowraft.table.TableConstraint.ReferentialActions;
import io.arrowraft.table.TableName;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.row.ForeignKeyLink;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Applies the {@code ON DELETE} and {@code ON UPDATE} actions for the keys that a change removes
 * from a parent table. {@link ParentChecks} describes how the two sides exclude each other.
 */
final class ChildActions {
  /** The same limit as MySQL's. */
  private static final int CASCADE_DEPTH_MAX = 15;

  /** How often a removal yields to the writers of children before it keeps its lock. */
  private static final int YIELDS_MAX = 8;

  private static final int SCANS_AT_ONCE = 32;
  private static final int PAGE_ROWS = 128;

  private final TableWriter parent;
  private final WritableTransaction transaction;

  /** Whether the keys stay, and only the writers of their children must be excluded. */
  private final boolean locksOnly;

  /**
   * A reference that no longer has a parent row.
   *
   * @param newParent the row with its new key; null if it was deleted
   */
  private record Removal(
      List<Object> reference, Bytes parentKey, KeyRange children, Object[] newParent) {}

  ChildActions(TableWriter parent, boolean locksOnly) {
    this.locksOnly = locksOnly;
    this.parent = parent;
    this.transaction = parent.transaction();
  }

  CompletableFuture<Void> apply(List<RowChange.Diff> rows) {
    if (rows.isEmpty() || !parent.isReferenced()) {
      return CompletableFuture.completedFuture(null);
    }
    Set<TableName> children = new TreeSet<>(parent.fence().children().keySet());
    if (parent.view().refersToItself()) {
      children.add(parent.name());
    }
    return Async.forEach(
        children,
        name ->
            parent
                .related(name)
                .thenCompose(
                    child ->
                        locksOnly
                            ? child
                                .map(found -> apply(found, rows))
                                .orElse(CompletableFuture.completedFuture(null))
                            : child.isPresent()
                                ? child.get().writing(() -> apply(child.get(), rows))
                                : withoutChild(name, rows)));
  }

  private CompletableFuture<Void> apply(TableWriter child, List<RowChange.Diff> rows) {
    List<ForeignKey> keys =
        child.view().schema().enforcedKeys().stream()
            .filter(key -> key.parent().equals(parent.name()))
            .toList();
    if (keys.isEmpty()) {
      // The key is being added or dropped, or else it has followed the parent to a new name.
      return parent.fence().requireCurrent();
    }
    return Async.forEach(
        keys,
        key -> {
          ForeignKeyLink link = link(key, child, parent);
          return removals(link, rows)
              .thenCompose(
                  removals ->
                      removals.isEmpty()
                          ? CompletableFuture.completedFuture(null)
                          : remove(link, child, removals));
        });
  }

  /** A child that does not exist must not be created before the commit. */
  private CompletableFuture<Void> withoutChild(TableName name, List<RowChange.Diff> rows) {
    Bytes record = MetaKeys.table(name);
    transaction.check(
        record,
        CommitCheck.class,
        () -> CommitCheck.ofRange(KeyRange.point(record), true, "Table " + name + " was created"));
    // If it is created just after that check, its writers must find the removal locks.
    List<Bytes> locks =
        rows.stream()
            .flatMap(row -> parent.uniqueKeys(row.before()).stream())
            .map(TableKeys::removalLock)
            .toList();
    CompletableFuture<Void> absent =
        transaction.batchGetForUpdate(locks).thenCompose(locked -> requireAbsent(parent, name));
    if (!parent.fence().children().get(name).validating()) {
      return absent;
    }
    // Makes the client that checks the rows of the child start over.
    Bytes reference = MetaKeys.backReference(parent.name(), name);
    return absent.thenCompose(
        checked ->
            parent
                .transactions()
                .retrying(
                    other ->
                        other
                            .get(reference)
                            .thenAccept(
                                stored ->
                                    stored
                                        .filter(bytes -> BackReference.decode(bytes).validating())
                                        .ifPresent(bytes -> other.delete(reference)))));
  }

  /** A transaction can neither read nor write a table that is newer than it is. */
  static CompletableFuture<Void> requireAbsent(TableWriter writer, TableName name) {
    Transactions transactions = writer.transactions();
    return transactions
        .timestamp()
        .thenCompose(now -> SchemaRecords.find(transactions.snapshotAt(now), name))
        .thenAccept(
            found -> {
              if (found.isPresent()) {
                throw changed(name);
              }
            });
  }

  /**
   * The catalog keeps foreign keys valid, so one that is not has an outdated schema on one side.
   */
  static ForeignKeyLink link(ForeignKey key, TableWriter child, TableWriter parent) {
    try {
      return new ForeignKeyLink(key, child.view().schema(), parent.view().schema());
    } catch (SchemaException outdated) {
      throw changed(parent.name());
    }
  }

  static TransactionAbortedException changed(TableName name) {
    return new TransactionAbortedException(
        ErrorCode.SCHEMA_CHANGED,
        "Table " + name + " was created or changed after the transaction began");
  }

  private CompletableFuture<List<Removal>> removals(
      ForeignKeyLink link, List<RowChange.Diff> rows) {
    Map<Bytes, Removal> removals = new LinkedHashMap<>();
    for (RowChange.Diff row : rows) {
      Optional<List<Object>> before = link.referenceTo(row.before());
      if (before.isPresent()
          && (row.after() == null || !before.equals(link.referenceTo(row.after())))) {
        Bytes key = link.parentKey(before.get()).orElseThrow();
        removals.put(
            key, new Removal(before.get(), key, link.childRange(before.get()), row.after()));
      }
    }
    if (cascades()) {
      return CompletableFuture.completedFuture(List.copyOf(removals.values()));
    }
    // Unordered changes count by their result, in which another row may have taken the key.
    return transaction
        .batchGet(removals.keySet())
        .thenApply(
            taken ->
                removals.values().stream()
                    .filter(each -> !taken.containsKey(each.parentKey()))
                    .toList());
  }

  private boolean cascades() {
    return parent.options().foreignKeys() == WriteOptions.ForeignKeys.CASCADING;
  }

  private CompletableFuture<Void> remove(
      ForeignKeyLink link, TableWriter child, List<Removal> removals) {
    Removed removed = transaction.check(Removed.class, Removed.class, Removed::new);
    // While the transaction holds a removal lock, later writers of children wait for it.
    List<Removal> exposed =
        removals.stream().filter(each -> !removed.isExcluded(each, transaction)).toList();
    removals.forEach(each -> removed.children.put(each.children().start(), each));
    return exclude(exposed, 0)
        .thenCompose(
            done -> {
              exposed.forEach(
                  each ->
                      removed
                          .excluded
                          .computeIfAbsent(each.parentKey(), key -> new HashSet<>())
                          .add(each.children().start()));
              return locksOnly
                  ? CompletableFuture.completedFuture(null)
                  : visit(link, child, removals);
            });
  }

  /** Takes the removal locks, at a time when no other transaction is writing a child. */
  private CompletableFuture<Void> exclude(List<Removal> removals, int yields) {
    List<Bytes> locks =
        removals.stream().map(each -> TableKeys.removalLock(each.parentKey())).toList();
    if (!(transaction instanceof PessimisticTransaction locking)) {
      locks.forEach(((OptimisticTransaction) transaction)::lock);
      return CompletableFuture.completedFuture(null);
    }
    if (removals.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    List<Bytes> fresh = locks.stream().filter(key -> !locking.holds(key)).toList();
    return locking
        .lock(fresh)
        .thenCompose(
            locked -> locking.lockedByOthers(removals.stream().map(Removal::children).toList()))
        .thenCompose(
            held -> {
              if (held.isEmpty() || yields == YIELDS_MAX) {
                return locking.lock(held);
              }
              // The holders may be waiting for the removal locks.
              return locking
                  .unlock(fresh)
                  .thenCompose(unlocked -> locking.lock(held))
                  .thenCompose(waited -> exclude(removals, yields + 1));
            });
  }

  private CompletableFuture<Void> visit(
      ForeignKeyLink link, TableWriter child, List<Removal> removals) {
    return transaction
        .latest()
        .thenCompose(latest -> new Visit(link, child, removals, latest).next());
  }

  /** One pass over the rows with removed references, which scans several ranges at a time. */
  private final class Visit {
    private final ForeignKeyLink link;
    private final TableWriter child;
    private final List<Removal> removals;
    private final TransactionalReader latest;
    private final Map<Bytes, Removal> byRange = new HashMap<>();
    private final Deque<ScanRange> ranges = new ArrayDeque<>();
    private final int[] positions;

    /** Whether a row no longer had its key, so that the scan may have missed its new one. */
    private boolean moved;

    Visit(
        ForeignKeyLink link,
        TableWriter child,
        List<Removal> removals,
        TransactionalReader latest) {
      this.link = link;
      this.child = child;
      this.removals = removals;
      this.latest = latest;
      this.positions = ForeignKeyLink.positions(link.key(), link.child());
      for (Removal each : removals) {
        byRange.put(each.children().start(), each);
        ranges.add(ScanRange.of(each.children().start(), each.children().end()));
      }
    }

    CompletableFuture<Void> next() {
      if (ranges.isEmpty()) {
        return moved ? visit(link, child, removals) : CompletableFuture.completedFuture(null);
      }
      List<ScanRange> started =
          Stream.generate(ranges::remove).limit(Math.min(ranges.size(), SCANS_AT_ONCE)).toList();
      List<CompletableFuture<ScanPage>> pages =
          started.stream().map(range -> latest.scan(range, PAGE_ROWS)).toList();
      return CompletableFuture.allOf(pages.toArray(CompletableFuture<?>[]::new))
          .thenCompose(
              all -> {
                List<Bytes> rowKeys = new ArrayList<>();
                for (int i = 0; i < pages.size(); i++) {
                  ScanPage page = pages.get(i).join();
                  page.pairs()
                      .forEach(pair -> rowKeys.add(link.childRowKey(pair.key(), pair.value())));
                  page.continuation().map(started.get(i)::continuedAt).ifPresent(ranges::add);
                }
                return rowKeys.isEmpty() ? CompletableFuture.completedFuture(null) : act(rowKeys);
              })
          .thenCompose(done -> next());
    }

    private CompletableFuture<Void> act(List<Bytes> rowKeys) {
      // The caller must learn of the child even if this fails, because the error may show its rows.
      parent.cascaded().putIfAbsent(child.name(), 0L);
      return transaction.batchGetForWrite(rowKeys).thenCompose(rows -> act(rowKeys, rows));
    }

    private CompletableFuture<Void> act(List<Bytes> rowKeys, Map<Bytes, Bytes> rows) {
      List<Bytes> affected = new ArrayList<>();
      RowChange change = child.change();
      for (Bytes key : rowKeys) {
        Object[] row =
            rows.containsKey(key) ? child.codec().decodeValues(key, rows.get(key)) : null;
        // Another transaction may have changed the row between the scan and the lock.
        Optional<Removal> removal =
            ForeignKeyLink.reference(positions, row)
                .map(reference -> byRange.get(link.childRange(reference).start()));
        if (removal.isEmpty()
            && transaction instanceof OptimisticTransaction
            && !transaction.hasWritten(key)) {
          throw new InvalidRequestException(
              ErrorCode.CORRUPT_DATA,
              "An index of table " + child.name() + " does not match the row at " + key);
        }
        moved |= removal.isEmpty();
        if (removal.isPresent()) {
          act(change, new KeyedRow(key, row), removal.get());
          affected.add(key);
        }
      }
      parent.cascaded().merge(child.name(), change.bytes(), Long::sum);
      return parent
          .options()
          .guard()
          .approve(child.name(), affected)
          .thenCompose(approved -> child.apply(change));
    }

    private void act(RowChange change, KeyedRow row, Removal removal) {
      ForeignKey key = link.key();
      ReferentialActions actions = key.actions().orElseThrow();
      ReferentialAction action =
          removal.newParent() == null ? actions.onDelete() : actions.onUpdate();
      boolean restricts =
          action == ReferentialAction.RESTRICT || action == ReferentialAction.NO_ACTION;
      if (restricts || !cascades()) {
        throw new InvalidRequestException(
            ErrorCode.ROW_IS_REFERENCED,
            "Cannot delete or update a parent row: a foreign key constraint fails (CONSTRAINT `%s`). Table %s has a row that refers to %s in table %s. %s"
                .formatted(
                    key.name(),
                    child.name(),
                    ForeignKeyLink.describe(key, removal.reference()),
                    key.parent(),
                    restricts
                        ? "Delete or change that row first."
                        : "A distributed write does not cascade, so delete or change that row first, or use the SQL server."));
      }
      if (child.depth() > CASCADE_DEPTH_MAX) {
        throw new InvalidRequestException(
            ErrorCode.CASCADE_TOO_DEEP,
            "The cascade of foreign key %s exceeds the maximum depth of %d. Delete or change the deepest rows first."
                .formatted(key.name(), CASCADE_DEPTH_MAX));
      }
      if (action == ReferentialAction.CASCADE && removal.newParent() == null) {
        change.delete(row.key(), row.values());
      } else {
        // As in MySQL, a cascade does not apply ON UPDATE CURRENT_TIMESTAMP.
        Object[] values =
            action == ReferentialAction.CASCADE
                ? link.referencedValues(removal.newParent())
                : new Object[positions.length];
        change.update(row, child.codec().changed(row.values(), positions, values, false));
      }
    }
  }

  /** The ranges of children that must be empty at the commit, if their parent is still removed. */
  private static final class Removed implements CommitCheck {
    private final Map<Bytes, Removal> children = new ConcurrentSkipListMap<>();

    /**
     * For each parent key, the starts of the ranges whose writers its removal lock has excluded.
     */
    private final Map<Bytes, Set<Bytes>> excluded = new ConcurrentSkipListMap<>();

    boolean isExcluded(Removal removal, WritableTransaction transaction) {
      Bytes key = removal.parentKey();
      // A rollback to a savepoint may have released the lock.
      if (!(transaction instanceof PessimisticTransaction locking
          && locking.holds(TableKeys.removalLock(key)))) {
        excluded.remove(key);
      }
      return excluded.getOrDefault(key, Set.of()).contains(removal.children().start());
    }

    @Override
    public List<KeyRange> watched(OwnWrites writes) {
      return children.values().stream()
          .filter(each -> writes.deletes(each.parentKey()))
          .map(Removal::children)
          .toList();
    }

    @Override
    public CompletableFuture<Void> verify(OwnWrites writes, TransactionalReader latest) {
      List<KeyRange> ranges = watched(writes);
      List<List<KeyRange>> groups =
          IntStream.iterate(0, at -> at < ranges.size(), at -> at + SCANS_AT_ONCE)
              .mapToObj(at -> ranges.subList(at, Math.min(ranges.size(), at + SCANS_AT_ONCE)))
              .toList();
      return Async.forEach(
          groups,
          group ->
              CompletableFuture.allOf(
                  group.stream()
                      .map(
                          range ->
                              CommitCheck.ofRange(
                                      range,
                                      true,
                                      "Another transaction has added a row that refers to a removed row")
                                  .verify(writes, latest))
                      .toArray(CompletableFuture<?>[]::new)));
    }
  }
}
