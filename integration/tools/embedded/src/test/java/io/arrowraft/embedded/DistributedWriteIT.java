package io.arrowraft.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.LockTimes;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.DistributedTransaction;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TaskWriteSet;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.TableKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests distributed transactions in which several clients write one table on real stores. */
class DistributedWriteIT {
  private static final String PEOPLE = "shop.people";

  @TempDir private Path directory;

  @Test
  void commitsRowsOfAllTasksAtomicallyAndDiscardsFailedAttempts() {
    try (EmbeddedCluster cluster = EmbeddedCluster.start(EmbeddedOptions.defaults(directory));
        AsyncClient driver = connect(cluster, LockTimes.defaults());
        AsyncClient first = connect(cluster, LockTimes.defaults());
        AsyncClient second = connect(cluster, LockTimes.defaults())) {
      TableHandle people = create(driver);
      Bytes middle = Bytes.wrap(TableKeys.rowKey(people.schema().tableId(), 1_000));
      driver.await(driver.split(KeySpace.TRANSACTIONAL, List.of(middle)));
      DistributedTransaction all = begin(driver, people);

      write(first, all, 0, 1, 0, 1_500, "lost", false);
      write(second, all, 0, 2, 500, 1_000, "kept", true);
      write(first, all, 1, 1, 5_000, 5_010, "kept", true);
      assertThat(count(driver, people, "kept")).as("readers do not wait").isZero();
      driver.await(all.commit());

      assertThat(count(driver, people, "kept")).isEqualTo(510);
      assertThat(count(driver, people, "lost")).isZero();
      assertThat(driver.await(people.get(driver.await(driver.snapshot()), 499L))).isEmpty();
      driver.transact(tx -> driver.await(people.insert(tx, people.row(0L, "free"))));
      cluster.check();
    }
  }

  @Test
  void rollsBackLocksOfDeadDriver() {
    LockTimes brief =
        new LockTimes(Duration.ofMillis(500), Duration.ofSeconds(1), Duration.ofMillis(300));
    try (EmbeddedCluster cluster = EmbeddedCluster.start(EmbeddedOptions.defaults(directory));
        AsyncClient driver = connect(cluster, brief);
        AsyncClient executor = connect(cluster, brief)) {
      TableHandle people = create(driver);
      DistributedTransaction all = begin(driver, people);
      write(executor, all, 0, 1, 0, 100, "lost", true);
      all.close();

      driver.transact(tx -> driver.await(people.upsert(tx, people.row(7L, "next"))));
      assertThat(count(driver, people, "lost")).isZero();
      assertThatThrownBy(() -> driver.await(all.commit()))
          .isInstanceOf(TransactionAbortedException.class);
      cluster.check();
    }
  }

  private static AsyncClient connect(EmbeddedCluster cluster, LockTimes locks) {
    return AsyncClient.connect(ClientOptions.of(cluster.pdAddress()).withLocks(locks));
  }

  private static TableHandle create(AsyncClient client) {
    client.await(
        client
            .tables()
            .createTable(
                TableDefinition.named(PEOPLE)
                    .required("id", DataType.BIGINT)
                    .required("city", DataType.STRING)
                    .primaryKey("id")
                    .index("by_city", "city")
                    .build()));
    return client.await(client.tables().open(PEOPLE));
  }

  private static DistributedTransaction begin(AsyncClient driver, TableHandle table) {
    KeyRange keys = KeyRange.prefix(TableKeys.tablePrefix(table.schema().tableId()));
    DistributedTransaction begun =
        driver.await(driver.beginDistributed(driver.await(driver.timestamp()), 2, List.of(keys)));
    begun.keepAlive();
    return begun;
  }

  private static void write(
      AsyncClient executor,
      DistributedTransaction of,
      int share,
      long attempt,
      long from,
      long to,
      String city,
      boolean finish) {
    TableHandle people = executor.await(executor.tables().open(PEOPLE));
    DistributedTransaction here = executor.await(executor.joinDistributed(of.state()));
    TaskWriteSet task = executor.await(here.writeSet(share, attempt));
    List<Row> rows = LongStream.range(from, to).mapToObj(id -> people.row(id, city)).toList();
    OptimisticTransaction part = task.part();
    executor.await(people.insertAll(part, rows));
    executor.await(task.prewrite(part));
    if (finish) {
      executor.await(task.finish());
    }
  }

  private static long count(AsyncClient client, TableHandle people, String city) {
    return client
        .await(
            people.scan(
                client.await(client.snapshot()), RowQuery.byIndex("by_city").prefix(city), 2_000))
        .rows()
        .size();
  }
}
