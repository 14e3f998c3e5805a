package io.arrowraft.rows;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.txn.CommitCheck;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.row.ForeignKeyLink;
import io.arrowraft.table.row.TableKeys;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Checks that the references which a change adds have a parent row, and holds a shared lock on
 * each.
 *
 * <p>The shared lock is the transaction's own lock on the child's key, which a transaction that
 * removes the parent looks for ({@link ChildActions}). That transaction locks {@link
 * TableKeys#removalLock}, which this one looks for. Writers of children therefore never conflict
 * with each other, nor with changes of the parent's other columns. Both sides look again when they
 * commit.
 */
final class ParentChecks {
  private final TableWriter child;
  private final WritableTransaction transaction;

  ParentChecks(TableWriter child) {
    this.child = child;
    this.transaction = child.transaction();
  }

  CompletableFuture<Void> require(List<RowChange.Diff> rows) {
    return Async.forEach(child.view().schema().enforcedKeys(), key -> require(key, rows));
  }

  private CompletableFuture<Void> require(ForeignKey key, List<RowChange.Diff> rows) {
    int[] positions = ForeignKeyLink.positions(key, child.view().written());
    Map<List<Object>, Bytes> added = new LinkedHashMap<>();
    for (RowChange.Diff row : rows) {
      Optional<List<Object>> after = ForeignKeyLink.reference(positions, row.after());
      if (after.isPresent() && !after.equals(ForeignKeyLink.reference(positions, row.before()))) {
        added.putIfAbsent(after.get(), row.newKey());
      }
    }
    if (added.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return child
        .related(key.parent())
        .thenCompose(
            found -> {
              if (found.isEmpty()) {
                return child
                    .fence()
                    .requireCurrent()
                    .thenCompose(current -> ChildActions.requireAbsent(child, key.parent()))
                    .thenRun(
                        () ->
                            added.forEach(
                                (reference, rowKey) -> {
                                  throw noParent(key, reference, rowKey);
                                }));
              }
              TableWriter parent = found.get();
              if (!parent.name().equals(child.name())
                  && !parent.fence().children().containsKey(child.name())) {
                throw ChildActions.changed(parent.name());
              }
              return parent.writing(() -> require(ChildActions.link(key, child, parent), added));
            });
  }

  private CompletableFuture<Void> require(ForeignKeyLink link, Map<List<Object>, Bytes> added) {
    Required required = transaction.check(Required.class, Required.class, Required::new);
    Map<Bytes, List<Object>> wanted = new LinkedHashMap<>();
    added.forEach(
        (reference, rowKey) -> {
          Bytes key =
              link.parentKey(reference).orElseThrow(() -> noParent(link.key(), reference, rowKey));
          if (!required.keys.contains(key) || transaction.hasWritten(key)) {
            wanted.put(key, reference);
          }
        });
    if (wanted.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return awaitRemovals(wanted.keySet())
        .thenCompose(over -> transaction.latest())
        .thenCompose(latest -> latest.batchGet(wanted.keySet()))
        .thenAccept(
            found -> {
              wanted.forEach(
                  (key, reference) -> {
                    if (!found.containsKey(key)) {
                      throw noParent(link.key(), reference, added.get(reference));
                    }
                  });
              // The transaction's own write excludes a removal, and a savepoint can undo it.
              wanted.keySet().stream()
                  .filter(key -> !transaction.hasWritten(key))
                  .forEach(required.keys::add);
            });
  }

  /** Waits through a lock request, so that the stores detect a deadlock. */
  private CompletableFuture<Void> awaitRemovals(Set<Bytes> parentKeys) {
    if (!(transaction instanceof PessimisticTransaction locking)) {
      return CompletableFuture.completedFuture(null);
    }
    return locking
        .lockedByOthers(removalLocks(parentKeys))
        .thenCompose(
            held ->
                held.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : locking.lock(held).thenCompose(locked -> locking.unlock(held)));
  }

  private static List<KeyRange> removalLocks(Collection<Bytes> parentKeys) {
    return parentKeys.stream().map(TableKeys::removalLock).map(KeyRange::point).toList();
  }

  private InvalidRequestException noParent(ForeignKey key, List<Object> reference, Bytes rowKey) {
    return new InvalidRequestException(
        ErrorCode.NO_PARENT_ROW,
        "Cannot add or update a child row: a foreign key constraint fails (CONSTRAINT `%s`). Table %s has no row with %s for table %s to refer to. Insert that row first."
            .formatted(
                key.name(), key.parent(), ForeignKeyLink.describe(key, reference), child.name()),
        rowKey,
        child.name().toString());
  }

  /** The parent keys that must still exist at the commit, unless the transaction removes them. */
  private static final class Required implements CommitCheck {
    private final Set<Bytes> keys = new ConcurrentSkipListSet<>();

    @Override
    public List<KeyRange> watched(OwnWrites writes) {
      return removalLocks(keys);
    }

    @Override
    public CompletableFuture<Void> verify(OwnWrites writes, TransactionalReader latest) {
      List<Bytes> needed = keys.stream().filter(key -> !writes.deletes(key)).toList();
      return latest
          .batchGet(needed)
          .thenAccept(
              found -> {
                if (found.size() < needed.size()) {
                  throw new TransactionAbortedException(
                      ErrorCode.WRITE_CONFLICT,
                      "Another transaction has removed a row that a foreign key of this transaction refers to");
                }
              });
    }
  }
}
