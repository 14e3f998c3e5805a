package io.arrowraft.spark.planner.columnar;

import java.util.Arrays;
import org.apache.arrow.vector.BaseFixedWidthVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.spark.sql.execution.vectorized.Dictionary;
import org.apache.spark.sql.execution.vectorized.OffHeapColumnVector;
import org.apache.spark.sql.execution.vectorized.WritableColumnVector;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.vectorized.ColumnVector;
import org.apache.spark.unsafe.Platform;
import org.jspecify.annotations.Nullable;

/**
 * Copies a task's columns into Spark's own vectors for Apache DataFusion Comet. Comet copies every
 * batch of a third-party scan: in bulk from Spark's own vectors, but value by value from any other
 * class. See decision record 0055.
 */
final class CometVectors implements AutoCloseable {
  /** The copy of each column, or null if Comet reads the column itself. */
  private final OffHeapColumnVector[] copies;

  CometVectors(int columns) {
    copies = new OffHeapColumnVector[columns];
  }

  /** Returns whether the session of the running task lets Comet convert scans. */
  static boolean areWanted() {
    SQLConf settings = SQLConf.get();
    return Boolean.parseBoolean(
            settings.getConfString("spark.comet.sparkToColumnar.enabled", "false"))
        && Boolean.parseBoolean(settings.getConfString("spark.comet.enabled", "true"));
  }

  /** Returns the columns with those replaced that {@link #load} copies. */
  ColumnVector[] substitute(ColumnVector[] columns) {
    close();
    ColumnVector[] result = columns.clone();
    for (int c = 0; c < columns.length; c++) {
      if (isCopied(columns[c])) {
        copies[c] = new OffHeapColumnVector(1, columns[c].dataType());
        result[c] = copies[c];
      }
    }
    return result;
  }

  private static boolean isCopied(ColumnVector column) {
    if (!(column instanceof ArrowResultVector arrow)) {
      return true; // a decimal of up to 18 digits
    }
    DataType type = column.dataType();
    return type instanceof StringType
        || (arrow.vector() instanceof BaseFixedWidthVector
            && arrow.dictionary() == null
            && !(arrow.vector() instanceof BitVector)
            && !(type instanceof DecimalType));
  }

  /** Copies the current batch. */
  void load(ColumnVector[] columns, int rows) {
    for (int c = 0; c < columns.length; c++) {
      if (copies[c] != null) {
        copy(columns[c], copies[c], rows);
      }
    }
  }

  private static void copy(ColumnVector from, OffHeapColumnVector to, int rows) {
    to.reset();
    to.reserve(rows);
    if (!(from instanceof ArrowResultVector arrow)) {
      copyDecimals(from, to, rows);
    } else if (arrow.dictionary() != null) {
      to.setDictionary(new Strings(arrow.dictionary()));
      WritableColumnVector ids = to.reserveDictionaryIds(rows);
      for (int row = 0; row < rows; row++) {
        ids.putInt(row, arrow.dictionaryIndex(row));
      }
    } else if (arrow.vector() instanceof BaseFixedWidthVector fixed) {
      copyData(fixed, to, (long) rows * fixed.getTypeWidth());
    } else if (rows > 0) {
      to.arrayData().reserve(arrow.offset(rows));
      copyData(arrow.vector(), (OffHeapColumnVector) to.arrayData(), arrow.offset(rows));
      for (int row = 0; row < rows; row++) {
        int start = arrow.offset(row);
        to.putArray(row, start, arrow.offset(row + 1) - start);
      }
    }
    for (int row = 0; from.hasNull() && row < rows; row++) {
      if (from.isNullAt(row)) {
        to.putNull(row);
      }
    }
  }

  private static void copyDecimals(ColumnVector from, OffHeapColumnVector to, int rows) {
    boolean asInts = DecimalType.is32BitDecimalType(from.dataType());
    for (int row = 0; row < rows; row++) {
      if (asInts) {
        to.putInt(row, (int) from.getLong(row));
      } else {
        to.putLong(row, from.getLong(row));
      }
    }
  }

  private static void copyData(FieldVector from, OffHeapColumnVector to, long bytes) {
    from.getDataBuffer().checkBytes(0, bytes);
    Platform.copyMemory(null, from.getDataBufferAddress(), null, to.valuesNativeAddress(), bytes);
  }

  @Override
  public void close() {
    for (OffHeapColumnVector copy : copies) {
      if (copy != null) {
        copy.close();
      }
    }
    Arrays.fill(copies, null);
  }

  /** The dictionary of one batch. */
  private static final class Strings implements Dictionary {
    private final ArrowResultVector values;

    Strings(ArrowResultVector values) {
      this.values = values;
    }

    @Override
    public byte @Nullable [] decodeToBinary(int id) {
      return values.getBinary(id);
    }

    @Override
    public int decodeToInt(int id) {
      throw notANumber();
    }

    @Override
    public long decodeToLong(int id) {
      throw notANumber();
    }

    @Override
    public float decodeToFloat(int id) {
      throw notANumber();
    }

    @Override
    public double decodeToDouble(int id) {
      throw notANumber();
    }

    private static UnsupportedOperationException notANumber() {
      return new UnsupportedOperationException("Cannot read a STRING column as a number");
    }
  }
}
