package io.arrowraft.backup;

import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * A bank workload: an accounts table with an index on the changing balance, and a ledger table
 * without a primary key.
 */
final class BackupBankWorkload {
  static final int ACCOUNTS = 120;
  static final long TOTAL = 100L * ACCOUNTS;

  private final BackupTestCluster cluster;
  private final TableHandle accounts;
  private final TableHandle ledger;
  private final SplittableRandom random = new SplittableRandom(1);

  BackupBankWorkload(BackupTestCluster cluster, String namespace) {
    this.cluster = cluster;
    accounts =
        cluster.create(
            TableDefinition.named(namespace + ".accounts")
                .required("id", DataType.BIGINT)
                .required("owner", DataType.STRING)
                .required("balance", DataType.BIGINT)
                .primaryKey("id")
                .autoIncrement()
                .uniqueIndex("by_owner", "owner")
                .index("by_balance", "balance"));
    ledger =
        cluster.create(
            TableDefinition.named(namespace + ".ledger").required("amount", DataType.BIGINT));
    cluster.await(
        accounts
            .autoCommit()
            .insertAll(
                LongStream.range(0, ACCOUNTS).mapToObj(i -> account("owner " + i)).toList()));
    splitAt(ACCOUNTS / 2);
  }

  static Row account(String owner) {
    return Row.builder().set("owner", owner).set("balance", 100L).build();
  }

  void splitAt(long account) {
    cluster.await(
        cluster.client().split(KeySpace.TRANSACTIONAL, List.of(accounts.rowKey(account))));
  }

  /** Moves money from the first half of the accounts to the second. */
  synchronized void transfer() {
    long from = 1 + random.nextLong(ACCOUNTS / 2);
    long amount = 1 + random.nextLong(50);
    cluster
        .client()
        .transact(
            transaction -> {
              add(transaction, from, -amount);
              add(transaction, from + ACCOUNTS / 2, amount);
              return cluster.await(ledger.insert(transaction, ledger.row(amount)));
            });
  }

  private void add(OptimisticTransaction transaction, long id, long amount) {
    long balance = cluster.await(accounts.get(transaction, id)).orElseThrow().getLong("balance");
    cluster.await(
        accounts.update(
            transaction, Row.builder().set("id", id).set("balance", balance + amount).build()));
  }
}
