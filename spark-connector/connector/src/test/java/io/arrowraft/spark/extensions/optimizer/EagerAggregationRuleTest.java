package io.arrowraft.spark.extensions.optimizer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.spark.RuleTestBase;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.execution.datasources.v2.BatchScanExec;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EagerAggregationRuleTest extends RuleTestBase {
  private static final int SALES = 1_000;
  private static final String JOINED = " FROM sales JOIN customers c ON buyer = c.id";

  /** Buyer 100 does not exist, and the sum of its points overflows. */
  @BeforeEach
  void addSales() {
    TableSchema sales =
        TableSchema.builder(21, TableName.parse("shop.sales"))
            .required("sale", DataType.BIGINT)
            .column("buyer", DataType.BIGINT)
            .column("paid", DataType.decimal(4, 2))
            .column("points", DataType.BIGINT)
            .primaryKey("sale")
            .build();
    List<Object[]> rows =
        LongStream.range(0, SALES)
            .mapToObj(
                i ->
                    new Object[] {
                      i,
                      i % 13 == 0 ? null : i % 11 * 10,
                      i % 7 == 0 || i % 11 == 3 ? null : BigDecimal.valueOf(i, 2),
                      i % 11 == 10 && i % 13 > 0 ? Long.MAX_VALUE / 50 : i - 500
                    })
            .toList();
    cluster.add(sales, rows, 2, 100L << 20);
    option("pushdown.joins", "false");
    option("pushdown.joins.rows.min", "500");
    option("pushdown.join-keys.rows.min", "500");
    session.conf().set("spark.sql.adaptive.enabled", false);
    session.conf().set("spark.sql.shuffle.partitions", 1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT d.name, count(*), count(paid), sum(paid), avg(paid), sum(paid * paid), sum(points),"
            + " min(paid), count(DISTINCT d.id), count(*) FILTER (WHERE points > 0)"
            + JOINED
            + " JOIN customers d ON c.name = d.name GROUP BY 1",
        "SELECT c.id, count(paid), sum(paid) FROM customers c FULL JOIN sales ON buyer = c.id"
            + " GROUP BY 1",
        "SELECT sum(paid), max(name)" + JOINED,
        "SELECT count(*), sum(paid)" + JOINED + " WHERE name = 'nobody'"
      })
  void returnsSparksResultFromFewerRows(String sql) {
    Dataset<Row> pushed = session.sql(sql);
    List<Row> rows = pushed.collectAsList();
    assertThat(scanOf("sales", pushed.queryExecution().optimizedPlan()))
        .contains("group by [buyer]");
    assertThat(
            Trees.nodes(pushed.queryExecution().executedPlan(), BatchScanExec.class).stream()
                .filter(scan -> scan.table().name().endsWith("sales"))
                .mapToLong(scan -> scan.metrics().apply("rowsSent").value())
                .sum())
        .isLessThan(SALES / 4);

    option("pushdown.aggregates", "false");
    Dataset<Row> expected = session.sql(sql);
    assertThat(scanOf("sales", expected.queryExecution().optimizedPlan()))
        .contains("pushed aggregates=[]");
    assertThat(pushed.schema()).isEqualTo(expected.schema());
    assertThat(rows).containsExactlyInAnyOrderElementsOf(expected.collectAsList());
  }

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT name, count(*), max(paid) FROM sales LEFT JOIN customers c ON buyer = c.id AND"
            + " c.id > 20 GROUP BY 1",
        "SELECT name, count(paid) FROM sales RIGHT JOIN customers c ON buyer = c.id GROUP BY 1",
        "SELECT count(*), avg(paid) FROM sales SEMI JOIN customers c ON buyer = c.id",
        "SELECT buyer, count(*), try_sum(points) FROM sales ANTI JOIN customers c ON buyer = c.id"
            + " GROUP BY 1",
        "SELECT DISTINCT name, buyer % 3" + JOINED,
        "SELECT name, sum(twice) FROM (SELECT name, paid + paid twice, c.id"
            + JOINED
            + " WHERE sin(buyer) > -1) JOIN large USING (id) GROUP BY 1",
        "SELECT big, count(*) FROM sales JOIN large ON buyer = id WHERE points < -1000 GROUP BY 1"
      })
  void returnsSparksResultForOtherJoins(String sql) {
    session.conf().set("spark.sql.optimizer.dynamicPartitionPruning.enabled", false);
    returnsSparksResultFromFewerRows(sql);
  }

  @Test
  void failsIfTheSumOfJoinedRowsOverflows() {
    Dataset<Row> query =
        session.sql(
            "SELECT sum(points) FROM sales LEFT JOIN customers c ON buyer = c.id GROUP BY name");
    assertThat(scanOf("sales", query.queryExecution().optimizedPlan())).contains("SUM(points)");
    assertThatThrownBy(query::collect).hasMessageContaining("OVERFLOW");
  }

  @Test
  void keepsTheJoinFilterAndReachesAFixedPoint() {
    LogicalPlan plan = input("SELECT sum(paid)" + JOINED + " WHERE name = 'customer 1'");

    assertThat(
            scanOf("sales", applied(new JoinKeysRule(), applied(new EagerAggregationRule(), plan))))
        .contains("[SUM(paid)] group by [buyer]", "join filters=[buyer IN shop.customers.id]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sum(points * 100)" + JOINED,
        "sum(points + c.id)" + JOINED,
        "sum(paid), sum(c.id)" + JOINED,
        "sum(paid)" + JOINED + " WHERE rand() < c.id",
        "sum(paid)" + JOINED + " GROUP BY sale",
        "count(*) FROM sales RIGHT JOIN customers c ON buyer = c.id",
        "sum(coalesce(points, 1)) FROM customers c LEFT JOIN sales ON buyer = c.id",
        "count(*) FROM customers c SEMI JOIN sales ON buyer = c.id",
        "count(*) FROM sales, customers"
      })
  void leavesTheAggregationToSparkIfItIsUnsafeOrUseless(String query) {
    LogicalPlan plan = input("SELECT " + query);

    assertThat(new EagerAggregationRule().apply(plan)).isSameAs(plan);
  }
}
