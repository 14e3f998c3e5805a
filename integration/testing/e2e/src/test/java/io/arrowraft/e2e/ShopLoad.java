package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.Arrowraft;
import io.arrowraft.client.Database;
import io.arrowraft.client.Table;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.coprocessor.read.ReadLimits;
import io.arrowraft.coprocessor.read.ReadRequest;
import io.arrowraft.coprocessor.read.TableReader;
import io.arrowraft.coprocessor.read.TableReaders;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.coprocessor.QueryTag;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.RootAllocator;

/**
 * Runs transactions and analytical queries on a few tables, so that every dashboard page has data.
 */
final class ShopLoad implements AutoCloseable {
  private static final int ORDERS = 60_000;
  private static final int CUSTOMERS = 4_000;
  private static final int ORDERS_PER_REGION = 10_000;

  private final Database database;
  private final AsyncClient client;
  private final Table<Row> orders;
  private final Table<Row> customers;
  private final RootAllocator allocator = new RootAllocator();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> workers = new ArrayList<>();
  private volatile boolean stopped;

  ShopLoad(String pdAddress) {
    database = Arrowraft.connect(ClientOptions.of(pdAddress).withApplicationName("web-shop"));
    client = AsyncClient.connect(ClientOptions.of(pdAddress));
    orders =
        create(
            TableDefinition.named("shop.orders")
                .required("id", DataType.BIGINT)
                .column("customer", DataType.BIGINT)
                .column("status", DataType.STRING)
                .column("amount", DataType.BIGINT)
                .index("by_customer", "customer"),
            ORDERS);
    customers =
        create(
            TableDefinition.named("shop.customers")
                .required("id", DataType.BIGINT)
                .column("name", DataType.STRING),
            CUSTOMERS);
    create(TableDefinition.named("shop.returns").required("id", DataType.BIGINT), 0);
    orders
        .loader()
        .asImport()
        .load(LongStream.range(0, ORDERS).mapToObj(id -> order(id, id % 500)));
    customers
        .loader()
        .load(
            LongStream.range(0, CUSTOMERS)
                .mapToObj(id -> Row.of(List.of("id", "name"), id, "Customer " + id)));

    repeat(8, () -> customers.get(random(CUSTOMERS)));
    // An export moves through the orders, which the heat map shows as a diagonal.
    long began = System.nanoTime();
    repeat(4, () -> orders.get(((System.nanoTime() - began) / 3_000_000 + random(4000)) % ORDERS));
    // The newest orders change most often.
    repeat(
        25,
        () ->
            orders.upsert(
                order(ORDERS - 1 - random(random(10) == 0 ? ORDERS : 2000), random(500))));
    repeat(3000, () -> sumByStatus(new QueryTag(0, "spark:revenue-report")));
  }

  /** Creates a table in regions of its own. */
  private Table<Row> create(TableDefinition.Builder definition, int rows) {
    TableSchema table =
        client.await(client.tables().createTable(definition.primaryKey("id").build()));
    List<Bytes> splits =
        new ArrayList<>(List.of(Bytes.wrap(TableKeys.tablePrefix(table.tableId()))));
    if (!table.indexes().isEmpty()) {
      splits.add(Bytes.wrap(TableKeys.rowPrefix(table.tableId())));
    }
    for (long id = ORDERS_PER_REGION; id < rows; id += ORDERS_PER_REGION) {
      splits.add(Bytes.wrap(TableKeys.rowKey(table.tableId(), id)));
    }
    client.await(client.split(KeySpace.TRANSACTIONAL, splits));
    return database.table(table.tableName().toString());
  }

  private static Row order(long id, long amount) {
    return Row.of(
        List.of("id", "customer", "status", "amount"),
        id,
        id % CUSTOMERS,
        id % 7 == 0 ? "open" : "shipped",
        amount);
  }

  private static long random(int bound) {
    return ThreadLocalRandom.current().nextLong(bound);
  }

  /** Runs an analytical query. */
  void sumByStatus(QueryTag query) {
    TableReaders readers = new TableReaders(client.coprocessor(), SystemTime.INSTANCE, allocator);
    TableSchema table = orders.schema();
    List<ScanColumn> columns =
        table.columns().subList(2, 4).stream().map(column -> ScanColumn.of(table, column)).toList();
    Plan plan =
        Plan.of(new TableScan(table.tableId(), columns, false))
            .then(
                new PlanStep.PartialAggregation(
                    List.of(Expression.column(0, DataType.STRING)),
                    List.of(AggregateCall.sum(Expression.column(1, DataType.BIGINT)))));
    ReadRequest request =
        new ReadRequest(
            PlanRequest.of(plan),
            List.of(TableKeys.tableRange(table.tableId())),
            client.await(client.timestamp()),
            ReadLimits.defaults());
    try (TableReader reader = readers.open(request.withQuery(query))) {
      long groups = Stream.generate(reader::next).takeWhile(Optional::isPresent).count();
      assertThat(groups).isPositive();
    }
  }

  private void repeat(long pauseMillis, Runnable operation) {
    workers.add(
        threads.submit(
            () -> {
              while (!stopped) {
                operation.run();
                LockSupport.parkNanos(pauseMillis * 1_000_000);
              }
            }));
  }

  AsyncClient client() {
    return client;
  }

  /** Stops the load, and fails if one of its operations has failed. */
  void stop() throws Exception {
    stopped = true;
    for (Future<?> worker : workers) {
      worker.get(2, TimeUnit.MINUTES);
    }
  }

  @Override
  public void close() {
    stopped = true;
    threads.shutdownNow();
    database.close();
    client.close();
  }
}
