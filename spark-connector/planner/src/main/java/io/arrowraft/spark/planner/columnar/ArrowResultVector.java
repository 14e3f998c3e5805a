package io.arrowraft.spark.planner.columnar;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.vector.BaseVariableWidthVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.FixedWidthVector;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.VariantType;
import org.apache.spark.sql.vectorized.ColumnVector;
import org.apache.spark.sql.vectorized.ColumnarArray;
import org.apache.spark.sql.vectorized.ColumnarMap;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;

/**
 * A column vector that reads the buffers of an Arrow vector, which it does not own. Call {@link
 * #refresh} whenever the Arrow vector is reloaded.
 *
 * <p>Spark's {@code ArrowColumnVector} cannot be used, for two reasons. It throws when Spark copies
 * an array of numbers that contains NULL. And Spark 4.2 queues batches of that class while a Python
 * UDF runs, assuming that the source does not reuse them.
 */
final class ArrowResultVector extends ColumnVector {
  private final FieldVector vector;

  /**
   * The fields of a struct, the elements of an array, the keys and values of a map, or the value
   * and metadata of a variant.
   */
  private final ColumnVector[] children;

  /** The values that {@link #vector} indexes, or null if it contains the values itself. */
  private @Nullable ArrowResultVector dictionary;

  private ArrowBuf validity;
  private ArrowBuf offsets;
  private ArrowBuf data;
  private int nullCount;

  @SuppressWarnings("NullAway.Init") // refresh() sets the buffers that the vector's type has
  private ArrowResultVector(DataType type, FieldVector vector, ColumnVector[] children) {
    super(type);
    this.vector = vector;
    this.children = children;
  }

  /**
   * Wraps one column for each type, taking its vectors from {@code vectors}. A struct is either one
   * Arrow struct vector or, if the stores read its fields as separate columns, a BOOLEAN vector
   * that is NULL where the struct is, followed by the vectors of its fields.
   *
   * @param dictionaries the values of each vector that contains dictionary indices
   */
  static ColumnVector[] of(
      List<DataType> types, List<FieldVector> vectors, Map<FieldVector, FieldVector> dictionaries) {
    Iterator<FieldVector> remaining = vectors.iterator();
    ColumnVector[] columns = take(types, remaining, dictionaries);
    if (remaining.hasNext()) {
      throw new IllegalStateException(
          vectors.size() + " vectors are too many for the types " + types);
    }
    return columns;
  }

  private static ColumnVector[] take(
      List<DataType> types,
      Iterator<FieldVector> vectors,
      Map<FieldVector, FieldVector> dictionaries) {
    ColumnVector[] columns = new ColumnVector[types.size()];
    for (int i = 0; i < columns.length; i++) {
      DataType type = types.get(i);
      FieldVector vector = vectors.next();
      if (dictionaries.containsKey(vector)) {
        ArrowResultVector indices = new ArrowResultVector(type, vector, new ColumnVector[0]);
        indices.dictionary =
            new ArrowResultVector(type, dictionaries.get(vector), indices.children);
        columns[i] = indices;
      } else if (vector instanceof DecimalVector decimals
          && decimals.getPrecision() <= Decimal.MAX_LONG_DIGITS()) {
        columns[i] = new DecimalLongColumnVector(decimals);
      } else if (vector instanceof BitVector && type instanceof StructType) {
        columns[i] =
            new ArrowResultVector(type, vector, take(childTypes(type), vectors, dictionaries));
      } else {
        FieldVector parent =
            type instanceof MapType ? vector.getChildrenFromFields().get(0) : vector;
        columns[i] =
            new ArrowResultVector(
                type, vector, of(childTypes(type), parent.getChildrenFromFields(), dictionaries));
      }
    }
    return columns;
  }

  static List<DataType> childTypes(DataType type) {
    if (type instanceof StructType struct) {
      return Arrays.stream(struct.fields()).map(StructField::dataType).toList();
    }
    if (type instanceof ArrayType array) {
      return List.of(array.elementType());
    }
    if (type instanceof MapType map) {
      return List.of(map.keyType(), map.valueType());
    }
    return type instanceof VariantType
        ? List.of(DataTypes.BinaryType, DataTypes.BinaryType)
        : List.of();
  }

  /** Re-reads the buffers of columns that {@link #of} returned. */
  static void refresh(ColumnVector[] columns) {
    for (ColumnVector column : columns) {
      if (column instanceof DecimalLongColumnVector decimals) {
        decimals.refresh();
      } else {
        ((ArrowResultVector) column).refresh();
      }
    }
  }

  private void refresh() {
    boolean variableWidth = vector instanceof BaseVariableWidthVector;
    validity = vector.getValidityBuffer();
    if (variableWidth || vector instanceof ListVector) {
      offsets = vector.getOffsetBuffer();
    }
    if (variableWidth || vector instanceof FixedWidthVector) {
      data = vector.getDataBuffer();
    }
    nullCount = vector.getNullCount();
    refresh(children);
    if (dictionary != null) {
      dictionary.refresh();
    }
  }

  FieldVector vector() {
    return vector;
  }

  /** Returns the values that the rows index, or null if the column is not dictionary-encoded. */
  @Nullable ArrowResultVector dictionary() {
    return dictionary;
  }

  int dictionaryIndex(int row) {
    return data.getChar((long) row * Character.BYTES);
  }

  private static boolean bit(ArrowBuf bits, int row) {
    return (bits.getByte(row >> 3) >> (row & 7) & 1) != 0;
  }

  int offset(int row) {
    return offsets.getInt((long) row * Integer.BYTES);
  }

  @Override
  public boolean hasNull() {
    return nullCount > 0;
  }

  @Override
  public int numNulls() {
    return nullCount;
  }

  @Override
  public boolean isNullAt(int row) {
    return nullCount > 0 && !bit(validity, row);
  }

  @Override
  public boolean getBoolean(int row) {
    return bit(data, row);
  }

  @Override
  public byte getByte(int row) {
    return data.getByte(row);
  }

  @Override
  public short getShort(int row) {
    return data.getShort((long) row * Short.BYTES);
  }

  @Override
  public int getInt(int row) {
    return data.getInt((long) row * Integer.BYTES);
  }

  @Override
  public long getLong(int row) {
    return data.getLong((long) row * Long.BYTES);
  }

  @Override
  public float getFloat(int row) {
    return data.getFloat((long) row * Float.BYTES);
  }

  @Override
  public double getDouble(int row) {
    return data.getDouble((long) row * Double.BYTES);
  }

  @Override
  public @Nullable Decimal getDecimal(int row, int precision, int scale) {
    return isNullAt(row)
        ? null
        : Decimal.apply(((DecimalVector) vector).getObjectNotNull(row), precision, scale);
  }

  @Override
  public @Nullable UTF8String getUTF8String(int row) {
    if (isNullAt(row)) {
      return null;
    }
    if (dictionary != null) {
      return dictionary.getUTF8String(dictionaryIndex(row));
    }
    int start = offset(row);
    return UTF8String.fromAddress(null, data.memoryAddress() + start, offset(row + 1) - start);
  }

  @Override
  public byte @Nullable [] getBinary(int row) {
    if (isNullAt(row)) {
      return null;
    }
    if (dictionary != null) {
      return dictionary.getBinary(dictionaryIndex(row));
    }
    byte[] bytes = new byte[offset(row + 1) - offset(row)];
    data.getBytes(offset(row), bytes);
    return bytes;
  }

  @Override
  public @Nullable ColumnarArray getArray(int row) {
    return isNullAt(row)
        ? null
        : new ColumnarArray(children[0], offset(row), offset(row + 1) - offset(row));
  }

  @Override
  public @Nullable ColumnarMap getMap(int row) {
    return isNullAt(row)
        ? null
        : new ColumnarMap(children[0], children[1], offset(row), offset(row + 1) - offset(row));
  }

  @Override
  public ColumnVector getChild(int ordinal) {
    return children[ordinal];
  }

  /** Does not free the Arrow vector, which the reader owns. */
  @Override
  public void close() {}
}
