package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.rows.TableHandle;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Checks that all TPC-DS queries return the same results as on Parquet, while the store builds
 * column chunks in the background. Select queries with {@code -Dtpcds.only='q3|q14.'}.
 */
@Tag("nightly")
class SparkTpcdsLongIT extends ParquetComparisonTestBase {
  private static final Duration LOAD_TIMEOUT = Duration.ofMinutes(10);

  /**
   * Precision to which doubles are rounded before comparison, because the last digits of a sum
   * depend on row order.
   */
  private static final MathContext DIGITS_OF_DOUBLES = new MathContext(10);

  /** Queries that divide by zero at this small scale factor, also on Parquet. */
  private static final List<String> DIVIDE_BY_ZERO = List.of("q12", "q90");

  private int executed;
  private int notEmpty;
  private int fromChunks;

  @TestFactory
  Stream<DynamicTest> resultsMatchParquet() throws IOException {
    Map<String, String> queries = Tpcds.queries();
    assertThat(queries).hasSize(103);
    SparkSession parquet = newSession();
    parquet.conf().set("spark.sql.adaptive.enabled", false);
    Tpcds.generate(NAMESPACE, table -> load(table, parquet));
    SparkSession cluster = onCluster(Map.of());
    return queries.keySet().stream()
        .filter(name -> name.matches(System.getProperty("tpcds.only", ".*")))
        .map(
            name ->
                DynamicTest.dynamicTest(
                    name, () -> compare(name, queries.get(name), cluster, parquet)));
  }

  @AfterEach
  void report() {
    System.out.printf(
        "TPC-DS: %d statements, %d with non-empty results, %d read chunks%n",
        executed, notEmpty, fromChunks);
  }

  private void compare(String name, String sql, SparkSession cluster, SparkSession parquet) {
    for (SparkSession session : List.of(cluster, parquet)) {
      session.conf().set("spark.sql.ansi.enabled", !DIVIDE_BY_ZERO.contains(name));
    }
    executed++;
    Dataset<Row> query = cluster.sql(sql);
    List<Row> expected = parquet.sql(sql).collectAsList();
    notEmpty += isNonTrivial(expected) ? 1 : 0;
    assertThat(lines(query.collectAsList())).as(name).isEqualTo(lines(expected));
    fromChunks += total(query, "rowsFromChunks") > 0 ? 1 : 0;
    System.out.println("TPC-DS " + name + ": the same " + expected.size() + " rows");
  }

  private void load(TestTable table, SparkSession parquet) {
    TableHandle handle =
        client().tables().handle(client().await(client().tables().createTable(table.definition())));
    client()
        .await(
            handle
                .bulk()
                .importRows(
                    table.rows().stream().map(handle::row).iterator(),
                    ImportOptions.defaults(),
                    done -> {}),
            LOAD_TIMEOUT);
    StructType schema = onCluster(Map.of()).table(table.view()).schema();
    String files = directory.resolve(table.view()).toString();
    table.local(parquet, schema).coalesce(1).write().parquet(files);
    parquet.read().schema(schema).parquet(files).createOrReplaceTempView(table.view());
  }

  /** Returns the rows as sorted strings, because many queries do not define the order of ties. */
  private static List<String> lines(List<Row> result) {
    return result.stream()
        .map(
            row ->
                IntStream.range(0, row.size())
                    .mapToObj(i -> rounded(row.get(i)))
                    .toList()
                    .toString())
        .sorted()
        .toList();
  }

  private static Object rounded(Object value) {
    return value instanceof Double number && Double.isFinite(number)
        ? new BigDecimal(number, DIGITS_OF_DOUBLES).stripTrailingZeros()
        : value;
  }
}
