package io.arrowraft.catalog.name;

import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.txn.CommitCheck;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Manages table namespaces and their properties. */
public final class Namespaces {

  private final Transactions transactions;

  public Namespaces(Transactions transactions) {
    this.transactions = transactions;
  }

  /** Lists all namespaces except those of temporary tables, sorted by name. */
  public CompletableFuture<List<String>> list() {
    return transactions
        .timestamp()
        .thenCompose(now -> CatalogNames.namespaces(transactions.snapshotAt(now)))
        .thenApply(all -> all.stream().filter(name -> !TableName.isTemporary(name)).toList());
  }

  /** Returns the properties of a namespace, or fails with {@link ErrorCode#UNKNOWN_NAMESPACE}. */
  public CompletableFuture<Map<String, String>> properties(String namespace) {
    TableNames.namespace(namespace);
    return transactions
        .timestamp()
        .thenCompose(now -> require(transactions.snapshotAt(now), namespace));
  }

  /** Creates a namespace. Returns false if it already exists. */
  public CompletableFuture<Boolean> create(String namespace) {
    return create(namespace, Map.of());
  }

  /** Same as {@link #create(String)}, with initial properties. */
  public CompletableFuture<Boolean> create(String namespace, Map<String, String> properties) {
    return create(namespace, properties, NameMatching.EXACT);
  }

  /** Same as {@link #create(String, Map)}, with a rule for conflicting names. */
  public CompletableFuture<Boolean> create(
      String namespace, Map<String, String> properties, NameMatching matching) {
    Bytes encoded = NamespaceRecord.encode(TableNames.namespace(namespace), properties);
    return transactions.retrying(
        transaction -> add(transaction, namespace, encoded, matching).thenApply(Optional::isEmpty));
  }

  /** Creates a namespace, or returns the existing namespace that conflicts with it. */
  private static CompletableFuture<Optional<String>> add(
      OptimisticTransaction transaction, String namespace, Bytes encoded, NameMatching matching) {
    return CatalogNames.namespaces(transaction)
        .thenApply(
            all -> {
              Optional<String> existing =
                  CatalogNames.candidates(all, namespace).stream()
                      .filter(
                          each -> matching == NameMatching.IGNORE_CASE || each.equals(namespace))
                      .findFirst();
              if (existing.isEmpty()) {
                transaction.put(MetaKeys.namespace(namespace), encoded);
                transaction.delete(MetaKeys.nameGuard(namespace));
              }
              return existing;
            });
  }

  /**
   * Updates the properties of a namespace.
   *
   * @param changes new values by property name; an empty value removes the property
   */
  public CompletableFuture<Void> alter(String namespace, Map<String, Optional<String>> changes) {
    TableNames.namespace(namespace);
    return transactions.retrying(
        transaction ->
            require(transaction, namespace)
                .thenAccept(
                    before -> {
                      Map<String, String> after = new TreeMap<>(before);
                      changes.forEach(
                          (name, value) ->
                              value.ifPresentOrElse(
                                  set -> after.put(name, set), () -> after.remove(name)));
                      transaction.put(
                          MetaKeys.namespace(namespace), NamespaceRecord.encode(namespace, after));
                    }));
  }

  /** Callback that handles the tables and views of a namespace that is being dropped. */
  public interface TableDrop {
    CompletableFuture<Void> drop(
        OptimisticTransaction transaction, List<TableName> tables, List<TableName> views);
  }

  /** Drops a namespace, which must not contain any tables or views. */
  public CompletableFuture<Void> drop(String namespace) {
    return drop(
        namespace,
        (transaction, tables, views) -> {
          if (tables.isEmpty() && views.isEmpty()) {
            return CompletableFuture.completedFuture(null);
          }
          throw new InvalidRequestException(
              ErrorCode.NAMESPACE_NOT_EMPTY, "Namespace " + namespace + " is not empty");
        });
  }

  /** Drops a namespace, after {@code contents} has removed its tables and views. */
  public CompletableFuture<Void> drop(String namespace, TableDrop contents) {
    TableNames.namespace(namespace);
    return transactions.retrying(
        transaction ->
            require(transaction, namespace)
                .thenCompose(found -> CatalogNames.tables(transaction, namespace))
                .thenCompose(
                    tables ->
                        CatalogNames.views(transaction, namespace)
                            .thenCompose(views -> contents.drop(transaction, tables, views)))
                .thenAccept(dropped -> remove(transaction, namespace)));
  }

  private static void remove(OptimisticTransaction transaction, String namespace) {
    transaction.delete(MetaKeys.namespace(namespace));
    for (Bytes prefix : List.of(MetaKeys.tables(namespace), MetaKeys.views(namespace))) {
      transaction.check(
          prefix,
          CommitCheck.class,
          () ->
              CommitCheck.ofRange(
                  KeyRange.prefix(prefix.unsafeArray()),
                  true,
                  "A table or view was created in namespace " + namespace));
    }
  }

  /**
   * Creates a namespace if it does not exist, as part of the transaction that creates a table or a
   * view in it.
   */
  public static CompletableFuture<Void> ensure(
      OptimisticTransaction transaction, String namespace, NameMatching matching) {
    Bytes key = MetaKeys.namespace(namespace);
    return transaction
        .get(key)
        .thenCompose(
            present -> {
              if (present.isEmpty()) {
                return add(
                    transaction, namespace, NamespaceRecord.encode(namespace, Map.of()), matching);
              }
              // Writing the key would make all creations in the namespace conflict.
              transaction.check(
                  key,
                  CommitCheck.class,
                  () ->
                      CommitCheck.ofRange(
                          KeyRange.point(key), false, "Namespace " + namespace + " was dropped"));
              return CompletableFuture.completedFuture(Optional.<String>empty());
            })
        .thenAccept(
            other -> {
              if (other.isPresent()) {
                throw new InvalidRequestException(
                    ErrorCode.INVALID_ARGUMENT,
                    "Cannot create namespace %s because namespace %s already exists. Use that name."
                        .formatted(namespace, other.get()));
              }
            });
  }

  /** Returns the properties of a namespace, or fails with {@link ErrorCode#UNKNOWN_NAMESPACE}. */
  public static CompletableFuture<Map<String, String>> require(
      TransactionalReader reader, String namespace) {
    return reader
        .get(MetaKeys.namespace(namespace))
        .thenApply(
            present ->
                NamespaceRecord.decode(
                    namespace,
                    present.orElseThrow(
                        () ->
                            new InvalidRequestException(
                                ErrorCode.UNKNOWN_NAMESPACE,
                                "Namespace " + namespace + " does not exist"))));
  }
}
