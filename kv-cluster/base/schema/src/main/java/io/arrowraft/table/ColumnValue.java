package io.arrowraft.table;

import io.arrowraft.table.error.ValueException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.sql.Date;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/**
 * Validates Java values and converts them to the canonical form that {@link DataType} documents.
 */
public final class ColumnValue {
  /** Stands for the column's default in a list of values, like the SQL keyword. */
  public static final Object DEFAULT = Keyword.DEFAULT;

  private enum Keyword {
    DEFAULT
  }

  private ColumnValue() {}

  /**
   * Returns the canonical form of a non-null {@code value}. Numbers are widened or narrowed, and
   * decimals rescaled, only if the conversion is exact.
   *
   * @throws ValueException if the value does not fit the type; the message names the column, the
   *     type and the value
   */
  public static Object canonical(String column, DataType type, Object value) {
    if (type instanceof DataType.Unsigned unsigned) {
      return unsigned.checked(column, canonical(column, unsigned.valueType(), value));
    }
    if (type instanceof DataType.Domain domain) {
      return domain.canonical(column, value);
    }
    return switch (type.kind()) {
      case BOOLEAN -> value instanceof Boolean ? value : reject(column, type, value);
      case TINYINT -> (byte) integer(column, type, value, Byte.MIN_VALUE, Byte.MAX_VALUE);
      case SMALLINT -> (short) integer(column, type, value, Short.MIN_VALUE, Short.MAX_VALUE);
      // A value that already has the right class is not boxed a second time.
      case INTEGER ->
          value instanceof Integer
              ? value
              : Integer.valueOf(
                  (int) integer(column, type, value, Integer.MIN_VALUE, Integer.MAX_VALUE));
      case BIGINT ->
          value instanceof Long
              ? value
              : Long.valueOf(integer(column, type, value, Long.MIN_VALUE, Long.MAX_VALUE));
      case FLOAT -> floatValue(column, type, value);
      case DOUBLE -> doubleValue(column, type, value);
      case DECIMAL -> decimal(column, (DataType.Decimal) type, value);
      case STRING, JSON -> string(column, type, value);
      case BINARY -> value instanceof byte[] bytes ? bytes.clone() : reject(column, type, value);
      case DATE -> date(column, type, value);
      case TIMESTAMP -> instant(column, type, value);
      case TIMESTAMP_NTZ -> localDateTime(column, type, value);
      case ARRAY, MAP, STRUCT -> NestedConversion.canonical(column, type, value);
      case VARIANT -> value instanceof Variant ? value : reject(column, type, value);
    };
  }

  /**
   * Returns the canonical form of a value for a column that may be in the process of being widened.
   *
   * @param former the type that the value must also fit; see {@link TableSchema#columnForWrites}
   */
  public static Object canonical(String column, DataType type, DataType former, Object value) {
    if (!former.isNested()) {
      Object narrow = canonical(column, former, value);
      return former.equals(type) ? narrow : canonical(column, type, narrow);
    }
    Object canonical = canonical(column, type, value);
    NestedConversion.requireFits(column, former, type, canonical);
    return canonical;
  }

  /** Returns the type's zero value, for use when a value is required and no default exists. */
  public static Object zero(DataType type) {
    if (type instanceof DataType.Domain domain) {
      return domain.canonical("zero", domain.ofStored(zero(domain.storedType())));
    }
    Object zero =
        switch (type.kind()) {
          case BOOLEAN -> false;
          case TINYINT, SMALLINT, INTEGER, BIGINT, DECIMAL -> 0;
          case FLOAT, DOUBLE -> 0.0f;
          case STRING -> "";
          case JSON -> "null";
          case BINARY -> new byte[0];
          case DATE -> LocalDate.EPOCH;
          case TIMESTAMP -> Instant.EPOCH;
          case TIMESTAMP_NTZ -> LocalDateTime.ofEpochSecond(0, 0, ZoneOffset.UTC);
          case ARRAY -> List.of();
          case MAP -> Map.of();
          case STRUCT -> NestedConversion.zero((DataType.StructType) type);
          case VARIANT -> Variant.NULL;
        };
    return canonical("zero", type, zero);
  }

  static <T> T reject(String column, DataType type, Object value) {
    throw new ValueException(
        "Column "
            + column
            + " has type "
            + type.sql()
            + " and does not accept the "
            + value.getClass().getSimpleName()
            + " value "
            + value
            + ".");
  }

  private static long integer(String column, DataType type, Object value, long min, long max) {
    long number;
    if (value instanceof Long
        || value instanceof Integer
        || value instanceof Short
        || value instanceof Byte) {
      number = ((Number) value).longValue();
    } else if (value instanceof BigInteger big && big.bitLength() < Long.SIZE) {
      number = big.longValue();
    } else {
      return ColumnValue.<Long>reject(column, type, value);
    }
    if (number < min || number > max) {
      throw new ValueException(
          ValueException.Reason.OUT_OF_RANGE,
          "Column "
              + column
              + " has type "
              + type.sql()
              + ", and the value "
              + number
              + " is out of range.");
    }
    return number;
  }

  private static Float floatValue(String column, DataType type, Object value) {
    if (value instanceof Float number) {
      return number;
    }
    if (value instanceof Double number
        && (number.isNaN() || (double) number.floatValue() == number)) {
      return number.floatValue();
    }
    return reject(column, type, value);
  }

  private static Double doubleValue(String column, DataType type, Object value) {
    if (value instanceof Double number) {
      return number;
    }
    if (value instanceof Float
        || value instanceof Integer
        || value instanceof Short
        || value instanceof Byte) {
      return ((Number) value).doubleValue();
    }
    return reject(column, type, value);
  }

  private static BigDecimal decimal(String column, DataType.Decimal type, Object value) {
    BigDecimal number;
    if (value instanceof BigDecimal exact) {
      number = exact;
    } else if (value instanceof BigInteger big) {
      number = new BigDecimal(big);
    } else if (value instanceof Long
        || value instanceof Integer
        || value instanceof Short
        || value instanceof Byte) {
      number = BigDecimal.valueOf(((Number) value).longValue());
    } else {
      return reject(column, type, value);
    }
    boolean tooManyFractionDigits =
        number.scale() > type.scale() && number.stripTrailingZeros().scale() > type.scale();
    boolean tooManyIntegerDigits =
        number.signum() != 0
            && (long) number.precision() - number.scale() > type.precision() - type.scale();
    if (tooManyFractionDigits || tooManyIntegerDigits) {
      throw new ValueException(
          ValueException.Reason.OUT_OF_RANGE,
          "Column "
              + column
              + " has type "
              + type.sql()
              + " and cannot hold "
              + (number.precision() > 60 ? "a number with more than 60 digits" : number.toString())
              + ".");
    }
    return number.setScale(type.scale(), RoundingMode.UNNECESSARY);
  }

  static String string(String column, DataType type, Object value) {
    if (value instanceof String text) {
      // An unpaired surrogate cannot be encoded in UTF-8 and would be read back as a question mark.
      if (hasSurrogate(text) && !StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
        throw new ValueException(
            "The string for column " + column + " contains an unpaired surrogate.");
      }
      return text;
    }
    return reject(column, type, value);
  }

  private static boolean hasSurrogate(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        return true;
      }
    }
    return false;
  }

  private static LocalDate date(String column, DataType type, Object value) {
    LocalDate date;
    if (value instanceof LocalDate local) {
      date = local;
    } else if (value instanceof Date sql) {
      date = sql.toLocalDate();
    } else {
      return reject(column, type, value);
    }
    checkYear(column, type, date.getYear());
    return date;
  }

  private static Instant instant(String column, DataType type, Object value) {
    Instant instant;
    if (value instanceof Instant given) {
      instant = given;
    } else if (value instanceof Timestamp sql) {
      instant = sql.toInstant();
    } else {
      return reject(column, type, value);
    }
    checkYear(column, type, instant.atOffset(ZoneOffset.UTC).getYear());
    return instant.truncatedTo(ChronoUnit.MICROS);
  }

  private static LocalDateTime localDateTime(String column, DataType type, Object value) {
    if (value instanceof LocalDateTime given) {
      checkYear(column, type, given.getYear());
      return given.truncatedTo(ChronoUnit.MICROS);
    }
    return reject(column, type, value);
  }

  private static void checkYear(String column, DataType type, int year) {
    if (year < 0 || year > 9999) {
      throw new ValueException(
          "Column "
              + column
              + " has type "
              + type.sql()
              + " and supports the years 0 to 9999, but the year is "
              + year
              + ".");
    }
  }
}
