package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.e2e.SharedTestCluster;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.rows.RowPage;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.StoredRow;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.TableKeys;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.streaming.Trigger;
import org.apache.spark.sql.types.DataTypes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests executor and driver crashes after some rows have been written to the stores. */
@Tag("nightly")
@ExtendWith(SharedTestCluster.Resolver.class)
class SparkWriterDeathLongIT {
  private static final int ROWS = 60;
  private static final int HALTED = 137;

  @TempDir private Path home;
  private SharedTestCluster cluster;
  private AsyncClient client;

  @BeforeEach
  void open(SharedTestCluster running) {
    cluster = running;
    client = running.client();
  }

  @Test
  void updatesEachRowOnceWhenExecutorDies() throws Exception {
    TableHandle table = create("update");
    for (long id = 0; id < ROWS; id++) {
      client.await(table.autoCommit().insert(table.row(id, "")));
    }

    run("update", "local-cluster[1,1,512]", 0);

    assertThat(home.resolve("died")).exists();
    assertThat(ids(table)).isEqualTo(LongStream.rangeClosed(1, ROWS).boxed().toList());
  }

  @Test
  void streamWritesEachRowOnceAfterDriverDies() throws Exception {
    TableHandle table = create("stream");
    List<Long> ids = LongStream.range(0, ROWS).boxed().toList();
    Files.write(
        Files.createDirectory(home.resolve("in")).resolve("ids"),
        ids.stream().map(String::valueOf).toList());

    run("stream", "local[1]", HALTED);
    assertThat(ids(table)).isEmpty();

    run("stream", "local[1]", 0);
    assertThat(ids(table)).isEqualTo(ids);
  }

  @Test
  void overwriteKeepsOldRowsAndReclaimsStagedRowsWhenDriverDies() throws Exception {
    TableHandle table = create("overwrite");
    client.await(table.autoCommit().insert(table.row(-1L, "")));

    run("overwrite", "local[1]", HALTED);

    client.await(table.autoCommit().insert(table.row(-2L, "")));
    assertThat(ids(table)).containsExactly(-2L, -1L);
    KeyRange staged = TableKeys.tableRange(table.schema().tableId() + 1);
    assertThat(
            client
                .await(client.await(client.snapshot()).scan(staged.start(), staged.end(), 1))
                .pairs())
        .isNotEmpty();
    assertThat(client.await(client.tables().changes().reclaims()))
        .anyMatch(dropped -> dropped.keys().contains(staged.start()));
  }

  /** Creates a table without a key, where a row that is written twice appears twice. */
  private TableHandle create(String name) {
    TableDefinition definition =
        TableDefinition.named("dying." + name)
            .column("id", DataType.BIGINT)
            .column("pad", DataType.STRING)
            .build();
    return client.tables().handle(client.await(client.tables().createTable(definition)));
  }

  private List<Long> ids(TableHandle table) {
    RowPage page =
        client.await(table.scan(client.await(client.snapshot()), RowQuery.all(), 3 * ROWS));
    List<Row> rows = page.rows().stream().map(StoredRow::row).toList();
    assertThat(rows)
        .map(row -> ((String) row.get("pad")).length())
        .as("only the crashed process writes padded rows")
        .allMatch(length -> length == 0);
    return rows.stream().map(row -> (Long) row.get("id")).sorted().toList();
  }

  private void run(String work, String master, int exitCode) throws Exception {
    DriverProcess.run(home, DyingWriter.class, exitCode, work, master, cluster.pdAddress());
  }

  /**
   * A Spark application in which the first process to reach the last row halts, as if killed. Rows
   * are large enough that some have been sent to the stores by then.
   */
  public static final class DyingWriter {
    private DyingWriter() {}

    /**
     * @param arguments the workload, the Spark master and the placement driver address
     */
    public static void main(String[] arguments) throws Exception {
      SparkSession spark = DriverProcess.session(arguments[1], arguments[2]).getOrCreate();
      File died = new File("died").getAbsoluteFile();
      UDF1<Long, String> pad =
          id -> {
            if (id == ROWS - 1 && died.createNewFile()) {
              Runtime.getRuntime().halt(HALTED);
            }
            return died.exists() ? "" : "x".repeat(160_000);
          };
      spark.udf().register("pad", pad, DataTypes.StringType);
      try (spark) {
        if (arguments[0].equals("update")) {
          spark.sql("UPDATE c.dying.update SET id = id + 1, pad = pad(id)");
        } else if (arguments[0].equals("overwrite")) {
          spark.sql(
              "INSERT OVERWRITE c.dying.overwrite SELECT id, repeat(pad(id), 6) FROM range("
                  + ROWS
                  + ")");
        } else {
          spark
              .readStream()
              .text("in")
              .selectExpr("bigint(value) AS id", "pad(bigint(value)) AS pad")
              .writeStream()
              .option("checkpointLocation", "checkpoint")
              .trigger(Trigger.AvailableNow())
              .toTable("c.dying.stream")
              .awaitTermination();
        }
      }
    }
  }
}
