package io.arrowraft.e2e.spark;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.arrowraft.catalog.stage.StageWriter;
import io.arrowraft.catalog.stage.TableStage;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.table.DataType;
import io.arrowraft.table.SchemaEdit;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.spark.SparkThrowable;
import org.apache.spark.sql.api.java.UDF2;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.types.DataTypes;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Tests DDL that commits while a write task runs. Each case has its own table. */
class SparkConcurrentDdlIT extends ConcurrentCasesTestBase {
  /**
   * The DDL action for each table name. An action runs once, inside the write task, before the task
   * produces its second row.
   */
  private static final Map<String, Runnable> DURING = new ConcurrentHashMap<>();

  /**
   * SQL expression for a value too large for a task to return to the driver, so that writing it to
   * an empty table uses bulk import.
   */
  private static final String LARGE = "repeat('x', 3000000)";

  private TableCatalog catalog;

  @TestFactory
  Stream<DynamicTest> writesDuringConcurrentDdl() {
    UDF2<String, Long, Boolean> during =
        (table, id) -> {
          if (id == 2) {
            Optional.ofNullable(DURING.remove(table)).ifPresent(Runnable::run);
          }
          return true;
        };
    spark().udf().register("during", during, DataTypes.BooleanType);
    catalog = (TableCatalog) spark().sessionState().catalogManager().catalog("c");
    return runConcurrently(
        dynamicTest("columns are reordered during an append", this::reordered),
        dynamicTest("re-created during an append", () -> recreated("a", true, "INTO", "'p'")),
        dynamicTest("re-created during a small import", () -> recreated("b", false, "INTO", "'p'")),
        dynamicTest("re-created during an import", () -> recreated("c", false, "INTO", LARGE)),
        dynamicTest(
            "re-created during an overwrite", () -> recreated("d", true, "OVERWRITE", "'p'")),
        dynamicTest("truncated during an overwrite", this::truncated),
        dynamicTest("two imports into an empty table both succeed", this::twoImports));
  }

  private void create(String table) {
    client.await(
        client
            .tables()
            .createTable(
                TableDefinition.named(table)
                    .required("id", DataType.BIGINT)
                    .column("payer", DataType.STRING)
                    .column("payee", DataType.STRING)
                    .primaryKey("id")
                    .build()));
  }

  private String table(String name, boolean withRow) {
    String table = "ddl." + name;
    create(table);
    if (withRow) {
      sql("INSERT INTO c." + table + " VALUES (0, 'from', 'to')");
    }
    return table;
  }

  private static String insert(String mode, String table, String payer) {
    return "INSERT %s c.%s SELECT id, %s, 'to' FROM range(1, 5, 1, 1) WHERE during('%s', id)"
        .formatted(mode, table, payer, table);
  }

  /**
   * Reorders columns during an append. The append either commits within the lease of its schema
   * version or fails with a conflict after the lease ends.
   */
  private void reordered() {
    String table = table("reordered", true);
    DURING.put(
        table,
        () -> {
          SchemaEdit move = new SchemaEdit.MoveColumn("payer", Optional.of("payee"));
          client.await(client.tables().alter().edit(table, List.of(move)));
          // Loading the table makes the connector's client in this JVM see the new schema.
          awaitCondition(
              "the new column order",
              Duration.ofMinutes(1),
              () -> Optional.of(secondColumn(table)).filter("payer"::equals));
        });
    Throwable failure = catchThrowable(() -> sql(insert("INTO", table, "'from'")));
    if (failure != null) {
      assertThat(failure)
          .isInstanceOfSatisfying(
              SparkThrowable.class,
              error -> assertThat(error.getCondition()).isEqualTo("TIKV_CONFLICT"));
    }
    assertRows(
        "SELECT payer, payee, count(*) FROM c." + table + " GROUP BY ALL",
        failure == null ? "from to 5" : "from to 1");
  }

  private void recreated(String name, boolean withRow, String mode, String payer) {
    String table = table(name, withRow);
    DURING.put(
        table,
        () -> {
          client.await(client.tables().dropTable(table));
          create(table);
        });
    assertFails(insert(mode, table, payer), "TIKV_CONFLICT", table);
    assertRows("SELECT id FROM c." + table);
  }

  private void truncated() {
    String table = table("truncated", true);
    DURING.put(
        table, () -> client.await(client.await(client.tables().alter().truncate(table)).done()));
    assertFails(insert("OVERWRITE", table, "'p'"), "TIKV_CONFLICT", table);
    assertRows("SELECT id FROM c." + table);
  }

  private void twoImports() {
    String table = table("filled", false);
    DURING.put(
        table,
        () -> {
          TableStage stage = client.await(client.tables().stages().stageLike(schema(table)));
          StageWriter writer = client.tables().stages().stageWriter(stage.state(), 1 << 20);
          client.await(writer.add(9L, "from", "to"));
          client.await(stage.seal(client.await(writer.finish())));
          client.await(stage.replaceIfEmpty());
          client.await(stage.release());
        });
    sql(insert("INTO", table, LARGE));
    assertRows("SELECT id FROM c." + table, "1", "2", "3", "4", "9");
  }

  private String secondColumn(String table) {
    String[] name = table.split("\\.", 2);
    Identifier id = Identifier.of(new String[] {name[0]}, name[1]);
    return assertDoesNotThrow(() -> catalog.loadTable(id)).columns()[1].name();
  }
}
