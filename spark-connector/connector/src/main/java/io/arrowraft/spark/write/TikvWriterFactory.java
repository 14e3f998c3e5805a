package io.arrowraft.spark.write;

import io.arrowraft.spark.planner.ddl.GeneratedValues;
import io.arrowraft.spark.planner.pushdown.RowIdColumn;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.spark.write.transaction.RowSink;
import io.arrowraft.table.TableSchema;
import org.apache.spark.sql.connector.write.DeltaWriterFactory;
import org.apache.spark.sql.types.StructType;

/**
 * Creates the writers of tasks. Serialized and sent to executors.
 *
 * @param generated null if the table generates no values
 * @param upsert whether a new row replaces an existing row with the same primary key
 * @param distinct whether to skip an inserted row that equals the previous one, unless its key is
 *     generated
 * @param supplied null unless the write is a partial upsert
 * @param replaceWhere the predicate that new rows must match; null if there is none
 */
record TikvWriterFactory(
    RowSink sink,
    RowConverter rows,
    StructType rowId,
    GeneratedValues generated,
    boolean upsert,
    boolean distinct,
    SuppliedColumns supplied,
    ReplaceWhere replaceWhere)
    implements DeltaWriterFactory {
  private static final long serialVersionUID = 1L;

  public static TikvWriterFactory of(RowSink sink, TableMapping mapping, boolean upsert) {
    TableSchema table = mapping.table();
    return new TikvWriterFactory(
        sink,
        RowConverter.of(mapping),
        RowIdColumn.rowId(table),
        GeneratedValues.of(table).orElse(null),
        upsert,
        false,
        null,
        null);
  }

  /**
   * Returns a factory for rows of the given schema, which are checked and upserted as specified.
   */
  TikvWriterFactory with(
      RowConverter input, boolean once, SuppliedColumns columns, ReplaceWhere predicate) {
    return new TikvWriterFactory(sink, input, rowId, generated, upsert, once, columns, predicate);
  }

  @Override
  public TikvDataWriter createWriter(int partition, long taskId) {
    return new TikvDataWriter(sink.open(partition, taskId), this);
  }
}
