package io.arrowraft.sql.execute.route;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.proto.activity.ActivityGrpc;
import io.arrowraft.proto.activity.CancelQueryRequest;
import io.arrowraft.proto.activity.ListQueriesRequest;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import io.arrowraft.runtime.rpc.ClusterIdentity;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.spark.TikvCatalog;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.spark.SparkContext$;
import org.apache.spark.SparkStatusTracker;
import org.apache.spark.sql.classic.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the Spark route, on an engine with small limits that allows external access. */
class SparkRouteIT {
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(2);
  private static final MeterRegistry METERS = new SimpleMeterRegistry();
  private static final String ENDLESS = "SELECT max(hash(id)) FROM range(1000000000000000)";

  private static SqlEngine engine;
  private static String namespace;
  private final TestSession session = SqlFixture.session(engine, Dialect.MYSQL, namespace);

  @BeforeAll
  static void start() {
    namespace = EventsTable.create(10_000);
    engine =
        SqlEngine.start(
            SqlFixture.settings()
                .with(SqlSettings.STATEMENT_MEMORY, 512L << 10)
                .with(SqlSettings.ANALYTICS_RUNNING_MAX, 1)
                .with(SqlSettings.ANALYTICS_QUEUED_MAX, 1)
                .with(SqlSettings.SPARK_EXTERNAL_ACCESS, true),
            METERS);
  }

  @AfterEach
  void close() {
    session.close();
  }

  @AfterAll
  static void stop() {
    engine.close();
  }

  private static double gauge(String name) {
    return METERS.get("arrowraft_sql_analytics_" + name).gauge().value();
  }

  private static long timestamp() {
    var client = engine.context().client();
    return client.await(client.timestamp()).value();
  }

  @Test
  void insertReadsTheLatestRowsOnSparkAndProtectsThem() {
    try (TestSession other = session.another()) {
      session.run("CREATE TABLE source (id INT PRIMARY KEY)", "CREATE TABLE copied (id INT)");
      session.run("BEGIN");
      session.rows("SELECT * FROM source");
      other.run("INSERT INTO source VALUES (1)");
      session.run("SET arrowraft_route = 'spark'");
      assertThat(session.run("INSERT INTO copied SELECT * FROM source").affectedRows()).isOne();
      other.run("INSERT INTO source VALUES (2)");
      session.fails(SqlError.DEADLOCK, "DELETE FROM source");
    }
  }

  @Test
  void largeJoinRunsOnSparkWithTheMeaningsOfTheDialect() {
    String sql =
        "SELECT count(*), max(length(concat('é', a.kind))) FROM events a JOIN events b ON a.note = b.note";
    assertThat(String.join("\n", session.rows("EXPLAIN " + sql)))
        .startsWith("Route: spark (needs about")
        .contains("Join", "pushed filters");
    assertThat(session.rows(sql)).containsExactly("10000|3");
  }

  @Test
  void queryThatExceedsTheMemoryLimitRestartsOnSparkAndStreamsInOrder() {
    // The estimate keeps a tenth of the rows.
    String sql = "SELECT id, note FROM events WHERE sign(id + 1.0) = 1 ORDER BY amount DESC";
    assertThat(session.rows("EXPLAIN " + sql).get(0)).startsWith("Route: coprocessor");
    double before = METERS.get("arrowraft_sql_spark_fallbacks_total").counter().count();

    List<String> rows = session.rows(sql);

    assertThat(rows).hasSize(10_000);
    for (int i = 0; i < rows.size(); i++) {
      assertThat(rows.get(i)).startsWith((9_999 - i) + "|");
    }
    assertThat(METERS.get("arrowraft_sql_spark_fallbacks_total").counter().count())
        .isEqualTo(before + 1);
    session.run("SET arrowraft_route = 'coprocessor'");
    session.fails(SqlError.MEMORY_LIMIT, sql);
  }

  @Test
  void partitionLargerThanTheMemoryLimitFails() {
    session.run("SET arrowraft_route = 'spark'");
    assertThat(
            session.fails(SqlError.MEMORY_LIMIT, "SELECT sha2(note, 512) FROM events LIMIT 5000"))
        .contains("sql.statement-memory-limit");
  }

  @ParameterizedTest
  @ValueSource(strings = {"auto", "coprocessor", "spark"})
  void readsTheSnapshotOfTheTransactionAndEarlierVersionsAndChanges(String route) {
    try (TestSession writer = SqlFixture.session();
        TestSession reader = SqlFixture.session(engine, Dialect.MYSQL, writer.namespace())) {
      writer.run("CREATE TABLE t (id INT PRIMARY KEY, v INT)", "INSERT INTO t VALUES (1, 10)");
      long first = timestamp();
      writer.run("UPDATE t SET v = 20");
      reader.run("SET arrowraft_route = '" + route + "'", "BEGIN");
      assertThat(reader.rows("SELECT sum(v) FROM t")).containsExactly("20");
      writer.run("INSERT INTO t VALUES (2, 5)");

      assertThat(reader.rows("SELECT n.v, o.v FROM t n, t VERSION AS OF " + first + " o"))
          .containsExactly("20|10");
      reader.run("SET arrowraft_dialect = 'spark'");
      // The range includes its start, and a one-phase commit can have exactly that timestamp.
      assertThat(reader.rows("SELECT _change_type, v FROM t CHANGES FROM VERSION " + (first + 1)))
          .containsExactlyInAnyOrder("update_preimage|10", "update_postimage|20");
    }
  }

  @Test
  void runningAndQueuedStatementsCanBeCancelledAndDoNotDelayShortOnes() {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try (TestSession running = session.another();
        TestSession queued = session.another()) {
      running.run("SET arrowraft_route = 'spark'");
      var first =
          CompletableFuture.runAsync(() -> running.fails(SqlError.INTERRUPTED, ENDLESS), threads);
      await("a Spark job", WAIT_TIMEOUT).until(() -> activeJobs() > 0 || first.isDone());
      var second =
          CompletableFuture.runAsync(() -> queued.fails(SqlError.INTERRUPTED, ENDLESS), threads);
      await("a queued statement", WAIT_TIMEOUT)
          .until(() -> gauge("queued") == 1 || second.isDone());

      session.fails(SqlError.TOO_MANY_STATEMENTS, "SELECT sum(amount) FROM events");
      assertThat(session.rows("SELECT kind FROM events WHERE id = 13")).containsExactly("3");

      queued.session().cancel();
      second.join();
      running.session().cancel();
      first.join();
      await("no Spark job", WAIT_TIMEOUT).until(() -> activeJobs() == 0);
      assertThat(gauge("running") + gauge("queued")).isZero();
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void statementFailsWhenItsQueryIsCancelledOnTheStores() {
    session.run("SET arrowraft_route = 'spark', arrowraft_dialect = 'spark'");
    // SORT BY needs no shuffle, so each partition is read only when the client requests its rows.
    QueryResult result =
        (QueryResult)
            session
                .session()
                .execute(
                    "SELECT id FROM events UNION ALL SELECT id FROM events WHERE kind = 1 SORT BY id");
    assertThat(result.rows().next()).isNotNull();

    long id =
        callStore(
                RpcMethods.of(ActivityGrpc.getListQueriesMethod()),
                ListQueriesRequest.getDefaultInstance())
            .getQueriesList()
            .stream()
            .filter(
                query ->
                    query
                        .getOrigin()
                        .getCaller()
                        .endsWith("(connection " + session.session().state().id() + ")"))
            .findAny()
            .orElseThrow()
            .getId();
    callStore(
        RpcMethods.of(ActivityGrpc.getCancelQueryMethod()),
        CancelQueryRequest.newBuilder().setId(id).build());

    assertThatThrownBy(() -> TestSession.text(result))
        .isInstanceOfSatisfying(
            SqlException.class,
            failure -> assertThat(failure.error()).isEqualTo(SqlError.INTERRUPTED));
    assertThat(session.rows("SELECT count(*) FROM events")).containsExactly("10000");
  }

  private static <Q, R> R callStore(RpcMethod<Q, R> method, Q request) {
    try (GrpcRpcClient rpc = new GrpcRpcClient("test", GrpcTransportOptions.defaults())) {
      var client = engine.context().client();
      return ClusterIdentity.of(client.await(client.placement().clusterId()))
          .attachTo(rpc)
          .call(
              SqlFixture.cluster().storeAddresses().get(0), method, request, Duration.ofMinutes(1))
          .toCompletableFuture()
          .join();
    }
  }

  private static int activeJobs() {
    var context = SparkContext$.MODULE$.getActive();
    return context.isEmpty() ? 0 : context.get().statusTracker().getActiveJobIds().length;
  }

  @Test
  void errorsInTasksHaveTheirSqlError() {
    session.run("SET arrowraft_route = 'spark'");
    session.fails(SqlError.NUMERIC_OVERFLOW, "SELECT id * 9223372036854775807 FROM events");
  }

  @Test
  void externalAccessIsDisabledByDefault() {
    try (TestSession restricted = SqlFixture.session()) {
      restricted.run("SET arrowraft_route = 'spark'");
      assertThat(
              List.of(
                  "SELECT * FROM csv.`/etc/passwd`",
                  "SELECT reflect('java.lang.System', 'getenv')",
                  "SELECT java_method('java.lang.System', 'getenv')",
                  "SELECT TRANSFORM(1) USING 'cat'",
                  "INSERT OVERWRITE DIRECTORY '/tmp/x' USING csv SELECT 1",
                  "ADD JAR '/tmp/x.jar'"))
          .allSatisfy(
              sql ->
                  assertThat(restricted.fails(SqlError.DISABLED_BY_SETTING, sql))
                      .contains("spark.allow-external-access"));
    }
  }

  @Test
  void settingLetsOnlyAdministratorsReadFiles(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("ids.csv"), "13\n");
    String sql = "SELECT kind FROM csv.`" + file + "` JOIN events ON id = _c0";
    assertThat(session.fails(SqlError.UNSUPPORTED, sql)).contains("Spark's dialect");
    session.run("SET arrowraft_dialect = 'spark'");
    assertThat(session.rows(sql)).containsExactly("3");
    session.run("BEGIN");
    session.fails(SqlError.UNSUPPORTED, sql);
    try (TestSession other =
        new TestSession(engine, engine.open(new WithoutAdmin(), Dialect.MYSQL, "test", () -> {}))) {
      other.fails(SqlError.PRIVILEGE_REQUIRED, sql);
    }
  }

  @Test
  void noStatementReadsTheServersEnvironment() {
    try (TestSession sql =
        SqlFixture.session(SqlFixture.engine(), Dialect.SPARK, SqlFixture.newNamespace())) {
      sql.run(
          "CREATE TABLE t (id INT PRIMARY KEY, s STRING DEFAULT '${env:PATH}')",
          "INSERT INTO t (id) VALUES (1)",
          "CREATE VIEW v AS SELECT s, '${env:PATH}' AS c FROM t",
          "SET arrowraft_route = 'spark'");
      assertThat(sql.rows("SELECT *, '${env:PATH}' FROM v"))
          .containsExactly("${env:PATH}|${env:PATH}|${env:PATH}");
      String call = "('java.lang.System', 'getenv', 'PATH')";
      for (String attempt :
          List.of(
              "SET spark.sql.variable.substitute = true",
              "SET spark.sql.variable.substitute",
              "SET -v",
              "EXECUTE IMMEDIATE 'SELECT 1'",
              "BEGIN SELECT '${env:PATH}'; END",
              "SELECT * FROM IDENTIFIER('`${env:PATH}`')",
              "SELECT IDENTIFIER('ref' || 'lect')" + call,
              "SELECT system.builtin.reflect" + call,
              "SELECT from_json('{}', '`${env:PATH}` ?')",
              "CREATE TABLE u (s STRING DEFAULT reflect" + call + ")",
              "CREATE TABLE u (s STRING DEFAULT IDENTIFIER('reflect')" + call + ")",
              "CREATE TABLE u (s STRING DEFAULT current_user())",
              "CREATE TABLE u (s STRING DEFAULT current_user)",
              "CREATE TABLE u (s STRING) OPTIONS (k = reflect" + call + ")",
              "ALTER TABLE t ALTER COLUMN s SET DEFAULT reflect" + call,
              "ALTER TABLE t ADD COLUMN d STRING DEFAULT reflect" + call,
              "ALTER TABLE t ADD CONSTRAINT c CHECK (s <> reflect" + call + ")")) {
        assertThatThrownBy(() -> sql.session().execute(attempt), attempt)
            .isInstanceOf(SqlException.class)
            .hasMessageNotContaining(System.getenv("PATH"));
      }
      sql.run("CREATE VIEW w AS SELECT '${env:PATH}' AS c");
      SparkSession application = SparkSession.getDefaultSession().get().newSession();
      application.conf().set("spark.sql.catalog.own", TikvCatalog.class.getName());
      SqlFixture.engine()
          .context()
          .location()
          .options()
          .forEach((key, value) -> application.conf().set("spark.sql.catalog.own." + key, value));
      application.conf().set("spark.sql.variable.substitute", "true");
      assertThat(application.table("own." + sql.namespace() + ".w").first().getString(0))
          .isEqualTo("${env:PATH}");
    }
  }

  @Test
  void externalAccessDoesNotSubstituteVariables(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("ids.csv"), "13\n");
    session.run("SET arrowraft_dialect = 'spark'");
    assertThat(session.rows("SELECT '${env:PATH}' FROM csv.`" + file + "`"))
        .containsExactly("${env:PATH}");
  }

  private record WithoutAdmin() implements SqlUser {
    @Override
    public String name() {
      return "analyst";
    }

    @Override
    public boolean has(Privilege privilege, String namespace, String table) {
      return privilege != Privilege.ADMIN;
    }

    @Override
    public boolean canSee(String namespace, String table) {
      return true;
    }
  }

  @Test
  void limitsFunctionsInTasks() {
    try (TestSession session =
        SqlFixture.session(SqlFixture.engine(), Dialect.SPARK, SqlFixture.newNamespace())) {
      session.run(
          "CREATE TABLE t (id INT PRIMARY KEY, s STRING)",
          "INSERT INTO t VALUES (1, 'ab'), (2, 'b')",
          "SET arrowraft_route = 'spark'");
      assertThat(
              session.rows(
                  "SELECT regexp_replace(s, 'a', 'x'), sum(size(sequence(0, id))) FROM t WHERE s RLIKE '^a' GROUP BY regexp_replace(s, 'a', 'x')"))
          .containsExactly("xb|2");
      session.fails(SqlError.VALUE_TOO_LONG, "SELECT repeat(s, 1000000000) FROM t");
      assertThat(
              session.rows(
                  "SELECT array_sort(collect_list(s)), mode(id % 1), listagg(DISTINCT s) WITHIN GROUP (ORDER BY s) FROM t"))
          .containsExactly("[ab, b]|0|abb");
      session.run("INSERT INTO t VALUES (3, repeat('a', 200))");
      for (String route : List.of("coprocessor", "spark")) {
        session.run("SET arrowraft_route = '" + route + "'");
        String like = "s LIKE '" + "%a".repeat(20) + "%b'";
        assertThat(session.rows("SELECT " + like + " FROM t WHERE id = 3"))
            .containsExactly("false");
        assertThat(String.join("\n", session.rows("EXPLAIN SELECT id FROM t WHERE " + like)))
            .doesNotContain("Filter ");
        session.fails(
            SqlError.INVALID_ARGUMENT, "SELECT s RLIKE '(((){1000}){1000}){1000}x' FROM t");
      }
    }
  }

  @Test
  void broadcastsCountTowardTheMemoryOfTheirStatement() {
    try (TestSession sql = SqlFixture.session(engine, Dialect.SPARK, namespace)) {
      sql.run("SET arrowraft_route = 'spark'");
      String hinted =
          "SELECT /*+ BROADCAST(b) */ count(*) FROM range(9) a JOIN range(%d) b USING (id)";
      assertThat(sql.rows(hinted.formatted(5))).containsExactly("5");
      for (String query :
          List.of(
              hinted.formatted(100_000),
              "SELECT count(*) FROM range(30000) a LEFT JOIN range(30000) b ON a.id < b.id - 29990")) {
        sql.fails(SqlError.MEMORY_LIMIT, query);
      }
    }
  }

  @Test
  void queryCannotChooseTheNumberOfPartitions() {
    session.run("SET arrowraft_route = 'spark'");
    for (String hint :
        List.of("REPARTITION(77777)", "REPARTITION(77777, id)", "REBALANCE(77777)")) {
      assertThat(session.rows("EXPLAIN SELECT /*+ " + hint + " */ id FROM range(0, 9, 1, 77777)"))
          .noneMatch(line -> line.matches(".*[^#]77777.*"));
    }
  }

  @Test
  void limitedCallsStayInGeneratedStages() {
    session.run("SET arrowraft_route = 'spark'");
    // Without a shuffle, the plan is not adaptive, and shows its stages.
    String query =
        "SELECT concat_ws('-', id, NULL), if(id > 0, lpad(id, 3, '0'), NULL) FROM range(3) WHERE concat(id, 'ab') LIKE '%a%b%' AND id <> 1 LIMIT 5";
    assertThat(session.rows("EXPLAIN " + query))
        .filteredOn(line -> line.contains("Project") || line.contains("Filter"))
        .hasSize(2)
        .allMatch(line -> line.contains("*(1)"));
    assertThat(session.rows(query)).containsExactly("0|NULL", "2|002");
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "coprocessor", "spark"})
  void combinesOrderedAndDistinctAggregates(String route) {
    session.run("SET arrowraft_route = '" + route + "'");
    assertThat(
            session.rows(
                "SELECT group_concat(DISTINCT kind ORDER BY kind DESC), count(DISTINCT id), group_concat(kind ORDER BY id DESC) FROM events WHERE id IN (1, 2, 11)"))
        .containsExactly("2,1|3|1,2,1");
    assertThat(
            session.rows(
                "SELECT group_concat(DISTINCT kind ORDER BY kind DESC) FROM events WHERE id IN (1, 2, 11)"))
        .containsExactly("2,1");
  }

  @Test
  void tasksShareTheMemoryOfTheirStatement() {
    try (TestSession sql = SqlFixture.session(engine, Dialect.SPARK, namespace)) {
      sql.run("SET arrowraft_route = 'spark'");
      for (String value :
          List.of(
              "transform(sequence(0, 100), x -> repeat('x', 10000 + id))",
              "collect_list(repeat('x', 1000 + id % 1))",
              "listagg(string(id), repeat('x', 1000))",
              "collect_list(repeat('x', 1000 + id % 1)) OVER ()")) {
        sql.fails(
            SqlError.MEMORY_LIMIT,
            "SELECT max(hash(v)) FROM (SELECT " + value + " AS v FROM events)");
      }
      assertThat(sql.rows("SELECT size(collect_set(repeat('x', 1000 + id % 2))) FROM events"))
          .containsExactly("2");
      sql.run("SET max_execution_time = 2000");
      sql.fails(
          SqlError.STATEMENT_TIMEOUT,
          "SELECT exists(a, x -> exists(a, y -> exists(a, z -> exists(a, w -> w < 0)))) FROM (SELECT sequence(id, 1000) AS a FROM range(1))");
    }
    // The endless task must release its core.
    SparkStatusTracker status = SparkContext$.MODULE$.getActive().get().statusTracker();
    await("no Spark task", WAIT_TIMEOUT)
        .until(() -> status.getExecutorInfos()[0].numRunningTasks() == 0);
  }
}
