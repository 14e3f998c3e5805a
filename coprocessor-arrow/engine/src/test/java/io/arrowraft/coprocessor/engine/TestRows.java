package io.arrowraft.coprocessor.engine;

import io.arrowraft.coprocessor.engine.memory.MemoryAccount;
import io.arrowraft.coprocessor.engine.output.EncodedBatch;
import io.arrowraft.coprocessor.engine.source.FillResult;
import io.arrowraft.coprocessor.engine.source.RowSource;
import io.arrowraft.coprocessor.plan.ColumnPath;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.NestedTypes;
import io.arrowraft.table.Struct;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.RowWriter;
import io.arrowraft.table.row.TableKeys;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorLoader;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.ipc.ReadChannel;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;
import org.apache.arrow.vector.ipc.message.MessageSerializer;

/**
 * An in-memory table that encodes rows, runs plans over them, and decodes the results with Arrow's
 * reader.
 */
public final class TestRows {
  final TableSchema schema;
  public final List<byte[]> keys = new ArrayList<>();
  public final List<byte[]> values = new ArrayList<>();
  private final RowWriter writer = new RowWriter();

  /** Whether rows and scans are flat, but their values are stored as struct fields. */
  private final boolean inStructs;

  public TestRows(TableSchema schema) {
    this(schema, false);
  }

  private TestRows(TableSchema schema, boolean inStructs) {
    this.schema = schema;
    this.inStructs = inStructs;
  }

  /**
   * Returns a table that behaves like a flat table whose first column is the key, but stores each
   * further column one struct deeper than the previous one: {@code s STRUCT<v, rest STRUCT<v,
   * ...>>}. Its scan reads the values by path.
   */
  public static TestRows inStructs(TableSchema flat) {
    DataType rest = DataType.BOOLEAN;
    for (int i = flat.columns().size() - 1; i > 0; i--) {
      rest =
          DataType.struct(
              DataType.field("v", flat.columns().get(i).declared()), DataType.field("rest", rest));
    }
    return new TestRows(
        TableSchema.builder(flat.tableId(), flat.tableName())
            .required("id", flat.columns().get(0).declared())
            .column("s", rest)
            .primaryKey("id")
            .build(),
        true);
  }

  private static Object[] nest(Object[] flat) {
    Struct rest = null;
    for (int i = flat.length - 1; i > 0; i--) {
      if (rest != null || flat[i] != null) {
        rest = Struct.of(List.of("v", "rest"), Arrays.asList(flat[i], rest));
      }
    }
    return new Object[] {flat[0], rest};
  }

  public void add(Object... given) {
    Object[] row = inStructs ? nest(given) : given;
    Object[] key =
        schema.primaryKeyColumns().stream()
            .map(column -> row[schema.indexOf(column.id())])
            .toArray();
    keys.add(TableKeys.rowKey(schema, key, keys.size()));
    values.add(writer.write(schema, row));
  }

  public Plan scan() {
    List<ScanColumn> columns = new ArrayList<>();
    for (Column column : schema.columns()) {
      if (inStructs && column.type().isNested()) {
        ColumnPath path = ColumnPath.WHOLE;
        for (DataType rest = column.type();
            rest instanceof DataType.StructType struct;
            rest = struct.fields().get(1).type()) {
          columns.add(ScanColumn.of(schema, column, path.field(1), struct.fields().get(0).type()));
          path = path.field(2);
        }
      } else {
        columns.add(ScanColumn.of(schema, column));
      }
    }
    return Plan.of(new TableScan(schema.tableId(), columns, false));
  }

  /** Returns a source that yields at most {@code step} rows per fill. */
  public RowSource source(int step) {
    int[] next = {0};
    return (batch, maxRows) -> {
      int end = Math.min(keys.size(), next[0] + Math.min(step, maxRows));
      for (; next[0] < end; next[0]++) {
        batch.append(ByteBuffer.wrap(keys.get(next[0])), ByteBuffer.wrap(values.get(next[0])));
      }
      return new FillResult.Filled(next[0] == keys.size());
    };
  }

  public List<List<Object>> run(PlanRequest request) {
    return run(request, source(700), ExecutionLimits.DEFAULT);
  }

  public static List<List<Object>> run(
      PlanRequest request, RowSource source, ExecutionLimits limits) {
    return run(request, source, limits, MemoryAccount.UNSHARED);
  }

  /** Runs a plan to completion. Fails if the executor leaks memory from its allocator. */
  public static List<List<Object>> run(
      PlanRequest request, RowSource source, ExecutionLimits limits, MemoryAccount memory) {
    List<DataType> types = request.plan().columns();
    List<List<Object>> rows = new ArrayList<>();
    try (BufferAllocator allocator = new RootAllocator()) {
      try (CoprocessorExecutor executor =
          CoprocessorExecutor.open(request, source, allocator, limits, memory)) {
        while (!(executor.outcome() instanceof ExecutionOutcome.Finished)) {
          for (Optional<EncodedBatch> batch = executor.next();
              batch.isPresent();
              batch = executor.next()) {
            if (batch.get().rows() > request.batchRowsMax()) {
              throw new AssertionError(
                  "A batch of " + batch.get().rows() + " rows exceeds the requested size");
            }
            rows.addAll(decode(types, batch.get().toByteArray(), allocator));
          }
        }
        if (executor.summary().rowsReturned() != rows.size()) {
          throw new AssertionError(
              "The executor reported "
                  + executor.summary()
                  + ", but the number of rows read is "
                  + rows.size());
        }
      }
    }
    return rows;
  }

  public static List<List<Object>> decode(
      List<DataType> types, byte[] message, BufferAllocator allocator) {
    List<List<Object>> rows = new ArrayList<>();
    try (ReadChannel channel =
            new ReadChannel(Channels.newChannel(new ByteArrayInputStream(message)));
        ArrowRecordBatch batch =
            (ArrowRecordBatch) MessageSerializer.deserializeMessageBatch(channel, allocator);
        VectorSchemaRoot root = VectorSchemaRoot.create(ArrowTypes.schemaOf(types), allocator)) {
      new VectorLoader(root).load(batch);
      for (int r = 0; r < root.getRowCount(); r++) {
        List<Object> row = new ArrayList<>();
        for (int c = 0; c < types.size(); c++) {
          row.add(value(types.get(c), root.getVector(c), r));
        }
        rows.add(row);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return rows;
  }

  /** Returns the list that represents a nested value: see {@link RandomNestedValues}. */
  private static List<Object> nested(DataType type, FieldVector vector, int row) {
    List<Object> parts = new ArrayList<>();
    if (vector instanceof ListVector list) {
      for (int i = list.getElementStartIndex(row); i < list.getElementEndIndex(row); i++) {
        parts.add(
            type instanceof DataType.ArrayType array
                ? value(array.element(), list.getDataVector(), i)
                : nested(type, list.getDataVector(), i));
      }
      return parts;
    }
    List<DataType> types =
        type.isNested() ? NestedTypes.children(type) : List.of(DataType.BINARY, DataType.BINARY);
    for (int i = 0; i < types.size(); i++) {
      parts.add(value(types.get(i), vector.getChildrenFromFields().get(i), row));
    }
    return parts;
  }

  /** Returns a vector's value in the oracle's representation. */
  private static Object value(DataType type, FieldVector vector, int row) {
    if (!type.isScalar()) {
      return vector.isNull(row) ? null : nested(type, vector, row);
    }
    Object value = vector.getObject(row);
    if (value == null) {
      return null;
    }
    return switch (type.kind()) {
      case TINYINT, SMALLINT, INTEGER, BIGINT -> ((Number) value).longValue();
      case DATE -> (long) ((org.apache.arrow.vector.DateDayVector) vector).get(row);
      case TIMESTAMP, TIMESTAMP_NTZ -> ((org.apache.arrow.vector.TimeStampVector) vector).get(row);
      case STRING, JSON -> value.toString();
      case BINARY -> new String((byte[]) value, StandardCharsets.ISO_8859_1);
      case DECIMAL -> (BigDecimal) value;
      default -> value;
    };
  }
}
