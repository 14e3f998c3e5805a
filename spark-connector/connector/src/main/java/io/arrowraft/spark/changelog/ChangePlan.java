package io.arrowraft.spark.changelog;

import io.arrowraft.coprocessor.read.RegionPlan;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.spark.changelog.reader.ChangePages;
import io.arrowraft.spark.changelog.reader.ChangeRows;
import io.arrowraft.spark.changelog.reader.ChangeSource;
import io.arrowraft.spark.changelog.reader.ChangeTask;
import io.arrowraft.spark.changelog.reader.InsertedRows;
import io.arrowraft.spark.changelog.reader.TikvChangeReader;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.options.ChangelogOptions;
import io.arrowraft.spark.planner.cluster.SnapshotRead;
import io.arrowraft.spark.planner.cluster.TaskLocality;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.NativeTypes;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.ChangeRetention;
import io.arrowraft.table.Column;
import io.arrowraft.table.NestedTypes;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.codec.TableSchemaCodec;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReader;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.StructType;

/**
 * Plans and validates the tasks that read a table's changes. There is one task per region, except
 * that adjacent small regions share a task, and that one task reads a small number of changes.
 *
 * @param schema the schema with which Spark resolved the table
 * @param columns the requested subset of {@link ChangeRows#schema}
 * @param insertsOnly whether this is the plan of a {@link StreamedTable}
 */
record ChangePlan(
    TikvCluster cluster,
    TableSchema schema,
    StructType columns,
    ChangelogOptions options,
    boolean insertsOnly,
    String timeZone) {
  /** Creates a plan in the time zone of the calling thread's session. */
  ChangePlan(
      TikvCluster cluster,
      TableSchema schema,
      StructType columns,
      ChangelogOptions options,
      boolean insertsOnly) {
    this(cluster, schema, columns, options, insertsOnly, SQLConf.get().sessionLocalTimeZone());
  }

  String description() {
    return (insertsOnly ? "rows of " : "changes of ") + schema.tableName();
  }

  /** Returns whether the stores may have the changes that precede the GC safe point. */
  boolean isRetained() {
    return cluster
        .table(schema.tableName())
        .or(() -> Optional.of(schema))
        .flatMap(ChangeRetention::of)
        .isPresent();
  }

  static boolean isCollected(RuntimeException rejected) {
    return rejected instanceof TikvException known
        && known.code() == TikvException.Code.INVALID_TIMESTAMP;
  }

  TableHistory history() {
    return new TableHistory(cluster, schema.tableName());
  }

  /**
   * Returns the table that the query refers to at a timestamp. The lookup is by id and falls back
   * to the name, because a Dataset remains valid when its table is overwritten.
   */
  TableSchema tableAt(TableHistory history, long timestamp) {
    Optional<TableSchema> same = history.find(schema.tableId(), timestamp);
    if (same.isPresent()) {
      requireReadable(same.get());
      return same.get();
    }
    TableSchema named = cluster.schemaAt(schema.tableName(), timestamp);
    requireColumns(schema.columns(), named, Column::equals);
    return named;
  }

  /**
   * Checks that {@link #schema} can decode {@link #columns} in the rows written up to {@code then},
   * another schema version of the same table. Rows of earlier schema versions can always be
   * decoded, because columns have permanent ids and types are only widened.
   */
  void requireReadable(TableSchema then) {
    if (then.schemaVersion() > schema.schemaVersion()) {
      List<String> read = List.of(columns.fieldNames());
      requireColumns(
          schema.columns().stream().filter(column -> read.contains(column.name())).toList(),
          then,
          (known, later) ->
              NestedTypes.describes(known.declared(), later.declared())
                  && (known.nullable() || !later.nullable()));
    }
  }

  private void requireColumns(
      List<Column> required, TableSchema then, BiPredicate<Column, Column> isCompatible) {
    for (Column column : required) {
      if (then.columnById(column.id()).filter(other -> isCompatible.test(column, other)).isEmpty()
          || !then.sourceOf(column).equals(schema.sourceOf(column))) {
        throw TikvException.of(
            TikvException.Code.INVALID_REQUEST,
            "Column "
                + column.name()
                + " of table "
                + schema.tableName()
                + " was changed or dropped. Create the query again, beginning with "
                + (insertsOnly ? "readStream" : "changes(...)")
                + ": a"
                + " stream resumes from its checkpoint with the table's new columns.");
      }
    }
  }

  void awaitImports(long tableId, long upTo) {
    cluster.history().awaitImports(TableKeys.tableRange(tableId), upTo);
  }

  /**
   * Returns the tasks that read the changes in all spans of {@code route}.
   *
   * @param read protects the versions from garbage collection; null if the caller protects them
   */
  InputPartition[] tasks(TableHistory.Route route, SnapshotRead read) {
    return route.spans().stream()
        .flatMap(span -> parts(span, TableKeys.tableRange(span.tableId()), read))
        .toArray(InputPartition[]::new);
  }

  /**
   * Returns the tasks that read the rows of a key range at a timestamp that the caller protects.
   */
  InputPartition[] rows(long tableId, KeyRange keys, long timestamp) {
    return parts(new TableHistory.Span(tableId, 0, timestamp, ChangeTask.Kind.STATE), keys, null)
        .toArray(InputPartition[]::new);
  }

  private Stream<Part> parts(TableHistory.Span span, KeyRange keys, SnapshotRead read) {
    List<RegionPlan.Part> parts =
        RegionPlan.of(cluster.regions(List.of(keys)), options.read().partitionBytes()).parts();
    if (parts.size() > 1
        && span.kind() == ChangeTask.Kind.CHANGES
        && cluster.history().hasFewChanges(keys, span.after(), span.upTo())) {
      return Stream.of(new Part(taskOf(span, keys), List.of(), read));
    }
    return parts.stream()
        .map(
            part -> {
              List<KeyRange> ranges = part.ranges();
              KeyRange all =
                  new KeyRange(ranges.get(0).start(), ranges.get(ranges.size() - 1).end());
              return new Part(taskOf(span, all), part.preferredHosts(), read);
            });
  }

  private static ChangeTask taskOf(TableHistory.Span span, KeyRange keys) {
    return ChangeTask.of(List.of(keys), span.after(), span.upTo(), span.kind());
  }

  PartitionReaderFactory readers() {
    return new Readers(
        cluster.history().changes(),
        TableSchemaCodec.encode(schema),
        options.read().nativeTypes(),
        timeZone,
        columns,
        insertsOnly,
        options.skipsUpdates(),
        options.skipsDeletes());
  }

  /** Input partition of one task. */
  private static final class Part implements InputPartition {
    private static final long serialVersionUID = 1L;

    private final ChangeTask task;
    private final List<String> hosts;

    /** Protects the versions that the task reads from garbage collection. Null on executors. */
    private final transient SnapshotRead read;

    Part(ChangeTask task, List<String> hosts, SnapshotRead read) {
      this.task = task;
      this.hosts = hosts;
      this.read = read;
    }

    /**
     * Returns the task's preferred hosts and reports to {@code RunningQueries} that the task is
     * about to run. Spark calls this method on the driver each time it schedules the task.
     */
    @Override
    public String[] preferredLocations() {
      Optional.ofNullable(read).ifPresent(SnapshotRead::onTaskScheduled);
      return TaskLocality.preferredHosts(hosts);
    }
  }

  private record Readers(
      ChangeSource source,
      byte[] schema,
      NativeTypes nativeTypes,
      String timeZone,
      StructType columns,
      boolean insertsOnly,
      boolean skipsUpdates,
      boolean skipsDeletes)
      implements PartitionReaderFactory {
    private static final long serialVersionUID = 1L;

    @Override
    public PartitionReader<InternalRow> createReader(InputPartition partition) {
      ChangeTask task = ((Part) partition).task;
      // An import into an empty table changes the table id, so take the id from the key range.
      long tableId = TableKeys.tableIdOf(task.ranges().get(0)).orElseThrow();
      TableSchema table = SchemaStep.truncated(TableSchemaCodec.decode(schema), tableId);
      ChangePages pages = source.open(task);
      return new TikvChangeReader(
          insertsOnly ? new InsertedRows(pages, table, skipsUpdates, skipsDeletes) : pages,
          new ChangeRows(new TableMapping(table, nativeTypes, timeZone), columns));
    }
  }

  /** Returns the error for an interval whose start has been garbage collected. */
  RuntimeException garbageCollectedError(long after, String remedy, Throwable cause) {
    return TikvException.of(
        TikvException.Code.INVALID_TIMESTAMP,
        "The changes of table "
            + schema.tableName()
            + " between "
            + Timestamps.describe(after)
            + " and "
            + Timestamps.describe(cluster.history().safePoint())
            + " have been garbage collected. "
            + remedy
            + " The setting gc-life-time and the table property 'changes.retention' control how long changes are kept.",
        cause);
  }
}
