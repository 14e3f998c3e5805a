package io.arrowraft.spark.planner.types;

import io.arrowraft.table.DataType;
import io.arrowraft.table.NestedTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import scala.jdk.javaapi.OptionConverters;

/** Converts ARRAY, MAP and STRUCT types for {@link SparkTypes}, which converts their contents. */
final class NestedSparkTypes {
  private NestedSparkTypes() {}

  static boolean isNested(org.apache.spark.sql.types.DataType type) {
    return type instanceof ArrayType || type instanceof MapType || type instanceof StructType;
  }

  static org.apache.spark.sql.types.DataType toSpark(
      DataType type, Function<DataType, org.apache.spark.sql.types.DataType> parts) {
    if (type instanceof DataType.ArrayType array) {
      return new ArrayType(parts.apply(array.element()), array.containsNull());
    }
    if (type instanceof DataType.MapType map) {
      return new MapType(parts.apply(map.key()), parts.apply(map.value()), map.valueContainsNull());
    }
    List<StructField> fields = new ArrayList<>();
    for (DataType.Field field : ((DataType.StructType) type).fields()) {
      StructField plain =
          DataTypes.createStructField(field.name(), parts.apply(field.type()), field.nullable());
      fields.add(field.comment().map(plain::withComment).orElse(plain));
    }
    return DataTypes.createStructType(fields);
  }

  static Optional<DataType> fromSpark(org.apache.spark.sql.types.DataType type) {
    if (type instanceof ArrayType array) {
      return SparkTypes.fromSpark(array.elementType())
          .map(element -> new DataType.ArrayType(element, array.containsNull()));
    }
    if (type instanceof MapType map) {
      Optional<DataType> value = SparkTypes.fromSpark(map.valueType());
      return SparkTypes.fromSpark(map.keyType())
          .flatMap(key -> value.map(of -> new DataType.MapType(key, of, map.valueContainsNull())));
    }
    List<DataType.Field> fields = new ArrayList<>();
    for (StructField field : ((StructType) type).fields()) {
      Optional<DataType> fieldType = SparkTypes.fromSpark(field.dataType());
      if (fieldType.isEmpty()) {
        return Optional.empty();
      }
      fields.add(
          new DataType.Field(
              1,
              field.name(),
              fieldType.get(),
              field.nullable(),
              OptionConverters.toJava(field.getComment())));
    }
    return Optional.of(NestedTypes.numbered(fields));
  }
}
