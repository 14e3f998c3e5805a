package io.arrowraft.spark;

import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.read.ReadBatch;
import io.arrowraft.coprocessor.read.ReadStatistics;
import io.arrowraft.coprocessor.read.RegionSlice;
import io.arrowraft.coprocessor.read.TableReader;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.WallClock;
import io.arrowraft.kv.coprocessor.ReplicaRouting;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.spark.cluster.ClusterCatalog;
import io.arrowraft.spark.cluster.KeyValueSource;
import io.arrowraft.spark.cluster.SparkScanHost;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.cluster.history.ClusterHistory;
import io.arrowraft.spark.planner.cluster.ScanHost;
import io.arrowraft.spark.planner.cluster.connection.ClusterStatistics;
import io.arrowraft.spark.planner.columnar.BatchSource;
import io.arrowraft.spark.planner.columnar.ReadTask;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.options.HoldTimes;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.write.transaction.CommitMarker;
import io.arrowraft.spark.write.transaction.RowSink;
import io.arrowraft.spark.write.transaction.RowTransaction;
import io.arrowraft.spark.write.transaction.TaskWriter;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.TimeStampMicroTZVector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;

/**
 * An in-memory cluster whose tables are split into regions by key and whose plans are executed by
 * {@link ReferencePlanExecutor}. The driver and tasks look it up by address.
 */
public final class FakeTikvCluster implements TikvCluster {
  private static final Map<String, FakeTikvCluster> BY_ADDRESS = new ConcurrentHashMap<>();

  private final String address;
  private final Map<TableName, FakeTable> tables = new LinkedHashMap<>();

  /** Every table that was ever created, by id. Dropped tables keep their rows. */
  private final Map<Long, FakeTable> tablesById = new LinkedHashMap<>();

  /** The schemas by table name, keyed by the timestamp from which they apply. */
  private final TreeMap<Long, Map<TableName, TableSchema>> definitions = new TreeMap<>();

  final AtomicLong clock = new AtomicLong(1L << 40);
  private final AtomicLong tableIds = new AtomicLong(100);

  /** The amount by which the clock advances on each call. */
  volatile long tick = 1;

  public final List<ReadTask> tasks = new ArrayList<>();

  /** Write transactions by start timestamp. */
  private final Map<Long, FakeRows> writes = new ConcurrentHashMap<>();

  /** Registered service safe points by service name. */
  public final Map<String, Long> holds = new ConcurrentHashMap<>();

  public final AtomicLong holdsTaken = new AtomicLong();

  public final AtomicLong regionLookups = new AtomicLong();

  /** Runs on a task's thread when it starts reading. */
  public volatile Runnable onRead = () -> {};

  /** The GC safe point. */
  public volatile long safePoint;

  private FakeTikvCluster(String address) {
    this.address = address;
  }

  private record FakeTable(
      TableSchema schema, TreeMap<Bytes, Object[]> rows, List<Bytes> splits, long bytes) {}

  public static FakeTikvCluster at(String address) {
    return BY_ADDRESS.computeIfAbsent(address, FakeTikvCluster::new);
  }

  static Optional<FakeTikvCluster> known(String address) {
    return Optional.ofNullable(BY_ADDRESS.get(address));
  }

  /**
   * Adds a table.
   *
   * @param rows canonical values in column order
   * @param regions number of regions among which the rows are divided evenly
   * @param bytes total size that the regions report
   */
  public void add(TableSchema schema, List<Object[]> rows, int regions, long bytes) {
    TreeMap<Bytes, Object[]> byKey = new TreeMap<>();
    for (Object[] row : rows) {
      byKey.put(keyOf(schema, row, byKey.size()), physical(schema, row));
    }
    List<Bytes> keys = List.copyOf(byKey.keySet());
    List<Bytes> splits = new ArrayList<>();
    for (int i = 1; i < regions; i++) {
      splits.add(keys.get(i * keys.size() / regions));
    }
    FakeTable table = new FakeTable(schema, byKey, splits, bytes);
    tablesById.put(schema.tableId(), table);
    tables.put(schema.tableName(), table);
    changed();
  }

  private void changed() {
    Map<TableName, TableSchema> now = new LinkedHashMap<>();
    tables.forEach((name, table) -> now.put(name, table.schema()));
    definitions.put(timestamp(), now);
  }

  private static Object[] physical(TableSchema schema, Object[] row) {
    Object[] result = new Object[row.length];
    for (int i = 0; i < row.length; i++) {
      Column column = schema.columns().get(i);
      result[i] =
          row[i] == null
              ? null
              : ScanColumn.literalOf(column.name(), column.type(), row[i]).value().orElseThrow();
    }
    return result;
  }

  @Override
  public long timestamp() {
    return clock.addAndGet(tick);
  }

  @Override
  public long timestampAt(long millis) {
    return WallClock.EXACT.timestampAt(millis).value();
  }

  @Override
  public List<String> namespaces() {
    return tables.keySet().stream().map(TableName::namespace).distinct().toList();
  }

  @Override
  public List<TableName> tables() {
    return List.copyOf(tables.keySet());
  }

  @Override
  public List<TableName> tables(String namespace) {
    return tables.keySet().stream().filter(name -> name.namespace().equals(namespace)).toList();
  }

  @Override
  public Optional<TableSchema> table(TableName name) {
    return Optional.ofNullable(tables.get(name)).map(FakeTable::schema);
  }

  @Override
  public Optional<TableSchema> tableAt(TableName name, long timestamp) {
    return Optional.ofNullable(definitions.floorEntry(timestamp))
        .map(then -> then.getValue().get(name));
  }

  @Override
  public Optional<ViewDefinition> view(TableName name, OptionalLong timestamp) {
    return Optional.empty();
  }

  @Override
  public List<TableName> views(String namespace) {
    return List.of();
  }

  @Override
  public List<TableName> spellings(TableName name, OptionalLong timestamp) {
    return tables.keySet().stream()
        .filter(each -> each.toString().equalsIgnoreCase(name.toString()))
        .toList();
  }

  @Override
  public boolean createTable(TableDefinition definition) {
    if (tables.containsKey(definition.name())) {
      return false;
    }
    ClusterFailures.translated(() -> definition.toSchema(1));
    TableSchema.Builder schema = TableSchema.builder(tableIds.incrementAndGet(), definition.name());
    definition
        .columns()
        .forEach(column -> schema.column(column.name(), column.type(), column.nullable(), null));
    schema.primaryKey(definition.primaryKey().toArray(String[]::new));
    add(schema.build(), List.of(), 1, 0);
    return true;
  }

  @Override
  public boolean replaceTable(TableDefinition definition) {
    return dropTable(definition.name()) && createTable(definition);
  }

  @Override
  public boolean dropTable(TableName name) {
    boolean found = tables.remove(name) != null;
    changed();
    return found;
  }

  /**
   * A row change.
   *
   * @param rowId null for an insert
   * @param values null for a delete
   */
  private record FakeChange(Object[] rowId, Object[] values) {}

  /** The changes of a statement, by task. The last attempt that finishes wins. */
  private record FakeRows(
      FakeTikvCluster cluster,
      TableSchema table,
      long timestamp,
      Map<Integer, List<FakeChange>> byTask)
      implements RowTransaction {
    @Override
    public RowSink additions() {
      return changes();
    }

    @Override
    public RowSink changes() {
      return new FakeSink(cluster.address, timestamp);
    }

    @Override
    public RowSink replacements() {
      throw new UnsupportedOperationException("partitions are tested over a real cluster");
    }

    @Override
    public void lockPartitions(int writeSet, java.util.Set<Bytes> partitions) {
      throw new UnsupportedOperationException("partitions are tested over a real cluster");
    }

    @Override
    public void commit() {
      cluster.change(table, byTask.values().stream().flatMap(List::stream).toList());
    }

    @Override
    public void rollback() {
      byTask.clear();
    }
  }

  private record FakeSink(String address, long timestamp) implements RowSink {
    private static final long serialVersionUID = 1L;

    @Override
    public TaskWriter open(int task, long attempt) {
      return new FakeWriter(
          task, known(address).orElseThrow().writes.get(timestamp).byTask(), new ArrayList<>());
    }
  }

  private record FakeWriter(
      int task, Map<Integer, List<FakeChange>> byTask, List<FakeChange> changes)
      implements TaskWriter {
    @Override
    public void insert(Object[] values) {
      changes.add(new FakeChange(null, values));
    }

    @Override
    public void upsert(Object[] values) {
      insert(values);
    }

    @Override
    public void upsert(Object[] values, List<Integer> columns) {
      throw new UnsupportedOperationException("partial upserts are tested over a real cluster");
    }

    @Override
    public void update(Object[] rowId, Object[] values) {
      changes.add(new FakeChange(rowId, values));
    }

    @Override
    public void delete(Object[] rowId) {
      changes.add(new FakeChange(rowId, null));
    }

    @Override
    public void finish() {
      byTask.put(task, changes);
    }

    @Override
    public long bytesWritten() {
      return changes.size();
    }
  }

  @Override
  public RowTransaction write(TableSchema table, long timestamp, int shares) {
    FakeRows begun = new FakeRows(this, table, timestamp, new ConcurrentHashMap<>());
    if (writes.putIfAbsent(timestamp, begun) != null) {
      throw new IllegalStateException("two transactions begin at " + timestamp);
    }
    return begun;
  }

  @Override
  public Optional<RowTransaction> writeOnce(
      TableSchema table, long timestamp, int shares, CommitMarker batch) {
    throw new UnsupportedOperationException("streams are tested over a real cluster");
  }

  /** Returns the start timestamps of all write transactions. */
  public java.util.Set<Long> writtenAt() {
    return writes.keySet();
  }

  private synchronized void change(TableSchema schema, List<FakeChange> changes) {
    TreeMap<Bytes, Object[]> rows = tablesById.get(schema.tableId()).rows();
    boolean hidden = schema.primaryKeyColumns().isEmpty();
    for (FakeChange change : changes) {
      if (change.rowId() != null) {
        long hiddenId = hidden ? (Long) change.rowId()[0] : 0;
        Bytes key = Bytes.copyOf(TableKeys.rowKey(schema, change.rowId(), hiddenId));
        Objects.requireNonNull(rows.remove(key), "a row that is there");
      }
    }
    for (FakeChange change : changes) {
      if (change.values() != null) {
        long hiddenId =
            !hidden
                ? 0
                : change.rowId() != null
                    ? (Long) change.rowId()[0]
                    : rows.isEmpty() ? 1 : TableKeys.handleOf(rows.lastKey().toByteArray()) + 1;
        rows.put(keyOf(schema, change.values(), hiddenId), physical(schema, change.values()));
      }
    }
  }

  private static Bytes keyOf(TableSchema schema, Object[] row, long rowId) {
    Object[] key =
        schema.primaryKeyColumns().stream()
            .map(column -> row[schema.indexOf(column.id())])
            .toArray();
    return Bytes.copyOf(TableKeys.rowKey(schema, key, rowId));
  }

  @Override
  public List<RegionSlice> regions(List<KeyRange> ranges, ReplicaRouting routing) {
    regionLookups.incrementAndGet();
    List<RegionSlice> shares = new ArrayList<>();
    for (FakeTable table : tablesById.values()) {
      KeyRange all = TableKeys.tableRange(table.schema().tableId());
      Bytes start = all.start();
      for (int i = 0; i <= table.splits().size(); i++) {
        Bytes end = i < table.splits().size() ? table.splits().get(i) : all.end();
        KeyRange region = new KeyRange(start, end);
        List<KeyRange> inside =
            ranges.stream().flatMap(range -> range.intersection(region).stream()).toList();
        if (!inside.isEmpty()) {
          shares.add(
              new RegionSlice(
                  shares.size() + 1L,
                  inside,
                  "127.0.0.1:" + (20160 + i % 3),
                  table.bytes() / (table.splits().size() + 1),
                  table.rows().size()));
        }
        start = end;
      }
    }
    return shares;
  }

  @Override
  public boolean registerSafePoint(String service, long timestamp, Duration timeToLive) {
    return isRetained(timestamp);
  }

  @Override
  public CompletableFuture<Hold> holdVersions(String service, long timestamp, HoldTimes times) {
    if (timestamp < safePoint) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("versions at " + timestamp + " are collected"));
    }
    holds.put(service, timestamp);
    holdsTaken.incrementAndGet();
    return CompletableFuture.completedFuture(() -> holds.remove(service));
  }

  @Override
  public boolean isRetained(long timestamp) {
    return timestamp >= safePoint;
  }

  @Override
  public Map<String, String> namespace(String namespace) {
    return Map.of();
  }

  @Override
  public boolean acceptsImport(TableSchema table) {
    return false;
  }

  @Override
  public ClusterCatalog catalog() {
    throw new UnsupportedOperationException("the fake does not support schema changes");
  }

  @Override
  public KeyValueSource pairs(KeySpace space) {
    throw new UnsupportedOperationException("the fake has tables only");
  }

  @Override
  public ScanHost host() {
    return new SparkScanHost();
  }

  @Override
  public ClusterHistory history() {
    throw new UnsupportedOperationException("the fake has no versions");
  }

  @Override
  public BatchSource batches(TikvReadOptions options) {
    return new Source(address);
  }

  @Override
  public ClusterStatistics statistics() {
    return new ReportedStatistics();
  }

  @Override
  public String address() {
    return address;
  }

  private record Source(String address) implements BatchSource {
    private static final long serialVersionUID = 1L;

    @Override
    public TableReader open(ReadTask task) {
      FakeTikvCluster cluster = known(address).orElseThrow();
      cluster.onRead.run();
      return cluster.read(task);
    }
  }

  private synchronized TableReader read(ReadTask task) {
    tasks.add(task);
    PlanRequest request = PlanCodec.decode(task.plan());
    long tableId = TableKeys.tableIdOf(task.ranges().get(0)).orElseThrow();
    FakeTable table = Objects.requireNonNull(tablesById.get(tableId), "table " + tableId);
    List<Object[]> inside = new ArrayList<>();
    table
        .rows()
        .forEach(
            (key, row) -> {
              if (task.keyRanges().stream().anyMatch(range -> range.contains(key))) {
                inside.add(row);
              }
            });
    List<Object[]> result = new ReferencePlanExecutor(table.schema()).run(request.plan(), inside);
    return new Reader(request.plan().columns(), result, inside.size(), request.batchRowsMax());
  }

  private static final class Reader implements TableReader {
    private final List<DataType> types;
    private final List<Object[]> rows;
    private final int scanned;
    private final int batchRows;
    private final BufferAllocator allocator = new RootAllocator();
    private List<FieldVector> vectors = List.of();
    private int sent;

    Reader(List<DataType> types, List<Object[]> rows, int scanned, int batchRows) {
      this.types = types;
      this.rows = rows;
      this.scanned = scanned;
      this.batchRows = batchRows;
    }

    @Override
    public Optional<ReadBatch> next() {
      free();
      if (sent >= rows.size()) {
        return Optional.empty();
      }
      List<Object[]> batch = rows.subList(sent, Math.min(rows.size(), sent + batchRows));
      sent += batch.size();
      List<FieldVector> filled = new ArrayList<>();
      for (int i = 0; i < types.size(); i++) {
        filled.add(vector(types.get(i), batch, i));
      }
      vectors = filled;
      return Optional.of(new ReadBatch(filled, batch.size()));
    }

    private FieldVector vector(DataType type, List<Object[]> batch, int column) {
      FieldVector vector =
          switch (type.kind()) {
            case BOOLEAN -> new BitVector("c", allocator);
            case INTEGER -> new IntVector("c", allocator);
            case BIGINT -> new BigIntVector("c", allocator);
            case DOUBLE -> new Float8Vector("c", allocator);
            case BINARY -> new VarBinaryVector("c", allocator);
            case DATE -> new DateDayVector("c", allocator);
            case TIMESTAMP -> new TimeStampMicroTZVector("c", allocator, "UTC");
            case STRING -> new VarCharVector("c", allocator);
            case DECIMAL -> {
              DataType.Decimal decimal = (DataType.Decimal) type;
              yield new DecimalVector("c", allocator, decimal.precision(), decimal.scale());
            }
            default -> throw new IllegalArgumentException("not in the fake: " + type.sql());
          };
      vector.allocateNew();
      for (int i = 0; i < batch.size(); i++) {
        set(vector, i, batch.get(i)[column]);
      }
      vector.setValueCount(batch.size());
      return vector;
    }

    private static void set(FieldVector vector, int row, Object value) {
      if (value == null) {
        vector.setNull(row);
      } else if (vector instanceof BitVector bits) {
        bits.setSafe(row, (Boolean) value ? 1 : 0);
      } else if (vector instanceof IntVector ints) {
        ints.setSafe(row, ((Long) value).intValue());
      } else if (vector instanceof BigIntVector longs) {
        longs.setSafe(row, (Long) value);
      } else if (vector instanceof TimeStampMicroTZVector instants) {
        instants.setSafe(row, (Long) value);
      } else if (vector instanceof Float8Vector doubles) {
        doubles.setSafe(row, (Double) value);
      } else if (vector instanceof VarBinaryVector binaries) {
        binaries.setSafe(row, (byte[]) value);
      } else if (vector instanceof DateDayVector days) {
        days.setSafe(row, ((Long) value).intValue());
      } else if (vector instanceof VarCharVector texts) {
        texts.setSafe(row, ((String) value).getBytes(StandardCharsets.UTF_8));
      } else {
        ((DecimalVector) vector).setSafe(row, (BigDecimal) value);
      }
    }

    @Override
    public ReadStatistics statistics() {
      return new ReadStatistics(scanned, scanned, sent, 1, sent, 1, 0, Duration.ZERO);
    }

    @Override
    public void close() {
      free();
      // Fails if a buffer is still held.
      allocator.close();
    }

    private void free() {
      vectors.forEach(FieldVector::close);
      vectors = List.of();
    }
  }
}
