package io.arrowraft.sql.execute.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.tpch.TpchQuery;
import io.arrowraft.tpch.TpchTables;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TpchRoutesIT {
  private static final double SCALE = 0.002;

  private static String namespace;

  @BeforeAll
  static void load() {
    namespace = SqlFixture.newNamespace();
    TpchTables.all()
        .forEach(
            table -> TpchTables.load(SqlFixture.database(), namespace, table, SCALE, rows -> {}));
  }

  @ParameterizedTest
  @EnumSource(Dialect.class)
  void storesFilterAndAggregateForQ1AndQ6(Dialect dialect) {
    try (TestSession session = SqlFixture.session(SqlFixture.engine(), dialect, namespace)) {
      for (int number : List.of(1, 6)) {
        List<String> plan = session.rows("EXPLAIN " + TpchQuery.of(number).sql());
        assertThat(plan.get(0)).startsWith("Route: coprocessor");
        assertThat(String.join("\n", plan))
            .containsPattern("pushed filters=\\[.*l_shipdate.*pushed aggregates=\\[.*SUM")
            .doesNotContain("not pushed", "Filter");
      }
    }
  }

  @Test
  void q1Q3AndQ6ReturnTheSameRowsOnAllRoutes() {
    compare(Dialect.MYSQL, List.of(TpchQuery.of(1), TpchQuery.of(3), TpchQuery.of(6)));
  }

  @Tag("nightly")
  @ParameterizedTest
  @EnumSource(Dialect.class)
  void allQueriesReturnTheSameRowsOnAllRoutes(Dialect dialect) {
    compare(dialect, TpchQuery.all());
  }

  private static void compare(Dialect dialect, List<TpchQuery> queries) {
    RouteComparison comparison = new RouteComparison();
    try (TestSession session = SqlFixture.session(SqlFixture.engine(), dialect, namespace)) {
      queries.forEach(query -> comparison.compare(session, query.sql(), /* ordered= */ true));
    }
    assertThat(comparison.differences()).isEmpty();
    assertThat(comparison.nonEmpty()).isGreaterThan(queries.size() * 2 / 3);
  }
}
