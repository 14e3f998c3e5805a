package io.arrowraft.sql.execute.local.runtime;

import io.arrowraft.keys.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.SpecializedGetters;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.catalyst.util.CollationFactory;
import org.apache.spark.sql.catalyst.util.MapData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.FloatType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Converts values to objects whose {@code equals} is Spark's equality: binary values are compared
 * by content, strings by their collation, NaN equals NaN, and -0.0 equals 0.0. NULL stays null.
 */
public final class HashKeys {
  private HashKeys() {}

  /** Returns the conversion for tuples with the types of the given expressions. */
  public static Function<Object[], Object> of(List<? extends Expression> columns) {
    List<UnaryOperator<Object>> keys = columns.stream().map(each -> of(each.dataType())).toList();
    if (keys.size() == 1) {
      UnaryOperator<Object> key = keys.get(0);
      return values -> key.apply(values[0]);
    }
    return values -> list(values.length, i -> keys.get(i).apply(values[i]));
  }

  public static UnaryOperator<Object> of(DataType type) {
    UnaryOperator<Object> key = ofNonNull(type);
    return value -> value == null ? null : key.apply(value);
  }

  private static UnaryOperator<Object> ofNonNull(DataType type) {
    if (type instanceof DoubleType || type instanceof FloatType) {
      return value -> ((Number) value).doubleValue() + 0.0;
    } else if (type instanceof BinaryType) {
      return value -> Bytes.wrap((byte[]) value);
    } else if (type instanceof DecimalType) {
      return value -> ((Decimal) value).toJavaBigDecimal().stripTrailingZeros();
    } else if (type instanceof StringType text && !text.supportsBinaryEquality()) {
      return value ->
          Bytes.wrap(CollationFactory.getCollationKeyBytes((UTF8String) value, text.collationId()));
    } else if (type instanceof ArrayType array) {
      Function<ArrayData, List<Object>> elements = elements(array.elementType());
      return value -> elements.apply((ArrayData) value);
    } else if (type instanceof MapType map) {
      // Catalyst sorts the entries of a map before it groups by it.
      Function<ArrayData, List<Object>> keys = elements(map.keyType());
      Function<ArrayData, List<Object>> values = elements(map.valueType());
      return value ->
          List.of(
              keys.apply(((MapData) value).keyArray()),
              values.apply(((MapData) value).valueArray()));
    } else if (type instanceof StructType struct) {
      List<DataType> types = Arrays.stream(struct.fields()).map(StructField::dataType).toList();
      List<UnaryOperator<Object>> keys = types.stream().map(HashKeys::of).toList();
      return value ->
          list(types.size(), i -> keys.get(i).apply(get((InternalRow) value, i, types.get(i))));
    }
    return value -> value;
  }

  private static Function<ArrayData, List<Object>> elements(DataType type) {
    UnaryOperator<Object> key = of(type);
    return array -> list(array.numElements(), i -> key.apply(get(array, i, type)));
  }

  private static Object get(SpecializedGetters values, int position, DataType type) {
    return values.isNullAt(position) ? null : values.get(position, type);
  }

  private static List<Object> list(int size, IntFunction<Object> element) {
    Object[] elements = new Object[size];
    Arrays.setAll(elements, element);
    return Arrays.asList(elements);
  }
}
