package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.e2e.spark.RandomQueries.Operator;
import io.arrowraft.e2e.spark.RandomQueries.Query;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.rows.LoadOptions;
import io.arrowraft.rows.TableHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.spark.SparkException;
import org.apache.spark.SparkThrowable;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.execution.datasources.v2.BatchScanExec;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that random queries on random tables return the same results whether the stores or Spark
 * evaluate them, while rows change concurrently. Every second table has MySQL's collation and
 * types. Choose another seed with {@code -Ddifferential.seed=7}.
 */
class SparkDifferentialIT extends ParquetComparisonTestBase {
  private static final long SEED = Long.getLong("differential.seed", 1);
  private static final int ROWS = 400;
  private static final List<String> ZONES =
      List.of("UTC", "America/New_York", "Australia/Lord_Howe");
  private static final int QUERIES_OF_A_TABLE = 150;

  /** A historical read uses the timestamp from this many queries earlier. */
  private static final int AGE = 3;

  private static final List<String> FAILED = List.of("overflow or division by zero");

  private static final String ERROR = "error";

  private record Mode(boolean ansi, String zone, boolean columns, boolean old) {
    static Mode number(int number) {
      return new Mode(
          number % 2 == 0, ZONES.get(number % 3), number / 2 % 2 == 0, number / 4 % 2 == 0);
    }
  }

  private final SplittableRandom random = new SplittableRandom(SEED);
  private final List<Long> timestamps = new ArrayList<>();
  private final List<String> differences = new ArrayList<>();

  /** Number of queries that the stores executed, by operator and by each setting of the mode. */
  private final Map<String, Integer> executed = new TreeMap<>();

  private SparkSession inSpark;
  private SparkSession fromRows;
  private SparkSession fromColumns;
  private SparkSession onDriver;
  private int tables;
  private RandomTable table;
  private TableHandle handle;
  private RandomQueries queries;

  @Override
  Map<String, String> settings() {
    return Map.of("columnar.min-scan-rows", "64", "columnar.max-chunk-rows", "128");
  }

  @BeforeEach
  void openSessions() {
    newTable();
    inSpark = onCluster(SparkClusterTestBase.PUSH_NOTHING);
    inSpark.conf().set("spark.sql.catalog.own.columnar", false);
    fromRows = onCluster(Map.of("columnar", "false"));
    fromColumns = onCluster(Map.of());
    onDriver = onCluster(Map.of("pushdown.driver.rows.min", "0"));
    awaitChunks(fromColumns, name());
  }

  @Test
  void storesComputeEachFunctionAndAggregateAsSparkDoes() {
    List<Query> all = eachFunctionAndAggregate();
    List<String> left = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      // In ANSI mode some queries fail, and some are not pushed down because they could fail.
      if (!compare(all.get(i), Mode.number(i)) && !compare(all.get(i), Mode.number(i + 1))) {
        left.add(all.get(i).sql());
      }
    }
    assertThat(differences).as("seed %d", SEED).isEmpty();
    assertThat(left).as("queries that were never pushed down").isEmpty();
  }

  @Test
  void randomQueriesReturnSameResultsWithAndWithoutPushdown() {
    compareUntilEachHas(3, Operator.values());
    assertThat(tables).as("tables, of which the second has MySQL's types").isGreaterThan(1);
  }

  @Test
  @Tag("nightly")
  void eachFunctionAndAggregateOfMySqlColumnsHasSameResultWithAndWithoutPushdown() {
    newTable();
    awaitChunks(fromColumns, name());
    List<Query> all = eachFunctionAndAggregate();
    int pushed = 0;
    for (int i = 0; i < all.size(); i++) {
      pushed += compare(all.get(i), Mode.number(i)) ? 1 : 0;
    }
    assertThat(differences).as("seed %d", SEED).isEmpty();
    assertThat(pushed).as("queries that were pushed down").isGreaterThan(all.size() / 2);
  }

  private List<Query> eachFunctionAndAggregate() {
    List<Query> all = new ArrayList<>(RandomQueries.FORMS.stream().map(queries::of).toList());
    RandomQueries.AGGREGATES.forEach(aggregate -> all.add(queries.ofAggregate(aggregate)));
    return all;
  }

  @Test
  void columnarScanKeepsReportedOrderAfterRowChanges() {
    for (int i = 0; i < 5; i++) {
      client().await(changeRows());
    }
    Dataset<Row> ids = fromColumns.sql("SELECT id FROM " + name() + " SORT BY id").coalesce(1);

    assertThat(ids.collectAsList().stream().map(row -> row.getLong(0)).toList()).isSorted();
    assertThat(ids.queryExecution().executedPlan().toString()).doesNotContain("Sort ");
    assertThat(total(ids, "rowsFromChunks")).isPositive();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("nightly")
  void randomQueriesPerOperatorReturnSameResultsWithAndWithoutPushdown(Operator operator) {
    compareUntilEachHas(200, operator);
  }

  @Test
  void guardedPredicatesFailNoMoreThanOnParquet() {
    compareGuarded(RandomQueries.GUARDED_QUERIES.size());
    for (String write :
        List.of(
            "UPDATE $table SET c0 = true WHERE $guard AND $test",
            "DELETE FROM $table WHERE $guard AND $test")) {
      fromRows.sql(queries.guarded(write, 0).replace(RandomQueries.TABLE, name()));
    }
  }

  /** Covers each combination of a query, a predicate and a form of its guard. */
  @Test
  @Tag("nightly")
  void allGuardedPredicatesFailNoMoreThanOnParquet() {
    compareGuarded(RandomQueries.GUARDED_QUERIES.size() * 45);
  }

  /** Spark reorders the filters of a connector table even if none is pushed down. */
  private void compareGuarded(int count) {
    client().await(changeRows()); // hides rows of the chunks
    SparkSession files = newSession();
    String path = directory.resolve("parquet").toString();
    fromRows.table(name()).write().parquet(path);
    files.read().parquet(path).createOrReplaceTempView(name());
    List<SparkSession> sessions = List.of(fromColumns, fromRows, fromColumns, inSpark);
    Mode mode = Mode.number(0);
    int compared = 0;
    for (int number = 0; number < count; number++) {
      String query =
          RandomQueries.GUARDED_QUERIES.get(number % RandomQueries.GUARDED_QUERIES.size());
      String sql = queries.guarded(query, number).replace(RandomQueries.TABLE, name());
      List<String> expected = rowsOrError(in(files, mode).sql(sql));
      if (!expected.contains(ERROR)) {
        compared++;
        List<String> actual = rowsOrError(in(sessions.get(number % 4), mode).sql(sql));
        if (!actual.equals(expected)) {
          differences.add(sql + ": " + actual.stream().limit(2).toList());
        }
      }
    }
    assertThat(differences).as("seed %d", SEED).isEmpty();
    assertThat(compared).as("queries that succeed on Parquet").isGreaterThan(count * 3 / 4);
  }

  private static List<String> rowsOrError(Dataset<Row> query) {
    try {
      return query.collectAsList().stream().map(Row::toString).sorted().toList();
    } catch (Exception failure) {
      if (!(failure instanceof SparkThrowable error)) {
        throw failure;
      }
      return List.of(ERROR, error.getCondition());
    }
  }

  private void compareUntilEachHas(int wanted, Operator... operators) {
    int generated = 0;
    int queriesOfTable = Math.min(QUERIES_OF_A_TABLE, 6 * wanted);
    for (Operator operator : operators) {
      for (int number = 0; fewest(operator) < wanted && differences.size() < 10; number++) {
        assertThat(number)
            .as("queries generated to reach %s", executed)
            .isLessThan(100 + 20 * wanted);
        if (++generated % queriesOfTable == 0) {
          newTable();
          awaitChunks(fromColumns, name());
        }
        compare(queries.next(operator), Mode.number(number));
      }
    }
    System.out.printf("%d queries of %d tables; stores executed %s%n", generated, tables, executed);
    assertThat(differences).as("seed %d", SEED).isEmpty();
  }

  private int fewest(Operator operator) {
    List<String> sides = new ArrayList<>(ZONES);
    sides.addAll(List.of("ansi", "legacy", "columns", "rows", "old", "new"));
    return sides.stream()
        .mapToInt(side -> executed.getOrDefault(operator + " " + side, 0))
        .min()
        .orElseThrow();
  }

  private String name() {
    return "t" + tables;
  }

  private void newTable() {
    tables++;
    table = new RandomTable(NAMESPACE + "." + name(), random, /* mysql= */ tables % 2 == 0);
    queries = new RandomQueries(table, random);
    handle =
        client().tables().handle(client().await(client().tables().createTable(table.definition())));
    client().await(client().split(KeySpace.TRANSACTIONAL, List.of(handle.rowKey((long) ROWS))));
    var rows = LongStream.range(0, ROWS).mapToObj(id -> handle.row(table.row(2 * id, random)));
    client().await(handle.bulk().load(rows.iterator(), LoadOptions.defaults(), loaded -> {}));
    timestamps.clear();
  }

  /**
   * Compares a query's results with and without pushdown, and returns whether the stores executed
   * its operator.
   */
  private boolean compare(Query query, Mode mode) {
    CompletableFuture<Void> writer = changeRows();
    timestamps.add(client().await(client().timestamp()).value());
    boolean old = mode.old() && timestamps.size() > AGE;
    long at = timestamps.get(timestamps.size() - 1 - (old ? AGE : 0));
    String sql = query.sql().replace(RandomQueries.TABLE, name() + " VERSION AS OF " + at);

    Dataset<Row> pushed = in(mode.columns() ? fromColumns : fromRows, mode).sql(sql);
    List<String> result = result(pushed);
    List<String> expected = result(in(inSpark, mode).sql(sql));
    client().await(writer);
    if (result.equals(FAILED) && expected.equals(FAILED)) {
      return false;
    }
    // Pushdown may filter out the rows on which the query fails without it.
    boolean spared = expected.equals(FAILED) && sql.matches(".* (WHERE|LIMIT) .*");
    if (!result.equals(expected) && !spared) {
      differences.add(
          "%s in %s of %s: %s, not %s"
              .formatted(
                  sql,
                  mode,
                  table.fields(),
                  firstOnlyIn(result, expected),
                  firstOnlyIn(expected, result)));
      return false;
    }
    if (query.operator() == Operator.AGGREGATION
        && !result(in(onDriver, mode).sql(sql)).equals(result)) {
      differences.add(sql + " in " + mode + " has another result on the driver");
    }
    Optional<BatchScanExec> scan =
        SparkClusterTestBase.scansOf(pushed).stream()
            .filter(each -> ran(query.operator(), each))
            .findAny();
    if (scan.isPresent()) {
      boolean columns = SparkClusterTestBase.metric(scan.get(), "rowsFromChunks") > 0;
      for (String side :
          List.of(
              mode.ansi() ? "ansi" : "legacy",
              mode.zone(),
              columns ? "columns" : "rows",
              old ? "old" : "new")) {
        executed.merge(query.operator() + " " + side, 1, Integer::sum);
      }
    }
    return scan.isPresent();
  }

  /** Starts a transaction that commits at about the time of the next query's read. */
  private CompletableFuture<Void> changeRows() {
    long gone = random.nextLong(2 * ROWS);
    var row = handle.row(table.row(random.nextLong(2 * ROWS), random));
    return client()
        .retrying(
            transaction ->
                handle
                    .delete(transaction, gone)
                    .thenCompose(found -> handle.upsert(transaction, row)));
  }

  private static boolean ran(Operator operator, BatchScanExec scan) {
    String plan = scan.scan().description();
    return SparkClusterTestBase.metric(scan, "regions") > 0
        && switch (operator) {
          case SELECTION -> !plan.contains("pushed filters=[]") && !plan.contains("not pushed=");
          case AGGREGATION -> !plan.contains("pushed aggregates=[],");
          case TOP_N -> plan.contains("pushed order=");
          case LIMIT -> plan.contains("pushed limit=");
        };
  }

  private static SparkSession in(SparkSession session, Mode mode) {
    session.conf().set("spark.sql.ansi.enabled", mode.ansi());
    session.conf().set("spark.sql.session.timeZone", mode.zone());
    session.conf().set("spark.sql.adaptive.enabled", false);
    session.conf().set("spark.sql.shuffle.partitions", 1);
    return session;
  }

  private static List<String> result(Dataset<Row> query) {
    try {
      return query.collectAsList().stream().map(SparkQueryResultsIT::text).sorted().toList();
    } catch (Exception failure) {
      // A failure while the driver merges the tasks' top-N rows is wrapped in a SparkException.
      Throwable cause = failure instanceof SparkException ? failure.getCause() : failure;
      if (!(cause instanceof ArithmeticException && cause instanceof SparkThrowable)) {
        throw failure;
      }
      return FAILED;
    }
  }

  private static String firstOnlyIn(List<String> lines, List<String> others) {
    return lines.stream().filter(line -> !others.contains(line)).findFirst().orElse("nothing more");
  }
}
