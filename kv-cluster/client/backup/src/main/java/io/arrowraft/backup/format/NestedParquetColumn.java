package io.arrowraft.backup.format;

import io.arrowraft.table.DataType;
import io.arrowraft.table.NestedTypes;
import io.arrowraft.table.Struct;
import io.arrowraft.table.Variant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.GroupType;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Types;

/**
 * Maps an ARRAY, MAP, STRUCT or VARIANT to a group of Parquet's standard layout for that type.
 *
 * @param parts the element, the key and the value, or the fields; empty for a VARIANT
 */
record NestedParquetColumn(DataType type, List<ParquetColumn> parts) {
  private static final byte VARIANT_VERSION = 1;

  static NestedParquetColumn of(DataType type) {
    List<ParquetColumn> parts = new ArrayList<>();
    for (DataType.Field part : NestedTypes.parts(type)) {
      parts.add(new ParquetColumn(part.name(), part.type().valueType(), parts.size()));
    }
    return new NestedParquetColumn(type, parts);
  }

  GroupType parquetType(String name, Type.Repetition repetition) {
    Types.GroupBuilder<GroupType> group = Types.buildGroup(repetition);
    Type[] fields = new Type[parts.size()];
    for (int i = 0; i < fields.length; i++) {
      boolean isKey = type instanceof DataType.MapType && i == 0;
      fields[i] =
          parts.get(i).parquetType(isKey ? Type.Repetition.REQUIRED : Type.Repetition.OPTIONAL);
    }
    if (type instanceof DataType.ArrayType) {
      group
          .as(LogicalTypeAnnotation.listType())
          .addField(Types.repeatedGroup().addFields(fields).named("list"));
    } else if (type instanceof DataType.MapType) {
      group
          .as(LogicalTypeAnnotation.mapType())
          .addField(Types.repeatedGroup().addFields(fields).named("key_value"));
    } else if (type.kind() == DataType.Kind.VARIANT) {
      group
          .as(LogicalTypeAnnotation.variantType(VARIANT_VERSION))
          .addField(Types.required(PrimitiveTypeName.BINARY).named("metadata"))
          .addField(Types.required(PrimitiveTypeName.BINARY).named("value"));
    } else if (fields.length == 0) {
      // Parquet does not allow an empty group.
      group.addField(Types.optional(PrimitiveTypeName.BOOLEAN).named("_empty"));
    } else {
      group.addFields(fields);
    }
    return group.named(name);
  }

  void write(Group group, Object value) {
    if (value instanceof List<?> elements) {
      elements.forEach(element -> parts.get(0).write(group.addGroup(0), element));
    } else if (value instanceof Map<?, ?> map) {
      for (Map.Entry<?, ?> each : map.entrySet()) {
        Group entry = group.addGroup(0);
        parts.get(0).write(entry, each.getKey());
        parts.get(1).write(entry, each.getValue());
      }
    } else if (value instanceof Variant variant) {
      group.add(0, Binary.fromConstantByteArray(variant.metadata()));
      group.add(1, Binary.fromConstantByteArray(variant.value()));
    } else {
      parts.forEach(part -> part.write(group, ((Struct) value).get(part.field())));
    }
  }

  Object read(Group group) {
    if (type instanceof DataType.ArrayType) {
      List<Object> elements = new ArrayList<>();
      for (int i = 0; i < group.getFieldRepetitionCount(0); i++) {
        elements.add(parts.get(0).read(group.getGroup(0, i)));
      }
      return elements;
    }
    if (type instanceof DataType.MapType) {
      Map<Object, Object> entries = new LinkedHashMap<>();
      for (int i = 0; i < group.getFieldRepetitionCount(0); i++) {
        Group entry = group.getGroup(0, i);
        entries.put(parts.get(0).read(entry), parts.get(1).read(entry));
      }
      return entries;
    }
    if (type.kind() == DataType.Kind.VARIANT) {
      return Variant.of(group.getBinary(0, 0).getBytes(), group.getBinary(1, 0).getBytes());
    }
    return Struct.of(
        parts.stream().map(ParquetColumn::name).toList(),
        parts.stream().map(part -> part.read(group)).toList());
  }
}
