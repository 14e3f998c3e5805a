package io.arrowraft.sql.mysql.binlog;

import static io.arrowraft.sql.mysql.MySqlFixture.rows;
import static io.arrowraft.sql.mysql.MySqlFixture.run;
import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.event.DeleteRowsEventData;
import com.github.shyiko.mysql.binlog.event.EventData;
import com.github.shyiko.mysql.binlog.event.QueryEventData;
import com.github.shyiko.mysql.binlog.event.UpdateRowsEventData;
import com.github.shyiko.mysql.binlog.event.WriteRowsEventData;
import com.github.shyiko.mysql.binlog.event.XidEventData;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.RegionRequest;
import io.arrowraft.proto.kvrpcpb.DeleteRangeRequest;
import io.arrowraft.proto.kvrpcpb.DeleteRangeResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.mysql.MySqlFixture;
import io.arrowraft.sql.mysql.binlog.LoggedDatabase.Position;
import io.arrowraft.sql.session.binlog.BinlogCodec;
import io.arrowraft.sql.session.binlog.BinlogRecords;
import io.arrowraft.sql.session.binlog.BinlogState;
import io.arrowraft.sql.session.binlog.StoredBinlog;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.MySqlType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.row.TableKeys;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads the binlog with the library that Debezium uses. */
class BinlogIT {
  private LoggedDatabase db;

  @BeforeEach
  void start() throws SQLException {
    db = new LoggedDatabase();
  }

  @AfterEach
  void stop() throws SQLException {
    db.close();
  }

  @Test
  void logsSchemasAndWholeTransactionsAcrossAChangeOfWriter() throws Exception {
    run(
        db.sql,
        "CREATE TABLE t (id INT PRIMARY KEY, u INT UNIQUE)",
        "INSERT INTO t VALUES (1, 1), (2, 2)");
    db.setBinlog("ON WITH DATA");
    String purged = db.value("@@gtid_purged");
    run(
        db.sql,
        "BEGIN",
        "UPDATE t SET u = 9 WHERE id = 1",
        "UPDATE t SET u = 1 WHERE id = 2",
        "UPDATE t SET u = 2 WHERE id = 1",
        "COMMIT");
    Position swapped = db.position();
    db.stopWriter();
    run(
        db.sql,
        "UPDATE t SET u = 3 WHERE id = 1",
        "ALTER TABLE t ADD n INT DEFAULT 7",
        "DELETE FROM t WHERE id = 2",
        "TRUNCATE t");
    db.startWriter(settings -> settings);
    db.position();

    List<String> later =
        List.of(
            "update [1, 3]",
            "commit",
            "ALTER TABLE `t` ADD COLUMN `n` int DEFAULT '7' AFTER `u`",
            "delete [2, 1, 7]",
            "commit",
            "TRUNCATE TABLE `t`");
    assertThat(read(swapped)).isEqualTo(later);
    assertThat(read(swapped.gtids())).isEqualTo(later);
    List<String> all = read(purged);
    assertThat(all.get(0)).startsWith("CREATE DATABASE");
    assertThat(all.get(1)).startsWith("CREATE TABLE `t`");
    assertThat(all.subList(2, all.size() - later.size()))
        .containsExactly(
            "insert [1, 1]",
            "insert [2, 2]",
            "commit",
            "delete [1, 1]",
            "delete [2, 2]",
            "insert [1, 2]",
            "insert [2, 1]",
            "commit");
  }

  @Test
  void readLockReturnsThePositionOfItsSnapshot() throws Exception {
    db.setBinlog("ON");
    run(db.sql, "CREATE TABLE t (id INT PRIMARY KEY)", "INSERT INTO t VALUES (1)");
    try (Connection consumer = db.connect()) {
      run(
          consumer,
          "INSERT INTO t VALUES (2)",
          "SET autocommit = 0",
          "FLUSH TABLES WITH READ LOCK");
      run(db.sql, "INSERT INTO t VALUES (3)");
      db.position();
      Position pinned = LoggedDatabase.position(consumer);
      assertThat(rows(consumer, "SELECT @@global.gtid_executed")).containsExactly(pinned.gtids());
      assertThat(rows(consumer, "SHOW GLOBAL VARIABLES LIKE 'GTID\\_execute_'"))
          .containsExactly("gtid_executed|" + pinned.gtids());
      assertThat(rows(consumer, "SHOW VARIABLES WHERE Variable_name IN ('LOG_BIN', 'autocommit')"))
          .containsExactly("autocommit|OFF", "log_bin|ON");
      run(consumer, "UNLOCK TABLES");

      assertThat(rows(consumer, "SELECT * FROM t")).containsExactly("1", "2");
      assertThat(read(pinned)).containsExactly("insert [3]", "commit");
    }
  }

  @Test
  @Tag("nightly")
  void gapStopsAConsumerUntilItSkipsTheGtid() throws Exception {
    run(db.sql, "CREATE TABLE t (id INT PRIMARY KEY, d DOUBLE)");
    db.setBinlog("ON");
    Position start = db.position();
    SqlFixture.database()
        .table(db.name + ".t")
        .insertAll(
            List.of(Row.of(List.of("id", "d"), 1, Double.NaN), Row.of(List.of("id", "d"), 2, 0.5)));
    Position end = db.position();

    String gap = writerStatus().split("\\|", -1)[4];
    assertThat(gap).contains("in column d");
    assertThat(read(start)).singleElement().asString().contains("gap at " + gap);
    assertThat(
            read(
                db.value(
                    "gtid_subtract('%s,%s', '')".formatted(start.gtids(), gap.split(": ", -1)[0]))))
        .containsExactly("insert [2, 0.5]", "commit");

    db.stopWriter();
    db.setBinlog("OFF");
    db.setBinlog("ON");
    db.startWriter(settings -> settings);
    db.position();
    assertThat(read(end)).singleElement().asString().contains("was off");
  }

  @Test
  void rejectsPurgedAndInvalidPositionsAndUsersWithoutThePrivilege() throws Exception {
    run(db.sql, "CREATE TABLE t (id INT PRIMARY KEY, b LONGBLOB)");
    db.setBinlog("ON");
    Position first = db.position();
    run(db.sql, "INSERT INTO t VALUES (1, repeat('x', 300000))", "INSERT INTO t VALUES (2, NULL)");
    Position last = db.position();
    assertThat(read(first)).hasSize(4);
    assertThat(rows(db.sql, "SHOW BINARY LOGS"))
        .hasSize(2)
        .endsWith(last.file() + "|" + last.offset() + "|No");

    run(db.sql, "PURGE BINARY LOGS BEFORE now() - INTERVAL 1 DAY");
    assertThat(read(first)).hasSize(4);
    run(db.sql, "PURGE BINARY LOGS TO '" + last.file() + "'");
    assertThat(read(first)).singleElement().asString().contains("has no file");
    assertThat(read(first.gtids())).singleElement().asString().contains("has been purged");
    assertThat(read(db.value("@@gtid_purged"))).containsExactly("insert [2, null]", "commit");
    assertThat(read(db.value("@@server_uuid") + ":1-999999"))
        .singleElement()
        .asString()
        .contains("not in the binlog");
    assertThat(read(new Position(last.file(), 5, "")))
        .singleElement()
        .asString()
        .contains("No event starts");

    String user = MySqlFixture.shared().newUser(db.name, "");
    assertThat(read(user, client -> client.setBinlogFilename(last.file())))
        .singleElement()
        .asString()
        .contains("REPLICATION SLAVE");
    try (Connection restricted =
        DriverManager.getConnection(MySqlFixture.shared().url(db.name), user, "")) {
      for (String statement :
          List.of(
              "SHOW BINARY LOG STATUS",
              "SHOW BINARY LOGS",
              "PURGE BINARY LOGS TO 'x'",
              "ALTER DATABASE " + db.name + " BINLOG = OFF")) {
        assertThatThrownBy(() -> run(restricted, statement)).hasMessageContaining("lacks the");
      }
    }
  }

  @Test
  @Tag("nightly")
  void deletesFilesAfterTheirRetention() throws Exception {
    db.startWriter(settings -> settings.with(SqlSettings.BINLOG_RETENTION, Duration.ofSeconds(1)));
    db.setBinlog("ON");
    run(db.sql, "CREATE TABLE t (id INT)");
    String executed = db.position().gtids();

    await("the chunks are deleted")
        .until(
            () -> {
              StoredBinlog log = StoredBinlog.latest(SqlFixture.engine().context().client());
              return db.value("@@gtid_purged").equals(executed)
                  && log.chunks(0, 0, log.firstFile().start()).isEmpty();
            });
    assertThat(read(executed)).isEmpty();
  }

  @Test
  @Tag("nightly")
  void restartsWithAGapIfGarbageCollectionHasPassedTheCheckpoint() throws Exception {
    KvClient client = SqlFixture.engine().context().client();
    await("there is a safe point")
        .until(() -> client.await(client.transactions().safePoint()).value() > 0);
    db.setBinlog("ON");
    Position before = db.position();
    String uuid = db.value("@@server_uuid");
    db.stopWriter();
    BinlogState state = StoredBinlog.latest(client).active().orElseThrow();
    client.transact(
        transaction ->
            transaction.put(
                BinlogRecords.STATE,
                BinlogCodec.encode(new BinlogState(uuid, true, 1, state.end(), ""))));
    db.startWriter(settings -> settings);

    await("the log has restarted").until(() -> !db.value("@@server_uuid").equals(uuid));
    assertThat(read(before.gtids())).singleElement().asString().contains("garbage collection");
    assertThat(read(before)).singleElement().asString().contains("has no file");
    Position restarted = db.position();
    run(db.sql, "CREATE TABLE t (id INT)");
    db.position();
    assertThat(read(restarted.gtids())).hasSize(1);
  }

  @Test
  @Tag("nightly")
  void reportsARangeDeletionOfAnotherClient() throws Exception {
    run(db.sql, "CREATE TABLE t (id INT PRIMARY KEY)", "INSERT INTO t VALUES (1)");
    db.setBinlog("ON");
    Position before = db.position();
    db.stopWriter();
    try (Connection consumer = db.connect()) {
      run(consumer, "FLUSH TABLES WITH READ LOCK");
      deleteRangeOfTable();
      db.startWriter(settings -> settings);
      db.position();
      for (Position start : List.of(before, LoggedDatabase.position(consumer))) {
        assertThat(read(start))
            .singleElement()
            .asString()
            .contains("range deletion has changed " + db.name + ".t");
      }
    }
  }

  private void deleteRangeOfTable() {
    KeyRange keys =
        TableKeys.tableRange(SqlFixture.database().table(db.name + ".t").schema().tableId());
    KvClient client = SqlFixture.engine().context().client();
    client.await(
        client
            .transactions()
            .call(
                keys.start(),
                new RegionRequest<>(
                    RpcMethods.of(TikvGrpc.getKvDeleteRangeMethod()),
                    context ->
                        DeleteRangeRequest.newBuilder()
                            .setContext(context)
                            .setStartKey(Wire.of(keys.start()))
                            .setEndKey(Wire.of(keys.end()))
                            .build(),
                    Wire.regionError(
                        DeleteRangeResponse::hasRegionError,
                        DeleteRangeResponse::getRegionError))));
  }

  @Test
  @Tag("nightly")
  void transactionThatHasReadUnderTheLockKeepsTheSnapshotOfThePosition() throws Exception {
    db.setBinlog("ON");
    run(db.sql, "CREATE TABLE t (id INT PRIMARY KEY)", "INSERT INTO t VALUES (1)");
    try (Connection consumer = db.connect()) {
      run(
          consumer,
          "FLUSH TABLES WITH READ LOCK",
          "SHOW BINARY LOG STATUS",
          "BEGIN",
          "SELECT * FROM t",
          "UNLOCK TABLES");
      run(db.sql, "INSERT INTO t VALUES (2)", "ALTER TABLE t ADD n INT", "TRUNCATE t");
      assertThat(rows(consumer, "SELECT * FROM t")).containsExactly("1");
    }
  }

  @Test
  @Tag("nightly")
  void tableThatCannotBeEncodedDoesNotStopTheWriter() throws Exception {
    db.setBinlog("ON");
    Column column =
        Column.of(1, "n", DataType.INTEGER, true)
            .withMySqlType(Optional.of(new MySqlType("date", List.of(), false)));
    AsyncClient client = SqlFixture.engine().context().client();
    client.await(
        client
            .tables()
            .createTable(
                new TableDefinition(
                    new TableName(db.name, "t"),
                    List.of(TableDefinition.ColumnDefinition.of(column)),
                    List.of(),
                    List.of(),
                    AutoId.NONE,
                    Map.of(),
                    List.of())));
    SqlFixture.database().table(db.name + ".t").insertAll(List.of(Row.of(List.of("n"), 1)));
    await("the writer has met the row").until(() -> !writerStatus().endsWith("||"));
    assertThat(writerStatus()).contains("rows of " + db.name + ".t are omitted");
  }

  @Test
  @Tag("nightly")
  void anotherServerTakesOverFromAWriterThatKeepsFailing() throws Exception {
    db.setBinlog("ON");
    run(db.sql, "CREATE TABLE t (b LONGBLOB)");
    db.position();
    try (MySqlFixture standby =
        MySqlFixture.start(settings -> settings.with(SqlSettings.BINLOG_WRITER, true))) {
      // Only the first writer has so little memory that it needs temporary files.
      String directory = System.setProperty("java.io.tmpdir", "/dev/null");
      try {
        run(db.sql, "INSERT INTO t VALUES (repeat('x', 300000))");

        db.position();
      } finally {
        System.setProperty("java.io.tmpdir", directory);
      }
      assertThat(writerStatus()).contains(":" + standby.port() + "|");
    }
  }

  @Test
  @Tag("nightly")
  void turnsOffADatabaseThatWasRecreatedInAnotherCase() throws Exception {
    db.setBinlog("ON");
    run(db.sql, "DROP DATABASE " + db.name, "CREATE DATABASE " + db.name.toUpperCase(Locale.ROOT));
    db.setBinlog("OFF");
    assertThat(StoredBinlog.latest(SqlFixture.engine().context().client()).databases()).isEmpty();
  }

  private String writerStatus() throws SQLException {
    return rows(db.sql, "SHOW BINLOG STATUS").get(0);
  }

  private static List<String> read(Position start) throws IOException {
    return read(
        "root",
        client -> {
          client.setBinlogFilename(start.file());
          client.setBinlogPosition(start.offset());
        });
  }

  private static List<String> read(String executed) throws IOException {
    return read("root", client -> client.setGtidSet(executed));
  }

  /** Returns the changes up to the end of the log, followed by the error if there is one. */
  private static List<String> read(String user, Consumer<BinaryLogClient> start)
      throws IOException {
    List<String> changes = new ArrayList<>();
    BinaryLogClient client =
        new BinaryLogClient(MySqlFixture.HOST, LoggedDatabase.port(), user, "");
    client.setBlocking(false);
    client.setKeepAlive(false);
    start.accept(client);
    client.registerEventListener(event -> describe(event.getData(), changes));
    client.registerLifecycleListener(
        new BinaryLogClient.AbstractLifecycleListener() {
          @Override
          public void onCommunicationFailure(BinaryLogClient failed, Exception failure) {
            changes.add(failure.toString());
          }

          @Override
          public void onEventDeserializationFailure(BinaryLogClient failed, Exception failure) {
            changes.add(failure.toString());
          }
        });
    client.connect();
    return changes;
  }

  private static void describe(EventData event, List<String> changes) {
    if (event instanceof QueryEventData query && !query.getSql().equals("BEGIN")) {
      changes.add(query.getSql());
    } else if (event instanceof WriteRowsEventData inserted) {
      inserted.getRows().forEach(row -> changes.add("insert " + Arrays.toString(row)));
    } else if (event instanceof UpdateRowsEventData updated) {
      updated.getRows().forEach(row -> changes.add("update " + Arrays.toString(row.getValue())));
    } else if (event instanceof DeleteRowsEventData deleted) {
      deleted.getRows().forEach(row -> changes.add("delete " + Arrays.toString(row)));
    } else if (event instanceof XidEventData) {
      changes.add("commit");
    }
  }
}
