package io.arrowraft.catalog.view;

import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.name.Namespaces;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.table.TableName;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * The cluster's views. Each change is one transaction and takes effect immediately: views have no
 * rows, so clients hold no leases on them. Thread-safe.
 */
public final class Views {
  private final Transactions transactions;

  public Views(Transactions transactions) {
    this.transactions = transactions;
  }

  /** Returns a view as of a snapshot, or empty if no view had exactly this name. */
  public CompletableFuture<Optional<ViewDefinition>> find(
      TransactionalReader reader, TableName name) {
    return reader
        .get(MetaKeys.view(name))
        .thenApply(stored -> stored.map(bytes -> ViewCodec.decode(name, bytes)));
  }

  /**
   * Creates a view, and its namespace if necessary. Fails with {@link ErrorCode#TABLE_EXISTS} if a
   * table or a view has the name.
   */
  public CompletableFuture<Void> create(
      TableName name, ViewDefinition view, NameMatching matching) {
    Bytes encoded = ViewCodec.encode(name, view);
    return transactions.retrying(
        transaction ->
            CatalogNames.requireFree(transaction, name, matching, Optional.empty())
                .thenCompose(free -> put(transaction, name, encoded, matching)));
  }

  /** Replaces a view. Returns false if there is no such view. */
  public CompletableFuture<Boolean> replace(TableName name, ViewDefinition view) {
    Bytes encoded = ViewCodec.encode(name, view);
    return ifPresent(
        name,
        (transaction, old) -> {
          transaction.put(MetaKeys.view(name), encoded);
          return CompletableFuture.completedFuture(null);
        });
  }

  /** Drops a view. Returns false if there is no such view. */
  public CompletableFuture<Boolean> drop(TableName name) {
    return ifPresent(
        name,
        (transaction, old) -> {
          transaction.delete(MetaKeys.view(name));
          return CompletableFuture.completedFuture(null);
        });
  }

  /**
   * Renames a view.
   *
   * @return false if there is no such view; fails with {@link ErrorCode#TABLE_EXISTS} if the new
   *     name is in use, or with {@link ErrorCode#UNKNOWN_NAMESPACE} if its namespace does not exist
   */
  public CompletableFuture<Boolean> rename(TableName from, TableName to, NameMatching matching) {
    return ifPresent(
        from,
        (transaction, stored) ->
            Namespaces.require(transaction, to.namespace())
                .thenCompose(
                    found -> CatalogNames.requireFree(transaction, to, matching, Optional.of(from)))
                .thenCompose(free -> put(transaction, to, stored, matching))
                .thenRun(() -> transaction.delete(MetaKeys.view(from))));
  }

  private static CompletableFuture<Void> put(
      OptimisticTransaction transaction, TableName name, Bytes encoded, NameMatching matching) {
    return Namespaces.ensure(transaction, name.namespace(), matching)
        .thenRun(() -> transaction.put(MetaKeys.view(name), encoded))
        .thenRun(() -> transaction.delete(MetaKeys.nameGuard(name)));
  }

  private CompletableFuture<Boolean> ifPresent(
      TableName name, BiFunction<OptimisticTransaction, Bytes, CompletableFuture<Void>> change) {
    return transactions.retrying(
        transaction ->
            transaction
                .get(MetaKeys.view(name))
                .thenCompose(
                    stored ->
                        stored.isEmpty()
                            ? CompletableFuture.completedFuture(false)
                            : change.apply(transaction, stored.get()).thenApply(done -> true)));
  }
}
