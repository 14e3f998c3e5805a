package io.arrowraft.spark.catalog;

import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.spark.write.PartitionFilter;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.Partitioning;
import io.arrowraft.table.TableSchema;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.logical.DeleteFromTable;
import org.apache.spark.sql.catalyst.util.QuotingUtils;
import org.apache.spark.sql.classic.Dataset;
import org.apache.spark.sql.classic.ExpressionUtils;
import org.apache.spark.sql.classic.SparkSession;
import org.apache.spark.sql.connector.catalog.SupportsAtomicPartitionManagement;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;
import scala.Option;

/**
 * Lists the partitions of a table with {@code PARTITIONED BY}. A partition is the set of rows with
 * equal values in those columns. It has no metadata, so it exists exactly as long as it has rows.
 */
interface PartitionedTable extends SupportsAtomicPartitionManagement {
  TableSchema tableSchema();

  /** Returns the table as Spark sees it. */
  TableMapping mapping();

  @Override
  default StructType partitionSchema() {
    return new StructType(
        Partitioning.columnsOf(tableSchema()).stream()
            .filter(
                any ->
                    tableSchema()
                        .properties()
                        .containsKey(Partitioning.Kind.PARTITIONED.property()))
            .map(mapping()::field)
            .toArray(StructField[]::new));
  }

  /** Runs a query for the distinct values. */
  @Override
  default InternalRow[] listPartitionIdentifiers(String[] names, InternalRow values) {
    StructType partition = partitionSchema();
    Dataset<Row> rows = Dataset.ofRows(SparkSession.active(), relation());
    for (int i = 0; i < names.length; i++) {
      DataType type = partition.apply(names[i]).dataType();
      rows =
          rows.filter(
              column(names[i])
                  .eqNullSafe(ExpressionUtils.column(new Literal(values.get(i, type), type))));
    }
    return rows.select(
            Arrays.stream(partition.fieldNames())
                .map(PartitionedTable::column)
                .toArray(Column[]::new))
        .distinct()
        .queryExecution()
        .executedPlan()
        .executeCollect();
  }

  private DataSourceV2Relation relation() {
    return DataSourceV2Relation.create(this, Option.empty(), Option.empty());
  }

  /** Pads {@code CHAR} values as they are stored, which Spark does not do for a partition. */
  private InternalRow padded(InternalRow partition) {
    List<io.arrowraft.table.Column> columns = Partitioning.columnsOf(tableSchema());
    Object[] values = new Object[columns.size()];
    for (int i = 0; i < values.length; i++) {
      io.arrowraft.table.Column column = columns.get(i);
      values[i] = partition.get(i, mapping().field(column).dataType());
      if (values[i] instanceof UTF8String text) {
        values[i] =
            UTF8String.fromString(
                (String) ColumnValue.canonical(column.name(), column.declared(), text.toString()));
      }
    }
    return new GenericInternalRow(values);
  }

  private static Column column(String name) {
    return functions.col(QuotingUtils.quoteIdentifier(name));
  }

  @Override
  default Map<String, String> loadPartitionMetadata(InternalRow partition) {
    return Map.of();
  }

  @Override
  default void createPartitions(InternalRow[] partitions, Map<String, String>[] properties) {
    throw unsupported("INSERT");
  }

  @Override
  default void replacePartitionMetadata(InternalRow partition, Map<String, String> properties) {
    throw unsupported("table properties");
  }

  @Override
  default boolean renamePartition(InternalRow from, InternalRow to) {
    throw unsupported("UPDATE");
  }

  /** Runs one {@code DELETE} statement for all the partitions. */
  @Override
  default boolean dropPartitions(InternalRow[] partitions) {
    SparkSession session = SparkSession.active();
    Column condition =
        PartitionFilter.of(partitionSchema(), Arrays.stream(partitions).map(this::padded).toList());
    Dataset.ofRows(session, new DeleteFromTable(relation(), session.expression(condition)));
    return true;
  }

  @Override
  default boolean purgePartition(InternalRow partition) {
    return dropPartition(partition);
  }

  @Override
  default boolean purgePartitions(InternalRow[] partitions) {
    return dropPartitions(partitions);
  }

  @Override
  default boolean truncatePartition(InternalRow partition) {
    return dropPartition(partition);
  }

  @Override
  default boolean truncatePartitions(InternalRow[] partitions) {
    return dropPartitions(partitions);
  }

  private RuntimeException unsupported(String alternative) {
    return TikvException.of(
        TikvException.Code.UNSUPPORTED,
        "The partitions of table %s follow from its rows and cannot be changed directly. Use %s instead."
            .formatted(name(), alternative));
  }
}
