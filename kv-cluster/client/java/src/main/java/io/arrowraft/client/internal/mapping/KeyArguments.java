package io.arrowraft.client.internal.mapping;

import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Converts key values that are given as enums, UUIDs or byte strings, as the record mapping does.
 */
public final class KeyArguments {
  private KeyArguments() {}

  /** Returns the values of a key that is given as one value or as a list of values. */
  public static List<?> valuesOf(Object key) {
    return key instanceof List<?> values ? values : Collections.singletonList(key);
  }

  /**
   * Converts the values of the leading columns of an index or of the primary key. Surplus values
   * and an unknown index are left for the read to report.
   */
  public static List<Object> convert(TableSchema schema, Optional<String> index, List<?> values) {
    List<Column> columns =
        index.isEmpty()
            ? schema.keyColumns()
            : schema.index(index.get()).stream()
                .flatMap(found -> found.columnIds().stream())
                .flatMap(id -> schema.columnById(id).stream())
                .toList();
    List<Object> converted = new ArrayList<>(values);
    for (int i = 0; i < Math.min(values.size(), columns.size()); i++) {
      converted.set(i, Converters.plain(values.get(i), columns.get(i).declared()));
    }
    return converted;
  }
}
