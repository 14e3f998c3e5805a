package io.arrowraft.spark.planner.columnar;

import java.math.BigDecimal;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.vector.DecimalVector;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.vectorized.ColumnVector;
import org.apache.spark.sql.vectorized.ColumnarArray;
import org.apache.spark.sql.vectorized.ColumnarMap;
import org.apache.spark.unsafe.Platform;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;

/**
 * A column vector for decimals of up to 18 digits that reads the low 64 bits of Arrow's 128-bit
 * values, whereas Spark's own vector allocates a BigDecimal for each. It wraps the Arrow vector
 * without owning it. Call {@link #refresh()} whenever that vector is reloaded.
 */
final class DecimalLongColumnVector extends ColumnVector {
  private static final int VALUE_BYTES = 16;

  private final DecimalVector vector;
  private final int precision;
  private final int scale;
  private long values;
  private long validity;
  private int nullCount;
  private int valueCount;

  DecimalLongColumnVector(DecimalVector vector) {
    super(DataTypes.createDecimalType(vector.getPrecision(), vector.getScale()));
    if (vector.getPrecision() > Decimal.MAX_LONG_DIGITS()) {
      throw new IllegalArgumentException(
          "A decimal of " + vector.getPrecision() + " digits does not fit in a long");
    }
    this.vector = vector;
    this.precision = vector.getPrecision();
    this.scale = vector.getScale();
    refresh();
  }

  /** Re-reads the buffer addresses and counts from the Arrow vector. */
  void refresh() {
    ArrowBuf data = vector.getDataBuffer();
    valueCount = vector.getValueCount();
    if (data.capacity() < (long) valueCount * VALUE_BYTES) {
      throw new IllegalStateException(
          valueCount + " decimals do not fit in a buffer of " + data.capacity() + " bytes");
    }
    values = data.memoryAddress();
    validity = vector.getValidityBuffer().memoryAddress();
    nullCount = vector.getNullCount();
  }

  @Override
  public boolean isNullAt(int row) {
    return nullCount > 0 && (Platform.getByte(null, validity + (row >> 3)) >> (row & 7) & 1) == 0;
  }

  /** Returns the unscaled value. */
  @Override
  public long getLong(int row) {
    return Platform.getLong(null, values + (long) row * VALUE_BYTES);
  }

  @Override
  public @Nullable Decimal getDecimal(int row, int wantedPrecision, int wantedScale) {
    if (isNullAt(row)) {
      return null;
    }
    long unscaled = getLong(row);
    if (wantedScale == scale && wantedPrecision >= precision) {
      return Decimal.createUnsafe(unscaled, wantedPrecision, wantedScale);
    }
    return Decimal.apply(BigDecimal.valueOf(unscaled, scale), wantedPrecision, wantedScale);
  }

  @Override
  public boolean hasNull() {
    return nullCount > 0;
  }

  @Override
  public int numNulls() {
    return nullCount;
  }

  /** Does not free the Arrow vector, which the reader owns. */
  @Override
  public void close() {
    values = 0;
    validity = 0;
    valueCount = 0;
  }

  private UnsupportedOperationException unsupportedAccess(String wanted) {
    return new UnsupportedOperationException(
        "Cannot read a " + type.sql() + " column as " + wanted);
  }

  @Override
  public boolean getBoolean(int row) {
    throw unsupportedAccess("boolean");
  }

  @Override
  public byte getByte(int row) {
    throw unsupportedAccess("byte");
  }

  @Override
  public short getShort(int row) {
    throw unsupportedAccess("short");
  }

  @Override
  public int getInt(int row) {
    return Math.toIntExact(getLong(row));
  }

  @Override
  public float getFloat(int row) {
    throw unsupportedAccess("float");
  }

  @Override
  public double getDouble(int row) {
    throw unsupportedAccess("double");
  }

  @Override
  public ColumnarArray getArray(int row) {
    throw unsupportedAccess("array");
  }

  @Override
  public ColumnarMap getMap(int row) {
    throw unsupportedAccess("map");
  }

  @Override
  public UTF8String getUTF8String(int row) {
    throw unsupportedAccess("string");
  }

  @Override
  public byte[] getBinary(int row) {
    throw unsupportedAccess("binary");
  }

  @Override
  public ColumnVector getChild(int ordinal) {
    throw unsupportedAccess("child");
  }
}
