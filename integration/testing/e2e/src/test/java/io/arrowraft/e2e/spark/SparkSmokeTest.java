package io.arrowraft.e2e.spark;

import static io.arrowraft.e2e.spark.ParquetComparisonTestBase.awaitChunks;
import static io.arrowraft.e2e.spark.ParquetComparisonTestBase.total;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.runtime.threads.OpenResources;
import io.arrowraft.testkit.FreePorts;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.RunningProgram;
import io.arrowraft.testkit.SourceTree;
import io.arrowraft.testkit.SparkTestDefaults;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the project's main job: an application writes tables through the MySQL protocol, and Spark
 * queries them in place with the shaded connector jar. Transfers stay within a branch, so they
 * change none of the sums below.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(SparkTestDefaults.class)
class SparkSmokeTest {
  private static final int REGIONS = 4;
  private static final int REGION_ROWS = 600;
  private static final int ACCOUNTS = REGIONS * REGION_ROWS;
  private static final long BALANCE = 100;
  private static final long TOTAL = ACCOUNTS * BALANCE;

  /** MySQL's collation equates the first two, but Spark does not. */
  private static final List<String> BRANCHES = List.of("Köln", "koln", "Bonn", "Lyon");

  private final OpenResources opened = new OpenResources();
  private EmbeddedCluster cluster;
  private AsyncClient client;
  private SparkSession spark;
  private Connection application;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException, SQLException {
    cluster =
        opened.add(
            EmbeddedCluster.start(
                EmbeddedOptions.defaults(directory)
                    .withStores(1)
                    .withSettings(Map.of("columnar.min-scan-rows", "64"))));
    client = opened.add(AsyncClient.connect(cluster.clientOptions()));
    int port = FreePorts.one();
    RunningProgram sqlServer = opened.add(startSqlServer(directory, port));
    spark = opened.add(startSpark());
    spark.sql("USE smoke");
    sqlServer.awaitReady();
    application =
        opened.add(
            DriverManager.getConnection(
                "jdbc:mysql://127.0.0.1:%d/?user=root&sslMode=DISABLED".formatted(port)));
    createBank();
    awaitChunks(spark, "bank.accounts");
  }

  @AfterAll
  void stop() {
    try {
      cluster.check();
    } finally {
      opened.close();
    }
  }

  @Test
  void storesAggregateColumnChunksOfEveryRegion() {
    Dataset<Row> sum = accounts().where("branch = 'Köln'").selectExpr("sum(balance)");

    assertThat(sum.collectAsList()).containsExactly(RowFactory.create(TOTAL / 4));
    assertThat(plan(sum)).contains("pushed aggregates=[SUM(balance)]");
    assertThat(total(sum, "regions")).isEqualTo(REGIONS);
    assertThat(total(sum, "rowsFromChunks")).isPositive();
  }

  @Test
  void storesJoinOnStringKey() {
    Dataset<Row> sums =
        spark.sql(
            """
            SELECT country, sum(balance) FROM bank.accounts JOIN bank.branches ON branch = name
            WHERE active = true GROUP BY country""");

    assertThat(sums.collectAsList()).containsExactly(RowFactory.create("DE", TOTAL / 2));
    assertThat(plan(sums)).contains("PushedPipeline", "Coprocessor inner join");
    assertThat(total(sums, "regions")).as("regions that ran the join").isEqualTo(REGIONS);
  }

  @Test
  void scanIgnoresTransactionThatCommitsBetweenItsTasks() throws SQLException {
    Dataset<Row> balances = accounts().select("balance");
    assertThat(balances.queryExecution().toRdd().getNumPartitions()).isEqualTo(REGIONS);

    // The iterator runs a task only when it needs that task's rows.
    Iterator<Row> rows = balances.toLocalIterator();
    long sum = rows.next().getLong(0);
    transfer(0);
    while (rows.hasNext()) {
      sum += rows.next().getLong(0);
    }

    assertThat(sum).isEqualTo(TOTAL);
  }

  @Test
  void totalIsConstantDuringConcurrentTransactions() throws Exception {
    AtomicBoolean done = new AtomicBoolean();
    ExecutorService thread = Executors.newSingleThreadExecutor();
    Future<?> transfers =
        thread.submit(
            () -> {
              for (int number = 0; !done.get(); number++) {
                transfer(number % 20);
              }
              return null;
            });
    Set<Long> statesSeen = new HashSet<>();
    try {
      while (statesSeen.size() < 5 && !transfers.isDone()) {
        Row sums = accounts().selectExpr("sum(balance)", "sum(balance * id)").first();
        assertThat(sums.getLong(0)).isEqualTo(TOTAL);
        statesSeen.add(sums.getLong(1));
      }
    } finally {
      done.set(true);
      thread.shutdown();
      transfers.get();
    }
  }

  @Test
  void sparkCreatesAndUpdatesTable() {
    spark.sql("CREATE TABLE shop.items (id BIGINT PRIMARY KEY, stock INT)");
    spark.sql("INSERT INTO shop.items VALUES (1, 10), (2, 20), (3, 30)");
    spark.sql("UPDATE shop.items SET stock = stock + 1 WHERE id >= 2");

    assertThat(spark.sql("SELECT count(*), sum(stock) FROM shop.items WHERE stock > 10").first())
        .isEqualTo(RowFactory.create(2L, 52L));
  }

  @Test
  void generatedTestsUseTheColumnsThatTheSqlServerCreates() throws SQLException {
    execute(
        MySqlTestColumn.ALL.stream()
            .map(column -> column.columnName() + " " + column.declaration())
            .collect(Collectors.joining(", ", "CREATE TABLE types (", ")")));

    TableDefinition generated =
        MySqlTestColumn.declare(MySqlTestColumn.addAll(TableDefinition.named("bank.types")));
    assertThat(client.await(client.tables().open("bank.types")).schema().columns())
        .isEqualTo(generated.toSchema(1).columns());
  }

  private RunningProgram startSqlServer(Path directory, int port) {
    // SourceTree.launcher() would first create the class archive, which takes longer than this
    // test.
    Path launcher = SourceTree.resolve("arrowraft");
    return Program.of(
            launcher.toString(),
            "sql-server",
            "--pd=" + cluster.pdAddress(),
            "--port=" + port,
            "--flight-port=0",
            "--status-port=0",
            "--set=warm-up-time=0s")
        .in(directory)
        .withEnvironment(Map.of("ARROWRAFT_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1"))
        .start();
  }

  private SparkSession startSpark() {
    return SparkSession.builder()
        .master("local[2]")
        .config("spark.driver.host", "127.0.0.1")
        .config("spark.sql.catalog.smoke", "io.arrowraft.spark.TikvCatalog")
        .config("spark.sql.catalog.smoke.pd.addresses", cluster.pdAddress())
        // Treats the small tables like large ones.
        .config("spark.sql.catalog.smoke.partition.bytes", "1")
        .config("spark.sql.catalog.smoke.pushdown.joins.rows.min", "0")
        .getOrCreate();
  }

  private void createBank() throws SQLException {
    execute(
        "CREATE DATABASE bank",
        "USE bank",
        "CREATE TABLE branches (name VARCHAR(20) PRIMARY KEY, country CHAR(2), active BOOLEAN)",
        "CREATE TABLE accounts (id INT PRIMARY KEY, branch VARCHAR(20), balance BIGINT)",
        "INSERT INTO branches VALUES ('Köln', 'DE', 1), ('Bonn', 'DE', 2), ('Lyon', 'FR', 0)");
    TableHandle accounts = client.await(client.tables().open("bank.accounts"));
    client.await(
        client.split(
            KeySpace.TRANSACTIONAL,
            IntStream.range(1, REGIONS)
                .mapToObj(region -> accounts.rowKey(region * REGION_ROWS))
                .toList()));
    execute(
        IntStream.range(0, ACCOUNTS)
            .mapToObj(
                id -> "(%d, '%s', %d)".formatted(id, BRANCHES.get(id % BRANCHES.size()), BALANCE))
            .collect(Collectors.joining(", ", "INSERT INTO accounts VALUES ", "")),
        "ANALYZE TABLE accounts, branches");
  }

  /** Moves money from an account in the first region to one in the last region. */
  private void transfer(int from) throws SQLException {
    execute(
        "BEGIN",
        "UPDATE accounts SET balance = balance - 7 WHERE id = " + from,
        "UPDATE accounts SET balance = balance + 7 WHERE id = " + (from + ACCOUNTS - REGION_ROWS),
        "COMMIT");
  }

  private void execute(String... statements) throws SQLException {
    try (Statement statement = application.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }

  private Dataset<Row> accounts() {
    return spark.read().format("tikv").load("bank.accounts");
  }

  private static String plan(Dataset<Row> query) {
    return query.queryExecution().executedPlan().toString();
  }
}
