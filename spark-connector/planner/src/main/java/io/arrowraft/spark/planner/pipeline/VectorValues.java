package io.arrowraft.spark.planner.pipeline;

import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;

/** Converts between the values of vectors and those of Catalyst. */
final class VectorValues {
  private VectorValues() {}

  static @Nullable Object get(Vector vector, int row) {
    if (vector.isNull(row)) {
      return null;
    }
    if (vector instanceof BytesVector text) {
      byte[] bytes = new byte[text.lengths[row]];
      text.data.get(text.starts[row], bytes);
      return vector.type.kind() == DataType.Kind.BINARY ? bytes : UTF8String.fromBytes(bytes);
    }
    if (vector instanceof DoubleVector numbers) {
      double value = numbers.values[row];
      return vector.type.kind() == DataType.Kind.FLOAT ? (Object) (float) value : (Object) value;
    }
    LongVector numbers = (LongVector) vector;
    long value = numbers.values[row];
    if (vector.type instanceof DataType.Decimal type) {
      return numbers.highAt(row) == value >> 63
          ? Decimal.apply(value, type.precision(), type.scale())
          : Decimal.apply(
              new BigDecimal(numbers.bigAt(row), type.scale()), type.precision(), type.scale());
    }
    return switch (vector.type.kind()) {
      case BOOLEAN -> Boolean.valueOf(value != 0);
      case TINYINT -> Byte.valueOf((byte) value);
      case SMALLINT -> Short.valueOf((short) value);
      case INTEGER, DATE -> Integer.valueOf((int) value);
      default -> Long.valueOf(value);
    };
  }

  static void set(Vector vector, int row, @Nullable Object value) {
    if (value == null) {
      vector.markNull(row);
    } else if (vector instanceof BytesVector text) {
      text.set(row, value instanceof UTF8String string ? string.getBytes() : (byte[]) value);
    } else if (vector instanceof DoubleVector numbers) {
      numbers.values[row] = ((Number) value).doubleValue();
    } else if (vector.type instanceof DataType.Decimal type) {
      ((LongVector) vector)
          .setBig(row, ((Decimal) value).toJavaBigDecimal().setScale(type.scale()).unscaledValue());
    } else {
      ((LongVector) vector)
          .set(row, value instanceof Boolean flag ? (flag ? 1 : 0) : ((Number) value).longValue());
    }
  }

  /** Copies rows into a batch until it is full, and returns whether there were any. */
  static boolean fill(
      RowBatch target, PipelineHost.Rows rows, List<Attribute> columns, int bytesMax) {
    for (Vector column : target.columns) {
      column.reset(RowBatch.ROWS_MAX);
    }
    target.count = 0;
    for (long bytes = 0; target.count < RowBatch.ROWS_MAX && bytes < bytesMax; target.count++) {
      InternalRow row = rows.next();
      if (row == null) {
        break;
      }
      for (int c = 0; c < target.columns.length; c++) {
        set(
            target.columns[c],
            target.count,
            row.isNullAt(c) ? null : row.get(c, columns.get(c).dataType()));
        bytes += target.columns[c].stepsToCompare(target.count);
      }
    }
    return target.count > 0;
  }
}
