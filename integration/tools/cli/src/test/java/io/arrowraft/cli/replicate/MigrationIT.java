package io.arrowraft.cli.replicate;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.cli.Commands;
import io.arrowraft.cli.OneStoreCluster;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.mysql.MySqlServer;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.ReferenceServer;
import io.arrowraft.testkit.SourceTree;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follows the manual: moves an application from MySQL to Arrowraft, and back to the same server.
 */
@Tag("nightly")
class MigrationIT {
  private static final String ROWS =
      "SELECT * FROM sbtest1 ORDER BY id; SELECT * FROM customers ORDER BY id; SELECT * FROM orders ORDER BY id";

  @ParameterizedTest
  @ValueSource(strings = {"utf8mb4", "cp1250"})
  void formerSourceReceivesTheWritesAfterTheCutover(String charset, @TempDir Path directory)
      throws Exception {
    ReferenceServer server =
        ReferenceServer.newMySql("--gtid-mode=ON", "--enforce-gtid-consistency=ON");
    int mysql = server.port();
    try (OneStoreCluster cluster = new OneStoreCluster(directory);
        SqlEngine engine =
            SqlEngine.start(
                SqlSettings.fixed()
                    .with(SqlSettings.PD_ENDPOINTS, List.of(cluster.pdAddress()))
                    // Without the C2 compiler, the default can exceed the handshake's timeout.
                    .with(SqlSettings.PASSWORD_ITERATIONS, 1_000)
                    .with(SqlSettings.MYSQL_PORT, 0),
                new SimpleMeterRegistry());
        MySqlServer sqlServer = MySqlServer.start(engine)) {
      int arrowraft = sqlServer.port();
      client("mysql", mysql, "CREATE DATABASE shop");
      sql(
          mysql,
          """
          CREATE TABLE customers (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(20) UNIQUE,
            code CHAR(9), city VARCHAR(30), note TEXT) CHARSET %s;
          CREATE TABLE orders (id BIGINT UNSIGNED AUTO_INCREMENT PRIMARY KEY, customer INT, total DECIMAL(8,2), details JSON,
            state ENUM('new', 'paid') DEFAULT 'new', placed TIMESTAMP(3) DEFAULT now(3),
            FOREIGN KEY (customer) REFERENCES customers (id) ON DELETE CASCADE);
          INSERT INTO customers (name) VALUES ('Ann'), ('Bob');
          INSERT INTO orders (customer, total) VALUES (1, 40), (2, 25)"""
              .formatted(charset));
      sysbench(mysql, "prepare");
      String url = "mysql://root@127.0.0.1:" + mysql + "/shop";
      String pd = "--pd=" + cluster.pdAddress();
      CompletableFuture<String> replication =
          CompletableFuture.supplyAsync(
              () -> Commands.run(1, "replicate", url, pd), task -> new Thread(task).start());
      do {
        assertThat(replication).isNotDone();
        sysbench(mysql, "run");
      } while (!Commands.run(0, "replicate", "status", pd).contains("3 of 3 live"));

      // The former source must receive neither its own rows nor those of another database.
      sql(
          arrowraft,
          "ALTER DATABASE shop BINLOG = ON; CREATE DATABASE other; ALTER DATABASE other BINLOG = ON");
      sql(
          mysql,
          "INSERT INTO orders (customer) VALUES (2); ALTER TABLE customers ADD INDEX ((lower(city)))");
      sql(mysql, "SET GLOBAL super_read_only = ON");
      assertThat(Commands.run(1, "replicate", "promote", url, pd))
          .contains("Nothing was promoted", "lower");
      Commands.run(0, "replicate", "promote", url, pd, "--accept-omissions");
      assertThat(replication.get(1, TimeUnit.MINUTES)).contains("promoted");
      String[] start = sql(arrowraft, manual("On Arrowraft")).split("\t", -1);
      if (!charset.equals("utf8mb4")) {
        String dump =
            client(
                "mysqldump",
                arrowraft,
                "",
                "--single-transaction",
                "--source-data=2",
                "--set-gtid-purged=OFF",
                "--databases",
                "shop",
                "--log-error=" + directory.resolve("warnings"));
        sql(mysql, "SET GLOBAL super_read_only = OFF;\n" + dump);
      }
      sql(
          mysql,
          manual("On the former source")
              .replace("4000", String.valueOf(arrowraft))
              .replace("'FILE'", "'" + start[0] + "'")
              .replace("POSITION", start[1]));

      sysbench(arrowraft, "run");
      sql(
          arrowraft,
          """
          INSERT INTO customers (name, code, city, note) VALUES ('Zoë', 'z', 'Köln', 'café');
          INSERT INTO orders (customer, total, details, state) VALUES (last_insert_id(), 9.5, '{"gift": true}', 'paid');
          CREATE TABLE other.t (id INT);
          INSERT INTO other.t VALUES (1);
          DELETE FROM customers WHERE name = 'Ann';
          ALTER TABLE orders ADD coupon INT DEFAULT 7""");

      String[] end = sql(arrowraft, "SHOW BINARY LOG STATUS").split("\t", -1);
      assertThat(sql(mysql, "SELECT source_pos_wait('%s', %s, 60) >= 0".formatted(end[0], end[1])))
          .as("%s", sql(mysql, "SHOW REPLICA STATUS"))
          .isEqualTo("1\n");
      sql(mysql, manual("To return to MySQL"));
      assertThat(sql(mysql, ROWS))
          .contains("Köln")
          .doesNotContain("Ann")
          .isEqualTo(sql(arrowraft, ROWS));
      sql(mysql, "INSERT INTO customers (name) VALUES ('Eve')");
    } finally {
      server.kill();
    }
  }

  /** Returns the manual's statements that have a title. */
  private static String manual(String title) throws Exception {
    String page = Files.readString(SourceTree.resolve("integration/docs/operations/replicate.md"));
    String fence = "```sql title=\"" + title + "\"";
    assertThat(page).contains(fence);
    int start = page.indexOf(fence) + fence.length();
    return page.substring(start, page.indexOf("```", start));
  }

  private static String sql(int port, String statements) throws Exception {
    return client("mysql", port, statements, "--skip-column-names", "shop");
  }

  private static String client(String program, int port, String input, String... arguments)
      throws Exception {
    Stream<String> common =
        Stream.of(
            "--host=127.0.0.1", "--port=" + port, "--user=root", "--default-character-set=utf8mb4");
    return Program.of(ReferenceServer.mysqlProgram(program))
        .withArguments(Stream.concat(common, Stream.of(arguments)).toList())
        .withInput(input)
        .run()
        .success();
  }

  private static void sysbench(int port, String command) throws Exception {
    Program.installed("sysbench")
        .run(
            "oltp_write_only",
            "--mysql-host=127.0.0.1",
            "--mysql-port=" + port,
            "--mysql-user=root",
            "--mysql-db=shop",
            "--table-size=1000",
            "--rate=30",
            "--time=5",
            command)
        .success();
  }
}
