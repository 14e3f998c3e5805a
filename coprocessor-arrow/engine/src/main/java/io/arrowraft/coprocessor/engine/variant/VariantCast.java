package io.arrowraft.coprocessor.engine.variant;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.ColumnPath.VariantValue;
import io.arrowraft.table.CastStrings;
import io.arrowraft.table.DataType;
import io.arrowraft.table.variant.FloatingDigits;
import io.arrowraft.table.variant.VariantKind;
import io.arrowraft.table.variant.VariantPrinter;
import io.arrowraft.table.variant.VariantReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.Locale;

/** Casts the values of a variant to one type, by the rules of Spark's {@code VariantGet.cast}. */
final class VariantCast {
  private final VariantReader reader;
  private final DataType target;
  private final ZoneId zone;
  private final FloatingDigits digits;
  private final JsonStrings json;
  private final VariantNumbers numbers;
  private final IsoTimes times;

  VariantCast(VariantReader reader, DataType target, VariantValue value, HeapAllocator memory) {
    this.json = new JsonStrings(reader, memory);
    this.reader = reader;
    this.target = target;
    this.zone = value.zone();
    this.digits = value.digits();
    this.numbers = new VariantNumbers(reader, digits);
    this.times = new IsoTimes(zone);
  }

  /**
   * Sets a row to the value at a position, which must not be a variant null. Returns false if the
   * value is not cast.
   *
   * @param buffer the buffer on which the reader is open
   */
  boolean set(ByteBuffer buffer, int at, Vector vector, int row) {
    return switch (target.kind()) {
      case STRING -> string(buffer, at, (BytesVector) vector, row);
      case BOOLEAN -> bool(at, (LongVector) vector, row);
      case TINYINT -> numbers.integer(at, Byte.MAX_VALUE, (LongVector) vector, row);
      case SMALLINT -> numbers.integer(at, Short.MAX_VALUE, (LongVector) vector, row);
      case INTEGER -> numbers.integer(at, Integer.MAX_VALUE, (LongVector) vector, row);
      case BIGINT -> numbers.integer(at, Long.MAX_VALUE, (LongVector) vector, row);
      case FLOAT -> numbers.floating(at, true, (DoubleVector) vector, row);
      case DOUBLE -> numbers.floating(at, false, (DoubleVector) vector, row);
      case DECIMAL -> numbers.decimal(at, (DataType.Decimal) target, (LongVector) vector, row);
      case DATE -> time(buffer, at, VariantKind.DATE, (LongVector) vector, row);
      case TIMESTAMP -> time(buffer, at, VariantKind.TIMESTAMP, (LongVector) vector, row);
      case TIMESTAMP_NTZ -> time(buffer, at, VariantKind.TIMESTAMP_NTZ, (LongVector) vector, row);
      case BINARY, JSON, ARRAY, MAP, STRUCT, VARIANT ->
          throw new IllegalStateException("Cannot cast a variant to " + target.sql());
    };
  }

  private boolean string(ByteBuffer buffer, int at, BytesVector vector, int row) {
    switch (reader.kind(at)) {
      case STRING, BINARY ->
          vector.set(row, buffer, reader.bytesStart(at), reader.end(at) - reader.bytesStart(at));
      case OBJECT, ARRAY ->
          json.setPrinted(
              limit -> VariantPrinter.json(reader, at, zone, digits, limit), vector, row);
      default ->
          vector.set(
              row,
              VariantPrinter.scalar(reader, at, zone, digits).getBytes(StandardCharsets.UTF_8));
    }
    return true;
  }

  private boolean bool(int at, LongVector vector, int row) {
    Boolean value =
        switch (reader.kind(at)) {
          case BOOLEAN -> reader.getBoolean(at);
          case LONG -> reader.getLong(at) != 0;
          case DOUBLE, FLOAT -> reader.getDouble(at) != 0;
          case DECIMAL -> reader.getDecimal(at).signum() != 0;
          case STRING ->
              switch (CastStrings.trimAll(reader.getString(at)).toLowerCase(Locale.ROOT)) {
                case "t", "true", "y", "yes", "1" -> Boolean.TRUE;
                case "f", "false", "n", "no", "0" -> Boolean.FALSE;
                default -> null;
              };
          default -> null;
        };
    if (value != null) {
      vector.set(row, value ? 1 : 0);
    }
    return value != null;
  }

  private boolean time(ByteBuffer buffer, int at, VariantKind wanted, LongVector vector, int row) {
    VariantKind kind = reader.kind(at);
    long value =
        kind == VariantKind.STRING
            ? times.parse(wanted, buffer, reader.bytesStart(at), reader.end(at))
            : kind == wanted ? reader.getLong(at) : IsoTimes.NONE;
    // Expressions assume the years 0 to 9999, to which all other columns are limited.
    if (!IsoTimes.isStorable(wanted, value)) {
      return false;
    }
    vector.set(row, value);
    return true;
  }
}
