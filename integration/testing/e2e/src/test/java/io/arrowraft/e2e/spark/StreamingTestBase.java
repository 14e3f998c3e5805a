package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.holdenkarau.spark.testing.JavaDataFrameSuiteBase;
import io.arrowraft.backup.Backup;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.job.BackupOptions;
import io.arrowraft.backup.job.RestoreOptions;
import io.arrowraft.backup.restore.Restore;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.e2e.SharedTestCluster;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.testkit.SparkTestDefaults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.apache.commons.lang3.exception.ExceptionUtils;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkThrowable;
import org.apache.spark.api.java.function.VoidFunction2;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.DataStreamWriter;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.streaming.Trigger;
import org.assertj.core.api.AbstractThrowableAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fixture for streaming tests: a Spark session with the cluster as catalog {@code c}, a checkpoint
 * for each test, and operations that copy, corrupt and restore checkpoints and tables.
 */
@ExtendWith(SharedTestCluster.Resolver.class)
@ExtendWith(SparkTestDefaults.class)
abstract class StreamingTestBase extends JavaDataFrameSuiteBase {
  private static final AtomicInteger NAMES = new AtomicInteger();

  @TempDir Path directory;
  Path checkpoint;
  AsyncClient client;

  @Override
  public SparkConf conf() {
    return new SparkConf()
        .setMaster("local[2]")
        .setAppName("streams")
        .set("spark.driver.host", "127.0.0.1")
        .set("spark.sql.adaptive.enabled", "false")
        .set("spark.sql.codegen.wholeStage", "false")
        .set("spark.sql.codegen.factoryMode", "NO_CODEGEN")
        // The default manager forks a process for each rename of a local file.
        .set(
            "spark.sql.streaming.checkpointFileManagerClass",
            "org.apache.spark.sql.execution.streaming.checkpointing.FileSystemBasedCheckpointFileManager")
        .set("spark.sql.catalog.c", "io.arrowraft.spark.TikvCatalog")
        .set("spark.sql.catalog.x", "io.arrowraft.spark.TransactionalTikvCatalog");
  }

  @Override
  public boolean enableHiveSupport() {
    return false;
  }

  @BeforeAll
  @AfterAll
  static void endSession() {
    runAfterClass();
  }

  @BeforeEach
  void openSession(SharedTestCluster cluster) {
    runBefore();
    spark().conf().set("spark.sql.catalog.c.pd.addresses", cluster.pdAddress());
    spark().conf().set("spark.sql.catalog.x.pd.addresses", cluster.pdAddress());
    client = cluster.client();
    checkpoint = directory.resolve("checkpoint");
  }

  @AfterEach
  void stopStreams() throws Exception {
    for (StreamingQuery query : spark().streams().active()) {
      query.stop();
    }
  }

  static String newName() {
    return "streams.t" + NAMES.incrementAndGet();
  }

  /**
   * Returns a table definition with the columns {@code id} and {@code n}, and no primary key yet.
   */
  static TableDefinition.Builder counters(String name) {
    return TableDefinition.named(name).required("id", DataType.BIGINT).column("n", DataType.BIGINT);
  }

  String create(TableDefinition.Builder table) {
    return client.await(client.tables().createTable(table.build())).tableName().toString();
  }

  String keyedTable() {
    return create(counters(newName()).primaryKey("id"));
  }

  TableHandle open(String table) {
    return client.await(client.tables().open(table));
  }

  /** Upserts a row; the columns after the given values are NULL. */
  void put(String table, Object... values) {
    TableHandle handle = open(table);
    Object[] row = Arrays.copyOf(values, handle.schema().columns().size());
    client.await(handle.autoCommit().upsert(handle.row(row)));
  }

  void delete(String table, long id) {
    client.await(open(table).autoCommit().delete(id));
  }

  void drop(String table) {
    client.await(client.tables().dropTable(table));
  }

  void alter(CompletableFuture<SchemaJob> change) {
    client.await(change.thenCompose(SchemaJob::done));
  }

  String rename(String table) {
    String renamed = newName();
    alter(client.tables().alter().renameTable(table, renamed));
    return renamed;
  }

  long now() {
    return client.await(client.timestamp()).value();
  }

  static List<String> texts(Dataset<Row> rows) {
    return rows.collectAsList().stream().map(row -> row.mkString(" ")).sorted().toList();
  }

  List<String> rows(String table) {
    return texts(spark().table("c." + table));
  }

  /** Returns the change stream of a table, starting with its current rows. */
  Dataset<Row> feed(String table) {
    return spark().readStream().option("changes.start", "rows").changes("c." + table);
  }

  DataStreamWriter<Row> writer(Dataset<Row> rows) {
    return rows.writeStream().option("checkpointLocation", checkpoint.toString());
  }

  DataStreamWriter<Row> once(Dataset<Row> rows) {
    return writer(rows).trigger(Trigger.AvailableNow());
  }

  static void finish(StreamingQuery query) throws Exception {
    assertThat(query.awaitTermination(120_000)).isTrue();
  }

  static AbstractThrowableAssert<?, ?> assertFails(ThrowingCallable run, String expectedMessage) {
    return assertThatThrownBy(run)
        .hasMessageContaining(expectedMessage)
        .matches(StreamingTestBase::isConnectorError, "has a TIKV_ condition");
  }

  static boolean isConnectorError(Throwable failure) {
    return ExceptionUtils.getThrowableList(failure).stream()
        .anyMatch(
            cause ->
                cause instanceof SparkThrowable known
                    && String.valueOf(known.getCondition()).startsWith("TIKV_"));
  }

  /** Simulates a crash after the next batch is in the offset log, before the sink receives it. */
  void logBatchAndCrash(Dataset<Row> rows) {
    VoidFunction2<Dataset<Row>, Long> crash =
        (batch, id) -> {
          throw new IllegalStateException("simulated crash");
        };
    assertThatThrownBy(() -> finish(once(rows).foreachBatch(crash).start()))
        .hasMessageContaining("simulated crash");
  }

  /** Simulates a crash after the sink has committed the last batch, before Spark records that. */
  void forgetLastCommit() throws IOException {
    deleteEntriesAfter("commits", lastBatch() - 1);
  }

  /** Returns the last batch in the offset log, or -1 if there is none. */
  long lastBatch() throws IOException {
    return entries("offsets").stream().mapToLong(Long::longValue).max().orElse(-1);
  }

  void deleteEntriesAfter(String log, long batch) throws IOException {
    for (long entry : entries(log)) {
      if (entry > batch) {
        Files.delete(checkpoint.resolve(log + "/" + entry));
        Files.deleteIfExists(checkpoint.resolve(log + "/." + entry + ".crc"));
      }
    }
  }

  private List<Long> entries(String log) throws IOException {
    try (Stream<Path> files = Files.list(Files.createDirectories(checkpoint.resolve(log)))) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches("\\d+"))
          .map(Long::valueOf)
          .toList();
    }
  }

  Path copyCheckpoint() throws IOException {
    Path copy = Files.createTempDirectory(directory, "copy");
    FileUtils.copyDirectory(checkpoint.toFile(), copy.toFile());
    return copy;
  }

  void restoreCheckpoint(Path copy) throws IOException {
    FileUtils.deleteDirectory(checkpoint.toFile());
    FileUtils.copyDirectory(copy.toFile(), checkpoint.toFile());
  }

  /** Backs up the given tables, or the whole cluster if there are none. */
  Path backUp(AsyncClient from, String... tables) throws IOException {
    Path backup = Files.createTempDirectory(directory, "backup");
    Backup.run(
        from,
        backup,
        BackupOptions.defaults().withTables(Stream.of(tables).map(TableName::parse).toList()),
        BackupListener.SILENT);
    return backup;
  }

  void restoreAll(Path backup) throws IOException {
    Restore.run(client, backup, RestoreOptions.defaults(), BackupListener.SILENT);
  }

  /** Restores the only table of a backup under a name, which it returns. */
  String restoreAs(Path backup, String name) throws IOException {
    Restore.run(
        client,
        backup,
        RestoreOptions.defaults().withAs(Optional.of(TableName.parse(name))),
        BackupListener.SILENT);
    return name;
  }
}
