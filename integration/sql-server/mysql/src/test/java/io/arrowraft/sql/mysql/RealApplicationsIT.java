package io.arrowraft.sql.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.PythonEnvironment;
import io.arrowraft.testkit.ReferenceServer;
import io.arrowraft.testkit.SourceTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs unmodified third-party applications on MySQL 8.4 and on Arrowraft, and compares the results.
 * The scripts in {@code src/test/applications} drive them, and print what they observe.
 */
@Tag("nightly")
class RealApplicationsIT {
  private static final Path SOURCES = SourceTree.resolve("integration/sql-server/mysql/src/test");

  /**
   * Each group is a separate run, which has its own timeout and creates only its own tables. {@code
   * queries} and {@code prefetch_related} create them in two databases.
   */
  private static final List<String> DJANGO_MODULES =
      List.of(
          "basic lookup annotations aggregation aggregation_regress",
          "expressions expressions_case expressions_window db_functions",
          "queries",
          "prefetch_related",
          "ordering select_related many_to_many bulk_create update delete get_or_create",
          "model_fields",
          "transactions select_for_update constraints indexes introspection",
          "schema");

  private final MySqlFixture ours = MySqlFixture.shared();
  private final String database = SqlFixture.newNamespace();

  @ParameterizedTest
  @CsvSource({
    "python3, wordpress.py",
    "python3, gitea.py",
    "python3, redmine.py",
    "python3, ghost.py",
    "ruby, rails.rb",
    "php, laravel.php"
  })
  void applicationBehavesAsOnMySql(String interpreter, String script) throws Exception {
    assertSameOutput(Program.installed(interpreter), script);
  }

  @Test
  void airflowBehavesAsOnMySql() throws Exception {
    Path requirements = SOURCES.resolve("applications/airflow-requirements.txt");
    assertSameOutput(
        PythonEnvironment.named("airflow").installRequirements(requirements).python(),
        "apache_airflow.py");
  }

  private void assertSameOutput(Program program, String script) throws Exception {

    String expected = run(program, script, mysqlPort());
    assertThat(run(program, script, ours.port())).isEqualTo(expected);
  }

  /** The limit applies to all modules together, because most failures are in {@code schema}. */
  @Test
  void djangoPassesNearlyAllTestsThatPassOnMySql() throws Exception {
    Set<String> expected = new TreeSet<>();
    Set<String> passed = new TreeSet<>();
    for (String modules : DJANGO_MODULES) {
      Set<String> ofGroup = passedByDjango(modules, mysqlPort());
      assertThat(ofGroup).as(modules).hasSizeGreaterThan(100);
      expected.addAll(ofGroup);
      passed.addAll(passedByDjango(modules, ours.port()));
    }
    assertThat(expected.stream().filter(test -> !passed.contains(test)))
        .hasSizeLessThanOrEqualTo(expected.size() / 100);
  }

  private Set<String> passedByDjango(String modules, int port) throws Exception {
    Program python =
        PythonEnvironment.named("mysql-clients")
            .installRequirements(SOURCES.resolve("python/requirements.txt"))
            .python();
    return run(python, "django_suite.py", port, modules.split(" "))
        .lines()
        .filter(line -> line.startsWith("passed "))
        .collect(Collectors.toSet());
  }

  @Test
  void concurrentRunsOfFlywayApplyEachMigrationOnce(@TempDir Path migrations) throws Exception {
    Files.writeString(
        migrations.resolve("V1__create.sql"),
        "CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY); INSERT INTO t VALUES (); SELECT sleep(1);");
    Files.writeString(
        migrations.resolve("V2__alter.sql"),
        "ALTER TABLE t ADD n INT DEFAULT 1; UPDATE t SET n = n + 1;");
    try (MySqlFixture other = MySqlFixture.start(settings -> settings);
        Connection connection = ours.connectTo(database)) {
      CompletableFuture<Integer> concurrent =
          CompletableFuture.supplyAsync(
              () -> flyway(other, migrations).migrate().migrationsExecuted);
      Flyway flyway = flyway(ours, migrations);
      assertThat(flyway.migrate().migrationsExecuted + concurrent.join()).isEqualTo(2);
      assertThat(flyway.migrate().migrationsExecuted).isZero();
      assertThat(MySqlFixture.rows(connection, "SELECT * FROM t")).containsExactly("1|2");
      flyway.clean();
      assertThat(MySqlFixture.rows(connection, "SHOW TABLES")).isEmpty();
    }
  }

  private Flyway flyway(MySqlFixture server, Path migrations) {
    return Flyway.configure()
        .dataSource(server.url(database), "root", "")
        .locations("filesystem:" + migrations)
        .cleanDisabled(false)
        .load();
  }

  @ParameterizedTest
  @ValueSource(strings = {"mysqldump", "mariadb-dump", "mydumper"})
  void dumpGoesFromMySqlToArrowraftAndBackUnchanged(String tool, @TempDir Path dumps)
      throws Exception {
    int mysql = mysqlPort();
    load(mysql, Files.readString(SOURCES.resolve("applications/dumped.sql")));
    if (!tool.equals("mydumper")) {
      // Also with MySQL alone, myloader's SQL mode rejects zero dates, and mydumper omits a column
      // whose default is an expression.
      load(
          mysql,
          "SET sql_mode = ''; ALTER TABLE times ADD unset TIMESTAMP NOT NULL DEFAULT '0000-00-00 00:00:00'");
      load(mysql, "SET sql_mode = ''; ALTER TABLE times ADD created DATETIME DEFAULT now()");
    }
    if (!tool.equals("mariadb-dump")) {
      // mariadb-dump writes the values of generated columns, which MySQL rejects.
      load(mysql, "ALTER TABLE item ADD total DECIMAL(12, 2) AS (price * quantity) STORED");
    }
    List<String> original = describe();
    copy(tool, mysql, ours.port(), dumps.resolve("there"));
    load(mysql, "DROP DATABASE %s; CREATE DATABASE %1$s".formatted(database));
    copy(tool, ours.port(), mysql, dumps.resolve("back"));
    assertThat(describe()).containsExactlyElementsOf(original);
  }

  private void copy(String tool, int from, int to, Path dump) throws Exception {
    if (tool.equals("mydumper")) {
      client(tool, from, "", "--database=" + database, "--outputdir=" + dump);
      client("myloader", to, "", "--directory=" + dump);
    } else {
      String program = tool.equals("mysqldump") ? ReferenceServer.mysqlProgram(tool) : tool;
      client(program, from, "", "--result-file=" + dump, database);
      // Binary values make the file invalid as UTF-8.
      load(to, "source " + dump);
    }
  }

  /** Returns the definitions and checksums of the tables in MySQL. */
  private List<String> describe() throws Exception {
    List<String> facts = new ArrayList<>();
    try (Connection mysql = ReferenceServer.mysql().connect(database)) {
      for (String table : MySqlFixture.rows(mysql, "SHOW TABLES")) {
        facts.addAll(MySqlFixture.rows(mysql, "CHECKSUM TABLE `%s`".formatted(table)));
        facts.addAll(MySqlFixture.rows(mysql, "SHOW COLUMNS FROM `%s`".formatted(table)));
        facts.addAll(MySqlFixture.rows(mysql, "SELECT count(*) FROM `%s`".formatted(table)));
      }
      facts.addAll(
          MySqlFixture.rows(
              mysql,
              """
          SELECT table_name, constraint_name, constraint_type FROM information_schema.table_constraints
          WHERE table_schema = database() ORDER BY 1, 2"""));
    }
    return facts;
  }

  private void load(int port, String script) throws Exception {
    String output =
        client(
            ReferenceServer.mysqlProgram("mysql"),
            port,
            script,
            "--default-character-set=utf8mb4",
            database);
    assertThat(output).doesNotContain("ERROR");
  }

  private static String client(String program, int port, String input, String... arguments)
      throws Exception {
    Stream<String> server =
        Stream.of("--host=" + MySqlFixture.HOST, "--port=" + port, "--user=root");
    return Program.installed(program)
        .withArguments(Stream.concat(server, Stream.of(arguments)).toList())
        .withInput(input)
        .run()
        .success();
  }

  /** Creates the test's database in MySQL, and returns the port of that server. */
  private int mysqlPort() throws Exception {
    ReferenceServer.mysql().connect(database).close();
    return ReferenceServer.mysql().port();
  }

  private String run(Program interpreter, String script, int port, String... arguments)
      throws Exception {
    Map<String, String> environment =
        Map.of(
            "MYSQL_HOST",
            MySqlFixture.HOST,
            "MYSQL_PORT",
            String.valueOf(port),
            "MYSQL_USER",
            "root",
            "MYSQL_PASSWORD",
            "",
            "MYSQL_DATABASE",
            database);
    String path = SOURCES.resolve("applications").resolve(script).toString();
    return interpreter
        .in(Path.of("target"))
        .withEnvironment(environment)
        .withEnvironment(PythonEnvironment.bytecodeVariables())
        .withArguments(Stream.concat(Stream.of(path), Stream.of(arguments)).toList())
        .run()
        .success();
  }
}
