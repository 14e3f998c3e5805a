package io.arrowraft.sql.expression.limit;

import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.catalyst.util.GenericArrayData;
import org.apache.spark.sql.catalyst.util.MapData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.VariantType;
import org.apache.spark.sql.vectorized.ColumnarArray;
import org.apache.spark.sql.vectorized.ColumnarRow;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.unsafe.types.VariantVal;

/**
 * Estimates the heap of Catalyst's values, in bytes. A part that occurs twice counts twice, because
 * copying or sending the value duplicates it.
 */
public final class ValueSizes {
  public static final long OBJECT_BYTES = 24;

  /** A number in an array of objects. */
  static final long ELEMENT_BYTES = OBJECT_BYTES + 4;

  private ValueSizes() {}

  static boolean isVariable(DataType type) {
    return type instanceof StringType
        || type instanceof BinaryType
        || type instanceof VariantType
        || isNested(type);
  }

  static boolean isNested(DataType type) {
    return type instanceof ArrayType || type instanceof MapType || type instanceof StructType;
  }

  public static long of(Object value) {
    return of(value, Long.MAX_VALUE);
  }

  /** Like {@link #of}, but counts packed numbers as the objects that a function turns them into. */
  static long whenExpanded(Object value, long enough) {
    long boxed = value instanceof ArrayData array ? ELEMENT_BYTES * array.numElements() : 0;
    return Math.max(boxed, of(value, enough));
  }

  /** Stops counting when the size exceeds {@code enough}. */
  private static long of(Object value, long enough) {
    if (value == null) {
      return 0;
    } else if (value instanceof Number || value instanceof Boolean) {
      return OBJECT_BYTES;
    } else if (value instanceof UTF8String text) {
      return 2 * OBJECT_BYTES + text.numBytes();
    } else if (value instanceof byte[] binary) {
      return OBJECT_BYTES + binary.length;
    } else if (value instanceof Object[] values) {
      long size = OBJECT_BYTES + 4L * values.length;
      for (int i = 0; i < values.length && size <= enough; i++) {
        size += of(values[i], enough - size);
      }
      return size;
    } else if (value instanceof GenericInternalRow struct) {
      return of(struct.values(), enough);
    } else if (value instanceof GenericArrayData array) {
      return of(array.array(), enough);
    } else if (value instanceof UnsafeRow struct) {
      return 2 * OBJECT_BYTES + struct.getSizeInBytes();
    } else if (value instanceof UnsafeArrayData array) {
      return 2 * OBJECT_BYTES + array.getSizeInBytes();
    } else if (value instanceof MapData map) {
      return of(map.keyArray(), enough) + of(map.valueArray(), enough);
    } else if (value instanceof VariantVal variant) {
      return of(variant.getValue(), enough) + of(variant.getMetadata(), enough);
    } else if (value instanceof ColumnarArray || value instanceof ColumnarRow) {
      return of(InternalRow.copyValue(value), enough);
    }
    return 4 * OBJECT_BYTES;
  }
}
