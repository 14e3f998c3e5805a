package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.txn.DistributedTransaction;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TaskWriteSet;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.execution.datasources.v2.BatchScanExec;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Tests DDL statements. Each case uses its own tables. */
class SparkCatalogIT extends ConcurrentCasesTestBase {
  @TestFactory
  Stream<DynamicTest> ddlStatements() {
    return runConcurrently(
        dynamicTest("namespaces", this::namespaces),
        dynamicTest("SHOW CREATE TABLE and LIKE reproduce the schema", this::showCreateTable),
        dynamicTest("enforces constraints and applies defaults", this::constraints),
        dynamicTest("rejects invalid and unsupported changes", this::rejectedChanges),
        dynamicTest("add columns", this::addColumns),
        dynamicTest("drop and rename columns", this::dropAndRenameColumns),
        dynamicTest("alter columns", this::alterColumns),
        dynamicTest("rename a table and change its properties", this::renameAndProperties),
        dynamicTest("create an index", this::createIndex),
        dynamicTest("drop an index", () -> dropIndex("di", "DROP INDEX u ON c.ddl.di")),
        dynamicTest(
            "drop a constraint", () -> dropIndex("dc", "ALTER TABLE c.ddl.dc DROP CONSTRAINT u")),
        dynamicTest(
            "drop an index with a procedure",
            () -> dropIndex("dp", "CALL c.system.drop_index('ddl.dp', 'u')")),
        dynamicTest("create an index with a procedure", this::createIndexByCall),
        dynamicTest("build column chunks with a procedure", this::warm),
        dynamicTest("build column chunks around a lock", this::warmAroundLock),
        dynamicTest("validates the property columnar", this::columnarProperty),
        dynamicTest("restore a table with a procedure", this::restoreTable),
        dynamicTest("rejects a constraint that existing rows violate", this::violatedConstraint));
  }

  private void table(String table) {
    sql("CREATE TABLE c.ddl." + table + " (id INT PRIMARY KEY, n INT NOT NULL, s STRING)");
    sql("INSERT INTO c.ddl." + table + " VALUES (1, 10, 'a'), (2, 20, 'a')");
  }

  private void warm() {
    sql(
        "CREATE TABLE c.ddl.warm (id BIGINT PRIMARY KEY, n BIGINT, a ARRAY<BIGINT>, s STRUCT<t: STRUCT<x: INT>>)");
    String fill =
        "INSERT INTO c.ddl.warm (id, n, a, s) SELECT id, 2, array(id), struct(struct(4)) FROM range(5000)";
    sql(fill);
    assertThat(texts("CALL c.system.warm('ddl.warm', 'n')").get(0)).endsWith(" 5000 5000");
    assertSumOfChunks("n", 10_000);

    sql("ALTER TABLE c.ddl.warm ADD COLUMN m BIGINT DEFAULT 3");
    sql("TRUNCATE TABLE c.ddl.warm");
    sql(fill);
    sql("ALTER TABLE c.ddl.warm DROP COLUMN n");
    assertThat(texts("CALL c.system.warm('ddl.warm')").get(0)).endsWith(" 5000 5000");
    assertSumOfChunks("m", 15_000);
    assertSumOfChunks("size(a)", 5000);
    assertSumOfChunks("s.t.x", 20_000);
    assertSumOfChunks("if(s.t IS NULL, 0, 1)", 5000);
    assertThatThrownBy(() -> sql("CALL c.system.warm('ddl.warm', 'n')"))
        .hasMessageContaining("has no column 'n'");
    assertThatThrownBy(() -> sql("CALL c.system.warm('ddl.warm', timeout_seconds => -1)"))
        .hasMessageContaining("must be at least 1, not -1");
  }

  private void warmAroundLock() {
    sql("CREATE TABLE c.ddl.locked (id BIGINT PRIMARY KEY)");
    sql("INSERT INTO c.ddl.locked SELECT id * 2 FROM range(5000)");
    TableHandle table = client.await(client.tables().open("ddl.locked"));
    KeyRange keys = TableKeys.tableRange(table.schema().tableId());
    try (DistributedTransaction pending =
        client.await(client.beginDistributed(client.await(client.timestamp()), 1, List.of(keys)))) {
      pending.keepAlive();
      TaskWriteSet task = client.await(pending.writeSet(0, 1));
      OptimisticTransaction part = task.part();
      client.await(table.insertAll(part, List.of(table.row(5001L), table.row(9995L))));
      client.await(task.prewrite(part));

      assertThat(texts("CALL c.system.warm('ddl.locked')").get(0)).endsWith(" 5000 5000");
    }
  }

  private void assertSumOfChunks(String value, long expected) {
    Dataset<Row> sum = spark().sql("SELECT sum(" + value + ") FROM c.ddl.warm");
    assertThat(sum.collectAsList().get(0).getLong(0)).isEqualTo(expected);
    BatchScanExec scan = SparkClusterTestBase.scansOf(sum).get(0);
    assertThat(SparkClusterTestBase.metric(scan, "rowsFromChunks")).isEqualTo(5000);
  }

  private void columnarProperty() {
    String create = "CREATE TABLE c.ddl.policy (id INT PRIMARY KEY, n INT) TBLPROPERTIES ";
    String alter = "ALTER TABLE c.ddl.policy SET TBLPROPERTIES ";
    assertThatThrownBy(() -> sql(create + "('columnar' = 'on')"))
        .hasMessageContaining("must be auto, off, eager");
    for (String name : List.of("COLUMNAR", "Identity", "INDEX.by_n", "Unique.by_n")) {
      assertThatThrownBy(() -> sql(create + "('" + name + "' = 'n')"))
          .hasMessageContaining("Did you mean '" + name.toLowerCase(Locale.ROOT));
    }
    sql(create + "('columnar' = 'eager(n)')");
    assertThatThrownBy(() -> sql(alter + "('Columnar' = 'off')"))
        .hasMessageContaining("Did you mean 'columnar'");
    assertThatThrownBy(() -> sql("ALTER TABLE c.ddl.policy UNSET TBLPROPERTIES ('COLUMNAR')"))
        .hasMessageContaining("Did you mean 'columnar'");
    assertThatThrownBy(
            () ->
                TableDefinition.named("ddl.java")
                    .column("n", DataType.BIGINT)
                    .properties(Map.of("COLUMNAR", "off"))
                    .build()
                    .toSchema(1))
        .hasMessageContaining("Did you mean 'columnar'");
    assertThatThrownBy(() -> sql(alter + "('columnar' = 'eager(x)')"))
        .hasMessageContaining("names column 'x'");

    sql("ALTER TABLE c.ddl.policy RENAME COLUMN n TO m");
    assertThat(texts("SHOW TBLPROPERTIES c.ddl.policy")).contains("columnar eager(m)");
    sql("ALTER TABLE c.ddl.policy DROP COLUMN m");
    assertThat(texts("SHOW TBLPROPERTIES c.ddl.policy")).contains("columnar auto");
    sql(alter + "('columnar' = 'off')");
    assertThatThrownBy(() -> sql("CALL c.system.warm('ddl.policy')"))
        .hasMessageContaining("columnar = 'off'");
  }

  private void restoreTable() {
    table("undo");
    String committed = texts("SELECT CAST(current_timestamp() AS STRING)").get(0);
    String call = "CALL c.system.restore_table('ddl.UNDO', TIMESTAMP '" + committed + "'";
    sql("DROP TABLE c.ddl.undo");

    assertThat(texts(call + ")")).singleElement().asString().endsWith(" 2");
    sql("DELETE FROM c.ddl.undo WHERE id = 1");
    sql(call + ", new_name => 'ddl.undone')");

    assertThat(texts("SELECT n FROM c.ddl.undo")).containsExactly("20");
    assertThat(texts("SELECT n FROM c.ddl.undone ORDER BY id")).containsExactly("10", "20");
  }

  private void namespaces() {
    sql("CREATE NAMESPACE c.rooms COMMENT 'of note' WITH PROPERTIES ('a' = '1')");
    assertFails("CREATE NAMESPACE c.rooms", "SCHEMA_ALREADY_EXISTS", "rooms");
    sql("ALTER NAMESPACE c.rooms SET PROPERTIES ('b' = '2')");
    sql("ALTER NAMESPACE c.rooms UNSET PROPERTIES ('a')");
    assertThat(texts("DESCRIBE NAMESPACE EXTENDED c.rooms"))
        .contains("Comment of note", "Properties ((b,2))");
    sql("CREATE TABLE c.rooms.t (a INT)");
    assertFails("DROP NAMESPACE c.rooms", "SCHEMA_NOT_EMPTY", "rooms");
    sql("DROP NAMESPACE c.rooms CASCADE");
    assertThat(texts("SHOW NAMESPACES IN c")).doesNotContain("rooms");
    assertFails(
        "CREATE NAMESPACE c.a.b", "TIKV_UNSUPPORTED", "nested namespaces are not supported");
  }

  private void showCreateTable() {
    sql(
        """
        CREATE TABLE c.ddl.shown (
          id INT GENERATED ALWAYS AS IDENTITY, `e mail` STRING COMMENT 'where to',
          amount DECIMAL(9,2) NOT NULL DEFAULT -1.5, day DATE DEFAULT DATE'2026-01-02',
          tag BINARY DEFAULT X'01', CONSTRAINT main PRIMARY KEY (id), UNIQUE (`e mail`))
        COMMENT 'of note' TBLPROPERTIES ('team' = 'a', 'index.by_day' = 'day,amount')
        """);
    String text = texts("SHOW CREATE TABLE c.ddl.shown").get(0);
    assertThat(text)
        .contains(
            "CONSTRAINT main PRIMARY KEY (id)",
            "UNIQUE (`e mail`)",
            "COMMENT 'where to'",
            "COMMENT 'of note'",
            "'team' = 'a'",
            "'index.by_day' = 'day,amount'");
    sql(text.replace("c.ddl.shown", "c.ddl.again"));
    sql("CREATE TABLE c.ddl.alike LIKE c.ddl.shown");
    for (String copy : List.of("ddl.again", "ddl.alike")) {
      assertThat(SchemaStep.hasSameStructure(schema("ddl.shown"), schema(copy))).as(copy).isTrue();
    }
    sql("INSERT INTO c.ddl.again (`e mail`) VALUES ('a')");
    assertRows("SELECT id, amount, day, hex(tag) FROM c.ddl.again", "1 -1.50 2026-01-02 01");
    assertFails(
        "INSERT INTO c.ddl.again (id) VALUES (9)", "TIKV_INVALID_REQUEST", "is always generated");
  }

  private void constraints() {
    sql("CREATE TABLE c.ddl.held (a INT, b INT, m STRING DEFAULT 'x' UNIQUE, PRIMARY KEY (b, a))");
    assertThat(spark().table("c.ddl.held").schema().apply("a").nullable()).isFalse();
    sql("INSERT INTO c.ddl.held (a, b) VALUES (1, 2)");
    assertFails("INSERT INTO c.ddl.held VALUES (1, 2, 'y')", "TIKV_KEY_EXISTS", "key (2, 1)");
    assertFails("INSERT INTO c.ddl.held (a, b) VALUES (3, 4)", "TIKV_KEY_EXISTS", "key (x)");
    assertThat(texts("DESCRIBE EXTENDED c.ddl.held"))
        .anyMatch(line -> line.contains("PRIMARY KEY (b, a) ENFORCED"));
  }

  private void rejectedChanges() {
    TableSchema before = schema(name);
    assertFails("ALTER TABLE $t DROP COLUMN seat", "TIKV_INVALID_REQUEST", "Drop the index first");
    assertFails(
        "ALTER TABLE $t ALTER COLUMN seat TYPE STRING",
        "TIKV_INVALID_REQUEST",
        "cannot be changed to");
    assertFails(
        "ALTER TABLE $t ADD COLUMNS (a INT, b INT NOT NULL)", "TIKV_INVALID_REQUEST", "default");
    assertFails("ALTER TABLE $t ADD PRIMARY KEY (seat)", "TIKV_UNSUPPORTED", "primary key");
    assertFails(
        "ALTER TABLE $t SET TBLPROPERTIES ('primary-key' = 'seat')",
        "TIKV_UNSUPPORTED",
        "REPLACE TABLE");
    assertFails(
        "ALTER TABLE $t RENAME TO nowhere.t",
        "TIKV_INVALID_REQUEST",
        "Namespace nowhere does not exist");
    assertFails("CREATE INDEX i ON $t USING bloom (city)", "TIKV_INVALID_OPTION", "bloom");
    assertFails("CREATE INDEX by_city ON $t (city)", "INDEX_ALREADY_EXISTS", "by_city");
    assertFails("DROP INDEX i ON $t", "INDEX_NOT_FOUND", name);
    sql("CREATE INDEX IF NOT EXISTS by_city ON $t (city)");
    sql("ALTER TABLE $t DROP CONSTRAINT IF EXISTS by_city");
    assertThat(schema(name)).isEqualTo(before);
  }

  private void addColumns() {
    table("added");
    sql("ALTER TABLE c.ddl.added ADD COLUMNS (x INT NOT NULL DEFAULT 7 AFTER id, y STRING)");
    sql("INSERT INTO c.ddl.added VALUES (3, 8, 30, 'c', 'y')");
    assertRows("TABLE c.ddl.added", "1 7 10 a null", "2 7 20 a null", "3 8 30 c y");
  }

  private void dropAndRenameColumns() {
    table("dropped");
    sql("ALTER TABLE c.ddl.dropped DROP COLUMN n");
    sql("ALTER TABLE c.ddl.dropped RENAME COLUMN s TO n");
    assertRows("SELECT *, n FROM c.ddl.dropped", "1 a a", "2 a a");
  }

  private void alterColumns() {
    table("altered");
    sql(
        "ALTER TABLE c.ddl.altered ALTER COLUMN id TYPE BIGINT, n DROP NOT NULL, s SET DEFAULT"
            + " 'd'");
    sql("INSERT INTO c.ddl.altered (id) VALUES (5000000000)");
    sql("ALTER TABLE c.ddl.altered ALTER COLUMN id COMMENT 'key', n FIRST, s DROP DEFAULT");
    sql("INSERT INTO c.ddl.altered (id) VALUES (3)");
    assertRows("TABLE c.ddl.altered", "10 1 a", "20 2 a", "null 3 null", "null 5000000000 d");
    assertThat(texts("DESCRIBE c.ddl.altered")).contains("id bigint key");
  }

  private void renameAndProperties() {
    table("old");
    sql("ALTER TABLE c.ddl.old SET TBLPROPERTIES ('a' = '1', 'b' = '2')");
    sql("ALTER TABLE c.ddl.old UNSET TBLPROPERTIES ('a')");
    sql("COMMENT ON TABLE c.ddl.old IS 'of note'");
    assertFails("ALTER TABLE c.ddl.old RENAME TO $t", "TABLE_OR_VIEW_ALREADY_EXISTS", "guests");
    sql("ALTER TABLE c.ddl.old RENAME TO c.ddl.new");
    assertThat(schema("ddl.new").properties()).isEqualTo(Map.of("b", "2", "comment", "of note"));
    assertRows("SELECT id FROM c.ddl.new", "1", "2");
    assertRows("SHOW TABLES IN c.ddl LIKE 'old'");
  }

  private void createIndex() {
    table("indexed");
    sql("CREATE INDEX by_n ON c.ddl.indexed (n) OPTIONS (unique = true)");
    assertFails("INSERT INTO c.ddl.indexed VALUES (3, 10, 'c')", "TIKV_KEY_EXISTS", "by_n");
  }

  private void createIndexByCall() {
    table("called");
    assertRows("CALL c.system.create_index('ddl.called', 'i', columns => 's, n')", "i s,n false");
  }

  private void dropIndex(String table, String statement) {
    sql("CREATE TABLE c.ddl." + table + " (a INT, CONSTRAINT u UNIQUE (a))");
    String indexes = "CALL c.system.indexes('ddl." + table + "')";
    assertRows(indexes, "u a true");
    sql(statement);
    assertRows(indexes);
  }

  private void violatedConstraint() {
    table("broken");
    assertFails(
        "ALTER TABLE c.ddl.broken ADD CONSTRAINT u UNIQUE (s)", "TIKV_INVALID_REQUEST", "key (a)");
    assertThat(schema("ddl.broken").indexes()).isEmpty();
  }
}
