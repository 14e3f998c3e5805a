package io.arrowraft.sql.execute.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that generated queries return the same rows on all routes, in both dialects. */
class RouteDifferentialIT {
  @Test
  void generatedQueriesReturnTheSameRowsOnAllRoutes() {
    check(Long.getLong("routes.seed", 1), Integer.getInteger("routes.queries", 20));
  }

  @Test
  void generatedQueriesSeeUncommittedRowsOnTheCoprocessorRoute() {
    checkInTransaction(Long.getLong("routes.seed", 1), Integer.getInteger("routes.queries", 12));
  }

  /** Each query is the reduced form of a generated one that has failed. */
  @Test
  void aggregatesWorkBelowSemiJoinsAndAsArgumentsOfFunctions() {
    RouteComparison comparison = new RouteComparison();
    try (TestSession session = SqlFixture.session()) {
      session.run(
          "CREATE TABLE t (id INT PRIMARY KEY, s TEXT)", "INSERT INTO t VALUES (1, 'a'), (2, 'a')");
      comparison.compare(
          session, "(SELECT s, count(*) FROM t GROUP BY s) INTERSECT (SELECT s, id FROM t)", false);
      comparison.compare(
          session, "SELECT min(id), floor(avg(id) * 4) * 1e0, min(s) LIKE max(s) FROM t", false);
      comparison.compare(
          session,
          "SELECT a.id AS s, floor(avg(a.id) * 4) * 1e0, count(if(b.id <= 1.5, 1, NULL))"
              + " FROM t a JOIN t b ON a.id = b.id GROUP BY a.id ORDER BY s",
          true);
    }
    assertThat(comparison.differences()).isEmpty();
    assertThat(comparison.nonEmpty()).isEqualTo(3);
  }

  @Test
  void nestedValuesAndVariantsAreTheSameOnAllRoutes() {
    RouteComparison comparison = new RouteComparison();
    try (TestSession session =
        SqlFixture.session(SqlFixture.engine(), Dialect.SPARK, SqlFixture.newNamespace())) {
      session.run(
          "CREATE TABLE t (id INT PRIMARY KEY, s STRUCT<a: INT, b: STRING>, l ARRAY<STRING>, m MAP<STRING, INT>, v VARIANT)",
          "INSERT INTO t VALUES (1, named_struct('a', 1, 'b', 'x'), array('p', NULL), map('k', 1), parse_json('{\"n\": 7}'))",
          "INSERT INTO t (id) VALUES (2)");
      comparison.compare(session, "SELECT * FROM t ORDER BY -id", true);
      comparison.compare(
          session, "SELECT s.b, variant_get(v, '$.n', 'int') FROM t WHERE s.a = 1", false);
    }
    assertThat(comparison.differences()).isEmpty();
    assertThat(comparison.nonEmpty()).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource
  void predicatesThatCanFailSeeOnlyTheRowsThatPassTheirGuards(Dialect dialect) {
    RouteComparison comparison = new RouteComparison();
    List<String> conditions =
        List.of(
            "s RLIKE '^[0-9]+$' AND CAST(s AS DECIMAL(9, 0)) > 1",
            "s RLIKE '^[0-9]+$' AND n + 1 > 1",
            "n < (SELECT max(n) FROM t) AND n + 1 > 1",
            "((a = 1 AND s RLIKE '^[0-9]+$') OR b = 3) AND n + 1 > 1",
            "if(id > 0, id, 9223372036854775807 + 1) = 1",
            "id = 1 OR (s = 'y' AND id = (SELECT max(n) FROM t) + 1)");
    try (TestSession mysql = SqlFixture.session();
        TestSession session = SqlFixture.session(mysql.engine(), dialect, mysql.namespace())) {
      mysql.run(
          "CREATE TABLE t (id BIGINT PRIMARY KEY, a INT, b INT, s TEXT, n BIGINT, KEY (a), KEY (b))",
          "INSERT INTO t VALUES (1, 1, 1, '5', 5), (2, 1, 2, 'x', 9223372036854775807)");
      conditions.forEach(
          each -> comparison.compare(session, "SELECT id FROM t WHERE " + each, false));
    }
    assertThat(comparison.differences()).isEmpty();
    assertThat(comparison.nonEmpty()).isEqualTo(conditions.size());
  }

  @Test
  void distinctAggregateOfAConstantSeesThatThereAreNoRows() {
    RouteComparison comparison = new RouteComparison();
    try (TestSession session = SqlFixture.session()) {
      session.run("CREATE TABLE t (id INT PRIMARY KEY, n INT)", "INSERT INTO t VALUES (1, 1)");
      comparison.compare(
          session,
          "SELECT sum(DISTINCT 2.75), count(DISTINCT 1), count(*) FROM t WHERE n = 2",
          false);
    }
    assertThat(comparison.differences()).isEmpty();
  }

  @Tag("nightly")
  @ParameterizedTest
  @MethodSource("seeds")
  void queriesOnOtherSchemasReturnTheSameRowsOnAllRoutes(long seed) {
    check(seed, 200);
    checkInTransaction(seed, 200);
  }

  static LongStream seeds() {
    return LongStream.range(2, 8);
  }

  private static String forMySql(String sql) {
    // MySQL's BOOLEAN is a TINYINT, which Spark's dialect does not accept as a condition.
    return sql.replace("TIMESTAMP_NTZ '", "TIMESTAMP '")
        .replace(" BOOLEAN", sql.startsWith("CREATE") ? " BIT(1)" : " BOOLEAN");
  }

  /** Some generated queries have syntax that only Spark accepts, such as a full outer join. */
  private static boolean isValid(TestSession session, String sql) {
    try {
      session.session().prepare(sql);
      return true;
    } catch (SqlException rejected) {
      assertThat(rejected.error())
          .as("%s: %s", sql, rejected.getMessage())
          .isIn(SqlError.SYNTAX, SqlError.ALIAS_REQUIRED, SqlError.UNKNOWN_COLUMN);
      return false;
    }
  }

  private static void check(long seed, int count) {
    Random random = new Random(seed);
    List<GeneratedTables.Table> tables = GeneratedTables.create(random);
    GeneratedQueries queries = new GeneratedQueries(random, tables);
    RouteComparison comparison = new RouteComparison();
    try (TestSession mysql = SqlFixture.session();
        TestSession spark = SqlFixture.session(mysql.engine(), Dialect.SPARK, mysql.namespace())) {
      tables.forEach(table -> table.statements().forEach(sql -> mysql.run(forMySql(sql))));
      RouteComparison.split(mysql, tables.get(0).name(), 2, 30);
      for (int i = 0; i < count; i++) {
        GeneratedQueries.Query query = queries.next();
        if (i % 2 == 0 && isValid(mysql, forMySql(query.sql()))) {
          comparison.compare(mysql, forMySql(query.sql()), query.ordered());
        } else {
          comparison.compare(spark, query.sql(), query.ordered());
        }
      }
    }
    assertSameRows(comparison, seed, count, tables);
  }

  /**
   * Alternates writes and queries. A query that depends on key order or indexes follows each
   * generated one.
   */
  private static void checkInTransaction(long seed, int count) {
    Random random = new Random(seed);
    List<GeneratedTables.Table> tables = GeneratedTables.create(random);
    GeneratedQueries queries = new GeneratedQueries(random, tables);
    GeneratedWrites writes = new GeneratedWrites(random, tables);
    List<String> byKey =
        List.of(
            "SELECT * FROM %s ORDER BY id LIMIT 6",
            "SELECT k, id FROM %s WHERE k > 0 ORDER BY k, id LIMIT 4 OFFSET 2",
            "SELECT id FROM %s WHERE id > 1 ORDER BY id LIMIT 4 OFFSET 2",
            "SELECT k, count(*) FROM %s GROUP BY k HAVING count(*) > 2 ORDER BY k",
            "SELECT count(*), min(c0), max(k) FROM %s WHERE id IN (-11, 3, 4, 101)",
            "SELECT id FROM %s WHERE c0 = 1 AND k = 1 ORDER BY id");
    RouteComparison comparison = new RouteComparison(Route.COPROCESSOR, Route.LOCAL);
    try (TestSession session = SqlFixture.session()) {
      tables.forEach(table -> table.statements().forEach(sql -> session.run(forMySql(sql))));
      RouteComparison.split(session, tables.get(0).name(), 2, 30);
      session.run("BEGIN", "SAVEPOINT s");
      for (int i = 0; i < count; i++) {
        session.run("SET arrowraft_dialect = 'mysql'");
        Stream.generate(writes::next).limit(3).forEach(sql -> session.run(forMySql(sql)));
        GeneratedQueries.Query query = queries.next();
        boolean mysql = i % 2 == 0 && isValid(session, forMySql(query.sql()));
        session.run("SET arrowraft_dialect = '" + (mysql ? "mysql" : "spark") + "'");
        comparison.compare(session, mysql ? forMySql(query.sql()) : query.sql(), query.ordered());
        comparison.compare(
            session,
            byKey.get(i % byKey.size()).formatted(GeneratedTables.pick(random, tables).name()),
            true);
      }
    }
    assertSameRows(comparison, seed, count, tables);
  }

  private static void assertSameRows(
      RouteComparison comparison, long seed, int count, List<GeneratedTables.Table> tables) {
    assertThat(comparison.differences())
        .withFailMessage(
            "Replay with -Droutes.seed=%d -Droutes.queries=%d%n%s%n%s",
            seed,
            count,
            tables.stream().map(table -> table.statements().get(0)).toList(),
            comparison.differences())
        .isEmpty();
    assertThat(comparison.nonEmpty()).isGreaterThan(count / 3);
  }
}
