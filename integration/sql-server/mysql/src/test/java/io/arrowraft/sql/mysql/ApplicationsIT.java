package io.arrowraft.sql.mysql;

import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.PythonEnvironment;
import io.arrowraft.testkit.SourceTree;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the applications in {@code src/test/python} and {@code src/test/go}, which use unmodified
 * drivers and frameworks. Each gets an empty namespace and a user with a password.
 */
@Timeout(1200) // The first run installs packages and compiles Go's standard library.
class ApplicationsIT {
  private static final Path SOURCES = SourceTree.resolve("integration/sql-server/mysql/src/test");
  private static final String PASSWORD = "secret";

  private final MySqlFixture server = MySqlFixture.shared();
  private final String namespace = SqlFixture.newNamespace();
  private final Map<String, String> environment =
      Map.of(
          "MYSQL_HOST",
          MySqlFixture.HOST,
          "MYSQL_PORT",
          String.valueOf(server.port()),
          "MYSQL_USER",
          server.newUser(namespace, PASSWORD),
          "MYSQL_PASSWORD",
          PASSWORD,
          "MYSQL_DATABASE",
          namespace);

  @Test
  void djangoMigratesAndRunsItsOrm() throws Exception {
    pytest("django_library");
  }

  @Test
  void sqlAlchemyRunsItsOrmAndReflectsTables() throws Exception {
    pytest("sqlalchemy_shop");
  }

  @Test
  void goDriverRunsStatementsAndTransactions() throws Exception {
    Program go = Program.installed("go").in(SOURCES.resolve("go")).withEnvironment(environment);
    go.runOrSkip("mod", "download");
    go.run("test", "-count=1", "-vet=off", ".").success();
  }

  @Test
  @Tag("nightly")
  void sqlAlchemyDialectSuitePassesWithItsListedExclusions() throws Exception {
    try (Connection root = server.connectTo(namespace)) {
      MySqlFixture.run(root, "CREATE DATABASE test_schema");
    }
    pytest(
        "sqlalchemy_suite",
        "--dburi=mysql+pymysql://root@%s:%d/%s"
            .formatted(MySqlFixture.HOST, server.port(), namespace));
  }

  @Test
  @Tag("nightly")
  void phpMyAdminBrowsesEditsAndExports() throws Exception {
    Program.installed("php").runOrSkip("-l", "/usr/share/phpmyadmin/index.php");
    pytest("phpmyadmin");
  }

  private void pytest(String application, String... options) throws Exception {
    List<String> arguments =
        new ArrayList<>(List.of("-m", "pytest", "-pno:cacheprovider", "--tb=short"));
    arguments.addAll(List.of(options));
    PythonEnvironment.named("mysql-clients")
        .installRequirements(SOURCES.resolve("python/requirements.txt"))
        .python()
        .in(SOURCES.resolve("python").resolve(application))
        .withEnvironment(environment)
        .withArguments(arguments)
        .run()
        .success();
  }
}
