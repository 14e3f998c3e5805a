package io.arrowraft.spark.write;

import io.arrowraft.spark.options.TikvWriteOptions.Mode;
import io.arrowraft.spark.planner.ddl.GeneratedValues;
import io.arrowraft.spark.planner.pushdown.RowIdColumn;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.connector.distributions.Distribution;
import org.apache.spark.sql.connector.distributions.Distributions;
import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.FieldReference;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.expressions.SortDirection;
import org.apache.spark.sql.connector.expressions.SortOrder;
import org.apache.spark.sql.connector.write.RowLevelOperation;
import org.apache.spark.sql.types.StructType;

/**
 * The distribution and ordering that a write requests for its input. With range distribution, each
 * task writes to few regions. With sorted input, so does each batch of a task.
 *
 * @param mode never {@code AUTO}
 * @param columns the columns to distribute and sort by; empty to leave the input unchanged
 * @param tasks the number of tasks, or 0 to let Spark decide
 * @param sequence an additional sort column for rows that are equal in {@code columns}
 */
record WriteLayout(Mode mode, List<String> columns, int tasks, Optional<String> sequence) {
  static final WriteLayout UNSPECIFIED = new WriteLayout(Mode.NONE, List.of(), 0);

  WriteLayout(Mode mode, List<String> columns, int tasks) {
    this(mode, columns, tasks, Optional.empty());
  }

  static WriteLayout ofBatch(WriteTarget target) {
    TableSchema table = target.schema();
    boolean upsert = target.options().upsert();
    Mode mode = target.options().distribution();
    if (table.primaryKeyColumns().isEmpty()) {
      return ofImport(table, mode);
    }
    // Rows whose keys have not been generated yet would all go to one task.
    if (mode == Mode.AUTO
        && !upsert
        && GeneratedValues.of(table).filter(GeneratedValues::coversKey).isPresent()) {
      return UNSPECIFIED;
    }
    if (mode == Mode.NONE) {
      // Upserts are sorted within each task, so that the writer finds the rows that share a key.
      return upsert ? new WriteLayout(Mode.NONE, rowId(table), 0) : UNSPECIFIED;
    }
    if (mode == Mode.AUTO) {
      int regions = target.cluster().regions(List.of(TableKeys.tableRange(table.tableId()))).size();
      mode = regions > 1 ? Mode.RANGE : upsert ? Mode.HASH : Mode.NONE;
    }
    return new WriteLayout(mode, rowId(table), 0);
  }

  /**
   * Returns the layout for a bulk import, or for a table without a primary key. Rows are shuffled
   * only if the user requests it, because many sources are already roughly in key order.
   */
  static WriteLayout ofImport(TableSchema table, Mode mode) {
    return table.keyColumns().isEmpty() || mode == Mode.AUTO || mode == Mode.NONE
        ? UNSPECIFIED
        : new WriteLayout(mode, table.keyColumns().stream().map(Column::name).toList(), 0);
  }

  /** Returns the layout for a bulk import in which the rows that share a key must be adjacent. */
  static WriteLayout ofUpsertingImport(TableSchema table, Mode mode) {
    return new WriteLayout(mode == Mode.AUTO ? Mode.HASH : mode, rowId(table), 0);
  }

  /**
   * Returns the layout for a micro-batch. Range distribution is never used, because sampling would
   * run the micro-batch and its state updates twice. Upserts are always hash-distributed, so that
   * all versions of a key reach the same task.
   */
  static WriteLayout ofStream(WriteTarget target, WriteKind kind, StructType rows) {
    TableSchema table = target.schema();
    List<String> key =
        Arrays.stream(rows.fieldNames())
            .filter(
                name -> table.column(name).filter(table.primaryKeyColumns()::contains).isPresent())
            .toList();
    boolean upsert = kind instanceof WriteKind.Upsert || target.options().upsert();
    Mode mode = target.options().distribution();
    if (key.isEmpty() || (!upsert && (mode == Mode.NONE || mode == Mode.AUTO))) {
      return UNSPECIFIED;
    }
    return new WriteLayout(
        Mode.HASH,
        key,
        SparkSession.active().sparkContext().defaultParallelism(),
        StreamUpserts.sequenceColumn(target, rows));
  }

  /**
   * Returns the layout for an UPDATE, DELETE or MERGE. By default there is no shuffle, because the
   * rows come from a scan and are already grouped by region. The rows of a MERGE are sorted, so
   * that repeated deletes of a row are adjacent.
   */
  static WriteLayout ofDelta(WriteTarget target, RowLevelOperation.Command command) {
    Mode mode = target.options().distribution();
    List<String> rowId = List.of(RowIdColumn.rowId(target.mapping()).fieldNames());
    if (mode == Mode.RANGE || mode == Mode.HASH) {
      return new WriteLayout(mode, rowId, 0);
    }
    return command == RowLevelOperation.Command.MERGE
        ? new WriteLayout(Mode.NONE, rowId, 0)
        : UNSPECIFIED;
  }

  private static List<String> rowId(TableSchema table) {
    return List.of(RowIdColumn.rowId(table).fieldNames());
  }

  Distribution distribution() {
    return switch (mode) {
      case RANGE -> Distributions.ordered(ordering());
      case HASH ->
          Distributions.clustered(
              columns.stream().map(FieldReference::column).toArray(NamedReference[]::new));
      case AUTO, NONE -> Distributions.unspecified();
    };
  }

  SortOrder[] ordering() {
    return Stream.concat(columns.stream(), sequence.stream())
        .map(name -> Expressions.sort(FieldReference.column(name), SortDirection.ASCENDING))
        .toArray(SortOrder[]::new);
  }
}
