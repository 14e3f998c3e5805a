package io.arrowraft.simulation.workload.table;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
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
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.runtime.Async;
import io.arrowraft.simulation.check.Violation;
import io.arrowraft.simulation.workload.RecentReadTimestamps;
import io.arrowraft.simulation.workload.Workload;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.apache.arrow.vector.FieldVector;

/**
 * Compares columnar scans with row scans at current and older timestamps. It reads a table that it
 * updates itself, and tables that other workloads import, alter, truncate and drop.
 *
 * <p>If the results differ, the row scan is repeated, because a running import changes the data
 * visible at a fixed timestamp.
 */
public final class ColumnarWorkload implements Workload {
  private static final String NAME = "columns";
  private static final String TABLE = "simulation.analysed";
  private static final int ROWS = 80;

  /**
   * Maximum length of the {@code note} column. Long notes make a row too large to be inlined in its
   * commit record.
   */
  private static final int NOTE_BYTES_MAX = 300;

  private static final Duration TIMEOUT = Duration.ofSeconds(4);
  private static final ReadLimits LIMITS =
      new ReadLimits(1, 2, 2, 1 << 20, TIMEOUT, TIMEOUT, TIMEOUT);

  private record ScanResult(List<String> rows, long fromChunks) {}

  private final CoprocessorWorkload.Readers readers;
  private final RecentReadTimestamps remembered = new RecentReadTimestamps();
  private final List<Violation> violations = new ArrayList<>();

  public ColumnarWorkload(CoprocessorWorkload.Readers readers) {
    this.readers = readers;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    TableDefinition definition =
        TableDefinition.named(TABLE)
            .required("id", DataType.BIGINT)
            .column("amount", DataType.BIGINT)
            .column("note", DataType.STRING)
            .primaryKey("id")
            .build();
    return client
        .tables()
        .createTableIfAbsent(definition)
        .thenCompose(made -> change(client, ROWS, new SplittableRandom(0)));
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    int dice = random.nextInt(100);
    RandomGenerator own = new SplittableRandom(random.nextLong());
    if (dice < 40) {
      return change(client, 1 + dice % 3, own);
    }
    Optional<Timestamp> earlier = dice < 55 ? remembered.any(own) : Optional.empty();
    Function<Timestamp, CompletableFuture<Void>> reading =
        at ->
            client
                .tables()
                .tables()
                .thenApply(
                    all ->
                        own.nextBoolean()
                            ? TableName.parse(TABLE)
                            : all.get(own.nextInt(all.size())))
                .thenCompose(table -> compare(client, table, at, own))
                .thenAccept(answer -> remembered.add(at));
    return earlier.isPresent()
        ? remembered.readAt(earlier.get(), reading)
        : client.timestamp().thenCompose(reading);
  }

  /**
   * Compares a columnar scan with a row scan. Fails if no row came from column chunks, so that the
   * caller retries until some do.
   */
  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    return client
        .timestamp()
        .thenCompose(now -> compare(client, TableName.parse(TABLE), now, new SplittableRandom(0)))
        .thenAccept(
            answer -> {
              if (answer.fromChunks() == 0) {
                throw new IllegalStateException("no row of " + TABLE + " comes from a chunk");
              }
            });
  }

  @Override
  public List<Violation> check() {
    return List.copyOf(violations);
  }

  private static CompletableFuture<Void> change(
      AsyncClient client, int rows, RandomGenerator random) {
    return client
        .tables()
        .open(TABLE)
        .thenCompose(
            table ->
                client
                    .begin()
                    .thenCompose(
                        transaction -> {
                          CompletableFuture<Void> written = CompletableFuture.completedFuture(null);
                          for (int i = 0; i < rows; i++) {
                            written =
                                written.thenCompose(done -> changeRow(table, transaction, random));
                          }
                          return written.thenCompose(done -> transaction.commit());
                        }))
        .thenAccept(committed -> {});
  }

  private static CompletableFuture<Void> changeRow(
      TableHandle table, OptimisticTransaction transaction, RandomGenerator random) {
    long id = random.nextInt(ROWS);
    if (random.nextInt(4) == 0) {
      return table.delete(transaction, id).thenAccept(found -> {});
    }
    String note = random.nextBoolean() ? null : "n".repeat(random.nextInt(NOTE_BYTES_MAX));
    return table.upsert(
        transaction,
        Row.builder().set("id", id).set("amount", random.nextLong()).set("note", note).build());
  }

  private CompletableFuture<ScanResult> compare(
      AsyncClient client, TableName table, Timestamp at, RandomGenerator random) {
    return client
        .tables()
        .schema(client.snapshotAt(at), table)
        // The table may have been created after the timestamp.
        .exceptionallyCompose(
            failure ->
                Async.cause(failure) instanceof ArrowraftException refused
                        && refused.code() == ErrorCode.UNKNOWN_TABLE
                    ? client.tables().schema(client.snapshotAt(at), TableName.parse(TABLE))
                    : CompletableFuture.failedFuture(failure))
        .thenApply(schema -> plan(schema, random))
        .thenCompose(plan -> readers.run(client, tableReaders -> compare(tableReaders, plan, at)))
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    CoprocessorWorkload.typed(failure, this::violation)));
  }

  private ScanResult compare(TableReaders tableReaders, PlanRequest plan, Timestamp at) {
    List<String> rows = pull(tableReaders, plan.withRowsOnly(true), at).rows();
    ScanResult columns = pull(tableReaders, plan, at);
    if (!columns.rows().equals(rows)
        && pull(tableReaders, plan.withRowsOnly(true), at).rows().equals(rows)) {
      violation(
          "columnar scan differs from row scan at %d in table %d: found %s, expected %s"
              .formatted(at.value(), plan.plan().scan().tableId(), columns.rows(), rows));
    }
    return columns;
  }

  /** Builds a plan that scans random columns and optionally groups by them with a count. */
  private static PlanRequest plan(TableSchema schema, RandomGenerator random) {
    int surely = random.nextInt(schema.columns().size());
    List<ScanColumn> columns = new ArrayList<>();
    List<Expression> groups = new ArrayList<>();
    for (int i = 0; i < schema.columns().size(); i++) {
      if (i == surely || random.nextBoolean()) {
        Column column = schema.columns().get(i);
        groups.add(Expression.column(columns.size(), column.type()));
        columns.add(ScanColumn.of(schema, column));
      }
    }
    Plan scan = Plan.of(new TableScan(schema.tableId(), columns, false));
    Plan plan =
        random.nextBoolean()
            ? scan
            : scan.then(new PlanStep.PartialAggregation(groups, List.of(AggregateCall.countAll())));
    return PlanRequest.of(plan).withBatchRowsMax(random.nextInt(8, ROWS));
  }

  /** Runs the plan and returns the rows in scan order. Groups are expanded into rows and sorted. */
  private static ScanResult pull(TableReaders tableReaders, PlanRequest plan, Timestamp at) {
    TableScan scan = plan.plan().scan();
    boolean grouped = !plan.plan().steps().isEmpty();
    int width = scan.columns().size();
    List<String> rows = new ArrayList<>();
    try (TableReader reader =
        tableReaders.open(
            new ReadRequest(plan, List.of(TableKeys.tableRange(scan.tableId())), at, LIMITS))) {
      for (Optional<ReadBatch> batch = reader.next(); batch.isPresent(); batch = reader.next()) {
        List<FieldVector> vectors = batch.get().vectors();
        for (int row = 0; row < batch.get().rowCount(); row++) {
          int times = grouped ? ((Long) vectors.get(width).getObject(row)).intValue() : 1;
          rows.addAll(Collections.nCopies(times, text(vectors.subList(0, width), row)));
        }
      }
      if (grouped) {
        Collections.sort(rows);
      }
      return new ScanResult(rows, reader.statistics().rowsFromChunks());
    }
  }

  private static String text(List<FieldVector> vectors, int row) {
    return Arrays.deepToString(vectors.stream().map(vector -> vector.getObject(row)).toArray());
  }

  private void violation(String text) {
    violations.add(new Violation(NAME, text));
  }
}
