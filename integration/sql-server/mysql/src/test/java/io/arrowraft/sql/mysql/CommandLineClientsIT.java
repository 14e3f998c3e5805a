package io.arrowraft.sql.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.ProgramResult;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the unmodified programs {@code mariadb}, {@code sysbench} and {@code isql}. */
class CommandLineClientsIT {
  private static final String PASSWORD = "secret";

  private final MySqlFixture server = MySqlFixture.shared();
  private final String namespace = SqlFixture.newNamespace();
  private final String user = server.newUser(namespace, PASSWORD);

  private ProgramResult mariadb(String password, String charset, String script) throws Exception {
    List<String> arguments =
        List.of(
            "--no-defaults",
            "--host=" + MySqlFixture.HOST,
            "--port=" + server.port(),
            "--user=" + user,
            "--password=" + password,
            "--default-character-set=" + charset,
            "--table",
            namespace);
    return Program.installed("mariadb").withArguments(arguments).withInput(script).run();
  }

  @Test
  void mariadbRunsAScriptAndReportsErrors() throws Exception {
    String script =
        """
        CREATE TABLE t (id INT PRIMARY KEY, name VARCHAR(10), price DECIMAL(5, 2));
        INSERT INTO t VALUES (1, 'Zoë', 1.5), (20, NULL, NULL);
        BEGIN;
        DELETE FROM t;
        ROLLBACK;
        SELECT * FROM t ORDER BY id;
        status
        """;
    assertThat(mariadb(PASSWORD, "utf8mb4", script).success())
        .contains(
            """
            +----+------+-------+
            | id | name | price |
            +----+------+-------+
            |  1 | Zoë  |  1.50 |
            | 20 | NULL |  NULL |
            +----+------+-------+
            """,
            "Uptime:",
            user + "@")
        .doesNotContain("ERROR");
    assertThat(mariadb(PASSWORD, "latin1", "SELECT @@character_set_client").success())
        .contains("latin1");
    assertThat(mariadb(PASSWORD, "utf8mb4", "INSERT INTO t (id) VALUES (1)").output())
        .contains("ERROR 1062 (23000)");
    assertThat(mariadb("wrong", "utf8mb4", "").output()).contains("ERROR 1045 (28000)");
  }

  @Test
  @Tag("nightly")
  void odbcDriverEditsRowsAndDescribesTables() throws Exception {
    String connection =
        "Driver=libmaodbc.so;Server=%s;Port=%d;User=%s;Password=%s;Database=%s"
            .formatted(MySqlFixture.HOST, server.port(), user, PASSWORD, namespace);
    String script =
        """
        CREATE TABLE t (id INT PRIMARY KEY, name VARCHAR(10), price DECIMAL(5, 2))
        INSERT INTO t VALUES (1, 'Ann', 1.5)
        UPDATE t SET name = 'Bob'
        SELECT * FROM t
        help
        help t
        """;
    assertThat(
            Program.installed("isql")
                .withArguments(List.of("-b", "-v", "-d|", "-k", connection))
                .withInput(script)
                .run()
                .success())
        .contains("1|Bob|1.50", namespace + "||t|TABLE|", "|id|4|INT|10|4|")
        .doesNotContain("ERROR");
  }

  @Test
  void sysbenchPreparesRunsAndCleansUp() throws Exception {
    sysbench("prepare");
    for (String mode : List.of("auto", "disable")) {
      assertThat(sysbench("--db-ps-mode=" + mode, "--threads=2", "--events=20", "--time=0", "run"))
          .containsPattern("transactions: +20 ");
    }
    try (Connection connection = server.connectTo(namespace)) {
      assertThat(MySqlFixture.rows(connection, "SELECT id FROM sbtest1")).hasSize(500);
      sysbench("cleanup");
      assertThat(MySqlFixture.rows(connection, "SHOW TABLES")).isEmpty();
    }
  }

  private String sysbench(String... command) throws Exception {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "oltp_read_write",
                "--db-driver=mysql",
                "--mysql-host=" + MySqlFixture.HOST,
                "--mysql-port=" + server.port(),
                "--mysql-user=" + user,
                "--mysql-password=" + PASSWORD,
                "--mysql-db=" + namespace,
                "--rand-type=uniform",
                "--table-size=500"));
    arguments.addAll(List.of(command));
    return Program.installed("sysbench").withArguments(arguments).run().success();
  }
}
