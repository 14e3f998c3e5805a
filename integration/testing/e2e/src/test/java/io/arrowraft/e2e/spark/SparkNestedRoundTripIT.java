package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.backup.Backup;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.job.BackupOptions;
import io.arrowraft.backup.job.RestoreOptions;
import io.arrowraft.backup.job.RowFormat;
import io.arrowraft.backup.restore.Restore;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.NestedValues;
import io.arrowraft.table.TableName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Compares generated nested data with Parquet on every path. The system properties {@code
 * nested.seed}, {@code nested.seeds} and {@code nested.rows} select the data.
 */
class SparkNestedRoundTripIT extends ParquetComparisonTestBase {
  private static final int COLUMNS = 6;
  private static final String JSON_OPTIONS =
      "map('ignoreNullFields', 'false', 'timestampFormat', 'yyyy-MM-dd HH:mm:ss.SSSSSSXXXXX',"
          + " 'timestampNTZFormat', 'yyyy-MM-dd HH:mm:ss.SSSSSS')";

  @Override
  Map<String, String> settings() {
    return Map.of("columnar.min-scan-rows", "64", "columnar.max-chunk-rows", "128");
  }

  @TestFactory
  Stream<DynamicTest> generatedDataEqualsParquet() {
    return seeds(1, 1, 300);
  }

  @TestFactory
  @Tag("nightly")
  Stream<DynamicTest> generatedDataEqualsParquetInLongRun() {
    return seeds(1_000, 15, 5_000);
  }

  private Stream<DynamicTest> seeds(long defaultFirst, int defaultSeeds, int defaultRows) {
    long first = Long.getLong("nested.seed", defaultFirst);
    int rows = Integer.getInteger("nested.rows", defaultRows);
    client().await(client().tables().namespaces().create(NAMESPACE, Map.of()));
    return LongStream.range(first, first + Integer.getInteger("nested.seeds", defaultSeeds))
        .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> run(seed, rows)));
  }

  private void run(long seed, int rows) throws Exception {
    RandomNestedRows data = new RandomNestedRows(seed, COLUMNS, rows);
    assertThat(data.nullLevels).contains(1, 2, 3, 4, 5);
    assertThat(data.emptyLevels).contains(1, 2, 3, 4);
    SparkSession session = onCluster(Map.of());
    String file = directory.resolve("parquet-" + seed).toString();
    session.createDataFrame(data.sparkRows, data.schema).coalesce(1).write().parquet(file);
    Dataset<Row> parquet = session.read().parquet(file);
    List<Row> expected = comparable(parquet, data.schema);

    String bySpark = "by_spark_" + seed;
    parquet.writeTo(bySpark).tableProperty("primary-key", "id").create();
    assertThat(session.table(bySpark).schema()).isEqualTo(data.schema);
    TableHandle written = open(bySpark);
    Timestamp afterWrite = client().await(client().timestamp());
    for (List<Object> row : data.javaRows) {
      io.arrowraft.client.data.Row found =
          client().await(written.get(client().snapshotAt(afterWrite), row.get(0))).orElseThrow();
      assertThat(Stream.of(data.schema.fieldNames()).map(found::get).toList())
          .matches(values -> NestedValues.equal(values, row), "equals " + row);
    }

    String byJava = "by_java_" + seed;
    session.sql("CREATE TABLE %s (%s, PRIMARY KEY (id))".formatted(byJava, data.schema.toDDL()));
    long empty = client().await(client().timestamp()).value();
    TableHandle table = open(byJava);
    client()
        .await(
            table
                .autoCommit()
                .insertAll(data.javaRows.stream().map(row -> table.row(row.toArray())).toList()));

    assertThat(comparable(onCluster(Map.of("columnar", "false")).table(byJava), data.schema))
        .isEqualTo(expected);
    awaitChunks(session, byJava);
    assertThat(comparable(session.table(byJava), data.schema)).isEqualTo(expected);
    Dataset<Row> changes =
        session.sql("SELECT * FROM " + byJava + " CHANGES FROM VERSION " + empty);
    assertThat(comparable(changes, data.schema)).isEqualTo(expected);

    // Selecting only the leaves makes Spark prune the structs.
    Dataset<Row> leaves = leaves(parquet, data.schema);
    List<Row> expectedLeaves = comparable(leaves, leaves.schema());
    assertThat(comparable(leaves(session.table(byJava), data.schema), leaves.schema()))
        .isEqualTo(expectedLeaves);
    assertThat(comparable(leaves(changes, data.schema), leaves.schema())).isEqualTo(expectedLeaves);

    for (RowFormat format : RowFormat.values()) {
      String restored = "restored_" + format.ordinal() + "_" + seed;
      Path backup = restoreCopy(byJava, restored, format);
      assertThat(comparable(session.table(restored), data.schema)).isEqualTo(expected);
      if (format == RowFormat.PARQUET) {
        assertThat(comparable(session.read().parquet(parquetFiles(backup)), data.schema))
            .isEqualTo(expected);
      }
    }
  }

  private TableHandle open(String table) {
    return client().await(client().tables().open(NAMESPACE + "." + table));
  }

  /**
   * Returns the rows as JSON in the order of their IDs, because Spark's rows compare nested binary
   * values by identity.
   */
  private static List<Row> comparable(Dataset<Row> rows, StructType columns) {
    Dataset<Row> json =
        rows.selectExpr(
            "coalesce(id, -1) AS id",
            "to_json(struct(%s), %s) AS json"
                .formatted(String.join(", ", columns.fieldNames()), JSON_OPTIONS));
    return json.collectAsList().stream()
        .sorted(Comparator.comparing(row -> row.getLong(0)))
        .toList();
  }

  /** Selects the ID and the first two fields of each struct, at every level of structs. */
  private static Dataset<Row> leaves(Dataset<Row> rows, StructType schema) {
    List<String> selected = new ArrayList<>(List.of("id"));
    for (StructField column : schema.fields()) {
      String path = column.name();
      Object type = column.dataType();
      for (; type instanceof StructType struct; type = struct.apply("b c").dataType()) {
        selected.add(path + ".a AS leaf" + selected.size());
        path += ".`b c`";
      }
      if (!path.equals(column.name())) {
        selected.add(path + " AS leaf" + selected.size());
      }
    }
    return rows.selectExpr(selected.toArray(String[]::new));
  }

  private Path restoreCopy(String table, String copy, RowFormat format) throws IOException {
    Path backup = Files.createTempDirectory(directory, "backup");
    Backup.run(
        client(),
        backup,
        BackupOptions.defaults()
            .withFormat(format)
            .withTables(List.of(new TableName(NAMESPACE, table))),
        BackupListener.SILENT);
    Restore.run(
        client(),
        backup,
        RestoreOptions.defaults().withAs(Optional.of(new TableName(NAMESPACE, copy))),
        BackupListener.SILENT);
    return backup;
  }

  private static String[] parquetFiles(Path backup) throws IOException {
    try (Stream<Path> files = Files.walk(backup)) {
      return files
          .map(Path::toString)
          .filter(name -> name.endsWith(".parquet"))
          .toArray(String[]::new);
    }
  }
}
