package io.arrowraft.spark.planner.types;

import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.table.Struct;
import io.arrowraft.table.Variant;
import java.time.Duration;
import java.time.Period;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.SpecializedGetters;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.catalyst.util.MapData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.DayTimeIntervalType;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.IntegerType;
import org.apache.spark.sql.types.LongType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;
import org.apache.spark.sql.types.VariantType;
import org.apache.spark.sql.types.YearMonthIntervalType;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.unsafe.types.VariantVal;
import org.jspecify.annotations.Nullable;

/** Converts the values of Spark's internal rows to the Java types that the client accepts. */
public final class SparkValues {
  private static final int SHOWN_BYTES = 32;

  private SparkValues() {}

  /** Extracts all values of a row. Spark reuses the row object. */
  public static Object[] of(InternalRow row, StructType schema) {
    Object[] values = new Object[schema.size()];
    StructField[] fields = schema.fields();
    for (int i = 0; i < values.length; i++) {
      values[i] = value(row, i, fields[i].dataType(), fields[i].name());
    }
    return values;
  }

  /** Extracts a value of a row, struct or array that is, or is part of, the column {@code name}. */
  public static @Nullable Object value(
      SpecializedGetters row, int column, DataType type, String name) {
    if (row.isNullAt(column)) {
      return null;
    }
    // Check the most common types first, because Spark's generic getter tests types one by one.
    if (type instanceof LongType) {
      return row.getLong(column);
    }
    if (type instanceof IntegerType) {
      return row.getInt(column);
    }
    if (type instanceof DecimalType decimal) {
      return row.getDecimal(column, decimal.precision(), decimal.scale()).toJavaBigDecimal();
    }
    if (type instanceof StringType) {
      return text(row.getUTF8String(column), name);
    }
    if (type instanceof DateType) {
      return DateTimeUtils.daysToLocalDate(row.getInt(column));
    }
    if (type instanceof TimestampType) {
      return DateTimeUtils.microsToInstant(row.getLong(column));
    }
    if (type instanceof TimestampNTZType) {
      return DateTimeUtils.microsToLocalDateTime(row.getLong(column));
    }
    if (type instanceof YearMonthIntervalType) {
      return Period.ofMonths(row.getInt(column));
    }
    if (type instanceof DayTimeIntervalType) {
      return Duration.of(row.getLong(column), ChronoUnit.MICROS);
    }
    if (type instanceof ArrayType array) {
      return elements(row.getArray(column), array.elementType(), name);
    }
    if (type instanceof MapType map) {
      return entries(row.getMap(column), map, name);
    }
    if (type instanceof StructType struct) {
      return fields(row.getStruct(column, struct.size()), struct.fields(), name);
    }
    if (type instanceof VariantType) {
      VariantVal variant = row.getVariant(column);
      return Variant.of(variant.getMetadata(), variant.getValue());
    }
    return row.get(column, type);
  }

  private static List<Object> elements(ArrayData array, DataType type, String name) {
    Object[] elements = new Object[array.numElements()];
    for (int i = 0; i < elements.length; i++) {
      elements[i] = value(array, i, type, name);
    }
    return Arrays.asList(elements);
  }

  /** Rejects duplicate keys, which Spark does not detect in maps that it reads from files. */
  private static Map<Object, Object> entries(MapData map, MapType type, String name) {
    List<Object> keys = elements(map.keyArray(), type.keyType(), name);
    List<Object> values = elements(map.valueArray(), type.valueType(), name);
    Map<Object, Object> entries = new LinkedHashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      entries.put(keys.get(i), values.get(i));
      if (entries.size() <= i) {
        throw TikvException.of(
            TikvException.Code.INVALID_REQUEST,
            "Column %s has a map with the duplicate key %s. Rebuild it with map_from_entries(map_entries(...)) and spark.sql.mapKeyDedupPolicy=LAST_WIN."
                .formatted(name, keys.get(i)));
      }
    }
    return entries;
  }

  private static Struct fields(InternalRow struct, StructField[] fields, String name) {
    String[] names = new String[fields.length];
    Object[] values = new Object[fields.length];
    for (int i = 0; i < fields.length; i++) {
      names[i] = fields[i].name();
      values[i] = value(struct, i, fields[i].dataType(), name);
    }
    return Struct.of(Arrays.asList(names), Arrays.asList(values));
  }

  /** Rejects invalid UTF-8, which the conversion to a Java string would silently replace. */
  private static String text(UTF8String value, String name) {
    if (!value.isValid()) {
      byte[] bytes = value.getBytes();
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "Column %s has a value that is not valid UTF-8 (it starts with X'%s'). Repair it with make_valid_utf8, or store such values in a BINARY column."
              .formatted(
                  name, HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, SHOWN_BYTES))));
    }
    return value.toString();
  }
}
