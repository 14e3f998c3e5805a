package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.data.TableDefinition.ColumnDefinition;
import io.arrowraft.table.DataType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Model-based test of a change stream into a table. Random DML, DDL, restarts, crashes and restores
 * are interleaved with the running stream. At each check the sink must equal the model, or the
 * stream must fail with a documented error that an earlier step justifies; the test then applies
 * the documented remedy and checks again.
 *
 * <p>Even seeds append every change to a log, which exposes repeated and skipped batches. Odd seeds
 * keep a copy in update mode, which exposes versions that are applied out of order. Multiples of
 * four log the inserts of a table stream, in small batches. For two seeds out of three, both tables
 * also have columns of MySQL's types, some of them in the source's key. Properties: {@code
 * stream.seed} (the first), {@code stream.seeds} and {@code stream.steps}.
 */
class SparkStreamModelIT extends StreamingTestBase {
  private static final long FIRST_SEED = Long.getLong("stream.seed", 2);
  private static final int KEYS = 4;
  private static final Pattern REWIND = Pattern.compile("delete the entries after batch (\\d+)");

  private static final List<MySqlTestColumn> MYSQL_KEY =
      List.of(MySqlTestColumn.NAME, MySqlTestColumn.CREATED);

  private interface Action {
    void run() throws Exception;
  }

  private record Step(String name, Action action) {}

  /** A backup of the sink and a copy of the checkpoint, taken while the stream was stopped. */
  private record RecoveryPoint(Path backup, Path checkpoint) {}

  private final List<String> trace = new ArrayList<>();
  private Random random;
  private boolean isLog;
  private boolean isTableStream;
  private List<MySqlTestColumn> mysqlColumns;
  private long nextValue;
  private int nextColumn;

  private String source;
  private String valueColumn = "n";
  private String sink;
  private StreamingQuery query;

  /** The error with which the stream's last start was rejected, or null if it started. */
  private RuntimeException rejection;

  private int checkpoints;
  private final List<Path> checkpointCopies = new ArrayList<>();
  private final List<Path> sinkBackups = new ArrayList<>();
  private final List<RecoveryPoint> recoveryPoints = new ArrayList<>();

  /** The model: the source's rows, and what the sink must contain. */
  private final Map<Long, Long> sourceRows = new TreeMap<>();

  private final List<String> expectedLog = new ArrayList<>();
  private final Map<Long, String> expectedCopy = new TreeMap<>();

  /** Flags that record which failures are expected after the steps since the last check. */
  private boolean needsRestart;

  private boolean mayMismatch;
  private boolean sourceIsLost;

  static LongStream shortSeeds() {
    return LongStream.range(FIRST_SEED, FIRST_SEED + Long.getLong("stream.seeds", 3));
  }

  static LongStream nightlySeeds() {
    return LongStream.range(FIRST_SEED, FIRST_SEED + Long.getLong("stream.seeds", 8));
  }

  @ParameterizedTest
  @MethodSource("shortSeeds")
  void sinkEqualsSourceOrStreamFails(long seed) {
    explore(seed, Integer.getInteger("stream.steps", 7));
  }

  @ParameterizedTest
  @MethodSource("nightlySeeds")
  @Tag("nightly")
  void sinkEqualsSourceOrStreamFailsInLongRuns(long seed) {
    explore(seed, Integer.getInteger("stream.steps", 60));
  }

  private void explore(long seed, int count) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    isLog = seed % 2 == 0;
    isTableStream = seed % 4 == 0;
    mysqlColumns = seed % 3 == 2 ? List.of() : MySqlTestColumn.ALL;
    JdbcMapping.configure(spark());
    try {
      source = newName();
      Stream<String> mysqlKey = mysqlKey().map(MySqlTestColumn::columnName);
      createTable(
          columns(source)
              .primaryKey(Stream.concat(mysqlKey, Stream.of("id")).toArray(String[]::new)));
      startOver();
      List<Step> steps = steps();
      for (int i = 0; i < count; i++) {
        changeRows();
        Step step = steps.get(random.nextInt(steps.size()));
        trace.add(step.name());
        step.action().run();
        if (random.nextInt(3) == 0) {
          check();
        }
      }
      check();
    } catch (Exception | AssertionError failure) {
      throw new AssertionError(
          "-Dstream.seed=%d -Dstream.seeds=1 -Dstream.steps=%d failed after %s"
              .formatted(seed, count, trace),
          failure);
    }
  }

  private TableDefinition.Builder columns(String table) {
    return mysqlColumns.isEmpty() ? counters(table) : MySqlTestColumn.addAll(counters(table));
  }

  private void createTable(TableDefinition.Builder table) {
    client.await(client.tables().createTable(MySqlTestColumn.declare(table)));
  }

  private Stream<MySqlTestColumn> mysqlKey() {
    return mysqlColumns.stream().filter(MYSQL_KEY::contains);
  }

  /** Returns the stored values of MySQL's columns, which follow from a row's id and value. */
  private Stream<Object> mysqlValues(long id, long value) {
    return mysqlColumns.stream()
        .map(column -> column.sample(MYSQL_KEY.contains(column) ? id : value));
  }

  private List<Step> steps() {
    return List.of(
        new Step("restart", this::restart),
        new Step("crash before the sink commits", this::crashBeforeSink),
        new Step("crash before the commit log", this::crashAfterSink),
        new Step("add or drop a column", this::addOrDropColumn),
        new Step("rename a column", this::renameColumn),
        new Step("rename the source", () -> source = rename(source)),
        new Step("rename the sink", this::renameSink),
        new Step("lose the source", this::loseSource),
        new Step("back up the sink", () -> sinkBackups.add(backUp(client, sink))),
        new Step("restore the sink", this::restoreSink),
        new Step("restore the checkpoint", this::restoreEarlierCheckpoint),
        new Step("take a recovery point", this::takeRecoveryPoint),
        new Step("restore a recovery point", this::restoreRecoveryPoint));
  }

  private void changeRows() {
    for (int left = 1 + random.nextInt(6); left > 0; left--) {
      long id = random.nextInt(KEYS);
      Long before = sourceRows.get(id);
      if (before != null && random.nextInt(4) == 0) {
        Object[] key =
            Stream.concat(mysqlKey().map(column -> column.sample(id)), Stream.of(id)).toArray();
        client.await(open(source).autoCommit().delete(key));
        sourceRows.remove(id);
        expect(id, before, "delete");
      } else {
        nextValue++;
        put(source, Stream.concat(Stream.of(id, nextValue), mysqlValues(id, nextValue)).toArray());
        sourceRows.put(id, nextValue);
        if (before != null) {
          expect(id, before, "update_preimage");
        }
        expect(id, nextValue, before == null ? "insert" : "update_postimage");
      }
    }
  }

  private void expect(long id, long value, String type) {
    String row =
        id
            + " "
            + value
            + mysqlValues(id, value)
                .map(stored -> " " + JdbcMapping.read(stored))
                .collect(Collectors.joining());
    if (!isTableStream || type.equals("insert")) {
      expectedLog.add("%s '%s'".formatted(row, type));
    }
    expectedCopy.put(id, "%s '%b'".formatted(row, type.equals("delete")));
  }

  private Dataset<Row> changes() {
    if (isTableStream) {
      return spark()
          .readStream()
          .option("skipChangeCommits", true)
          .option("maxRowsPerTrigger", 3)
          .table("c." + source)
          .selectExpr(sinkColumns("'insert'"));
    }
    String kind = isLog ? "_change_type" : "string(_change_type = 'delete')";
    return feed(source).selectExpr(sinkColumns(kind));
  }

  private String[] sinkColumns(String kind) {
    List<String> columns = new ArrayList<>(List.of("id", valueColumn + " AS n"));
    mysqlColumns.forEach(column -> columns.add(column.columnName()));
    columns.add(kind + " AS kind");
    return columns.toArray(String[]::new);
  }

  private void start() throws Exception {
    try {
      query = writer(changes()).outputMode(isLog ? "append" : "update").toTable("c." + sink);
      rejection = null;
    } catch (IllegalArgumentException rejected) {
      rejection = rejected;
    }
  }

  /** Stops the stream at an arbitrary point. Any failure of the stream recurs in the next run. */
  private void stop() throws Exception {
    query.stop();
    needsRestart = false;
  }

  private void restart() throws Exception {
    stop();
    start();
  }

  /**
   * Restarts the stream with a new checkpoint and a new sink table, populated from the source's
   * current rows. This is the remedy of last resort.
   */
  private void startOver() throws Exception {
    checkpoint = directory.resolve("checkpoint" + checkpoints++);
    sink = newName();
    var table = columns(sink).column("kind", DataType.STRING);
    createTable(isLog ? table : table.primaryKey("id"));
    expectedLog.clear();
    expectedCopy.clear();
    sourceRows.forEach((id, value) -> expect(id, value, "insert"));
    List.of(checkpointCopies, sinkBackups, recoveryPoints).forEach(List::clear);
    mayMismatch = false;
    sourceIsLost = false;
    start();
    query.processAllAvailable();
    takeRecoveryPoint();
  }

  private void crashBeforeSink() throws Exception {
    stop();
    if (!sourceIsLost) {
      logBatchAndCrash(changes());
    }
    start();
  }

  private void crashAfterSink() throws Exception {
    stop();
    forgetLastCommit();
    start();
  }

  private void addOrDropColumn() {
    var columns = open(source).schema().columns();
    int firstAdded = 2 + mysqlColumns.size();
    if (columns.size() > firstAdded && random.nextBoolean()) {
      alter(client.tables().alter().dropColumn(source, columns.get(firstAdded).name()));
      needsRestart = true;
    } else {
      alter(
          client
              .tables()
              .alter()
              .addColumn(source, new ColumnDefinition("c" + nextColumn++, DataType.STRING, true)));
    }
  }

  private void renameColumn() {
    String renamed = "n" + nextColumn++;
    alter(client.tables().alter().renameColumn(source, valueColumn, renamed));
    valueColumn = renamed;
  }

  private void renameSink() {
    sink = rename(sink);
    needsRestart = true;
  }

  private void loseSource() throws Exception {
    int way = random.nextInt(3);
    if (way == 0) {
      // Truncating an empty table would lose nothing.
      sourceIsLost |= !sourceRows.isEmpty();
      alter(client.tables().alter().truncate(source));
      sourceRows.clear();
      return;
    }
    Path backup = backUp(client, source);
    drop(source);
    sourceIsLost = true;
    source = restoreAs(backup, way == 1 ? source : newName());
  }

  private <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void restoreSink() throws Exception {
    drop(sink);
    sink = restoreAs(anyOf(sinkBackups), random.nextBoolean() ? sink : newName());
    needsRestart = true;
    mayMismatch = true;
  }

  private void restoreEarlierCheckpoint() throws Exception {
    stop();
    Path earlier = anyOf(checkpointCopies);
    checkpointCopies.add(copyCheckpoint());
    restoreCheckpoint(earlier);
    mayMismatch = true;
    start();
  }

  private void takeRecoveryPoint() throws Exception {
    stop();
    RecoveryPoint point = new RecoveryPoint(backUp(client, sink), copyCheckpoint());
    sinkBackups.add(point.backup());
    checkpointCopies.add(point.checkpoint());
    if (!mayMismatch) {
      recoveryPoints.add(point);
    }
    start();
  }

  /**
   * Restores a sink backup and the checkpoint copy taken with it. The stream must then resume
   * without an error.
   */
  private void restoreRecoveryPoint() throws Exception {
    stop();
    RecoveryPoint point = anyOf(recoveryPoints);
    sink = restoreAs(point.backup(), newName());
    restoreCheckpoint(point.checkpoint());
    mayMismatch = false;
    start();
  }

  private void check() throws Exception {
    trace.add("check");
    // A running stream notices a mismatch only when it receives a batch.
    changeRows();
    while (!catchUp()) {
      trace.add("remedy");
    }
    assertThat(sourceIsLost).as("the stream continued although its table is lost").isFalse();
    assertThat(spark().table("c." + sink).collectAsList())
        .map(row -> String.join(" ", JdbcMapping.literals(row)))
        .containsExactlyInAnyOrderElementsOf(isLog ? expectedLog : expectedCopy.values());
    mayMismatch = false;
  }

  /**
   * Processes all available input and returns true. If the stream fails with an expected error,
   * applies the documented remedy and returns false.
   */
  private boolean catchUp() throws Exception {
    try {
      if (rejection != null) {
        throw rejection;
      }
      query.processAllAvailable();
      return true;
    } catch (Exception failure) {
      String message = failure.getMessage();
      Matcher rewind = REWIND.matcher(message);
      boolean wasStale = needsRestart;
      stop();
      if (!isConnectorError(failure)) {
        throw failure;
      } else if (wasStale) {
        start();
      } else if (mayMismatch && rewind.find()) {
        deleteEntriesAfter("offsets", Long.parseLong(rewind.group(1)));
        deleteEntriesAfter("commits", Long.parseLong(rewind.group(1)));
        start();
      } else if ((mayMismatch && message.contains("cannot be written to table"))
          || (sourceIsLost && message.contains("new checkpoint"))) {
        startOver();
      } else {
        throw failure;
      }
      return false;
    }
  }
}
