package io.arrowraft.sql.expression.limit;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.mysql.DialectRules;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs expensive expressions on an engine whose statements may hold 1 MiB of values. */
final class ExpressionLimitsTest {
  /** Far more than planning and a rejected call allocate, and less than any call here would. */
  private static final long ALLOCATION_MAX = 150 << 20;

  private static final String NESTED_COUNTS = "'((((){1000}){1000}){1000}){1000}x'";

  /** Calls of 200 MB or more. The column z is zero, but the planner may not know that. */
  static final List<String> AMPLIFIERS =
      List.of(
          "repeat('x', 200000000 + z)",
          "space(200000000 + z)",
          "lpad('x', 200000000 + z, 'y')",
          "rpad(X'00', 200000000 + z)",
          "sequence(z, -200000000)",
          "sequence(TIMESTAMP '2000-01-01', TIMESTAMP '2020-01-01', make_dt_interval(z, 0, 0, 1))",
          "array_repeat(z, 200000000)",
          "array_insert(array(1), 200000000 + z, 1)",
          "replace(repeat('x', 20000 + z), 'x', repeat('y', 20000))",
          "replace(repeat('x', 20000 + z) COLLATE UTF8_LCASE, 'X', repeat('y', 20000))",
          "regexp_replace(repeat('x', 20000 + z), 'x', repeat('y', 20000))",
          "regexp_replace(repeat('x', 20000 + z), '.+', repeat('$0', 20000))",
          "format_string('%200000000d', z)",
          "format_string(repeat('%1$s', 20000), repeat('x', 20000 + z))",
          "format_number(z, 200000000)",
          "concat_ws(repeat('x', 20000), array_repeat('', 10000 + z))",
          "array_join(array_repeat('', 10000 + z), repeat('x', 20000))",
          "flatten(array_repeat(sequence(z, 20000), 20000))",
          "to_json(array_repeat(named_struct('" + "n".repeat(50_000) + "', z), 5000))",
          "hex(".repeat(28) + "string(z)" + ")".repeat(28));

  /** Calls of 200 MB or more that no constant expression can contain. */
  static final List<String> HIGHER_ORDER =
      List.of(
          "transform(sequence(z, 2000), x -> repeat('x', 100000 + x))",
          "transform(sequence(z, 5000), x -> transform(sequence(z, 5000), y -> x + y))",
          "zip_with(sequence(z, 2000), array(), (x, y) -> space(100000))",
          "map_values(transform_values(map_from_arrays(sequence(z, 2000), sequence(z, 2000)), (k, v) -> space(100000)))",
          "aggregate(sequence(z, 27), 'x', (all, x) -> concat(all, all))",
          "aggregate(sequence(z, 27), array(1), (all, x) -> flatten(array(all, all)))");

  private static SqlEngine engine;
  private final TestSession sql = session(Dialect.SPARK);

  @BeforeAll
  static void start() {
    engine =
        SqlEngine.start(
            SqlFixture.settings().with(SqlSettings.STATEMENT_MEMORY, 4L << 20),
            new SimpleMeterRegistry());
    engine.warmUp();
  }

  @AfterAll
  static void stop() {
    engine.close();
  }

  @AfterEach
  void close() {
    sql.close();
  }

  private static TestSession session(Dialect dialect) {
    TestSession session = SqlFixture.session(engine, dialect, SqlFixture.newNamespace());
    session.run("SET arrowraft_route = 'local'");
    return session;
  }

  private static long allocatedBytes() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
  }

  private void assertStoppedEarly(TestSession session, String statement) {
    long before = allocatedBytes();
    session.fails(SqlError.VALUE_TOO_LONG, statement);
    assertThat(allocatedBytes() - before).as(statement).isLessThan(ALLOCATION_MAX);
  }

  private static String onRow(String call) {
    return "SELECT hash(" + call + ") FROM (SELECT int(id) AS z FROM range(1))";
  }

  @Test
  void stopsLargeValuesDuringExecution() {
    AMPLIFIERS.forEach(call -> assertStoppedEarly(sql, onRow(call)));
    HIGHER_ORDER.forEach(call -> assertStoppedEarly(sql, onRow(call)));
  }

  @Test
  void stopsLargeValuesInTheOptimizer() {
    for (String call : AMPLIFIERS) {
      assertStoppedEarly(sql, "SELECT hash(" + call + ") FROM VALUES (0) AS t(z)");
    }
    assertStoppedEarly(
        sql,
        "SELECT repeat('x', 100000 + z) FROM VALUES "
            + String.join(",", Collections.nCopies(50, "(0)"))
            + " AS t(z)");
  }

  @Test
  void stopsLargeValuesInTheAnalyzerAndInDdl() {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, s STRING)");
    for (String statement :
        List.of(
            "SELECT * FROM VALUES (#)",
            "SELECT * FROM VALUES (lpad(nvl('x', 'y'), 200000000))",
            "SELECT 1 LIMIT length(#)",
            "SELECT * FROM range(length(#))",
            "SELECT from_json('{}', #)",
            "SELECT * FROM IDENTIFIER(#)",
            "SELECT * FROM t TIMESTAMP AS OF #",
            "INSERT INTO t VALUES (1, #)",
            "SET @a = #",
            "CREATE VIEW v AS SELECT #",
            "CREATE TABLE u (s STRING DEFAULT #)",
            "CREATE TABLE u (a STRING, s STRING GENERATED ALWAYS AS (concat(a, #)))",
            "ALTER TABLE t ALTER COLUMN s SET DEFAULT #",
            "ALTER TABLE t ADD COLUMN d STRING DEFAULT #",
            "ALTER TABLE t ADD CONSTRAINT c CHECK (s <> #)")) {
      assertStoppedEarly(sql, statement.replace("#", "lpad('x', 200000000, 'y')"));
    }
  }

  @Test
  void stopsLargeValuesOfMySqlsFunctions() {
    try (TestSession mysql = session(Dialect.MYSQL)) {
      for (String statement :
          List.of(
              "SELECT repeat('x', 200000000)",
              "SELECT space(200000000 + id) FROM range(1)",
              "SELECT rpad('x', 9000000000, 'y')",
              "SELECT CAST('x' AS BINARY(200000000))",
              "SELECT substring('x', length(repeat('x', 200000000)))",
              "SELECT " + "quote(".repeat(28) + "''''" + ")".repeat(28),
              "CREATE TABLE u (s TEXT CHECK (s <> lpad('x', 200000000, 'y')))")) {
        assertStoppedEarly(mysql, statement);
      }
    }
  }

  @Test
  void extractsFromADocumentOfATenthOfTheLimit() {
    String query =
        "SELECT json_unquote(json_extract(concat('[', repeat('{\"id\": 12345, \"name\": \"abcdef\"},', 3000 + id), '1]'), %s)) FROM range(1)";
    try (TestSession mysql = session(Dialect.MYSQL)) {
      assertThat(mysql.rows(query.formatted("'$[7].name'"))).containsExactly("abcdef");
      assertStoppedEarly(mysql, query.formatted("'$'" + ", '$'".repeat(2000)));
    }
  }

  @Test
  void addsUpTheValuesOfAStatement() {
    String source = " FROM (SELECT repeat('x', 100000 + id) AS a FROM range(1) LIMIT 1)";
    for (String item : List.of("a", "a AS b", "upper(a)", "if(rand() < 2, a, '')")) {
      assertStoppedEarly(sql, "SELECT " + String.join(",", Collections.nCopies(50, item)) + source);
    }
    sql.run("CREATE TABLE t (a STRING)", "INSERT INTO t VALUES (repeat('x', 100000))");
    String doubled = "t";
    for (int i = 0; i < 12; i++) {
      doubled = "(SELECT concat(a, a) AS a FROM " + doubled + ")";
    }
    assertStoppedEarly(sql, "SELECT length(a) FROM " + doubled);
    assertStoppedEarly(sql, "SELECT concat(a" + ", a".repeat(2000) + ") FROM t");
    assertStoppedEarly(sql, "SELECT a" + ", lower(a)".repeat(50) + " FROM t");
    assertStoppedEarly(sql, "SELECT stack(200000000, 1)");
    assertStoppedEarly(sql, "VALUES (round(1, 200000000))");
    assertStoppedEarly(sql, "SELECT randstr(200000000)");
    assertStoppedEarly(sql, "SELECT count_min_sketch(a, 1e-7d, 0.9d, 1) FROM t");
    for (String option : List.of("maxColumns", "MAXCHARSPERCOLUMN", "inputBufferSize")) {
      String options = "map('" + option + "', '200000000')";
      assertStoppedEarly(sql, "SELECT from_csv(a, 'c INT', " + options + ") FROM t");
      assertStoppedEarly(sql, "SELECT schema_of_csv('1', " + options + ")");
    }
    sql.run("SET @a = repeat('x', 60000)");
    sql.fails(SqlError.MEMORY_LIMIT, "SELECT @a" + ", @a".repeat(100));
  }

  @Test
  void chargesTheCopiesThatGeneratorsCreate() {
    sql.run(
        "CREATE TABLE t (a STRING)",
        "INSERT INTO t VALUES (concat('{\"k\": \"', repeat('x', 100000), '\"}'))");
    assertStoppedEarly(sql, "SELECT json_tuple(a" + ", 'k'".repeat(50) + ") FROM t");
    assertStoppedEarly(sql, "SELECT json_tuple(a" + ", substr(a, 3, 1)".repeat(20) + ") FROM t");
    assertStoppedEarly(sql, "SELECT * FROM t" + " LATERAL VIEW stack(1, a) v".repeat(40));
    String names = IntStream.range(0, 50).mapToObj(i -> ", 'n" + i + "'").collect(joining());
    assertThat(sql.rows("SELECT length(c0) FROM t, LATERAL json_tuple(a, 'k'" + names + ")"))
        .containsExactly("100000");
  }

  @Test
  void chargesTheRegistersOfADistinctCountBeforeItCreatesThem() {
    String query = "SELECT approx_count_distinct(id, %s) FROM range(3)";
    assertThat(sql.rows(query.formatted("0.02"))).containsExactly("3");
    assertStoppedEarly(sql, query.formatted("0.00001"));
  }

  @Test
  void rejectsTooManyGroupingSetsBeforeItExpandsThem() {
    String query = "SELECT count(*) FROM range(1) GROUP BY ";
    assertThat(sql.rows(query + "CUBE(id, id + 1), ROLLUP(id + 2)")).hasSize(8);
    String columns = String.join(", ", Collections.nCopies(40, "id"));
    for (String grouping :
        List.of(
            "CUBE(#)",
            "# WITH CUBE",
            "GROUPING SETS (CUBE(#))",
            "ROLLUP(#), ROLLUP(#), ROLLUP(#), ROLLUP(#), ROLLUP(#)")) {
      assertThat(sql.fails(SqlError.UNSUPPORTED, query + grouping.replace("#", columns)))
          .contains("4096 grouping sets");
    }
  }

  @Test
  void tryFunctionsDoNotHideALimit() {
    for (String source : List.of("range(1)", "VALUES (0) AS t(id)")) {
      String query = "SELECT string(try_to_binary(%s)) FROM " + source;
      assertStoppedEarly(sql, query.formatted("repeat('x', 200000000 + id), 'utf-8'"));
      sql.fails(
          SqlError.INVALID_ARGUMENT,
          query.formatted("regexp_replace(string(id), '(?<=a)b', ''), 'utf-8'"));
      assertThat(sql.rows(query.formatted("repeat('x', 2 + id), 'hex'"))).containsExactly("NULL");
      assertThat(sql.rows(query.formatted("repeat('4', 2 + id), 'hex'"))).containsExactly("D");
    }
  }

  @Test
  void doesNotEvaluateTheArgumentOfTypeof() {
    assertThat(sql.rows("SELECT typeof(id), upper(typeof(id / 0)), typeof(1 / 0) FROM range(1)"))
        .containsExactly("bigint|DOUBLE|double");
  }

  @Test
  void doesNotCountValuesThatAreGarbage() {
    assertThat(sql.rows("SELECT sum(length(repeat('x', 100000 + id % 1))) FROM range(200)"))
        .containsExactly("20000000");
    assertThat(
            sql.rows(
                "SELECT sum(size(transform(sequence(id, id + 9), x -> space(10000)))) FROM range(200)"))
        .containsExactly("2000");
    assertThat(
            sql.rows(
                "SELECT length(aggregate(sequence(1, 2000), '', (all, x) -> concat(all, 'abcde')))"))
        .containsExactly("10000");
  }

  /** Calls each function with combinations of large counts, long strings and long arrays. */
  @Tag("nightly")
  @Test
  void noFunctionAllocatesMuchMoreThanTheLimit() {
    String text = "repeat('1', 15000)";
    String count = "200000000";
    String array = "array_repeat('1', 10000)";
    List<List<String>> calls =
        List.of(
            List.of(count),
            List.of("1", count),
            List.of(text, count),
            List.of(count, text),
            List.of(text, array),
            List.of(array, text),
            List.of(array, count),
            List.of(text, count, text),
            List.of(text, "'1'", text),
            List.of(array, count, text));
    // MySQL's dialect also has Spark's functions, some of them with the prefix spark_.
    Dialect dialect = Dialect.MYSQL;
    Set<String> functions = new TreeSet<>();
    Trees.list(DialectRules.of(dialect).functions().listFunction())
        .forEach(name -> functions.add(name.funcName()));
    functions.remove("sleep");
    // It compares an unknown name with those of all collations, which creates only garbage.
    functions.remove("collate");
    List<String> unbounded = new ArrayList<>();
    try (TestSession session = session(dialect)) {
      for (String function : functions) {
        for (List<String> arguments : calls) {
          String query = "SELECT `%s`(%s)".formatted(function, String.join(", ", arguments));
          long before = allocatedBytes();
          String outcome = outcome(session, query);
          if (allocatedBytes() - before > ALLOCATION_MAX) {
            // The first call may load tables, such as ICU's. The alias bypasses the plan cache.
            before = allocatedBytes();
            outcome += outcome(session, query + " AS repeated");
          }
          if (allocatedBytes() - before > ALLOCATION_MAX
              || outcome.contains("than the server has")) {
            unbounded.add(query);
          }
        }
      }
    }
    assertThat(unbounded).isEmpty();
  }

  private static String outcome(TestSession session, String query) {
    try (RowStream rows = ((QueryResult) session.session().execute(query)).rows()) {
      return rows.next() == null ? "no rows" : "rows";
    } catch (SqlException failure) {
      return failure.getMessage();
    }
  }

  @Test
  void rejectsAHugePatternInEveryFunctionAndPhase() {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, s STRING)", "INSERT INTO t VALUES (1, 'ax')");
    for (String call :
        List.of(
            "# RLIKE P",
            "regexp_like(#, P)",
            "regexp_count(#, P)",
            "regexp_instr(#, P)",
            "regexp_substr(#, P)",
            "regexp_extract(#, P)",
            "regexp_extract_all(#, P)",
            "regexp_replace(#, P, '')",
            "split(#, P)",
            "str_to_map(#, P)",
            "str_to_map(#, ',', P)",
            "parse_url('http://h/?' || #, 'QUERY', P)",
            "try_parse_url('http://h/?' || #, 'QUERY', P)")) {
      String constant = call.replace("P", NESTED_COUNTS).replace("#", "'ax'");
      for (String query :
          List.of(
              "SELECT " + call.replace("P", NESTED_COUNTS).replace("#", "s") + " FROM t",
              "SELECT " + constant)) {
        assertThat(sql.fails(SqlError.INVALID_ARGUMENT, query)).contains("repetitions");
      }
      sql.fails(SqlError.INVALID_ARGUMENT, "SELECT * FROM VALUES (" + constant + ")");
      sql.fails(SqlError.INVALID_ARGUMENT, "SELECT 1 LIMIT length(string(" + constant + "))");
      sql.fails(SqlError.UNSUPPORTED, "CREATE TABLE u (s STRING DEFAULT string(" + constant + "))");
    }
    sql.fails(
        SqlError.UNSUPPORTED,
        "SELECT 'a' LIKE ANY (CAST('ax' RLIKE " + NESTED_COUNTS + " AS STRING))");
    sql.fails(
        SqlError.INVALID_ARGUMENT,
        "ALTER TABLE t ADD CONSTRAINT c CHECK (s RLIKE " + NESTED_COUNTS + ")");
    try (TestSession mysql = session(Dialect.MYSQL)) {
      mysql.fails(SqlError.INVALID_ARGUMENT, "SELECT 'ax' REGEXP " + NESTED_COUNTS);
    }
  }

  @Test
  void matchesWithoutBacktracking() {
    assertThat(sql.rows("SELECT regexp_count(repeat('a', 100 + id), '(.*a){20}b') FROM range(1)"))
        .containsExactly("0");
    String pattern = "'" + "%a".repeat(20) + "%b'";
    for (String condition :
        List.of("LIKE P", "ILIKE P", "LIKE ANY (P, 'c')", "LIKE ALL (P, '%')")) {
      String test = " " + condition.replace("P", pattern);
      assertThat(sql.rows("SELECT repeat('a', 200)" + test)).containsExactly("false");
      assertThat(sql.rows("VALUES (repeat('a', 200)" + test + ")")).containsExactly("false");
      assertThat(
              sql.rows("SELECT id FROM range(2) WHERE repeat('a', 200) || repeat('b', id)" + test))
          .containsExactly("1");
    }
    sql.run("CREATE TABLE " + "a".repeat(60) + " (id INT)");
    assertThat(sql.rows("SHOW TABLES LIKE '" + "*a".repeat(20) + "b'")).isEmpty();
  }

  @Test
  void keepsTheResultsOfOrdinaryCalls() {
    assertThat(
            sql.rows(
                "SELECT s LIKE p FROM VALUES ('abab', '%ab%ab'), ('ab', '%ab%b'), ('a.*b', 'a.*%'), ('axb', 'a.*%'), ('a%', '_\\\\%'), ('', '%%'), (NULL, '%') AS t(s, p)"))
        .containsExactly("true", "false", "true", "false", "true", "true", "NULL");
    assertThat(
            sql.rows(
                "SELECT regexp_replace(CAST(id AS STRING), '[01]', 'x'), count(*) FROM range(3) GROUP BY regexp_replace(CAST(id AS STRING), '[01]', 'x') ORDER BY 1"))
        .containsExactly("2|1", "x|2");
    assertThat(
            sql.rows(
                "SELECT sequence(id, 2), array_repeat(NULL, 1), split('a,b', ','), regexp_substr('ab', 'b'), 'A' ILIKE 'a', sequence(DATE '2020-01-01', DATE '2020-02-01', INTERVAL 1 MONTH), transform(array(1), x -> x + id) FROM range(1, 2)"))
        .containsExactly("[1, 2]|[null]|[a, b]|b|true|[2020-01-01, 2020-02-01]|[2]");
    assertThat(
            sql.rows(
                "SELECT parse_url(u, 'QUERY', 'b'), parse_url(u, 'QUERY', 'c'), parse_url(u, 'HOST', 'b') FROM VALUES ('http://h/?a=1&b=2') AS t(u)"))
        .containsExactly("2|NULL|NULL");
  }

  @Test
  void timeoutInterruptsNestedConstantArguments() {
    sql.run("SET max_execution_time = 200");
    sql.fails(SqlError.STATEMENT_TIMEOUT, "SELECT " + "round(0, ".repeat(40) + 0 + ")".repeat(40));
  }

  @Test
  void timeoutInterruptsOneExpression() {
    sql.run("SET max_execution_time = 200");
    for (String query :
        List.of(
            "SELECT exists(a, x -> exists(a, y -> exists(a, z -> x + y + z < 0))) FROM (SELECT sequence(id, 10000) AS a FROM range(1))",
            "SELECT exists(a, x -> exists(a, y -> exists(a, z -> x + y + z < 0))) FROM VALUES (sequence(1, 10000)) AS t(a)",
            "SELECT regexp_count(repeat('a', 50000 + id), '(a?a?a?a){1,500}.*b|a') FROM range(1)",
            "SELECT regexp_count(repeat('a', 50000), '(a?a?a?a){1,500}.*b|a')")) {
      sql.fails(SqlError.STATEMENT_TIMEOUT, query);
    }
  }
}
