package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.SchemaEdit;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.junit.jupiter.api.Test;

/** Tests statements, streams and schema changes on nested columns. */
class SparkNestedWritesIT extends StreamingTestBase {
  private final String table = newName();

  /** Runs a statement in which {@code $t} stands for the test's table. */
  private Dataset<Row> sql(String statement) {
    return spark().sql(statement.replace("$t", "c." + table));
  }

  /** Returns the rows of a query as JSON, without quotes and NULL fields. */
  private List<String> json(String query) {
    return json(sql(query));
  }

  private static List<String> json(Dataset<Row> rows) {
    return texts(rows.selectExpr("replace(to_json(struct(*)), '\"')"));
  }

  @Test
  void rowLevelStatementsAssignFieldsAndKeepOtherValues() {
    sql(
        "CREATE TABLE $t (id INT PRIMARY KEY, s STRUCT<a: INT NOT NULL, b: STRUCT<c: STRING>>, m MAP<ARRAY<BINARY>, INT>)");
    sql(
        "INSERT INTO $t VALUES (1, (1, struct('x')), map(array(X'01'), 5)), (2, (2, NULL), map()), (3, NULL, NULL)");
    long inserted = now();
    sql("UPDATE $t SET s.b.c = 'y' WHERE s.a = 1");
    sql(
        """
        MERGE INTO $t t USING (SELECT * FROM VALUES (2, 20), (4, 40) AS v(id, a)) v ON t.id = v.id
        WHEN MATCHED THEN UPDATE SET s.a = v.a
        WHEN NOT MATCHED THEN INSERT (id, s) VALUES (v.id, named_struct('a', v.a, 'b', NULL))""");
    sql("DELETE FROM $t WHERE s IS NULL");

    assertThat(json("SELECT id, s, m[array(X'01')] AS m FROM $t"))
        .containsExactly("{id:1,s:{a:1,b:{c:y}},m:5}", "{id:2,s:{a:20}}", "{id:4,s:{a:40}}");
    assertThat(json("SELECT s.b.c FROM $t VERSION AS OF " + inserted + " WHERE id = 1"))
        .containsExactly("{c:x}");
    assertThat(
            json(
                "SELECT s.a, size(m) AS n, _change_type AS t FROM $t CHANGES FROM VERSION "
                    + inserted
                    + " WITH (deduplicationMode = 'netChanges', computeUpdates = 'true') WHERE id = 2"))
        .containsExactlyInAnyOrder("{a:2,n:0,t:update_preimage}", "{a:20,n:0,t:update_postimage}");
    assertThatThrownBy(() -> sql("UPDATE $t SET s.a = nullif(id, 1)"))
        .hasMessageContaining("NOT_NULL_ASSERT_VIOLATION");
  }

  @Test
  void importsOverwritesAndUpsertsNestedValues() throws Exception {
    sql(
        """
        CREATE TABLE $t TBLPROPERTIES ('primary-key' = 'id') AS
        SELECT id, named_struct('k', id % 2, 'v', parse_json('[' || id || ']')) AS s, map(X'00', array(id)) AS m
        FROM range(20000)""");
    sql("INSERT OVERWRITE $t SELECT * FROM $t WHERE id < 3");
    Dataset<Row> row =
        sql(
            "SELECT 7L AS id, named_struct('v', parse_json('{}'), 'k', 0L) AS s, map(X'00', array(7L)) AS m");
    row.writeTo("c." + table).overwrite(functions.expr("s.k = 0"));
    row.union(row).writeTo("c." + table).option("upsert", "true").append();
    sql("ANALYZE TABLE $t COMPUTE STATISTICS FOR ALL COLUMNS");

    assertThat(json("SELECT id, s, m[X'00'] AS m FROM $t"))
        .containsExactly("{id:1,s:{k:1,v:[1]},m:[1]}", "{id:7,s:{k:0,v:{}},m:[7]}");
  }

  @Test
  void defaultsApplyToOldRowsNewRowsAndCopies() {
    sql(
        "CREATE TABLE $t (id INT PRIMARY KEY, m MAP<STRING, DATE> DEFAULT map('a', DATE'2020-01-02'))");
    sql("INSERT INTO $t (id) VALUES (1)");
    sql(
        """
        ALTER TABLE $t ADD COLUMNS (
          tags ARRAY<STRING> DEFAULT array(),
          s STRUCT<`it's`: BIGINT, b: ARRAY<INT>> DEFAULT named_struct('it\\'s', 1, 'b', array(NULL, 2)),
          v VARIANT DEFAULT parse_json('["o\\'k"]'))""");
    sql("INSERT INTO $t (id) VALUES (2)");
    String create = sql("SHOW CREATE TABLE $t").first().getString(0);
    sql(create.replace(table, table + "_copy"));
    sql("INSERT INTO $t_copy (id) VALUES (3)");

    assertThat(json("SELECT * EXCEPT (id) FROM (TABLE $t UNION ALL TABLE $t_copy)"))
        .hasSize(3)
        .containsOnly("{m:{a:2020-01-02},tags:[],s:{it's:1,b:[null,2]},v:[o'k]}");
  }

  @Test
  void altersFieldsWithoutRewritingRows() {
    sql(
        "CREATE TABLE $t (id INT PRIMARY KEY, s STRUCT<a: INT, gone: STRING NOT NULL>, l ARRAY<STRUCT<n: INT>>, m MAP<INT, FLOAT>)");
    sql("INSERT INTO $t VALUES (1, (1, 'old'), array(struct(2)), map(3, 0.5))");
    long before = now();
    Dataset<Row> planned = sql("SELECT l FROM $t WHERE id = 1");
    TableHandle handle = open(table);
    io.arrowraft.client.data.Row stale = handle.row(1, Map.of("gone", "old"), null, null);
    sql("ALTER TABLE $t DROP COLUMN s.gone");
    sql(
        "ALTER TABLE $t ADD COLUMNS (s.gone STRING COMMENT 'new' FIRST, l.element.u ARRAY<INT> FIRST)");
    sql(
        "ALTER TABLE $t ALTER COLUMN m.key TYPE BIGINT, m.value TYPE DOUBLE, l.element.n COMMENT 'count'");
    sql("ALTER TABLE $t RENAME COLUMN s.a TO b");
    sql(
        """
        MERGE WITH SCHEMA EVOLUTION INTO $t t
        USING (SELECT 2 AS id, named_struct('gone', 'new', 'b', 5000000000, 'c', true) AS s,
          array(named_struct('u', array(1), 'n', 1Y)) AS l, map(1, 0.25D) AS m) v
        ON t.id = v.id WHEN NOT MATCHED THEN INSERT *""");

    assertThat(open(table).schema().columns().stream().map(column -> column.declared().sql()))
        .containsExactly(
            "INTEGER",
            "STRUCT<gone#3: STRING COMMENT 'new', b#1: BIGINT, c#4: BOOLEAN>",
            "ARRAY<STRUCT<u#2: ARRAY<INTEGER>, n#1: INTEGER COMMENT 'count'>>",
            "MAP<BIGINT, DOUBLE>");
    List<String> rows =
        List.of(
            "{id:1,s:{b:1},l:[{n:2}],m:{3:0.5}}",
            "{id:2,s:{gone:new,b:5000000000,c:true},l:[{u:[1],n:1}],m:{1:0.25}}");
    assertThat(json("TABLE $t")).isEqualTo(rows);
    assertThat(json("SELECT s FROM $t VERSION AS OF " + before))
        .containsExactly("{s:{a:1,gone:old}}");
    assertThat(json("SELECT id, s, l, m FROM $t CHANGES FROM VERSION " + before))
        .containsExactly(rows.get(1));
    assertThatThrownBy(() -> client.await(handle.autoCommit().upsert(stale)))
        .hasMessageContaining("another field now has its name");
    assertThatThrownBy(planned::collectAsList)
        .hasMessageContaining("INCOMPATIBLE_TABLE_CHANGE_AFTER_ANALYSIS");
  }

  @Test
  void datasetAndChangeStreamOutliveAnAddedField() throws Exception {
    sql("CREATE TABLE $t (id INT PRIMARY KEY, s STRUCT<a: INT, b: INT>)");
    Dataset<Row> planned = sql("TABLE $t");
    Dataset<Row> changes = feed(table).select("id", "s");
    sql("ALTER TABLE $t ADD COLUMN s.first INT FIRST");
    sql("INSERT INTO $t VALUES (1, (0, 1, 2))");

    assertThat(json(planned)).containsExactly("{id:1,s:{a:1,b:2}}");
    finish(once(changes).format("memory").queryName("added_field").start());
    assertThat(json("TABLE added_field")).containsExactly("{id:1,s:{a:1,b:2}}");
  }

  @Test
  void datasetKeepsItsFieldOrderWhenFieldsAreMoved() {
    sql(
        "CREATE TABLE $t (id INT PRIMARY KEY, s STRUCT<a: INT, b: INT>, l ARRAY<STRUCT<c: INT, d: INT>>)");
    sql("INSERT INTO $t VALUES (1, (1, 2), array((3, 4)))");
    Dataset<Row> planned = sql("TABLE $t");
    sql("ALTER TABLE $t ALTER COLUMN s.b FIRST, l.element.d FIRST");

    assertThat(planned.collectAsList().get(0).json())
        .isEqualTo("{\"id\":1,\"s\":{\"a\":1,\"b\":2},\"l\":[{\"c\":3,\"d\":4}]}");
  }

  @Test
  void streamMatchesFieldsByName() throws Exception {
    String source = "c." + newName();
    sql(
        "CREATE TABLE "
            + source
            + " (id INT, m MAP<INT, ARRAY<STRUCT<y: INT, X: INT>>>, v VARIANT)");
    String row = "(1, map(1, array((2, 1), NULL)), parse_json('true'))";
    sql("INSERT INTO " + source + " VALUES " + row + ", " + row);
    sql(
        "CREATE TABLE $t (id INT PRIMARY KEY, m MAP<BIGINT, ARRAY<STRUCT<x: BIGINT NOT NULL, y: INT, z: INT>>>, v VARIANT)");
    Dataset<Row> changes = feed(source.substring(2));

    finish(once(changes.select("id", "m", "v")).option("upsert", "true").toTable("c." + table));

    assertThat(json("TABLE $t")).containsExactly("{id:1,m:{1:[{x:1,y:2},null]},v:true}");
    checkpoint = directory.resolve("other");
    assertFails(
        () ->
            finish(
                once(changes.selectExpr("id", "map(1, array(named_struct('w', 1))) AS m"))
                    .toTable("c." + table)),
        "column m.value.element has no field w");
    checkpoint = directory.resolve("merging");
    Dataset<Row> wider =
        changes.selectExpr("id", "map(1, array(named_struct('w', 3, 'x', 4))) AS m");
    finish(
        once(wider).option("upsert", "true").option("mergeSchema", "true").toTable("c." + table));
    assertThat(json("SELECT m FROM $t")).containsExactly("{m:{1:[{x:4,w:3}]}}");
  }

  @Test
  void declaredTypesWorkAsFields() throws Exception {
    sql(
        "CREATE TABLE $t (id INT PRIMARY KEY, l ARRAY<STRUCT<v: VARCHAR(2), c: CHAR(2), i: INTERVAL DAY, n: VOID>>, m MAP<STRING COLLATE UTF8_LCASE, INTERVAL YEAR>)");
    sql(
        "INSERT INTO $t VALUES (1, array(('ab', 'c', INTERVAL '2' DAY, NULL)), map('K', INTERVAL '3' YEAR))");
    assertThatThrownBy(() -> put(table, 2, List.of(Map.of("v", "abc"))))
        .hasMessageContaining("l.element.v");
    SchemaEdit wider = new SchemaEdit.WidenColumn("v", DataType.parse("VARCHAR(3)"));
    alter(
        client
            .tables()
            .alter()
            .edit(table, List.of(new SchemaEdit.EditField(List.of("l", "element"), wider))));
    sql(
        "UPDATE $t SET l = transform(l, e -> named_struct('v', e.v || 'c', 'c', e.c, 'i', e.i, 'n', e.n))");

    String copy = newName();
    sql("CREATE TABLE c." + copy + " AS SELECT * FROM $t WHERE false");
    finish(once(feed(table).select("id", "l", "m")).toTable("c." + copy));

    for (String name : List.of(table, copy, restoreAs(backUp(client, table), newName()))) {
      assertThat(json("SELECT l, m['k'] AS m FROM c." + name))
          .containsExactly("{l:[{v:abc,c:c ,i:INTERVAL '2' DAY}],m:INTERVAL '3' YEAR}");
    }
  }

  @Test
  void storesVeryWideAndVeryDeepTypes() {
    String fields =
        IntStream.range(0, 700)
            .mapToObj(i -> "long_name".repeat(11) + i + ": INT")
            .collect(Collectors.joining(", "));
    String last = "long_name".repeat(11) + 699;
    sql(
        "CREATE TABLE $t (id INT PRIMARY KEY, wide STRUCT<"
            + fields
            + ">, deep "
            + "ARRAY<".repeat(64)
            + "INT"
            + " >".repeat(64)
            + ")");
    Object deep = 7;
    for (int level = 0; level < 64; level++) {
      deep = List.of(deep);
    }
    put(table, 1, Map.of(last, 5), deep);

    Row row = sql("TABLE $t").first();
    assertThat(row.getStruct(1).getInt(699)).isEqualTo(5);
    assertThat(row.get(2).toString().replace("ArraySeq", ""))
        .isEqualTo("(".repeat(64) + 7 + ")".repeat(64));
  }

  @Test
  void rejectsInvalidDefinitionsAndValues() {
    assertFails(
        () -> sql("CREATE TABLE $t (s STRUCT<a: INT> PRIMARY KEY)"),
        "STRUCT column s cannot be part of a key");
    sql("CREATE TABLE $t (id INT PRIMARY KEY, s STRUCT<a: INT NOT NULL>, m MAP<STRING, INT>)");
    assertFails(
        () -> sql("CREATE INDEX i ON $t (m)"), "MAP column m cannot be part of a key or an index");
    assertFails(() -> sql("CREATE INDEX i ON $t (s.a)"), "nested field s.a cannot be part of");
    assertFails(
        () -> sql("ALTER TABLE $t ADD COLUMN s.b INT NOT NULL"), "cannot be added as NOT NULL");
    assertFails(() -> sql("ALTER TABLE $t DROP COLUMN s.a"), "only field of its struct");
    assertFails(
        () ->
            sql(
                "INSERT INTO $t SELECT 1, NULL, from_json('{\"k\": 1, \"k\": 2}', 'MAP<STRING, INT>')"),
        "duplicate key k");
    TableHandle handle = open(table);
    assertThatThrownBy(
            () -> client.await(handle.autoCommit().upsert(handle.row(1, Map.of(), null))))
        .hasMessageContaining("s.a must not be NULL");
    assertThat(rows(table)).isEmpty();
  }

  @Test
  void altersTheLengthsOfFields() {
    sql("CREATE TABLE $t (s STRUCT<a: VARCHAR(1), b: VARCHAR(1)>, m MAP<INT, ARRAY<VARCHAR(1)>>)");
    sql("ALTER TABLE $t ALTER COLUMN s.a TYPE STRING, m.value.element TYPE STRING");
    assertThat(texts(sql("DESCRIBE $t")))
        .anyMatch(row -> row.contains("struct<a:string,b:varchar(1)>"));
    sql("ALTER TABLE $t ALTER COLUMN s.B TYPE VARCHAR(2)");
    sql("INSERT INTO $t VALUES (('long', 'xy'), map(1, array('long')))");
    assertThat(json("TABLE $t")).containsExactly("{s:{a:long,b:xy},m:{1:[long]}}");
  }
}
