package io.arrowraft.sql.mysql.binlog;

import static io.arrowraft.sql.mysql.MySqlFixture.rows;
import static io.arrowraft.sql.mysql.MySqlFixture.run;
import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.spark.TikvCatalog;
import io.arrowraft.sql.execute.route.spark.SparkApplication;
import io.arrowraft.sql.mysql.binlog.LoggedDatabase.Position;
import io.arrowraft.sql.session.binlog.BinlogPosition;
import io.arrowraft.sql.session.binlog.StoredBinlog;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.ReferenceServer;
import io.arrowraft.testkit.RunningProgram;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicates to MySQL 8.4, and compares the definitions and the rows of the tables. */
@Tag("nightly")
class BinlogReplicaIT {
  /** A type, and values for it. */
  private static final String TYPES =
      """
      tinyint; -128; 127
      tinyint unsigned; 255; 0
      boolean; true; false
      smallint; -32768; 32767
      smallint unsigned; 65535; 1
      mediumint; -8388608; 8388607
      mediumint unsigned; 16777215; 2
      int; -2147483648; 2147483647
      int(6) unsigned zerofill; 4294967295; 3
      bigint; -9223372036854775808; 9223372036854775807
      bigint unsigned; 9223372036854775807; 4
      bit(1); 1; 0
      bit(13); 8191; 258
      bit(64); 9223372036854775807; 1
      year; 1901; 2155; 0
      float; -1.5; 3e38
      float(7,2); 12.34; -0.5
      double; -1.0e-300; 0.1
      decimal(1,0); -9; 0
      decimal(10,2); -12345678.91; 0.05
      decimal(65,30); -12345678901234567890.123456789012345678; 9.5
      decimal(38,30); -12345678.123456789012345678901234567891; 0.000000000000000000000000000001
      date; '1000-01-01'; '9999-12-31'; '0000-00-00'
      datetime; '1000-01-01 00:00:01'; '9999-12-31 23:59:59'; '0000-00-00'
      datetime(1); '1969-12-31 23:59:59.9'; '2026-02-03 04:05:06.1'
      datetime(3); '1901-01-01 00:00:00.001'; '2026-02-03 04:05:06.999'
      datetime(6); '0001-01-01 00:00:00.000001'; '9999-12-31 23:59:59.999999'
      timestamp; '1970-01-01 00:00:01'; '2038-01-19 03:14:07'; '0000-00-00'
      timestamp(2); '2026-02-03 04:05:06.07'
      timestamp(5); '2026-02-03 04:05:06.12345'; '0000-00-00'
      time; '-838:59:59'; '838:59:59'; '00:00:00'
      time(1); '-00:00:00.1'; '-01:02:03.9'; '01:02:03.5'
      time(4); '-00:00:01.0001'; '100:59:59.9999'
      time(6); '-00:00:00.000001'; '-10:00:00'; '-10:59:59.999999'; '23:00:00.5'
      char(3); 'a'; ''; '😀é'
      char(255); repeat('😀', 255); 'x'
      char(70) collate latin1_swedish_ci; 'é€'; ''
      varchar(63); repeat('😀', 63); 'b '
      varchar(64); repeat('😀', 64); ''
      varchar(300) collate latin1_swedish_ci; repeat('ü', 300)
      binary(4); x'00ff'; x'01020304'
      varbinary(300); x'00'; repeat('z', 300)
      tinytext; 'é'; ''
      text; repeat('t', 65535)
      mediumtext collate latin1_swedish_ci; 'åäö'
      longtext; repeat('l', 200000)
      tinyblob; x'ff00'
      blob; ''; x'80'
      mediumblob; repeat('m', 70000)
      longblob; x'0001'
      enum('a','b''c','é'); 'a'; 'b''c'; 'é'
      set('a','b','c','d','e','f','g','h','i'); ''; 'a,i'; 'c'
      json; 'null'; '"text"'; '-1'; '1.5'; '{}'; '{"bb": [true, false, null, -40000, 3000000000, 5000000000, -5000000000, 18446744073709551615], "c": {"a": 1.0}}'
      json; concat('{"k": "', repeat('x', 70000), '", "n": [-1, -70000], "i": -5, "j": 70000, "t": true}')
      """;

  private LoggedDatabase db;
  private MySqlReplica replica;

  @BeforeEach
  void start() throws Exception {
    replica = new MySqlReplica();
    db = new LoggedDatabase();
  }

  @AfterEach
  void stop() throws SQLException {
    if (db != null) {
      replica.close();
      db.close();
    }
  }

  /** Starts with an empty replica. */
  private void replicateWithData() throws SQLException {
    db.setBinlog("ON WITH DATA");
    replica.startAfter(db.value("@@gtid_purged"));
  }

  @Test
  void guideAttachesAReplicaWhileWritesContinue(@TempDir Path directory) throws Exception {
    run(db.sql, db.example("sql title=\"On Arrowraft\"").split(";"));
    try (Transfers transfers = new Transfers(db)) {
      transfers.awaitMore();
      String script =
          db.example("sh").replace("3306", String.valueOf(ReferenceServer.mysqlReplica().port()));
      shell(directory, script);
      transfers.awaitMore();
      run(replica.sql, db.example("sql title=\"On the replica\"").split(";"));
      transfers.awaitMore();
      run(replica.sql, "STOP REPLICA", "START REPLICA");
      transfers.awaitMore();
    }
    assertReplicated();
  }

  private static void shell(Path directory, String script) throws Exception {
    String path =
        Path.of(ReferenceServer.mysqlProgram("mysql")).getParent() + ":" + System.getenv("PATH");
    Program.installed("bash")
        .in(directory)
        .withEnvironment(Map.of("PATH", path))
        .run("-e", "-o", "pipefail", "-c", script)
        .success();
  }

  @Test
  void mysqlbinlogReplaysTheLogAndAReplicaContinuesAtItsOffset(@TempDir Path directory)
      throws Exception {
    db.setBinlog("ON WITH DATA");
    String first = rows(db.sql, "SHOW BINARY LOGS").get(0).split("\\|", -1)[0];
    try (Transfers transfers = new Transfers(db)) {
      transfers.awaitMore();
    }
    Position end = db.position();
    shell(
        directory,
        "mysqlbinlog --read-from-remote-server -h127.0.0.1 -P%d -uroot --verify-binlog-checksum --verbose --to-last-log %s | mysql -h127.0.0.1 -P%d -uroot"
            .formatted(LoggedDatabase.port(), first, ReferenceServer.mysqlReplica().port()));
    assertReplicated();

    replica.start(
        "SOURCE_AUTO_POSITION = 0, SOURCE_LOG_FILE = '%s', SOURCE_LOG_POS = %d"
            .formatted(end.file(), end.offset()));
    for (int i = 0; i < 60; i++) {
      run(db.sql, "UPDATE accounts SET balance = balance + 1");
    }
    assertReplicated();
    Position last = db.position();
    assertThat(last.file()).isNotEqualTo(end.file());
    await("the replica has the same position")
        .until(
            () ->
                (replica.status("Relay_Source_Log_File") + replica.status("Exec_Source_Log_Pos"))
                    .equals(last.file() + last.offset()));
  }

  @Test
  void replicatesEveryColumnType() throws Exception {
    replicateWithData();
    run(db.sql, "SET sql_mode = 'STRICT_TRANS_TABLES'");
    List<List<String>> types = TYPES.lines().map(line -> List.of(line.split("; ", -1))).toList();
    String columns =
        IntStream.range(0, types.size())
            .mapToObj(i -> "c" + i + " " + types.get(i).get(0))
            .collect(Collectors.joining(", "));
    // Without a primary key, the replica finds a row by all of its values.
    run(
        db.sql,
        "CREATE TABLE keyed (id INT PRIMARY KEY, " + columns + ")",
        "CREATE TABLE heap (id INT, " + columns + ")",
        "CREATE TABLE added (id INT PRIMARY KEY)",
        "INSERT INTO added VALUES (1)");
    for (int row = 1; row <= 7; row++) {
      StringJoiner values = new StringJoiner(", ", "(" + row + ", ", ")");
      for (List<String> type : types) {
        values.add(row < type.size() ? type.get(row) : "NULL");
      }
      run(
          db.sql,
          "INSERT INTO keyed VALUES " + values,
          "INSERT INTO heap VALUES " + values + ", " + values);
    }
    StringJoiner additions =
        new StringJoiner(", ", "ALTER TABLE added ", ", ADD made DATETIME(6) DEFAULT now(6)");
    for (int i = 0; i < types.size(); i++) {
      additions.add("ADD n" + i + " " + types.get(i).get(0) + " NOT NULL");
      if (!types.get(i).get(0).matches(".*(text|blob|json).*")
          && !types.get(i).get(1).contains("(")) {
        additions.add("ADD d" + i + " " + types.get(i).get(0) + " DEFAULT " + types.get(i).get(1));
      }
    }
    run(
        db.sql,
        additions.toString(),
        "UPDATE keyed SET id = id + 10",
        "UPDATE heap SET id = id + 10",
        "DELETE FROM heap WHERE id = 11 LIMIT 1");
    assertReplicated();
    run(db.sql, "ALTER TABLE added ADD f FLOAT DEFAULT 0.123456789");
    assertReplicated();
    assertThat(rows(replica.sql, "SELECT f + 0e0 FROM " + db.name + ".added"))
        .isEqualTo(rows(db.sql, "SELECT f + 0e0 FROM added"));
  }

  @Test
  void appliesSwapsCascadesAndMovesBetweenDatabases() throws Exception {
    String unlogged = SqlFixture.newNamespace();
    replicateWithData();
    run(
        db.sql,
        "CREATE TABLE parent (id INT AUTO_INCREMENT PRIMARY KEY, code VARCHAR(9) UNIQUE, n INT CHECK (n > 0), twice INT AS (n * 2) STORED)",
        "CREATE TABLE child (id INT PRIMARY KEY, parent INT, FOREIGN KEY (parent) REFERENCES parent (id) ON DELETE CASCADE ON UPDATE CASCADE)",
        "INSERT INTO parent (code, n) VALUES ('a', 1), ('b', 2), ('c', 3)",
        "INSERT INTO child VALUES (1, 1), (2, 2), (3, 3)",
        "BEGIN",
        "UPDATE parent SET code = NULL WHERE id = 1",
        "UPDATE parent SET code = 'A' WHERE id = 2",
        "UPDATE parent SET code = 'b' WHERE id = 1",
        "COMMIT",
        "BEGIN",
        "UPDATE parent SET code = 'z' WHERE id = 3",
        "INSERT INTO parent (code) VALUES ('c')",
        "DELETE FROM parent WHERE id = 2",
        "UPDATE parent SET id = 9 WHERE id = 1",
        "COMMIT",
        "RENAME TABLE child TO former, parent TO origin",
        "CREATE TABLE child (id INT PRIMARY KEY, parent INT, FOREIGN KEY (parent) REFERENCES origin (id))",
        "ALTER TABLE origin RENAME COLUMN id TO number");
    assertReplicated();
    assertThat(rows(replica.sql, "SHOW CREATE TABLE " + db.name + ".origin").get(0))
        .contains("CHECK", "GENERATED", "AUTO_INCREMENT");
    run(
        db.sql,
        "ALTER TABLE former DROP FOREIGN KEY child_ibfk_1",
        "RENAME TABLE former TO " + unlogged + ".away",
        "INSERT INTO " + unlogged + ".away VALUES (7, 7)",
        "RENAME TABLE " + unlogged + ".away TO back");
    assertReplicated();
    run(
        db.sql,
        "DROP DATABASE " + db.name,
        "CREATE DATABASE " + db.name + " COLLATE utf8mb4_bin",
        "USE " + db.name,
        "CREATE TABLE fresh AS SELECT 'x' AS x");
    assertReplicated();
  }

  @Test
  void keysFollowRenamedColumnWhoseNameIsReused() throws Exception {
    run(
        db.sql,
        "CREATE TABLE t (id INT PRIMARY KEY, u INT UNIQUE, d DECIMAL(12,2), KEY (d))",
        "INSERT INTO t VALUES (1, 1, 1)");
    replicateWithData();
    run(
        db.sql,
        "ALTER TABLE t RENAME COLUMN u TO u2, ADD U INT DEFAULT 5 FIRST",
        "ALTER TABLE t RENAME COLUMN id TO id2, ADD id INT NOT NULL DEFAULT 5 FIRST",
        "ALTER TABLE t RENAME COLUMN d TO d2, ADD d BIGINT FIRST",
        "INSERT INTO t (id2, u2) VALUES (2, 2)");
    assertReplicated();
    assertThat(rows(replica.sql, "SHOW CREATE TABLE " + db.name + ".t").get(0))
        .contains("PRIMARY KEY (`id2`)", "UNIQUE KEY `u` (`u2`)", "KEY `d` (`d2`)");
  }

  @Test
  void followsGeneratedSchemaChangesDuringWrites() throws Exception {
    long seed = Long.getLong("seed", System.nanoTime());
    SplittableRandom random = new SplittableRandom(seed);
    List<String> changes =
        List.of(
            "ADD # INT",
            "ADD # BIGINT NOT NULL DEFAULT 5 FIRST",
            "ADD # VARCHAR(20) DEFAULT '7' AFTER #",
            "ADD # DECIMAL(12,2) NOT NULL",
            "DROP #",
            "RENAME COLUMN # TO #",
            "MODIFY # BIGINT",
            "MODIFY # VARCHAR(30) AFTER #",
            "MODIFY # INT NOT NULL FIRST",
            "ALTER # SET DEFAULT 3",
            "ADD INDEX i# (#)",
            "ADD UNIQUE i# (#, #)",
            "DROP INDEX i#",
            "RENAME INDEX i# TO i#",
            "ADD CONSTRAINT k# CHECK (# >= 0)",
            "DROP CHECK k#",
            "COMMENT '#'",
            "COLLATE utf8mb4_bin",
            "DROP PRIMARY KEY",
            "ADD PRIMARY KEY (id)");
    UnaryOperator<String> named =
        text -> Pattern.compile("#").matcher(text).replaceAll(match -> "c" + random.nextInt(5));
    run(db.sql, "CREATE TABLE t (id INT PRIMARY KEY, c0 INT, c1 INT)");
    replicateWithData();
    int applied = 0;
    try (Transfers transfers =
        new Transfers(db, "INSERT IGNORE INTO t (id) VALUES (floor(rand() * 50))")) {
      for (int step = 1; step <= 120; step++) {
        String clauses =
            random
                .ints(1 + random.nextInt(2), 0, changes.size())
                .mapToObj(changes::get)
                .collect(Collectors.joining(", "));
        applied += attempt(named.apply("ALTER TABLE t " + clauses)) ? 1 : 0;
        attempt(named.apply("UPDATE t SET # = id + " + step + " WHERE id % 3 = " + step % 3));
        attempt("DELETE FROM t WHERE id % 7 = " + step % 7);
        if (step % 30 == 0) {
          transfers.whilePaused(this::assertReplicated);
        }
      }
    } catch (AssertionError failure) {
      throw new AssertionError("Failed with -Dseed=" + seed, failure);
    }
    assertThat(applied).isGreaterThan(10);
  }

  /** Many generated statements are invalid for the current schema. */
  private boolean attempt(String statement) {
    try {
      run(db.sql, statement);
      return true;
    } catch (SQLException rejected) {
      assertThat(rejected.getErrorCode()).as(statement).isNotEqualTo(1105);
      return false;
    }
  }

  @Test
  void followsSparkAndImportsThroughSplitsAndKilledWriters() throws Exception {
    db.stopWriter();
    replicateWithData();
    try (SparkApplication application = new SparkApplication(SqlFixture.settings());
        RunningProgram writer = BinlogWriterProcess.start(db);
        Transfers transfers = new Transfers(db)) {
      SparkSession spark = spark(application);
      spark.sql("USE source." + db.name);
      spark.sql(
          """
          CREATE TABLE events (name STRING NOT NULL, id BIGINT, at TIMESTAMP, tags ARRAY<STRING>, place STRUCT<city: STRING, size: DECIMAL(5,1)>,
            counts MAP<STRING, INT>, wait INTERVAL DAY TO SECOND, code CHAR(300), note STRING COLLATE UTF8_LCASE, doc VARIANT,
            CONSTRAINT known CHECK (id IS NOT NULL)) TBLPROPERTIES ('primary-key' = 'name')""");
      String events =
          """
          SELECT concat('e', id), id, timestamp_seconds(1700000000 + id), array('a', NULL), named_struct('city', 'Bern', 'size', 1.5),
            map('k', 1), INTERVAL '1 02:03:04' DAY TO SECOND, NULL, repeat('n', 200), parse_json('{"a": [1]}') FROM range(%d, %d, 1, 3)""";
      spark.sql("INSERT INTO events " + events.formatted(0, 2_000));
      split("events");
      split("accounts");
      transfers.whilePaused(this::assertReplicated);

      // The paused writer resumes after its successor has written.
      writer.signal("STOP");
      spark.sql("INSERT INTO events " + events.formatted(2_000, 20_000));
      try (RunningProgram successor = BinlogWriterProcess.start(db)) {
        writer.signal("CONT");
        transfers.awaitMore();
        writer.close();
        assertThat(successor.isAlive()).isTrue();
        spark.sql("UPDATE events SET id = id + 1 WHERE id % 2 = 0");
        KvClient client = SqlFixture.engine().context().client();
        await("a part of the transaction is stored")
            .until(
                () -> {
                  StoredBinlog log = StoredBinlog.latest(client);
                  BinlogPosition end = log.state().orElseThrow().end();
                  return !log.chunks(
                          end.file(), end.offset(), new BinlogPosition(Long.MAX_VALUE, 0, 0))
                      .isEmpty();
                });
      }
      db.startWriter(settings -> settings);
      transfers.whilePaused(this::assertReplicated);

      spark.sql("INSERT OVERWRITE events " + events.formatted(50, 90));
      spark.sql("ALTER TABLE events ADD COLUMN place.zip INT");
      spark.sql("ALTER TABLE events RENAME COLUMN id TO number");
      run(db.sql, "CREATE TABLE imported (id INT PRIMARY KEY)");
      AsyncClient client = SqlFixture.engine().context().client();
      TableHandle imported = client.await(client.tables().open(db.name + ".imported"));
      client.await(
          imported
              .bulk()
              .importRows(
                  IntStream.range(0, 5_000).mapToObj(imported::row).iterator(),
                  ImportOptions.defaults(),
                  rows -> {}));
      run(db.sql, "DELETE FROM imported WHERE id < 10");
    }
    assertReplicated();
  }

  static SparkSession spark(SparkApplication application) {
    SparkSession spark = application.session().join().newSession();
    spark.conf().set("spark.sql.catalog.source", TikvCatalog.class.getName());
    spark.conf().set("spark.sql.catalog.source.pd.addresses", SqlFixture.cluster().pdAddress());
    return spark;
  }

  private void split(String table) {
    AsyncClient client = SqlFixture.engine().context().client();
    KeyRange keys = client.await(client.tables().open(db.name + "." + table)).range();
    List<KeyValue> rows =
        client.await(client.await(client.snapshot()).scan(keys.start(), keys.end(), 1_000)).pairs();
    client.await(
        client.split(
            KeySpace.TRANSACTIONAL,
            List.of(
                rows.get(1).key(),
                rows.get(rows.size() / 2).key(),
                rows.get(rows.size() - 1).key())));
  }

  private Void assertReplicated() throws Exception {
    replica.assertEqualTo(db.sql);
    return null;
  }
}
