package io.arrowraft.spark.write;

import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.spark.cluster.RunningQueries;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.options.TikvWriteOptions;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.cluster.SnapshotRead;
import io.arrowraft.spark.planner.ddl.AlterTableTranslator;
import io.arrowraft.spark.planner.ddl.SchemaMerge;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.types.StructType;

/**
 * The table that a statement writes to.
 *
 * @param schema the schema with which the statement was planned
 * @param asOf returns the table for reading at a timestamp
 */
public record WriteTarget(
    TikvCluster cluster,
    TableSchema schema,
    TikvWriteOptions options,
    WriteStatement statement,
    LongFunction<Table> asOf) {
  /** Returns the target with the table's latest schema, which can change while a stream runs. */
  WriteTarget current() {
    TableSchema now =
        cluster
            .table(schema.tableName())
            .orElseThrow(
                () ->
                    TikvException.of(
                        TikvException.Code.CONFLICT,
                        "Table "
                            + schema.tableName()
                            + " was dropped. Re-create it and restart the stream."));
    return with(now);
  }

  TableMapping mapping() {
    return TableMapping.of(schema, options.read().nativeTypes());
  }

  WriteTarget with(TableSchema other) {
    return new WriteTarget(cluster, other, options, statement, asOf);
  }

  /**
   * Makes the schema changes of {@code mergeSchema}, and returns the target with the stored schema.
   * Until the statement runs, its schema is only a preview, so that planning alters nothing.
   */
  WriteTarget merged() {
    if (!options.mergeSchema()) {
      return this;
    }
    TableSchema stored =
        cluster
            .table(schema.tableName())
            .filter(now -> now.tableId() == schema.tableId())
            .orElseThrow(this::altered);
    StructType planned = SparkTypes.schema(schema);
    TableSchema merged = mergeSchema(stored, planned);
    if (!SparkTypes.schema(merged).equals(planned)) {
      throw altered();
    }
    return with(merged);
  }

  /** Returns the target of a micro-batch, after the schema changes that its options request. */
  WriteTarget forMicroBatch(StructType rows, boolean replacesAllRows) {
    TableSchema stored = current().schema();
    if (replacesAllRows && options.overwriteSchema()) {
      return with(
          StreamTables.withColumns(
              cluster, with(stored).mapping(), StreamColumns.stored(with(stored), rows)));
    }
    return with(
        options.mergeSchema()
            ? mergeSchema(stored, StreamColumns.stored(with(stored), rows))
            : stored);
  }

  /**
   * Reserves the transaction's start timestamp and protects it from garbage collection.
   *
   * @param fromOwnRows whether the statement derives its changes from this table's rows, in which
   *     case the start timestamp must be its read timestamp, to prevent lost updates
   */
  long start(boolean fromOwnRows) {
    QueryTimestamp timestamp = statement.timestamp();
    if (!timestamp.takeForWriting()) {
      if (fromOwnRows) {
        throw TikvException.of(
            TikvException.Code.CONFLICT,
            "This plan has already modified table "
                + schema.tableName()
                + " and cannot be executed twice. Submit the statement again.");
      }
      // Each statement of a multi-statement plan writes at its own timestamp.
      timestamp = QueryTimestamp.fresh(cluster);
    }
    if (!fromOwnRows
        && (options.mergeSchema() || options.overwriteSchema())
        && !isCurrentAt(timestamp)) {
      // The statement has altered the table since it obtained its timestamp.
      timestamp = QueryTimestamp.fresh(cluster);
    }
    hold(timestamp);
    if (!isCurrentAt(timestamp)) {
      throw altered();
    }
    return timestamp.value();
  }

  private boolean isCurrentAt(QueryTimestamp timestamp) {
    return cluster.tableAt(schema.tableName(), timestamp.value()).equals(Optional.of(schema));
  }

  private RuntimeException altered() {
    return TikvException.of(
        TikvException.Code.CONFLICT,
        "Table "
            + schema.tableName()
            + " was altered while the statement was being planned. Run the statement again.");
  }

  /**
   * Protects the statement's timestamp for a transaction that may {@link #start} after the tasks
   * have finished.
   */
  void hold() {
    hold(statement.timestamp());
  }

  private void hold(QueryTimestamp timestamp) {
    RunningQueries.of(SparkSession.active().sparkContext())
        .onTasksPlanned(new SnapshotRead(cluster, timestamp, options.hold()));
  }

  String description() {
    return "tikv " + schema.tableName();
  }

  /** Alters the table for the rows, and returns its schema afterwards. */
  private TableSchema mergeSchema(TableSchema table, StructType rows) {
    TableSchema current = table;
    while (true) {
      TableChange[] needed = SchemaMerge.changes(current, rows);
      List<SchemaChange.Alter> steps =
          needed.length == 0 ? List.of() : AlterTableTranslator.of(current, needed);
      if (steps.isEmpty()) {
        return current;
      }
      try {
        steps.forEach(step -> cluster.catalog().change(table.tableName(), step));
        return cluster.schemaAt(table.tableName(), cluster.timestamp());
      } catch (IllegalArgumentException rejected) {
        // Retry only if a concurrent write has made some of the same changes.
        current = cluster.table(table.tableName()).orElseThrow(() -> rejected);
        if (SchemaMerge.changes(current, rows).length >= needed.length) {
          throw rejected;
        }
      }
    }
  }
}
