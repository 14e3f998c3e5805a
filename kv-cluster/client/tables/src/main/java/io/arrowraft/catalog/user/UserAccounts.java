package io.arrowraft.catalog.user;

import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.Transactions;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The cluster's users. Every change increments one counter, which serializes the changes and lets a
 * server detect them by reading a single key. Thread-safe.
 */
public final class UserAccounts {
  /**
   * All users at one timestamp.
   *
   * @param version 0 if the users have never been changed
   * @param users by name
   */
  public record Snapshot(long version, SortedMap<String, UserAccount> users) {
    public Snapshot {
      users = Collections.unmodifiableSortedMap(new TreeMap<>(users));
    }
  }

  private final Transactions transactions;

  public UserAccounts(Transactions transactions) {
    this.transactions = transactions;
  }

  public CompletableFuture<Long> version(TransactionalReader reader) {
    return MetaCounter.last(reader, MetaKeys.usersVersion());
  }

  public CompletableFuture<Snapshot> read(TransactionalReader reader) {
    return CatalogNames.scan(reader, MetaKeys.users(), key -> key)
        .thenCompose(reader::batchGet)
        .thenCombine(
            version(reader),
            (stored, version) -> {
              SortedMap<String, UserAccount> users = new TreeMap<>();
              stored.forEach(
                  (key, value) -> {
                    String name = MetaKeys.userOf(key);
                    users.put(name, UserAccountCodec.decode(name, value));
                  });
              return new Snapshot(version, users);
            });
  }

  /**
   * Changes users atomically, and returns the result.
   *
   * @param edit modifies a copy of the users, or throws to reject the change. It runs on the
   *     client's event loop, and once more after each conflict
   */
  public CompletableFuture<Snapshot> change(Consumer<SortedMap<String, UserAccount>> edit) {
    return transactions.retrying(
        transaction ->
            read(transaction)
                .thenCompose(
                    before -> {
                      SortedMap<String, UserAccount> after = new TreeMap<>(before.users());
                      edit.accept(after);
                      write(transaction, before.users(), after);
                      return MetaCounter.take(transaction, MetaKeys.usersVersion(), 1)
                          .thenApply(version -> new Snapshot(version, after));
                    }));
  }

  private static void write(
      OptimisticTransaction transaction,
      SortedMap<String, UserAccount> before,
      SortedMap<String, UserAccount> after) {
    for (String name : before.keySet()) {
      if (!after.containsKey(name)) {
        transaction.delete(MetaKeys.user(name));
      }
    }
    for (UserAccount user : after.values()) {
      if (!user.equals(before.get(user.name()))) {
        transaction.put(MetaKeys.user(user.name()), UserAccountCodec.encode(user));
      }
    }
  }

  /**
   * Writes the stored records of a backup, unless the cluster has users of its own. Merging the two
   * could give the administrators of one cluster access to the other.
   */
  public CompletableFuture<Void> restore(
      OptimisticTransaction transaction, Map<String, Bytes> stored) {
    return version(transaction)
        .thenCompose(
            version -> {
              if (version != 0 || stored.isEmpty()) {
                return CompletableFuture.completedFuture(null);
              }
              stored.forEach((name, value) -> transaction.put(MetaKeys.user(name), value));
              return MetaCounter.take(transaction, MetaKeys.usersVersion(), 1)
                  .thenAccept(first -> {});
            });
  }
}
