package io.arrowraft.sql.replicate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.sql.replicate.source.SourceException;
import io.arrowraft.sql.replicate.source.SourceServer;
import io.arrowraft.sql.replicate.state.ReplicaCatalog;
import io.arrowraft.sql.replicate.state.ReplicaTable;
import io.arrowraft.sql.replicate.state.ReplicaTable.Phase;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.testkit.ReferenceServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Situations in which the binlog alone would lead to a wrong replica, or would stop it. */
@Tag("nightly")
class ReplicationTrapsIT {
  private static ReferenceServer mysql;
  private static ReferenceServer mariaDb;

  @BeforeAll
  static void startServers() throws Exception {
    mysql =
        ReferenceServer.newMySql(
            "--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--sync-binlog=0");
    mariaDb = ReferenceServer.newMariaDb();
  }

  @AfterAll
  static void stopServers() throws InterruptedException {
    // A server is missing if the tests were skipped because it is not installed.
    if (mysql != null) {
      mysql.kill();
    }
    if (mariaDb != null) {
      mariaDb.kill();
    }
  }

  /**
   * A paragraph of {@code traps.txt}, whose tables must end up equal. Each {@code @} becomes its
   * prefix. After the title, a line is a statement or one of these:
   *
   * <ul>
   *   <li>{@code only MYSQL} or {@code only MARIADB}.
   *   <li>{@code in place}: no table may be copied again.
   *   <li>{@code fails with TEXT}: a table must instead be reported with this text.
   *   <li>{@code start}: the earlier statements precede the replication.
   *   <li>{@code rejected STATEMENT}: the source returns an error.
   * </ul>
   */
  private record Trap(String prefix, List<String> lines) {
    Optional<String> option(String name) {
      return lines.stream()
          .filter(line -> line.startsWith(name))
          .map(line -> line.substring(name.length()).strip())
          .findFirst();
    }

    void run(ReplicatedDatabase db, boolean started) {
      int start = Math.max(0, lines.indexOf("start"));
      try (SourceServer session = db.root()) {
        session.query("USE " + db.database);
        session.query("SET sql_mode = DEFAULT");
        for (String line : started ? lines.subList(start, lines.size()) : lines.subList(0, start)) {
          String sql = line.replace("@", prefix).replaceFirst("^rejected ", "");
          if (line.startsWith("rejected ")) {
            assertThatThrownBy(() -> session.query(sql)).isInstanceOf(SourceException.class);
          } else if (!line.matches("(#|only |in place|fails with |start).*")) {
            session.query(sql);
          }
        }
      }
    }

    void check(
        ReplicatedDatabase db,
        Map<String, ReplicaTable> replicated,
        List<Verification.Compared> verified) {
      Set<String> names = new TreeSet<>(db.source().tables().keySet());
      names.removeIf(name -> !name.startsWith(prefix));
      assertThat(replicated.keySet())
          .filteredOn(name -> name.startsWith(prefix))
          .containsExactlyInAnyOrderElementsOf(names);
      List<String> reasons = new ArrayList<>();
      for (String name : names) {
        if (replicated.get(name).phase() == Phase.FAILED) {
          reasons.add(replicated.get(name).reason());
        } else {
          db.assertEqual(name);
          assertThat(verified)
              .filteredOn(each -> each.table().equals(name))
              .singleElement()
              .matches(Verification.Compared::isEqual);
        }
      }
      option("fails with")
          .ifPresentOrElse(
              text -> assertThat(reasons).singleElement().asString().contains(text),
              () -> assertThat(reasons).isEmpty());
      if (option("in place").isPresent()) {
        assertThat(db.notes)
            .noneMatch(note -> note.matches("Table " + prefix + "\\S+ is hidden .*"));
      }
    }
  }

  @TestFactory
  Stream<DynamicTest> avoidsTheTrapsOfMySql() throws Exception {
    return traps(mysql, "MYSQL");
  }

  @TestFactory
  Stream<DynamicTest> avoidsTheTrapsOfMariaDb() throws Exception {
    return traps(mariaDb, "MARIADB");
  }

  private static Stream<DynamicTest> traps(ReferenceServer server, String kind) throws Exception {
    String script =
        Files.readString(Path.of(ReplicationTrapsIT.class.getResource("traps.txt").toURI()));
    List<Trap> traps = new ArrayList<>();
    for (String paragraph : script.split("\n\n", -1)) {
      traps.add(new Trap("c" + traps.size() + "_", paragraph.lines().toList()));
    }
    traps.removeIf(trap -> !trap.option("only").orElse(kind).equals(kind));
    ReplicatedDatabase db = new ReplicatedDatabase(server);
    traps.forEach(trap -> trap.run(db, false));
    db.start();
    db.awaitCurrent();
    traps.forEach(trap -> trap.run(db, true));
    db.awaitCurrent();
    db.stop();
    Map<String, ReplicaTable> tables = db.catalog().orElseThrow().tables();
    List<Verification.Compared> verified = db.verify();
    return traps.stream()
        .map(
            trap ->
                dynamicTest(
                    trap.prefix() + trap.lines().get(0), () -> trap.check(db, tables, verified)))
        .onClose(db::close);
  }

  @Test
  void followsTheRenamingOfATableWithAnInvalidName() throws Exception {
    try (ReplicatedDatabase db = new ReplicatedDatabase(mariaDb)) {
      db.start();
      db.awaitCurrent();
      db.run(
          "CREATE TABLE `a.b` (id INT)",
          "INSERT INTO `a.b` VALUES (1)",
          "RENAME TABLE `a.b` TO a_b");
      db.assertEqual();
    }
  }

  @Test
  void reportsATableThatTheSourceCannotRead() throws Exception {
    try (ReplicatedDatabase db = new ReplicatedDatabase(mariaDb)) {
      db.run(
          "CREATE TABLE a (id INT)", "CREATE TABLE b (id INT)", "ALTER TABLE a DISCARD TABLESPACE");
      db.start();
      db.await(
          "the copy ends",
          () -> String.join("", db.notes).matches("(?s).*(will retry|are live).*"));
      assertThat(db.notes).noneMatch(note -> note.contains("will retry"));
      assertThat(db.table("a").describe()).contains("not replicated", "discarded");
      assertThat(db.table("b").phase()).isEqualTo(Phase.LIVE);
    }
  }

  @Test
  void verifiesNoTableWhoseRowsInTheBinlogAreUncertain() throws Exception {
    try (ReplicatedDatabase db = new ReplicatedDatabase(mariaDb)) {
      db.start();
      db.awaitCurrent();
      db.run(
          "CREATE TABLE p (id INT PRIMARY KEY, v INT)",
          "CREATE TABLE c (p INT, FOREIGN KEY (p) REFERENCES p (id) ON DELETE CASCADE)",
          "CREATE TABLE t (id INT)",
          "INSERT INTO p VALUES (1, 1)",
          "INSERT INTO c VALUES (1)");
      db.awaitCurrent();
      db.stop();
      db.run("SET binlog_row_image = MINIMAL", "DELETE FROM p");
      db.run(
          "XA START 'x'",
          "INSERT INTO t VALUES (1)",
          "XA END 'x'",
          "XA PREPARE 'x'",
          "XA ROLLBACK 'x'");
      assertThat(db.verify()).hasSize(3).allMatch(table -> table.source() == null);
    }
  }

  @Test
  void rejectsGtidsThatAreOutOfOrder() throws Exception {
    try (ReplicatedDatabase db = new ReplicatedDatabase(mariaDb)) {
      db.run("SET gtid_domain_id = 7, gtid_seq_no = 100", "CREATE TABLE t (id INT)");
      CompletableFuture<Void> process = db.start();
      db.awaitCurrent();
      db.run("SET gtid_seq_no = 5, server_id = 9", "INSERT INTO t VALUES (1)");
      assertThatThrownBy(() -> process.get(1, TimeUnit.MINUTES))
          .hasMessageContaining("gtid_strict_mode");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"GTIDs", "files", "MariaDB"})
  void resumesAfterARotationButNotAfterAReset(String positions) throws Exception {
    ReferenceServer server =
        switch (positions) {
          case "GTIDs" -> mysql;
          case "files" -> ReferenceServer.newMySql();
          default -> mariaDb;
        };
    String reset = server == mariaDb ? "RESET MASTER" : "RESET BINARY LOGS AND GTIDS";
    try (ReplicatedDatabase db = new ReplicatedDatabase(server)) {
      db.run("CREATE TABLE t (id INT)", reset, "INSERT INTO t VALUES (1)");
      db.start();
      db.awaitCurrent();
      db.stop();
      // The creation time of a file has a resolution of one second.
      db.run("DO sleep(1)", "FLUSH BINARY LOGS", "INSERT INTO t VALUES (2)");
      db.start();
      db.assertEqual();
      db.stop();
      db.run(
          "DO sleep(1)",
          reset,
          "INSERT INTO t VALUES (3)",
          "FLUSH BINARY LOGS",
          "INSERT INTO t VALUES (4)",
          "INSERT INTO t VALUES (5)");
      assertThatThrownBy(() -> db.start().get(1, TimeUnit.MINUTES))
          .hasMessageContaining("was reset");
      db.start(db.options(), true);
      db.await(
          "the table is copied again",
          () -> db.catalog().orElseThrow().state().position().contains(db.source().position()));
      db.assertEqual();
    } finally {
      if (positions.equals("files")) {
        server.kill();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET GLOBAL gtid_purged = '+3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5'",
        "RESET BINARY LOGS AND GTIDS"
      })
  void stopsWhenTheSourceChangesItsHistory(String statement) throws Exception {
    try (ReplicatedDatabase db = new ReplicatedDatabase(mysql)) {
      db.run("CREATE TABLE t (id INT)");
      CompletableFuture<Void> process = db.start();
      db.awaitCurrent();
      db.run(statement, "INSERT INTO t VALUES (1)");
      assertThatThrownBy(() -> process.get(1, TimeUnit.MINUTES))
          .hasMessageContaining("--copy-again");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void stopsAtAStatementThatWritesThroughTheTriggerOfAnotherDatabase(boolean isMySql)
      throws Exception {
    try (ReplicatedDatabase db = new ReplicatedDatabase(isMySql ? mysql : mariaDb);
        SourceServer session = db.root()) {
      String other = "other_" + db.namespace;
      db.run("CREATE TABLE t (id INT)");
      List.of(
              "CREATE DATABASE " + other,
              "USE " + other,
              "CREATE TABLE a (id INT)",
              "CREATE TABLE b (id INT)",
              "CREATE TRIGGER copy AFTER INSERT ON a FOR EACH ROW INSERT INTO "
                  + db.database
                  + ".t VALUES (NEW.id)",
              "SET binlog_format = STATEMENT")
          .forEach(session::query);
      CompletableFuture<Void> process = db.start();
      db.awaitCurrent();
      if (isMySql) {
        session.query("INSERT INTO b VALUES (1)");
        db.assertEqual();
      }
      session.query("INSERT INTO a VALUES (1)");
      assertThatThrownBy(() -> process.get(1, TimeUnit.MINUTES))
          .hasMessageContaining("instead of its rows");
    }
  }

  @Test
  void promotesWithTheCountersOfTheSource() throws Exception {
    try (ReplicatedDatabase db = new ReplicatedDatabase(mariaDb)) {
      List<String> tables = List.of("copied", "deleted", "raised", "truncated", "renamed");
      for (String table : tables) {
        db.run(
            "CREATE TABLE " + table + " (id INT AUTO_INCREMENT PRIMARY KEY)",
            "INSERT INTO " + table + " VALUES (1), (2), (7)");
      }
      db.run("DELETE FROM deleted WHERE id = 7");
      db.start();
      db.awaitCurrent();
      db.run(
          "ALTER TABLE raised AUTO_INCREMENT = 1000",
          "TRUNCATE truncated",
          "INSERT INTO renamed VALUES (50)",
          "DELETE FROM renamed",
          "ALTER TABLE renamed CHANGE id code SMALLINT AUTO_INCREMENT");
      db.awaitCurrent();
      SoftAssertions softly = new SoftAssertions();
      for (String write :
          List.of(
              "REPLACE INTO copied VALUES (1)",
              "INSERT IGNORE INTO copied SELECT id + 10 FROM deleted",
              "CREATE OR REPLACE TABLE copied (id INT)",
              "CREATE OR REPLACE TABLE copied AS SELECT 1 AS id",
              "ALTER TABLE copied AUTO_INCREMENT = 500",
              "ALTER TABLE copied MODIFY id VARCHAR(9)",
              "ALTER TABLE copied UNSET TBLPROPERTIES ('replica-table-id')")) {
        softly
            .assertThatThrownBy(() -> db.replica.run(write), write)
            .hasMessageContaining("replica");
      }
      promote(db);
      for (String table : tables) {
        String insert = "INSERT INTO " + table + " VALUES (NULL)";
        db.run(insert);
        softly
            .assertThat(db.replica.run(insert).generatedKey())
            .as(table)
            .isEqualTo(Long.parseLong(db.source().value("SELECT last_insert_id()")));
      }
      softly.assertAll();
    }
  }

  @Test
  void promotesTablesWhoseForeignKeysCannotBeEnforced() throws Exception {
    try (ReplicatedDatabase db = new ReplicatedDatabase(mariaDb)) {
      db.exclude("omitted");
      db.start();
      db.awaitCurrent();
      db.run(
          "CREATE TABLE omitted (id INT PRIMARY KEY)",
          "CREATE TABLE p (id INT PRIMARY KEY, n INT, KEY (n))",
          "CREATE TABLE c (id INT, n INT, o INT, CONSTRAINT valid FOREIGN KEY (id) REFERENCES p (id),"
              + " CONSTRAINT not_unique FOREIGN KEY (n) REFERENCES p (n), CONSTRAINT no_parent FOREIGN KEY (o) REFERENCES omitted (id))",
          "INSERT INTO p VALUES (1, 1), (2, 1)");
      assertThat(promote(db).omissions())
          .satisfiesExactly(
              note -> assertThat(note).contains("not_unique needs"),
              note -> assertThat(note).contains("no_parent refers"));
      db.replica.run("INSERT INTO c VALUES (1, 1, 1)");
      assertThatThrownBy(() -> db.replica.run("INSERT INTO c VALUES (3, 1, 1)"))
          .hasMessageContaining("valid");
    }
  }

  private static ReplicaCatalog promote(ReplicatedDatabase db) throws InterruptedException {
    AsyncClient client = SqlFixture.engine().context().client();
    Promotion.awaitCurrent(client, db.options(), Duration.ofMinutes(1));
    return Promotion.promote(client, db.options());
  }
}
