package io.arrowraft.sql.flight;

import io.arrowraft.sql.execute.route.WideRows;
import io.arrowraft.sql.result.ArrowBatches;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.micrometer.core.instrument.Counter;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.VectorUnloader;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Schema;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.execution.arrow.ArrowWriter;
import org.apache.spark.sql.types.VariantType;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.unsafe.types.VariantVal;

/**
 * Converts the result of a query to Arrow batches of a limited size. If the query produces batches,
 * their buffers are copied as they are. Otherwise, its rows are written to vectors first.
 */
final class ResultBatches implements AutoCloseable {
  /** Well below 4 MiB, the largest message that a gRPC client accepts by default. */
  static final int BATCH_BYTES_MAX = 2 << 20;

  private static final int BATCH_ROWS_MAX = 8_192;
  private static final int ROWS_PER_SIZE_CHECK = 16;

  private final QueryResult result;
  private final Schema schema;
  private final ZoneId zone;
  private final BufferAllocator allocator;
  private final boolean hasVariants;
  private final ArrowBatches batches;
  private final Counter sentRows;

  /** The vectors to which rows are written; null if the query produces batches. */
  private VectorSchemaRoot vectors;

  private ArrowWriter writer;

  ResultBatches(QueryResult result, Schema schema, ZoneId zone, FlightResources resources) {
    this.result =
        new QueryResult(result.columns(), WideRows.narrowed(result.columns(), result.rows()));
    this.schema = schema;
    this.zone = zone;
    this.allocator = resources.allocator();
    hasVariants = result.columns().stream().anyMatch(each -> each.type() instanceof VariantType);
    batches = hasVariants ? null : result.rows().batches().orElse(null);
    sentRows = batches == null ? resources.convertedRows() : resources.columnarRows();
  }

  Schema schema() {
    return schema;
  }

  /**
   * Passes the next batches to a consumer that takes ownership of them, and returns whether there
   * can be more.
   */
  boolean next(Consumer<ArrowRecordBatch> consumer) {
    if (batches != null) {
      VectorSchemaRoot batch = batches.next();
      if (batch != null) {
        emit(batch, consumer);
      }
      return batch != null;
    }
    boolean more = writeRows();
    emit(vectors, consumer);
    return more;
  }

  private boolean writeRows() {
    if (vectors == null) {
      vectors = VectorSchemaRoot.create(schema, allocator);
      writer = ArrowWriter.create(vectors);
    } else {
      writer.reset();
    }
    boolean more = true;
    for (int count = 1; count <= BATCH_ROWS_MAX; count++) {
      InternalRow row = result.rows().next();
      if (row == null) {
        more = false;
        break;
      }
      writer.write(hasVariants ? withVariantsAsJson(row) : row);
      if (count % ROWS_PER_SIZE_CHECK == 0 && writer.sizeInBytes() > BATCH_BYTES_MAX / 2) {
        break;
      }
    }
    writer.finish();
    return more;
  }

  private InternalRow withVariantsAsJson(InternalRow row) {
    List<ResultColumn> columns = result.columns();
    Object[] values = new Object[columns.size()];
    for (int i = 0; i < values.length; i++) {
      Object value = row.isNullAt(i) ? null : row.get(i, columns.get(i).type());
      boolean text = schema.getFields().get(i).getType() instanceof ArrowType.Utf8;
      values[i] =
          text && value instanceof VariantVal json
              ? UTF8String.fromString(json.toJson(zone))
              : value;
    }
    return new GenericInternalRow(values);
  }

  private void emit(VectorSchemaRoot batch, Consumer<ArrowRecordBatch> consumer) {
    int rows = batch.getRowCount();
    if (rows == 0) {
      return;
    }
    try (ArrowRecordBatch shared = new VectorUnloader(batch).getRecordBatch()) {
      if (rows == 1 || shared.computeBodyLength() <= BATCH_BYTES_MAX) {
        consumer.accept(copy(shared));
        sentRows.increment(rows);
        return;
      }
    }
    try (VectorSchemaRoot half = batch.slice(0, rows / 2)) {
      emit(half, consumer);
    }
    try (VectorSchemaRoot half = batch.slice(rows / 2, rows - rows / 2)) {
      emit(half, consumer);
    }
  }

  /** Copies a batch, because its source reuses the buffers and can have another root allocator. */
  private ArrowRecordBatch copy(ArrowRecordBatch batch) {
    List<ArrowBuf> copies = new ArrayList<>();
    try {
      for (ArrowBuf buffer : batch.getBuffers()) {
        long length = buffer.readableBytes();
        ArrowBuf copy = allocator.buffer(length);
        copies.add(copy);
        copy.setBytes(0, buffer, buffer.readerIndex(), length);
        copy.writerIndex(length);
      }
      return new ArrowRecordBatch(batch.getLength(), batch.getNodes(), copies);
    } finally {
      copies.forEach(ArrowBuf::close);
    }
  }

  @Override
  public void close() {
    if (vectors != null) {
      vectors.close();
    }
    result.rows().close();
  }
}
