package io.arrowraft.client.internal.mapping;

import io.arrowraft.table.DataType;
import io.arrowraft.table.Struct;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Converts between a nested record and a struct. */
final class StructConverter implements Converter {
  private final List<String> fields;
  private final RecordBinding binding;

  StructConverter(Class<?> type, DataType.StructType struct, String path, List<String> problems) {
    this.fields = struct.fields().stream().map(DataType.Field::name).toList();
    this.binding =
        new RecordBinding(
            type,
            struct.fields().stream()
                .map(field -> new RecordBinding.Target(field.name(), field.type()))
                .toList(),
            path + ".",
            problems);
  }

  @Override
  public Object read(Object stored) {
    return stored == null ? null : binding.create(each -> ((Struct) stored).get(each.name()));
  }

  @Override
  public Object write(Object value) {
    if (value == null) {
      return null;
    }
    Object[] given = binding.values(value);
    Object[] all = new Object[fields.size()];
    for (int i = 0; i < given.length; i++) {
      all[binding.components().get(i).target()] = given[i];
    }
    return Struct.of(fields, Arrays.asList(all));
  }

  @Override
  public boolean omitsFields() {
    return binding.components().size() < fields.size() || binding.omitsNestedFields();
  }

  @Override
  public Object merge(Object stored, Object written) {
    if (stored == null || written == null) {
      return written;
    }
    List<Object> merged = new ArrayList<>(((Struct) stored).values());
    for (RecordBinding.Component component : binding.components()) {
      int field = component.target();
      merged.set(
          field, component.converter().merge(merged.get(field), ((Struct) written).get(field)));
    }
    return Struct.of(fields, merged);
  }
}
