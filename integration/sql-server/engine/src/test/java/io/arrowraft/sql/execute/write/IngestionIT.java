package io.arrowraft.sql.execute.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.stage.TableStage;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.execute.write.Ingestion.Mode;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.testing.RestrictedUser;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;
import org.junit.jupiter.api.Test;

final class IngestionIT extends WriteFixture {
  private static final StructType SCHEMA = StructType.fromDDL("ID BIGINT, s STRING");

  /** Fifty rows of this length are too many for an ordinary transaction. */
  private static final int WIDE = 100_000;

  private static List<InternalRow> rows(long from, long to, int length) {
    List<InternalRow> rows = new ArrayList<>();
    for (long id = from; id < to; id++) {
      rows.add(
          new GenericInternalRow(new Object[] {id, UTF8String.fromString("x".repeat(length))}));
    }
    return rows;
  }

  private static List<InternalRow> followedBy(List<InternalRow> rows, long id) {
    rows.addAll(rows(id, id + 1, 1));
    return rows;
  }

  private long ingest(TestSession session, Mode mode, StructType schema, List<InternalRow> rows) {
    TableName table = new TableName(sql.namespace(), "t");
    SqlCommand command = Ingestion.command(table, mode, List.of("id"), schema, RowStream.of(rows));
    return ((UpdateResult) session.session().execute("Ingest", command)).affectedRows();
  }

  private long ingest(Mode mode, List<InternalRow> rows) {
    return ingest(sql, mode, SCHEMA, rows);
  }

  private String fails(SqlError expected, Mode mode, List<InternalRow> rows) {
    SqlException failure = assertThrows(SqlException.class, () -> ingest(mode, rows));
    assertThat(failure.error()).as(failure.getMessage()).isEqualTo(expected);
    return failure.getMessage();
  }

  @Test
  void createsAppendsAndReplacesAsTheModeSpecifies() {
    fails(SqlError.UNKNOWN_TABLE, Mode.APPEND, rows(0, 1, 1));
    fails(SqlError.DUPLICATE_KEY, Mode.CREATE, followedBy(rows(0, 3, 1), 1));
    sql.fails(SqlError.UNKNOWN_TABLE, "SELECT * FROM t");
    assertThat(ingest(Mode.CREATE_OR_APPEND, rows(0, 3, 1))).isEqualTo(3);
    fails(SqlError.TABLE_EXISTS, Mode.CREATE, rows(5, 6, 1));
    assertThat(ingest(Mode.CREATE_OR_APPEND, rows(3, 2000, 1))).isEqualTo(1997);
    sql.run("SET arrowraft_dialect = 'spark'");
    assertThat(fails(SqlError.DUPLICATE_KEY, Mode.APPEND, followedBy(rows(2000, 3500, 1), 7)))
        .endsWith("(row 1501)");
    sql.run("SET arrowraft_dialect = DEFAULT");
    fails(SqlError.DUPLICATE_KEY, Mode.REPLACE, followedBy(rows(0, 3, 1), 1));
    assertRows("SELECT count(*) FROM t", "2000");
    try (TestSession user =
        RestrictedUser.session(sql, (privilege, table) -> privilege != Privilege.DROP)) {
      assertThat(
              assertThrows(
                      SqlException.class, () -> ingest(user, Mode.REPLACE, SCHEMA, rows(0, 1, 1)))
                  .error())
          .isEqualTo(SqlError.TABLE_ACCESS_DENIED);
    }
    ingest(Mode.REPLACE, rows(8, 9, 2));
    assertRows("SELECT * FROM t", "8|xx");
  }

  @Test
  void enforcesForeignKeyOfChildThatExistedBeforeItsParent() {
    sql.run(
        "SET foreign_key_checks = 0",
        "CREATE TABLE child (id INT PRIMARY KEY, parent BIGINT, FOREIGN KEY (parent) REFERENCES t (id))",
        "SET foreign_key_checks = 1");
    ingest(Mode.CREATE, rows(0, 3, 1));
    sql.run("INSERT INTO child VALUES (1, 1)");

    sql.fails(SqlError.ROW_IS_REFERENCED, "DELETE FROM t WHERE id = 1");
  }

  @Test
  void rejectsReplacementThatWouldDropForeignKey() {
    String child = "TABLE t (id BIGINT PRIMARY KEY, FOREIGN KEY (id) REFERENCES p (id))";
    sql.run(
        "CREATE TABLE p (id BIGINT PRIMARY KEY)", "INSERT INTO p VALUES (0)", "CREATE " + child);
    assertThat(assertThrows(SqlException.class, () -> ingest(Mode.REPLACE, rows(0, 1, 1))))
        .hasMessageContaining("would drop its foreign key t_ibfk_1");
    for (String replacement :
        List.of(
            "t (id BIGINT)",
            "t AS SELECT * FROM t",
            "p (id BIGINT PRIMARY KEY)",
            "p AS SELECT 1 AS other")) {
      assertThat(
              assertThrows(
                  SqlException.class, () -> sql.run("CREATE OR REPLACE TABLE " + replacement)))
          .hasMessageContaining("t_ibfk_1");
    }
    sql.fails(SqlError.NO_REFERENCED_ROW, "INSERT INTO t VALUES (9)");

    sql.run("CREATE OR REPLACE " + child);
    sql.fails(SqlError.NO_REFERENCED_ROW, "INSERT INTO t VALUES (9)");
    sql.run("ALTER TABLE t DROP CONSTRAINT t_ibfk_1");
    assertThat(ingest(Mode.REPLACE, rows(9, 10, 1))).isEqualTo(1);
  }

  @Test
  void onlyAnAlterationDropsForeignKeyOfUnchangedTable() {
    sql.run(
        "CREATE TABLE p (id BIGINT PRIMARY KEY)",
        "CREATE TABLE t (id BIGINT, FOREIGN KEY (id) REFERENCES p (id))");
    AsyncClient client = sql.engine().context().client();
    String name = sql.namespace() + ".t";
    long tableId = client.await(client.tables().open(name)).schema().tableId();
    TableDefinition withoutKey = TableDefinition.named(name).column("id", DataType.BIGINT).build();
    TableStage stage = client.await(client.tables().stages().stage(withoutKey));
    client.await(stage.seal(List.of()));
    Timestamp readAt = client.await(client.timestamp());

    assertThatThrownBy(() -> client.await(stage.replaceIfUnchanged(tableId, readAt)))
        .hasMessageContaining("would drop its foreign key t_ibfk_1");
    client.await(stage.release());
    sql.fails(SqlError.NO_REFERENCED_ROW, "INSERT INTO t VALUES (9)");

    sql.run(
        "ALTER TABLE t DROP FOREIGN KEY t_ibfk_1, ADD PRIMARY KEY (id)",
        "INSERT INTO t VALUES (9)");
  }

  @Test
  void keepsForeignKeyToReplacedParent() {
    ingest(Mode.CREATE, rows(0, 3, 1));
    sql.run(
        "CREATE TABLE child (parent BIGINT, FOREIGN KEY (parent) REFERENCES t (id))",
        "INSERT INTO child VALUES (1)");
    assertThat(assertThrows(SqlException.class, () -> ingest(Mode.REPLACE, rows(5, 6, 1))))
        .hasMessageContaining("child_ibfk_1");
    ingest(Mode.REPLACE, rows(1, 2, 1));
    sql.fails(SqlError.ROW_IS_REFERENCED, "DELETE FROM t");
    sql.fails(SqlError.NO_REFERENCED_ROW, "INSERT INTO child VALUES (2)");
  }

  @Test
  void largeAppendsAreAtomicWhetherOrNotTheTableIsEmpty() {
    sql.run(
        "CREATE TABLE t (n INT DEFAULT 7, id INT AUTO_INCREMENT PRIMARY KEY, s LONGTEXT, KEY (n), CHECK (id <> 500))");
    for (int first : new int[] {1, 51}) {
      assertThat(
              fails(
                  SqlError.CHECK_VIOLATED,
                  Mode.APPEND,
                  followedBy(rows(first, first + 50, WIDE), 500)))
          .endsWith("(row 51)");
      fails(SqlError.DUPLICATE_KEY, Mode.APPEND, followedBy(rows(first, first + 50, WIDE), 1));
      assertThat(ingest(Mode.APPEND, rows(first, first + 50, WIDE))).isEqualTo(50);
    }
    assertThat(fails(SqlError.OUT_OF_RANGE, Mode.APPEND, rows(1L << 40, (1L << 40) + 1, 1)))
        .endsWith("(row 1)");
    assertThat(sql.run("INSERT INTO t () VALUES ()").generatedKey()).isGreaterThan(100);
    assertRows("SELECT count(*) FROM t WHERE n = 7", "101");
  }

  @Test
  void checksForeignKeysHoweverLargeTheInputIs() {
    sql.run(
        "CREATE TABLE p (id INT PRIMARY KEY)",
        "INSERT INTO p SELECT id FROM range(50)",
        "CREATE TABLE t (id INT, s LONGTEXT, FOREIGN KEY (id) REFERENCES p (id))");
    assertThat(fails(SqlError.NO_REFERENCED_ROW, Mode.APPEND, rows(0, 51, WIDE)))
        .contains("refers to (id) = (50)");
    assertRows("SELECT count(*) FROM t", "0");
  }

  @Test
  void convertsInTheSessionsTimeZoneAndRejectsReorderedFields() {
    sql.run("CREATE TABLE t (at TIMESTAMP, s STRUCT<a: INT, b: INT>)", "SET time_zone = '+02:00'");
    Object[] time = {UTF8String.fromString("2024-01-01 10:00:00")};
    ingest(
        sql, Mode.APPEND, StructType.fromDDL("at STRING"), List.of(new GenericInternalRow(time)));
    assertRows("SELECT at FROM t", "2024-01-01 08:00:00");
    StructType swapped = StructType.fromDDL("s STRUCT<b: INT, a: INT>");
    assertThat(assertThrows(SqlException.class, () -> ingest(sql, Mode.APPEND, swapped, List.of())))
        .hasMessageContaining("cannot be converted");
  }
}
