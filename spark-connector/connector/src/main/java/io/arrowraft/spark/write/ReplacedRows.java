package io.arrowraft.spark.write;

import io.arrowraft.spark.planner.pushdown.HiddenColumn;
import io.arrowraft.spark.planner.pushdown.RowIdColumn;
import io.arrowraft.spark.write.transaction.TableRead;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.QuotingUtils;
import org.apache.spark.sql.classic.Dataset;
import org.apache.spark.sql.classic.SparkSession;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.functions;
import scala.Option;

/**
 * The rows that an overwrite removes. A separate job finds and deletes them, within the statement's
 * transaction and at its timestamp. The filter is pushed down as far as possible.
 *
 * @param rowIds has one partition per write set
 * @param firstWriteSet index of the first write set for deletes; the earlier ones contain the new
 *     rows
 * @param source empty unless the statement reads the table that it overwrites
 */
record ReplacedRows(
    WriteTarget target,
    Column condition,
    JavaRDD<InternalRow> rowIds,
    int firstWriteSet,
    Optional<TableRead> source) {
  static ReplacedRows of(
      WriteTarget target,
      WriteKind.Overwrite overwrite,
      long timestamp,
      int firstWriteSet,
      Optional<TableRead> source) {
    if (source.isPresent() && source.get().tableId() != target.schema().tableId()) {
      throw source.get().conflict();
    }
    Column[] rowId =
        Arrays.stream(RowIdColumn.rowId(target.mapping()).fieldNames())
            .map(ReplacedRows::column)
            .toArray(Column[]::new);
    Dataset<Row> found = matching(target, overwrite.condition(), timestamp).select(rowId);
    return new ReplacedRows(
        target,
        overwrite.condition(),
        found.queryExecution().toRdd().toJavaRDD(),
        firstWriteSet,
        source);
  }

  private static Column column(String name) {
    return functions.col(QuotingUtils.quoteIdentifier(name));
  }

  private static Dataset<Row> matching(WriteTarget target, Column condition, long timestamp) {
    DataSourceV2Relation table =
        DataSourceV2Relation.create(target.asOf().apply(timestamp), Option.empty(), Option.empty());
    return Dataset.ofRows(SparkSession.active(), table).filter(condition);
  }

  /** Returns the same rows in exactly {@code count} write sets. */
  ReplacedRows inWriteSets(int count) {
    JavaRDD<InternalRow> merged = writeSets() > count ? rowIds.coalesce(count) : rowIds;
    int missing = count - merged.getNumPartitions();
    if (missing > 0) {
      merged =
          merged.union(
              JavaSparkContext.fromSparkContext(rowIds.context())
                  .parallelize(List.<InternalRow>of(), missing));
    }
    return new ReplacedRows(target, condition, merged, firstWriteSet, source);
  }

  int writeSets() {
    return rowIds.getNumPartitions();
  }

  /** Deletes the rows and completes their write sets. */
  WrittenRows delete(TikvWriterFactory writers) {
    int first = firstWriteSet;
    return rowIds
        .mapPartitions(ids -> List.of(deleteInTask(writers, first, ids)).iterator())
        .collect()
        .stream()
        .reduce(WrittenRows.NONE, WrittenRows::plus);
  }

  /**
   * Fails if the statement has read its target and the rows that match the filter have changed
   * since. Call it after {@link #delete}: from then on those rows are locked, and a new row that
   * commits later stays in the table, as if it were inserted after the overwrite.
   */
  void requireUnchanged() {
    if (source.isEmpty()) {
      return;
    }
    long readAt = source.get().timestamp();
    Column isNewer = column(HiddenColumn.commitTimestamp(target.schema())).gt(readAt);
    Row now =
        matching(target, condition, target.cluster().timestamp())
            .select(functions.count("*"), functions.count_if(isNewer))
            .first();
    // If no row is newer than the read, the current rows are a subset of those read, so equal
    // counts mean that nothing changed.
    if (now.getLong(1) > 0 || now.getLong(0) != matching(target, condition, readAt).count()) {
      throw source.get().conflict();
    }
  }

  private static WrittenRows deleteInTask(
      TikvWriterFactory writers, int firstWriteSet, Iterator<InternalRow> ids) {
    TaskContext task = TaskContext.get();
    try (TikvDataWriter writer =
        writers.createWriter(firstWriteSet + task.partitionId(), task.taskAttemptId())) {
      ids.forEachRemaining(id -> writer.delete(null, id));
      return writer.commit();
    }
  }
}
