package io.arrowraft.spark.extensions.optimizer;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.spark.RuleTestBase;
import io.arrowraft.spark.extensions.workarounds.RecursionRule;
import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.DynamicPruningSubquery;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests {@link JoinKeysRule} and the rules that remove the dynamic pruning filters that it adds.
 */
class JoinKeysRuleTest extends RuleTestBase {
  private static final String FEW = "(SELECT id FROM customers WHERE name = 'customer 1')";
  private static final String FILTER = "join filters=[order_id IN shop.customers.id]";

  @BeforeEach
  void filterSmallTables() {
    option("pushdown.join-keys.rows.min", "0");
  }

  private LogicalPlan joined(String sql) {
    return applied(new JoinKeysRule(), input(sql));
  }

  private static List<DynamicPruningSubquery> prunings(LogicalPlan plan) {
    return Trees.nodes(plan, Filter.class).stream()
        .flatMap(filter -> Trees.nodes(filter.condition(), DynamicPruningSubquery.class).stream())
        .toList();
  }

  @Test
  void looksUpRegionsOncePerScanAlthoughRulesRewriteTheScans() {
    long before = cluster.regionLookups.get();

    String explained =
        plan("SELECT * FROM lines l JOIN " + FEW + " c ON l.order_id = c.id")
            .executedPlan()
            .toString();

    assertThat(explained).contains("BatchScan");
    assertThat(cluster.regionLookups.get() - before).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({
    "INNER, true",
    "LEFT SEMI, true",
    "RIGHT, true",
    "LEFT, false",
    "LEFT ANTI, false",
    "FULL, false"
  })
  void filtersJoinSideOnlyIfItsUnmatchedRowsAreDropped(String joinType, boolean filtered) {
    LogicalPlan plan =
        joined("SELECT * FROM lines l " + joinType + " JOIN " + FEW + " c ON l.order_id = c.id");

    assertThat(scanOf("lines", plan).contains(FILTER)).isEqualTo(filtered);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SELECT order_id AS k, sin(pieces) FROM lines                                | true
          SELECT order_id AS k, collect_list(flag) FROM lines GROUP BY order_id       | true
          SELECT order_id + 1 AS k FROM lines                                         | false
          SELECT order_id AS k FROM lines LIMIT 5                                     | false
          SELECT order_id AS k, rand() FROM lines                                     | false
          SELECT order_id AS k, rank() OVER (PARTITION BY flag ORDER BY tax) FROM lines | false
          """)
  void tracesJoinKeyThroughGroupingButNotArithmeticLimitRandOrWindow(
      String probe, boolean filtered) {
    LogicalPlan plan = joined("SELECT * FROM (" + probe + ") l JOIN " + FEW + " c ON l.k = c.id");

    assertThat(scanOf("lines", plan).contains(FILTER)).isEqualTo(filtered);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SELECT * FROM t a JOIN $few c ON a.k = c.id JOIN t b ON a.s = b.s                  | 10MB
          SELECT * FROM t JOIN $few c ON k = c.id WHERE s + id > (SELECT max(s + k) FROM t)  | 10MB
          SELECT * FROM t WHERE s + k > (SELECT max(s) FROM t JOIN $few c ON k = c.id)       | 10MB
          SELECT s FROM t JOIN range(3) ON k = id UNION ALL SELECT s + k FROM t              | 10MB
          SELECT s FROM t JOIN customers ON k = id UNION ALL SELECT s + k FROM t             | -1
          """)
  void keepsCopiesOfAnAggregationEqual(String query, String broadcastThreshold) {
    session.conf().set("spark.sql.autoBroadcastJoinThreshold", broadcastThreshold);
    String totals = "WITH t AS (SELECT order_id k, count(pieces) s FROM lines GROUP BY order_id) ";

    assertThat(scansThatRun("lines", totals + query.replace("$few", FEW))).hasSize(1);
  }

  @Test
  void removesSparksDynamicPruningFromASharedBroadcast() {
    String join = "SELECT price FROM lines JOIN customers c ON order_id = c.id";
    String sql =
        join
            + " JOIN (SELECT id + 1 k FROM range(9) WHERE id % 2 = 0) ON c.id = k UNION ALL "
            + join;

    assertThat(prunings(input(sql)))
        .anyMatch(pruning -> Trees.sql(pruning.pruningKey()).equals("id"));
    assertThat(scansThatRun("customers", sql)).hasSize(1);
  }

  @Test
  void passesKeysThroughASharedBroadcastWithoutFilteringIt() {
    String sql =
        """
        SELECT price FROM lines JOIN customers c ON order_id = c.id JOIN large g ON c.id = g.id AND big > 0
        UNION ALL SELECT tax FROM lines JOIN customers c ON line = c.id""";

    assertThat(scansThatRun("customers", sql))
        .singleElement()
        .asString()
        .doesNotContain("join filters");
    assertThat(scansThatRun("lines", sql))
        .anyMatch(scan -> scan.contains("order_id IN shop.customers.id"));
  }

  @Test
  void filtersACopyIfOnlyFewKeysAreLookedUp() {
    String sql =
        """
        WITH t AS (SELECT order_id k, count(pieces) s FROM lines GROUP BY order_id)
        SELECT s FROM t JOIN large ON k = id AND amount > 0 AND id < 9 AND big = 1 UNION ALL SELECT s + k FROM t""";

    assertThat(scansThatRun("lines", sql))
        .hasSize(2)
        .anyMatch(scan -> scan.contains("join filters"));
  }

  @Test
  void doesNotFilterScanWithFewerRowsThanMinimum() {
    option("pushdown.join-keys.rows.min", "1000000");

    assertThat(scanOf("lines", joined("SELECT * FROM lines JOIN " + FEW + " ON order_id = id")))
        .doesNotContain("join filters");
  }

  @Test
  void usesDynamicPruningForKeysFromNonConnectorSource() {
    LogicalPlan plan = joined("SELECT * FROM lines JOIN range(3) ON order_id = id");

    assertThat(prunings(plan))
        .map(pruning -> Trees.sql(pruning.pruningKey()))
        .containsExactly("order_id");
    assertThat(prunings(plan)).noneMatch(DynamicPruningSubquery::onlyInBroadcast);
  }

  @Test
  void takesKeysOnlyFromBroadcastIfSourceIsNotRepeatable() {
    String limited = "(SELECT id FROM range(0, 9, 1, 2) WHERE id % 2 = 0 LIMIT 3)";

    assertThat(prunings(joined("SELECT * FROM lines JOIN " + limited + " ON order_id = id")))
        .singleElement()
        .matches(DynamicPruningSubquery::onlyInBroadcast);
  }

  @Test
  void addsNoDynamicPruningForNondeterministicBuildSide() {
    assertThat(
            prunings(
                joined(
                    "SELECT * FROM lines JOIN (SELECT id, uuid() FROM range(3)) ON order_id = id")))
        .isEmpty();
  }

  @Test
  void removesDynamicPruningOnlyInsideRecursiveQuery() {
    String join = "SELECT order_id AS n FROM lines JOIN range(3) ON order_id = id";
    LogicalPlan plain = joined(join);
    LogicalPlan recursive =
        joined(
            "WITH RECURSIVE r(n) AS ("
                + join
                + " UNION ALL SELECT n + 1 FROM r WHERE n < 3) TABLE r");
    assertThat(prunings(recursive)).isNotEmpty();

    assertThat(prunings(applied(new RecursionRule(), recursive))).isEmpty();
    assertThat(applied(new RecursionRule(), plain)).isEqualTo(plain);
  }

  @Test
  void removesDynamicPruningFiltersThatContainNestedOnes() {
    LogicalPlan plan =
        input(
            """
            SELECT * FROM (SELECT id AS k FROM range(9) WHERE id % 2 = 0) r
            JOIN customers c ON r.k = c.id JOIN lines l ON c.name = l.flag
            """);
    assertThat(prunings(plan)).anyMatch(pruning -> DynamicPruningFilters.existIn(pruning.plan()));

    assertThat(prunings(applied(new NestedPruningRule(), plan)))
        .isNotEmpty()
        .noneMatch(pruning -> DynamicPruningFilters.existIn(pruning.plan()));
  }
}
