package io.arrowraft.spark.planner.types;

import io.arrowraft.table.Struct;
import io.arrowraft.table.Variant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.CatalystTypeConverters;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.SpecializedGetters;
import org.apache.spark.sql.catalyst.util.ArrayBasedMapData;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.catalyst.util.GenericArrayData;
import org.apache.spark.sql.catalyst.util.MapData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.VariantType;
import org.apache.spark.unsafe.types.VariantVal;
import org.jspecify.annotations.Nullable;

/**
 * Converts the client's canonical values to Spark's internal values, reversing {@link SparkValues}.
 */
public final class CatalystValues {
  private CatalystValues() {}

  /** Returns a literal for a canonical value or null. */
  public static Literal literal(@Nullable Object canonical, DataType type) {
    return new Literal(converter(type).apply(canonical), type);
  }

  /**
   * Returns a literal as SQL. Unlike {@link Literal#sql}, this escapes the quotes in field names
   * and in variants.
   */
  public static String sql(Literal literal) {
    List<String> arguments = new ArrayList<>();
    String function;
    if (literal.value() instanceof ArrayData array
        && literal.dataType() instanceof ArrayType type) {
      function = "ARRAY";
      for (int i = 0; i < array.numElements(); i++) {
        arguments.add(sql(array, i, type.elementType()));
      }
    } else if (literal.value() instanceof MapData map
        && literal.dataType() instanceof MapType type) {
      function = "MAP";
      for (int i = 0; i < map.numElements(); i++) {
        arguments.add(sql(map.keyArray(), i, type.keyType()));
        arguments.add(sql(map.valueArray(), i, type.valueType()));
      }
    } else if (literal.value() instanceof InternalRow row
        && literal.dataType() instanceof StructType type) {
      function = "NAMED_STRUCT";
      for (int i = 0; i < type.size(); i++) {
        arguments.add(literal(type.fields()[i].name(), DataTypes.StringType).sql());
        arguments.add(sql(row, i, type.fields()[i].dataType()));
      }
    } else if (literal.value() instanceof VariantVal variant) {
      function = "PARSE_JSON";
      arguments.add(literal(variant.toJson(ZoneOffset.UTC), DataTypes.StringType).sql());
    } else {
      return literal.sql();
    }
    return function + "(" + String.join(", ", arguments) + ")";
  }

  private static String sql(SpecializedGetters values, int at, DataType type) {
    return sql(new Literal(values.isNullAt(at) ? null : values.get(at, type), type));
  }

  /**
   * Returns a function that converts canonical values and nulls.
   *
   * @param type the Spark type of the values. Its structs may have been pruned to some of their
   *     fields
   */
  public static UnaryOperator<Object> converter(DataType type) {
    UnaryOperator<Object> converter = ofNonNull(type);
    return value -> value == null ? null : converter.apply(value);
  }

  private static UnaryOperator<Object> ofNonNull(DataType type) {
    if (type instanceof ArrayType array) {
      UnaryOperator<Object> elements = converter(array.elementType());
      return value -> array((List<?>) value, elements);
    }
    if (type instanceof MapType map) {
      UnaryOperator<Object> keys = converter(map.keyType());
      UnaryOperator<Object> values = converter(map.valueType());
      return value ->
          new ArrayBasedMapData(
              array(((Map<?, ?>) value).keySet(), keys),
              array(((Map<?, ?>) value).values(), values));
    }
    if (type instanceof StructType struct) {
      String[] names = struct.fieldNames();
      List<UnaryOperator<Object>> fields =
          Arrays.stream(struct.fields()).map(field -> converter(field.dataType())).toList();
      return value -> row((Struct) value, names, fields);
    }
    if (type instanceof VariantType) {
      return value -> new VariantVal(((Variant) value).value(), ((Variant) value).metadata());
    }
    return CatalystTypeConverters.createToCatalystConverter(type)::apply;
  }

  private static ArrayData array(Collection<?> values, UnaryOperator<Object> converter) {
    Object[] converted = values.toArray(new Object[0]);
    for (int i = 0; i < converted.length; i++) {
      converted[i] = converter.apply(converted[i]);
    }
    return new GenericArrayData(converted);
  }

  private static GenericInternalRow row(
      Struct struct, String[] names, List<UnaryOperator<Object>> fields) {
    Object[] converted = new Object[names.length];
    for (int i = 0; i < converted.length; i++) {
      boolean inPlace = i < struct.size() && struct.names().get(i).equals(names[i]);
      converted[i] = fields.get(i).apply(inPlace ? struct.get(i) : struct.get(names[i]));
    }
    return new GenericInternalRow(converted);
  }
}
