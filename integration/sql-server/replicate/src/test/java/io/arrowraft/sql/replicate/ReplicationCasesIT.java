package io.arrowraft.sql.replicate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.replicate.binlog.SourceLog;
import io.arrowraft.sql.replicate.source.SourceAddress;
import io.arrowraft.sql.replicate.source.SourceAddress.SslMode;
import io.arrowraft.sql.replicate.source.SourceException;
import io.arrowraft.sql.replicate.source.SourceServer;
import io.arrowraft.sql.replicate.state.ReplicaTable.Phase;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.ReferenceServer;
import io.arrowraft.testkit.SourceTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Types, DDL and the known traps, against MySQL with its defaults, MySQL with GTIDs, and MariaDB.
 */
@Tag("nightly")
class ReplicationCasesIT {
  private static final Path HOME = SourceTree.root();
  private static final String[] GTIDS = {
    "--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--binlog-transaction-compression=ON"
  };
  private static final Map<Kind, ReferenceServer> SERVERS = new TreeMap<>();

  /** Each type, followed by values that include its extremes. */
  private static final String TYPES =
      """
      TINYINT; -128; 127; 0
      TINYINT UNSIGNED; 255; 128
      BOOL; 1; 0; 7
      SMALLINT; -32768; 32767
      SMALLINT(4) ZEROFILL; 65535; 7
      MEDIUMINT; -8388608; 8388607; -1
      MEDIUMINT UNSIGNED; 16777215; 8388608
      INT; -2147483648; 2147483647
      INT UNSIGNED; 4294967295; 2147483648
      BIGINT; -9223372036854775808; 9223372036854775807
      BIGINT UNSIGNED; 9223372036854775807; 0
      BIGINT UNSIGNED; 18446744073709551615; 9223372036854775808; 1
      BIT(1); 0; 1
      BIT(13); 8191; 256
      BIT(64); 18446744073709551615; 1
      DECIMAL(5,0); -99999; 0
      DECIMAL(38,10); -9999999999999999999999999999.9999999999; 0.0000000001; -0.5
      DECIMAL(65,30); 99999999999999999999.000000000000000001; 0; -1.5
      FLOAT; 1.17549e-38; -3.4e38; 0.1; 16777217
      FLOAT(7,3); 1234.567; -0.001
      DOUBLE; 1.7976931348623157e308; 0.1; -2e-300; 123456789.12345678
      DATE; '1000-01-01'; '9999-12-31'; '0000-00-00'; '1582-10-10'
      DATETIME; '1000-01-01 00:00:00'; '9999-12-31 23:59:59'; '0000-00-00 00:00:00'
      DATETIME(3); '2024-02-29 02:30:00.001'
      DATETIME(6); '1969-12-31 23:59:59.999999'; '2021-03-28 02:30:00.000001'
      TIMESTAMP; '1970-01-02 00:00:01'; '2038-01-19 03:14:07'; '0000-00-00 00:00:00'
      TIMESTAMP(6); '2021-10-31 01:30:00.123456'
      TIME; '-838:59:59'; '838:59:59'; '00:00:00'
      TIME(1); '-00:00:00.1'; '-01:02:03.9'; '23:59:59.5'
      TIME(4); '-00:00:01.0001'; '100:00:00.9999'
      TIME(6); '-838:59:58.999999'; '00:00:00.000001'
      YEAR; 1901; 2155; 0
      CHAR(5); ''; 'a  '; ' 😀'
      CHAR(255); repeat('é', 255)
      VARCHAR(10); 'trailing  '; '\\0\\n'''
      VARCHAR(300); repeat('😀', 300)
      VARCHAR(10) CHARSET latin1; '€é‰'; _latin1 X'81FF'
      VARCHAR(10) CHARSET cp1251; 'Привет'
      CHAR(10) CHARSET utf16; 'a😀 '
      VARCHAR(10) CHARSET utf8mb3; 'ß€'
      TINYTEXT; 'x'
      TEXT CHARSET latin1; 'Größe'
      LONGTEXT; repeat('long ', 20000)
      BINARY(4); X'00'; X'FF00'; X'01020304'
      VARBINARY(300); X''; X'FF0000'
      BLOB; X'C328'
      MEDIUMBLOB; repeat(X'00FF', 40000)
      ENUM('a', 'B''s', 'ü'); 'a'; 'B''s'; 'ü'; 'invalid'
      SET('a','b','c','d','e','f','g','h','i'); ''; 'i,a'; 'b'
      JSON; '{"b": [1, 2.5, null, true], "a": {"é😀": "\\\\n"}}'; '[1e15, 1e14, 1.5e-7, 2e23, 1e-20, 18446744073709551615, -3.0]'; 'null'; '"s"'
      JSON; json_array(1.25, DATE '2020-01-02', TIMESTAMP '2020-01-02 03:04:05.000100', TIME '-01:02:03.5', TIME '100:00:00')
      POINT; point(1, 2.5)
      """;

  enum Kind {
    MYSQL,
    MYSQL_WITH_GTIDS,
    MARIADB
  }

  private static ReferenceServer server(Kind kind) throws Exception {
    if (!SERVERS.containsKey(kind)) {
      SERVERS.put(
          kind,
          kind == Kind.MARIADB
              ? ReferenceServer.newMariaDb()
              : ReferenceServer.newMySql(kind == Kind.MYSQL ? new String[0] : GTIDS));
    }
    return SERVERS.get(kind);
  }

  private static ReplicatedDatabase database(Kind kind) throws Exception {
    return new ReplicatedDatabase(server(kind));
  }

  @AfterAll
  static void stopServers() throws InterruptedException {
    for (ReferenceServer server : SERVERS.values()) {
      server.kill();
    }
  }

  @ParameterizedTest
  @EnumSource
  void replicatesEveryTypeByCopyAndByBinlog(Kind kind) throws Exception {
    List<List<String>> types = TYPES.lines().map(line -> List.of(line.split("; ", -1))).toList();
    String columns =
        IntStream.range(0, types.size())
            .mapToObj(i -> "c" + i + " " + types.get(i).get(0) + " NULL")
            .collect(Collectors.joining(", "));
    Random random = new Random(kind.ordinal());
    IntFunction<String> row =
        id ->
            types.stream()
                .map(
                    type ->
                        id < type.size()
                            ? type.get(id)
                            : random.nextInt(4) == 0
                                ? "NULL"
                                : type.get(1 + random.nextInt(type.size() - 1)))
                .collect(Collectors.joining(", ", "(" + id + ", ", ")"));
    try (ReplicatedDatabase db = database(kind)) {
      db.run(
          "SET sql_mode = '', time_zone = '+05:30'",
          "CREATE TABLE typed (id INT PRIMARY KEY, " + columns + ")",
          "CREATE TABLE keyless (id INT, " + columns + ")");
      IntStream.rangeClosed(1, 8)
          .forEach(id -> db.run("INSERT INTO typed VALUES " + row.apply(id)));
      db.run("INSERT INTO keyless SELECT * FROM typed");
      db.start();
      db.awaitCurrent();
      assertThat(String.join("\n", db.notes))
          .contains("is a DECIMAL(20,0)", "a DECIMAL(38,18)", "is a LONGBLOB", "It has no key");
      IntStream.rangeClosed(9, 20)
          .forEach(id -> db.run("INSERT INTO typed VALUES " + row.apply(id)));
      // The rows without a key are found only if the copy and the binlog yield the same values.
      db.run(
          "UPDATE typed SET id = id + 100 WHERE id < 6",
          "UPDATE keyless SET id = -id",
          "SET time_zone = '+00:00'");
      db.assertEqual();
      assertThat(db.takeCopiedAgain()).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void appliesCommonDdlInPlace(Kind kind) throws Exception {
    try (ReplicatedDatabase db = database(kind)) {
      db.start();
      db.awaitCurrent();
      db.run(
          "CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, a VARCHAR(5), e ENUM('x'), n INT, g INT AS (n * 2) VIRTUAL, CHECK (n < 100)) CHARSET utf8mb4",
          "INSERT INTO t (a, e, n) VALUES ('é', 'x', 1), ('b', NULL, 2)",
          "ALTER TABLE t ADD f DECIMAL(4,1) NOT NULL DEFAULT 1.5 AFTER id, ADD d DATE NULL, ADD deleted TIMESTAMP NULL",
          "ALTER TABLE t MODIFY a VARCHAR(50), MODIFY e ENUM('x', 'y')",
          "INSERT INTO t (a, e, n) VALUES ('longer than five', 'y', 3)",
          "CREATE UNIQUE INDEX by_a ON t (a, f)",
          "ALTER TABLE t RENAME COLUMN a TO b, DROP d",
          "UPDATE t SET b = concat(b, '!'), n = n + 1",
          "CREATE PROCEDURE p() BEGIN DELETE FROM t WHERE id = 1; SELECT 1; END",
          "CREATE VIEW v AS SELECT * FROM t",
          "CALL p()",
          "OPTIMIZE TABLE t",
          // The statements of gh-ost and pt-online-schema-change.
          "CREATE TABLE _t_gho LIKE t",
          "ALTER TABLE _t_gho MODIFY f VARCHAR(9), DROP INDEX by_a",
          "INSERT INTO _t_gho (id, f, b, e, n) SELECT id, f, b, e, n FROM t",
          "RENAME TABLE t TO _t_del, _t_gho TO t",
          "RENAME TABLE t TO x, _t_del TO t, x TO _t_del",
          "ALTER TABLE _t_del ADD z INT, RENAME TO old",
          "UPDATE old SET z = 1",
          "CREATE TABLE IF NOT EXISTS t (other INT)",
          "CREATE TABLE emptied (id INT PRIMARY KEY)",
          "INSERT INTO emptied VALUES (1), (2)",
          "TRUNCATE emptied",
          "INSERT INTO emptied VALUES (2)",
          "CREATE TABLE dropped (id INT PRIMARY KEY)",
          "DROP TABLE dropped");
      db.assertEqual();
      assertThat(db.notes)
          .noneMatch(
              note ->
                  note.contains(" is hidden ")
                      || note.contains("are live")
                      || note.contains("retry"));
      db.run("DROP DATABASE " + db.database);
      db.awaitCurrent();
      assertThat(db.replica.rows("SHOW TABLES")).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"MYSQL", "MARIADB"})
  void copiesOnlyTheTableWhoseChangesCannotBeApplied(Kind kind) throws Exception {
    try (ReplicatedDatabase db = database(kind)) {
      db.run(
          "CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(9), u BIGINT UNSIGNED, j JSON)",
          "CREATE TABLE other (id INT PRIMARY KEY)",
          "INSERT INTO t VALUES (1, '1.50', 1, json_object('a', 1, 'b', repeat('x', 99)))");
      db.start();
      db.awaitCurrent();
      List<List<String>> cases = new ArrayList<>();
      cases.add(List.of("ALTER TABLE t ADD at DATETIME(6) DEFAULT CURRENT_TIMESTAMP(6)"));
      cases.add(
          List.of(
              "ALTER TABLE t MODIFY v VARCHAR(9) CHARSET latin1",
              "INSERT INTO t (id, v) VALUES (2, 'é')"));
      cases.add(List.of("UPDATE t SET u = 18446744073709551615"));
      cases.add(
          List.of(
              "SET binlog_row_image = MINIMAL",
              "UPDATE t SET v = 'minimal'",
              "SET binlog_row_image = FULL"));
      cases.add(
          List.of(
              "XA START 'x'",
              "INSERT INTO t (id) VALUES (3)",
              "XA END 'x'",
              "XA PREPARE 'x'",
              "XA COMMIT 'x'"));
      cases.add(
          List.of(
              "SET sql_log_bin = 0",
              "INSERT INTO t (id) VALUES (4)",
              "SET sql_log_bin = 1",
              "UPDATE t SET v = 'missing'"));
      if (kind == Kind.MYSQL) {
        cases.add(
            List.of(
                "SET binlog_row_value_options = PARTIAL_JSON",
                "UPDATE t SET j = json_set(j, '$.a', 2)",
                "SET binlog_row_value_options = ''"));
        cases.add(
            List.of(
                "ALTER TABLE t ADD FULLTEXT (v), ADD INDEX ((id + 1)), ADD hidden INT INVISIBLE"));
      }
      for (List<String> statements : cases) {
        db.run(statements.toArray(String[]::new));
        db.awaitCurrent();
        db.run("UPDATE t SET id = id + 10 WHERE id % 10 = 1");
        db.assertEqual();
        assertThat(db.takeCopiedAgain()).as("%s", statements).containsExactly("t");
      }
      db.run("CREATE TABLE selected AS SELECT id FROM t");
      db.assertEqual();
      db.run(
          "SET sql_mode = ''",
          "ALTER TABLE t ADD d DATE",
          "UPDATE t SET d = '2020-00-15'",
          "INSERT INTO other VALUES (1)");
      db.awaitCurrent();
      assertThat(db.table("t").describe()).contains("not replicated", "2020-00-15");
      assertThat(db.replica.rows("SELECT * FROM other")).containsExactly("1");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"MYSQL", "MARIADB"})
  void repeatsCascadesAndFindsRowsWithoutKeys(Kind kind) throws Exception {
    try (ReplicatedDatabase db = database(kind)) {
      db.run(
          "CREATE TABLE a (k VARCHAR(5) PRIMARY KEY, boss VARCHAR(5), FOREIGN KEY (boss) REFERENCES a (k) ON DELETE CASCADE)",
          "CREATE TABLE b (k VARCHAR(5), n INT, PRIMARY KEY (k, n), FOREIGN KEY (k) REFERENCES a (k) ON DELETE CASCADE ON UPDATE CASCADE)",
          "CREATE TABLE c (k VARCHAR(5), n INT, at TIMESTAMP(6) NULL ON UPDATE CURRENT_TIMESTAMP(6), FOREIGN KEY (k, n) REFERENCES b (k, n) ON DELETE SET NULL ON UPDATE CASCADE)",
          "CREATE TABLE heap (v INT)",
          "INSERT INTO a VALUES ('p', NULL), ('q', 'P'), ('r', NULL), ('s', NULL)",
          "INSERT INTO b VALUES ('P', 1), ('q', 1), ('r', 1), ('r', 2), ('s', 1)",
          "INSERT INTO c (k, n) SELECT k, n FROM b UNION ALL SELECT k, n FROM b",
          "INSERT INTO heap VALUES (1), (1), (1), (NULL)");
      db.start();
      db.awaitCurrent();
      db.run(
          "ALTER TABLE a RENAME COLUMN k TO code",
          "RENAME TABLE a TO top",
          "BEGIN",
          "INSERT INTO b VALUES ('r', 3)",
          "UPDATE top SET code = 'r2' WHERE code = 'r'",
          "DELETE FROM top WHERE code = 'p'",
          "DELETE FROM c WHERE k IS NULL LIMIT 1",
          "INSERT INTO heap VALUES (2)",
          "UPDATE heap SET v = v + 1",
          "DELETE FROM heap WHERE v = 2 LIMIT 2",
          "COMMIT",
          "SET foreign_key_checks = 0",
          "DELETE FROM top WHERE code = 's'",
          "SET foreign_key_checks = 1");
      db.assertEqual();
      assertThat(db.takeCopiedAgain()).isEmpty();
      db.run(
          "ALTER TABLE c ADD created DATETIME DEFAULT CURRENT_TIMESTAMP",
          "DELETE FROM top WHERE code = 'r2'");
      db.assertEqual();
      assertThat(db.takeCopiedAgain()).containsExactlyInAnyOrder("top", "b", "c");
    }
  }

  @Test
  void commitsALargeTransactionAtomically() throws Exception {
    try (ReplicatedDatabase db = database(Kind.MYSQL_WITH_GTIDS)) {
      db.run("CREATE TABLE t (id INT PRIMARY KEY, u INT UNIQUE, pad VARCHAR(2000))");
      db.start();
      db.awaitCurrent();
      db.run(
          "SET cte_max_recursion_depth = 20000, gtid_next = 'AUTOMATIC:tagged'",
          "BEGIN",
          "INSERT INTO t WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 20000) SELECT i, i, repeat('x', 2000) FROM n",
          "UPDATE t SET u = -u WHERE id % 2 = 0",
          "DELETE FROM t WHERE id <= 1000",
          "COMMIT");
      Set<String> seen = new TreeSet<>();
      db.await(
          "the rows appear",
          () -> seen.addAll(db.replica.rows("SELECT count(*) FROM t")) && seen.contains("19000"));
      assertThat(seen).isSubsetOf("0", "19000");
      db.stop();
      db.run("DELETE FROM t WHERE id > 2000");
      db.start();
      db.assertEqual();
      assertThat(db.takeCopiedAgain()).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void fencesTheOlderProcessAndReportsAPurgedBinlog(Kind kind) throws Exception {
    try (ReplicatedDatabase db = database(kind)) {
      db.run("CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY)");
      CompletableFuture<Void> first = db.start();
      db.awaitCurrent();
      db.start();
      db.run("INSERT INTO t VALUES ()", "FLUSH BINARY LOGS", "INSERT INTO t VALUES ()");
      assertThatThrownBy(() -> first.get(1, TimeUnit.MINUTES)).hasMessageContaining("taken over");
      db.assertEqual();
      db.stop();
      db.run("INSERT INTO t VALUES ()", "FLUSH BINARY LOGS");
      assertThat(db.verify())
          .as("verifies a replica that lags")
          .allMatch(Verification.Compared::isEqual);
      // A file is kept until the server has noticed that its readers have disconnected.
      db.await(
          "the binlog is purged",
          () -> {
            db.run("FLUSH BINARY LOGS");
            List<List<String>> files = db.source().query("SHOW BINARY LOGS");
            db.run("PURGE BINARY LOGS TO '" + files.get(files.size() - 1).get(0) + "'");
            return db.source().query("SHOW BINARY LOGS").size() <= 2;
          });
      assertThatThrownBy(() -> db.start().get(1, TimeUnit.MINUTES))
          .hasMessageContaining("--copy-again");
      assertThat(db.replica.rows("SELECT count(*) FROM t")).containsExactly("2");
      db.start(db.options(), true);
      db.assertEqual();
      db.run("SET sql_log_bin = 0", "UPDATE t SET id = 9 WHERE id = 1", "SET sql_log_bin = 1");
      assertThat(db.verify()).noneMatch(Verification.Compared::isEqual);
      CompletableFuture<Void> last = db.start();
      db.run("SET binlog_format = STATEMENT", "DELETE FROM t");
      assertThatThrownBy(() -> last.get(1, TimeUnit.MINUTES)).hasMessageContaining("binlog_format");
    }
  }

  @Test
  void continuesOnThePromotedReplicaOfTheSource() throws Exception {
    ReferenceServer primary = ReferenceServer.newMySql(GTIDS);
    ReferenceServer standby = ReferenceServer.newMySql("--server-id=2", GTIDS[0], GTIDS[1]);
    try (ReplicatedDatabase db = new ReplicatedDatabase(primary)) {
      db.run("CREATE TABLE t (id INT PRIMARY KEY)", "INSERT INTO t VALUES (1)");
      db.start();
      db.awaitCurrent();
      db.stop();
      db.run("INSERT INTO t VALUES (2)");
      String executed = db.source().position().text();
      try (SourceServer other =
          new SourceServer(
              new SourceAddress(
                  "127.0.0.1",
                  standby.port(),
                  db.database,
                  "root",
                  "",
                  SslMode.DISABLED,
                  Optional.empty()))) {
        assertThatThrownBy(
                () -> Replicator.requireSameHistory(db.catalog().orElseThrow().state(), other))
            .hasMessageContaining("lacks transactions");
        other.query(
            "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_USER = 'root', SOURCE_AUTO_POSITION = 1, SOURCE_PORT = "
                + primary.port());
        other.query("START REPLICA");
        assertThat(other.value("SELECT wait_for_executed_gtid_set('" + executed + "', 60)"))
            .isEqualTo("0");
        other.query("STOP REPLICA");
      }
      primary.kill();
      db.failOverTo(standby);
      db.run("INSERT INTO t VALUES (3)");
      db.start();
      db.assertEqual();
      assertThat(db.takeCopiedAgain()).isEmpty();
    } finally {
      primary.kill();
      standby.kill();
    }
  }

  @Test
  void printsRemediesBeforeCopyingAndVerifiesCertificates() throws Exception {
    try (ReplicatedDatabase db = database(Kind.MYSQL)) {
      db.run(
          "CREATE TABLE old (id INT PRIMARY KEY) ENGINE = MyISAM",
          "CREATE TABLE moods (mood ENUM('😀', 'none') PRIMARY KEY)",
          "CREATE TABLE parent (id INT PRIMARY KEY)",
          "CREATE TABLE child (p INT, FOREIGN KEY (p) REFERENCES parent (id) ON DELETE CASCADE)",
          "CREATE TABLE t (id INT PRIMARY KEY) PARTITION BY RANGE (id) (PARTITION p VALUES LESS THAN (9))",
          "REVOKE RELOAD ON *.* FROM " + db.namespace,
          "SET GLOBAL binlog_row_image = MINIMAL");
      db.exclude("par*");
      try {
        assertThatThrownBy(() -> db.replicator(db.options()).check())
            .hasMessageContainingAll(
                "GRANT RELOAD ON *.* TO '" + db.namespace + "'@'%';",
                "SET PERSIST binlog_row_image = 'FULL';",
                "ENGINE = InnoDB",
                "a member of column mood",
                "parent, which is not replicated")
            .hasMessageNotContaining(ReplicatedDatabase.PASSWORD);
      } finally {
        db.run("SET GLOBAL binlog_row_image = FULL");
      }
      assertThat(db.catalog()).isEmpty();
      db.run(
          "GRANT RELOAD ON *.* TO " + db.namespace, "ALTER USER " + db.namespace + " REQUIRE SSL");
      db.exclude("par*", "child", "old", "moods");
      Optional<Path> authority = Optional.of(server(Kind.MYSQL).dataDirectory().resolve("ca.pem"));
      // The generated certificate has no host name.
      for (ReplicationOptions rejected :
          List.of(
              db.options(SslMode.VERIFY_IDENTITY, authority),
              db.options(SslMode.VERIFY_CA, Optional.empty()),
              db.options(SslMode.DISABLED, authority))) {
        assertThatThrownBy(() -> new SourceServer(rejected.source()))
            .isInstanceOf(SourceException.class);
        try (SourceLog log = new SourceLog(rejected.source(), db.source().position())) {
          assertThatThrownBy(() -> db.await("the connection fails", () -> hasEvent(log)))
              .isInstanceOf(SourceException.class);
        }
      }
      db.start(db.options(SslMode.VERIFY_CA, authority), false);
      db.awaitCurrent();
      db.run("INSERT INTO t VALUES (1)", "INSERT INTO old VALUES (1)");
      db.assertEqual();
      assertThat(db.table("t").phase()).isEqualTo(Phase.LIVE);
    }
  }

  @Test
  void followsTheInstallationAndUseOfWordPress() throws Exception {
    try (ReplicatedDatabase db = database(Kind.MYSQL)) {
      db.start();
      db.awaitCurrent();
      Map<String, String> environment =
          Map.of(
              "MYSQL_HOST",
              "127.0.0.1",
              "MYSQL_PORT",
              String.valueOf(server(Kind.MYSQL).port()),
              "MYSQL_USER",
              "root",
              "MYSQL_PASSWORD",
              "",
              "MYSQL_DATABASE",
              db.database,
              "PYTHONDONTWRITEBYTECODE",
              "1");
      Program.installed("python3")
          .in(Path.of("target"))
          .withEnvironment(environment)
          .run(
              HOME.resolve("integration/sql-server/mysql/src/test/applications/wordpress.py")
                  .toString())
          .success();
      db.assertEqual();
      assertThat(db.notes)
          .noneMatch(note -> note.contains(" is hidden ") || note.contains("are live"));
      db.stop();
      db.start(db.options(), true);
      db.await(
          "the tables are copied",
          () -> db.notes.stream().anyMatch(note -> note.startsWith("12 of 12 tables")));
      db.assertEqual();
    }
  }

  @Test
  void runsTheExampleOfTheManual() throws Exception {
    List<String> blocks =
        Pattern.compile("(?s)```(?:sql|text)\\n(.*?)```")
            .matcher(Files.readString(HOME.resolve("integration/docs/operations/replicate.md")))
            .results()
            .map(block -> block.group(1))
            .toList();
    try (ReplicatedDatabase db = database(Kind.MYSQL);
        TestSession spark = SqlFixture.session(SqlFixture.engine(), Dialect.SPARK, db.namespace)) {
      db.run(blocks.get(0).split(";\\s*"));
      SourceAddress source =
          SourceAddress.parse(
              "mysql://replica@127.0.0.1:" + server(Kind.MYSQL).port() + "/shop",
              "secret",
              SslMode.PREFERRED,
              Optional.empty());
      ReplicationOptions options = new ReplicationOptions(source, "shop", List.of(), List.of(), 4);
      db.start(options, false);
      db.await(
          "the table is live",
          () ->
              db.notes.stream()
                  .anyMatch(note -> note.startsWith("1 of 1 tables are live in shop")));
      db.run(blocks.get(1));
      Promotion.awaitCurrent(
          SqlFixture.engine().context().client(), options, Duration.ofMinutes(1));
      spark.run("SET arrowraft_route = 'spark'");
      assertThat(spark.rows(blocks.get(2))).isEqualTo(blocks.get(3).lines().toList());
    }
  }

  private static boolean hasEvent(SourceLog log) {
    try {
      return log.next(Duration.ZERO) != null;
    } catch (InterruptedException interrupted) {
      throw new AssertionError(interrupted);
    }
  }
}
