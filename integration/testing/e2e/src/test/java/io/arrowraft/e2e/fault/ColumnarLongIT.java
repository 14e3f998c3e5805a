package io.arrowraft.e2e.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.coprocessor.read.ReadBatch;
import io.arrowraft.coprocessor.read.ReadLimits;
import io.arrowraft.coprocessor.read.ReadRequest;
import io.arrowraft.coprocessor.read.TableReader;
import io.arrowraft.coprocessor.read.TableReaders;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.kv.coprocessor.ReplicaRouting;
import io.arrowraft.kv.coprocessor.ReplicaRouting.Replica;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that columnar reads from leaders, followers and a columnar learner match the leader's row
 * data, at current and past timestamps. Meanwhile, bank transfers run, regions split and merge,
 * columns are added, old versions are garbage collected and stores are killed. Set the duration
 * with {@code -De2e.columnar=PT1H}.
 */
@Tag("nightly")
class ColumnarLongIT {
  private static final Duration LENGTH = Duration.parse(System.getProperty("e2e.columnar", "PT3M"));
  private static final Duration BETWEEN_KILLS = LENGTH.dividedBy(LENGTH.toMinutes() / 3 + 4);
  private static final Duration BETWEEN_READS = Duration.ofMillis(500);
  private static final Duration BETWEEN_TRANSFERS = Duration.ofMillis(100);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String TABLE = "bank.accounts";
  private static final int ACCOUNTS = 15_000;
  private static final long OPENING = 1_000;
  private static final int BALANCE = 1;
  private static final List<Replica> REPLICAS =
      List.of(Replica.AUTO, Replica.LEADER, Replica.FOLLOWER);

  /** A historical read uses the timestamp of one of this many most recent reads. */
  private static final int PAST = 10;

  private record ReadResult(List<List<Object>> rows, long fromChunks) {
    long sum(int column) {
      return rows.stream()
          .map(row -> (Long) row.get(column))
          .mapToLong(part -> part == null ? 0 : part)
          .sum();
    }
  }

  private final CountDownLatch stopped = new CountDownLatch(1);
  private final AtomicLong transfers = new AtomicLong();
  private final AtomicLong kills = new AtomicLong();
  private final Map<Replica, Integer> fromChunks = new EnumMap<>(Replica.class);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path data;

  private AsyncClient client;
  private TableReaders readers;

  @Test
  void columnarReadsMatchRowReadsAtEveryTimestamp() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try (BufferAllocator allocator = new RootAllocator();
        FaultCluster cluster =
            FaultCluster.start(data, 3, FaultCluster.Options.of(Optional.empty(), 4));
        AsyncClient connected = cluster.connect()) {
      client = connected;
      readers = new TableReaders(client.coprocessor(), SystemTime.INSTANCE, allocator);
      cluster.addColumnarStore();
      openBank();
      List<Future<?>> others =
          List.of(
              threads.submit(every(BETWEEN_TRANSFERS, this::transfer)),
              threads.submit(every(BETWEEN_KILLS, random -> disturb(cluster, random))));
      int compared;
      try {
        compared = compareUntilTheEnd(others);
      } finally {
        stopped.countDown();
      }
      for (Future<?> other : others) {
        other.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      }
      System.out.printf(
          "%s: %d timestamps compared, from chunks %s; %s transfers, %s kills%n",
          LENGTH, compared, fromChunks, transfers, kills);
      assertThat(fromChunks).containsOnlyKeys(REPLICAS);
      assertThat(cluster.all()).allMatch(ServerNode::isAlive);
    } finally {
      threads.shutdownNow();
    }
  }

  private void openBank() {
    TableDefinition definition =
        TableDefinition.named(TABLE)
            .required("id", DataType.BIGINT)
            .required("balance", DataType.BIGINT)
            .column("note", DataType.STRING)
            .primaryKey("id")
            .build();
    TableHandle table =
        client.tables().handle(client.await(client.tables().createTable(definition)));
    var rows =
        LongStream.range(0, ACCOUNTS).mapToObj(id -> table.row(2 * id, OPENING, "n" + id % 9));
    client.await(
        table.bulk().importRows(rows.iterator(), ImportOptions.defaults(), done -> {}), TIMEOUT);
  }

  private TableHandle table() {
    return client.await(client.tables().open(TABLE), TIMEOUT);
  }

  private Callable<Void> every(Duration pause, Consumer<SplittableRandom> action) {
    return () -> {
      SplittableRandom random = new SplittableRandom(pause.toMillis());
      while (!stopped.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
        action.accept(random);
      }
      return null;
    };
  }

  /** Closes an account and moves its balance to another, which is created if necessary. */
  private void transfer(SplittableRandom random) {
    long[] pair = random.longs(0, 2 * ACCOUNTS).distinct().limit(2).toArray();
    // Some notes make the row too long to be inlined in its commit record.
    String note = random.nextBoolean() ? null : "n".repeat(random.nextInt(400));
    try {
      client.transact(
          transaction -> {
            TableHandle table = table();
            long sum = balance(table, transaction, pair[0]) + balance(table, transaction, pair[1]);
            client.await(table.delete(transaction, pair[0]));
            Row row =
                Row.builder().set("id", pair[1]).set("balance", sum).set("note", note).build();
            return client.await(table.upsert(transaction, row));
          });
      transfers.incrementAndGet();
    } catch (OutcomeUnknownException unknownOutcome) {
      System.out.println("a transfer of unknown outcome: " + unknownOutcome.getMessage());
    }
  }

  private long balance(TableHandle table, OptimisticTransaction transaction, long id) {
    return client
        .await(table.get(transaction, id))
        .map(row -> (Long) row.get("balance"))
        .orElse(0L);
  }

  /**
   * Splits a region or adds a column, then kills and restarts a store. The placement driver merges
   * the small split regions again.
   */
  private void disturb(FaultCluster cluster, SplittableRandom random) {
    long round = kills.getAndIncrement();
    if (round == 0) {
      cluster.ctl("config", "set", "split-merge-interval", "2m");
    }
    if (round % 2 == 0) {
      long key = random.nextLong(ACCOUNTS / 2, 3 * ACCOUNTS / 2);
      client.await(client.split(KeySpace.TRANSACTIONAL, List.of(table().rowKey(key))), TIMEOUT);
    } else if (round % 4 == 1) {
      var column =
          new TableDefinition.ColumnDefinition(
              "added" + round, DataType.BIGINT, true, Optional.of(round));
      client.await(client.tables().alter().addColumn(TABLE, column), TIMEOUT);
    }
    ServerNode victim = cluster.stores().get((int) (round % cluster.stores().size()));
    victim.kill();
    victim.start().awaitReady();
  }

  private int compareUntilTheEnd(List<Future<?>> others) throws InterruptedException {
    SplittableRandom random = new SplittableRandom(1);
    List<Timestamp> timestamps = new ArrayList<>();
    long end = System.nanoTime() + LENGTH.toNanos();
    while (System.nanoTime() - end < 0
        && others.stream().noneMatch(Future::isDone)
        && !stopped.await(BETWEEN_READS.toMillis(), TimeUnit.MILLISECONDS)) {
      timestamps.add(client.await(client.timestamp(), TIMEOUT));
      int back = random.nextBoolean() ? 0 : random.nextInt(Math.min(PAST, timestamps.size()));
      compare(
          timestamps.get(timestamps.size() - 1 - back),
          REPLICAS.get(timestamps.size() % REPLICAS.size()));
    }
    return timestamps.size();
  }

  private void compare(Timestamp at, Replica replica) {
    TableSchema schema =
        client.await(
            client.tables().schema(client.snapshotAt(at), table().schema().tableName()), TIMEOUT);
    List<ScanColumn> columns =
        schema.columns().stream().map(column -> ScanColumn.of(schema, column)).toList();
    Plan scan = Plan.of(new TableScan(schema.tableId(), columns, false));
    AggregateCall sum = AggregateCall.sum(Expression.column(BALANCE, DataType.BIGINT));
    Plan totals =
        scan.then(
            new PlanStep.PartialAggregation(List.of(), List.of(sum, AggregateCall.countAll())));

    ReadResult found = read(PlanRequest.of(scan), at, replica);
    ReadResult summed = read(PlanRequest.of(totals), at, replica);
    ReadResult expected = read(PlanRequest.of(scan).withRowsOnly(true), at, Replica.LEADER);

    String which = replica + " at " + at;
    assertThat(expected.sum(BALANCE))
        .as("money in the rows at %s", at)
        .isEqualTo(ACCOUNTS * OPENING);
    assertThat(found.rows().size()).as("rows of %s", which).isEqualTo(expected.rows().size());
    for (int row = 0; row < found.rows().size(); row++) {
      if (!found.rows().get(row).equals(expected.rows().get(row))) {
        assertThat(found.rows().get(row))
            .as("row %d of %s", row, which)
            .isEqualTo(expected.rows().get(row));
      }
    }
    assertThat(summed.sum(0)).as("money of %s", which).isEqualTo(ACCOUNTS * OPENING);
    assertThat(summed.sum(1)).as("count of %s", which).isEqualTo(expected.rows().size());
    if (found.fromChunks() > 0) {
      fromChunks.merge(replica, 1, Integer::sum);
    }
  }

  private ReadResult read(PlanRequest plan, Timestamp at, Replica replica) {
    ReadLimits limits = ReadLimits.defaults().withTimeout(TIMEOUT);
    List<List<Object>> rows = new ArrayList<>();
    try (TableReader reader =
        readers.open(
            new ReadRequest(plan, List.of(table().range()), at, limits)
                .withRouting(ReplicaRouting.of(replica)))) {
      for (Optional<ReadBatch> batch = reader.next(); batch.isPresent(); batch = reader.next()) {
        for (int row = 0; row < batch.get().rowCount(); row++) {
          List<Object> values = new ArrayList<>();
          for (var vector : batch.get().vectors()) {
            values.add(vector.getObject(row));
          }
          rows.add(values);
        }
      }
      return new ReadResult(rows, reader.statistics().rowsFromChunks());
    }
  }
}
