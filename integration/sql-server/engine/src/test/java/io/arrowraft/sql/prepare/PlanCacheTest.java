package io.arrowraft.sql.prepare;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.bind.mysql.MySqlPlanner;
import io.arrowraft.sql.bind.parameter.StatementTemplate;
import io.arrowraft.sql.bind.spark.SparkPlanner;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class PlanCacheTest {
  private static PlanSession session;

  @BeforeAll
  static void createTables() {
    session =
        PlanSession.open(
            "CREATE TABLE t (id INT PRIMARY KEY, name TEXT, d DECIMAL(10, 2))",
            "CREATE TABLE secret (code INT)",
            "INSERT INTO t VALUES (1, 'a', 1.5), (2, 'b', 2.5)");
  }

  @AfterAll
  static void close() {
    session.close();
  }

  @Test
  void statementsThatDifferInValuesShareAPlan() {
    assertThat(session.plan("SELECT name FROM t WHERE id = 1 AND name LIKE 'a%'"))
        .isSameAs(session.plan("SELECT name FROM t /* trace */ WHERE id=-2 AND name LIKE 'b'"))
        .isSameAs(session.plan("SELECT name FROM t WHERE id = ? AND name LIKE ?", 3, "c"));
    assertThat(session.plan("SELECT name FROM t WHERE id IN (1, 2, 3, 4, 5)"))
        .isSameAs(session.plan("SELECT name FROM t WHERE id IN (1, 2, 3, 4, 5, 6, 7, 8)"));
    assertThat(session.plan("SELECT EXISTS (SELECT 1 FROM t WHERE id = 1) AS e"))
        .isSameAs(session.plan("SELECT EXISTS (SELECT 1 FROM t WHERE id = 2) AS e"));
  }

  @Test
  void planWithAConstantIsSharedOnlyForThatConstant() {
    String query = "SELECT id FROM t WHERE d / ? > 1 AND id = ?";
    try (PlanSession spark = session.spark()) {
      assertThat(spark.plan(query, 3, 1))
          .isSameAs(spark.plan(query, 3, 2))
          .isNotSameAs(spark.plan(query, 30, 1));
    }
  }

  @Test
  void rowsOfAnInsertShareAPlan() {
    SqlText text =
        SqlText.parse(
            "INSERT INTO t VALUES (1, 'a', 1.5), (5000000000, NULL, -10.5), (3, 'c', NULL)");
    List<String> keys = new ArrayList<>();
    StatementTemplate.of(text, List.of(), null).forEachRemaining(row -> keys.add(row.key()));
    SqlText single = SqlText.parse("INSERT INTO t VALUES (9, 'z', 0.1)");
    assertThat(keys)
        .hasSize(3)
        .containsOnly(StatementTemplate.of(single, List.of(), null).next().key());
  }

  @Test
  void cachedPlanContainsNothingOfASession() {
    String query = "SELECT connection_id(), @v, database(), uuid(), now(6), @v IS NULL";
    try (TestSession other = session.sql().another()) {
      session.sql().run("SET @v = 'first'");
      other.run("SET @v = 'second'");
      List<String> first = List.of(session.rows(query).get(0).split("\\|"));
      List<String> second = List.of(other.rows(query).get(0).split("\\|"));
      assertThat(second.subList(0, 3))
          .containsExactly("" + other.session().state().id(), "second", other.namespace());
      assertThat(second.subList(3, 5)).doesNotContainAnyElementsOf(first);
      other.run("SET @v = NULL");
      assertThat(other.rows(query).get(0)).endsWith("true");
    }
  }

  @Test
  void databaseDialectAndTimeZoneArePartOfTheKey() {
    String query = "SELECT length('é'), from_unixtime(0), count(*) FROM t";
    try (PlanSession spark = session.spark();
        PlanSession other = PlanSession.open("CREATE TABLE t (id INT)")) {
      assertThat(session.rows(query)).containsExactly("2|1970-01-01 00:00:00|2");
      assertThat(spark.rows(query)).containsExactly("1|1970-01-01 00:00:00|2");
      assertThat(other.rows(query)).containsExactly("2|1970-01-01 00:00:00|0");
      other.sql().run("SET time_zone = '+02:00'");
      assertThat(other.rows(query)).containsExactly("2|1970-01-01 02:00:00|0");
    }
  }

  @Test
  void doesNotCacheADateThatSparkEvaluatesDuringPlanning() {
    try (PlanSession spark = session.spark()) {
      for (String query :
          List.of("SELECT TIMESTAMP 'now'", "SELECT CAST('n' || 'ow' AS TIMESTAMP)")) {
        assertThat(spark.plan(query)).isNotSameAs(spark.plan(query));
      }
    }
  }

  @Test
  void plansAgainAfterATableOrViewChanges() {
    session.sql().run("CREATE TABLE changing (a INT)", "CREATE VIEW v AS SELECT 1 AS a");
    assertThat(session.plan("SELECT * FROM changing").columns()).hasSize(1);
    assertThat(session.rows("SELECT * FROM v")).containsExactly("1");
    session
        .sql()
        .run("ALTER TABLE changing ADD b INT", "CREATE OR REPLACE VIEW v AS SELECT 2 AS a");
    assertThat(session.plan("SELECT * FROM changing").columns()).hasSize(2);
    assertThat(session.rows("SELECT * FROM v")).containsExactly("2");
  }

  private static SqlUser userWithout(Set<String> tables) {
    return new SqlUser() {
      @Override
      public String name() {
        return "ann";
      }

      @Override
      public boolean has(Privilege privilege, String namespace, String table) {
        return table == null || !tables.contains(table);
      }

      @Override
      public boolean canSee(String namespace, String table) {
        return has(Privilege.SELECT, namespace, table);
      }
    };
  }

  @Test
  void checksPrivilegesOnEveryExecutionBeforeRevealingAnything() {
    session.sql().run("CREATE VIEW codes AS SELECT code FROM secret");
    SqlUser user = userWithout(Set.of("secret", "absent"));
    SqlEngine engine = SqlFixture.engine();
    try (TestSession ann =
        new TestSession(engine, engine.open(user, Dialect.MYSQL, "test", () -> {}))) {
      ann.session().use(session.sql().namespace());
      for (String query :
          List.of(
              "SELECT * FROM SECRET",
              "SELECT * FROM codes",
              "SELECT id FROM t WHERE false AND id IN (SELECT code FROM secret)",
              "WITH hidden AS (SELECT * FROM secret) SELECT 1 FROM hidden WHERE false",
              "SELECT cod FROM secret",
              "SELECT * FROM absent")) {
        assertThat(ann.fails(SqlError.TABLE_ACCESS_DENIED, query)).doesNotContain("code");
        session.outcome(query);
        ann.fails(SqlError.TABLE_ACCESS_DENIED, query);
      }
      ann.run("SET arrowraft_dialect = 'spark'");
      ann.fails(SqlError.TABLE_ACCESS_DENIED, "WITH unused AS (SELECT * FROM secret) SELECT 1");
      ann.fails(SqlError.TABLE_ACCESS_DENIED, "SELECT * FROM IDENTIFIER(concat('sec', 'ret'))");
      ann.run("SET arrowraft_dialect = DEFAULT");
      assertThat(session.rows("SELECT user()")).containsExactly("root@%");
      assertThat(ann.rows("SELECT user()")).containsExactly("ann@%");
    }
  }

  @Test
  void describesAStatementWithoutArguments() {
    String query =
        "SELECT name, id + ? AS next, round(d, ?) AS r FROM t WHERE name LIKE ? LIMIT ?, ?";
    assertThat(session.sql().session().prepare(query).columns())
        .extracting(ResultColumn::name)
        .containsExactly("name", "next", "r");
  }

  @Test
  void warmUpAndStatementsWithoutTablesDoNotContactTheCluster() {
    EngineContext shared = SqlFixture.engine().context();
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    SqlPlanner planner =
        new SqlPlanner(
            new EngineContext(shared.settings(), null, null, meters, shared.services()),
            new MySqlPlanner(),
            new SparkPlanner());
    session.inStatement(
        context -> {
          StatementContext offline = withoutCluster(context);
          planner.warmUp(offline);
          planner.plan(SqlText.parse("SELECT now() WHERE 1 < 2"), List.of(), offline);
          return planner.plan(SqlText.parse("SELECT now() WHERE 1 < 4"), List.of(), offline);
        });
    assertThat(meters.counter("arrowraft_sql_plan_cache_misses_total").count()).isEqualTo(1);
    assertThat(meters.counter("arrowraft_sql_plan_cache_hits_total").count()).isEqualTo(1);
  }

  private static StatementContext withoutCluster(StatementContext context) {
    return (StatementContext)
        Proxy.newProxyInstance(
            StatementContext.class.getClassLoader(),
            new Class<?>[] {StatementContext.class},
            (proxy, method, arguments) -> {
              assertThat(method.getName()).isNotIn("reader", "table", "engine", "await");
              return method.invoke(context, arguments);
            });
  }
}
