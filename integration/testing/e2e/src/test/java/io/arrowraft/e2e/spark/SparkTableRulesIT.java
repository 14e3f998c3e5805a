package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableConstraint.ReferentialAction;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that Spark follows the rules which only other clients can declare: foreign keys, ON UPDATE
 * and MySQL's collations.
 */
@Tag("newest-spark")
class SparkTableRulesIT extends GuestTableTestBase {
  private TableHandle create(TableDefinition.Builder table) {
    return client.tables().handle(client.await(client.tables().createTable(table.build())));
  }

  private void createTickets() {
    create(
        TableDefinition.named(name + "_c")
            .required("id", DataType.BIGINT)
            .column("guest", DataType.BIGINT)
            .primaryKey("id")
            .index("by_guest", "guest")
            .constraint(
                TableConstraint.foreignKey(
                        "holder", List.of("guest"), TableName.parse(name), List.of("id"))
                    .enforced(ReferentialAction.CASCADE, ReferentialAction.CASCADE)));
    sql("INSERT INTO $t_c VALUES (10, 1), (20, NULL)");
  }

  private void overwrite(String suffix, String query) {
    sql(query).write().mode("overwrite").saveAsTable("c." + name + suffix);
  }

  @Test
  void rejectsEveryWriteThatWouldLeaveAnOrphan() {
    createTickets();
    for (String statement :
        List.of(
            "INSERT INTO $t_c VALUES (30, 2), (40, 9)",
            "UPDATE $t_c SET guest = 9",
            "INSERT OVERWRITE $t_c VALUES (30, 9)",
            "DELETE FROM $t WHERE id < 3",
            "DELETE FROM $t",
            "UPDATE $t SET id = 7 WHERE id = 1",
            "INSERT OVERWRITE $t VALUES (2, 20, 'Oslo')",
            "TRUNCATE TABLE $t",
            "DROP TABLE $t")) {
      assertThatThrownBy(() -> sql(statement), statement).hasMessageContaining("holder");
    }
    assertGuests(INITIAL_ROWS);

    sql("UPDATE $t SET seat = seat + 1");
    sql("DELETE FROM $t WHERE id = 4");
    assertThat(texts("SELECT * FROM $t_c")).containsExactlyInAnyOrder("10 1", "20 null");
  }

  @Test
  void overwritesKeepForeignKeysOnBothSides() {
    createTickets();
    assertThatThrownBy(() -> overwrite("", "SELECT 2L AS id")).hasMessageContaining("holder");
    overwrite("", "SELECT id FROM range(3)");
    overwrite("_c", "SELECT 5L AS id, 2L AS guest");

    TableHandle parents = client.await(client.tables().open(name));
    assertThatThrownBy(() -> sql("INSERT INTO $t_c VALUES (6, 9)")).hasMessageContaining("holder");
    client.await(parents.autoCommit().delete(2L));
    assertThat(texts("SELECT * FROM $t_c")).isEmpty();
  }

  @Test
  void rejectsReplacementThatWouldDropForeignKey() {
    createTickets();
    String reason = "would drop its foreign key holder";
    assertThatThrownBy(() -> sql("REPLACE TABLE $t_c (id BIGINT, guest BIGINT)"))
        .hasMessageContaining(reason);
    assertThatThrownBy(() -> sql("CREATE OR REPLACE TABLE $t_c AS SELECT * FROM $t_c"))
        .hasMessageContaining(reason);
    assertThatThrownBy(
            () -> sql("SELECT 5L AS id, 2L AS guest").writeTo("c." + name + "_c").createOrReplace())
        .hasMessageContaining(reason);
    assertThatThrownBy(() -> overwrite("_c", "SELECT 5L AS id")).hasMessageContaining(reason);

    sql("ALTER TABLE $t_c DROP CONSTRAINT holder");
    sql("REPLACE TABLE $t_c (id BIGINT)");
  }

  @Test
  void setsTheUpdateTimeAndKeepsColumnDefinitionsInAnOverwrite() {
    TableSchema before =
        create(
                TableDefinition.named(name + "_u")
                    .required("id", DataType.BIGINT)
                    .required("tag", DataType.parse("VARCHAR(3) COLLATE UTF8MB4_GENERAL_CI"), "x")
                    .updateTime("changed")
                    .primaryKey("id"))
            .schema();
    sql("ALTER TABLE $t_u SET TBLPROPERTIES ('mysql.collation' = 'utf8mb4_general_ci')");
    overwrite(
        "_u",
        "SELECT id, nullif('a', string(id)) AS tag, TIMESTAMP'2001-01-01' AS changed FROM range(4)");
    sql("CREATE TABLE $t_copy AS SELECT * FROM $t_u");
    overwrite("_u", "SELECT * FROM $t_copy");
    assertThat(client.await(client.tables().open(name + "_u")).schema().columns())
        .isEqualTo(before.columns());
    assertThat(texts("SHOW TBLPROPERTIES $t_u")).anyMatch(line -> line.contains("general_ci"));

    sql("CREATE TABLE $t_like LIKE $t_u");
    assertThat(client.await(client.tables().open(name + "_like")).schema().columns())
        .isEqualTo(before.columns());

    sql("UPDATE $t_u SET tag = if(id = 0, 'a', 'b') WHERE id < 2");
    sql(
        "MERGE INTO $t_u t USING (SELECT 2 AS id) s ON t.id = s.id WHEN MATCHED THEN UPDATE SET tag = 'c'");
    assertThat(texts("SELECT id FROM $t_u WHERE year(changed) > 2001"))
        .containsExactlyInAnyOrder("1", "2");
  }

  @Test
  void enforcesCollatedKeysAndFindsTheirRows() {
    sql(
        "CREATE TABLE $t_k (name STRING COLLATE UTF8_LCASE PRIMARY KEY, mail STRING COLLATE UNICODE_CI_AI UNIQUE, n INT, CHECK (mail <> 'NONE'))");
    sql("INSERT INTO $t_k VALUES ('Bob', 'b@x', 1), ('ann', 'Á@x', 2)");

    assertFails("INSERT INTO $t_k VALUES ('BOB', NULL, 0)", "TIKV_KEY_EXISTS", "bob");
    assertFails("INSERT INTO $t_k VALUES ('c', 'a@X', 0)", "TIKV_KEY_EXISTS", "a@x");
    assertFails("INSERT INTO $t_k VALUES ('d', 'none', 0)", "TIKV_INVALID_REQUEST", "NONE");
    sql("UPDATE $t_k SET n = 5 WHERE name = 'ANN'");
    sql(
        "MERGE INTO $t_k t USING (SELECT 'BOB' AS name) s ON t.name = s.name COLLATE UTF8_LCASE WHEN MATCHED THEN UPDATE SET name = s.name");
    assertThat(texts("SELECT * FROM $t_k ORDER BY name")).containsExactly("ann Á@x 5", "BOB b@x 1");
    assertThat(
            texts("SELECT mail FROM $t_k WHERE name COLLATE UTF8_BINARY = 'ann' AND mail = 'a@x'"))
        .containsExactly("Á@x");
  }

  @Test
  void collatedColumnsWorkInViewsFilesAndChangeQueries(@TempDir Path directory) throws Exception {
    DataType text = DataType.parse("VARCHAR(9) COLLATE UTF8MB4_0900_AI_CI");
    create(
        TableDefinition.named(name + "_m")
            .required("k", text)
            .column("v", DataType.parse("CHAR(3) COLLATE UTF8MB4_BIN"))
            .primaryKey("k"));
    long before = client.await(client.timestamp()).value();
    sql("INSERT INTO $t_m VALUES ('Éa', 'x'), ('b', 'y')");
    sql("SELECT 'EA' AS k, 'z' AS v").writeTo("c." + name + "_m").option("upsert", "true").append();
    sql("CREATE VIEW $t_v AS SELECT * FROM $t_m");
    sql("SELECT * FROM $t_v").write().mode("overwrite").parquet(directory.toString());

    assertThat(texts("SELECT k FROM $t_v WHERE k = 'EA' AND v = 'z'")).containsExactly("EA");
    assertThat(spark().read().parquet(directory.toString()).count()).isEqualTo(2);
    assertThat(
            texts(
                "SELECT k FROM $t_m CHANGES FROM VERSION "
                    + before
                    + " WHERE _change_type = 'insert'"))
        .contains("Éa", "b");
    sql("ANALYZE TABLE $t_m COMPUTE STATISTICS FOR ALL COLUMNS");
    assertThat(texts("SHOW CREATE TABLE $t_m").get(0))
        .contains("'mysql.collation.k' = 'utf8mb4_0900_ai_ci'");
  }
}
