package io.arrowraft.client.internal.mapping;

import io.arrowraft.table.NestedValues;
import io.arrowraft.table.error.ValueException;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Converts a list or a map, element by element.
 *
 * @param keys the converter of a map's keys; null for a list
 */
record CollectionConverter(String path, Converter keys, Converter elements) implements Converter {
  @Override
  public Object read(Object stored) {
    return convert(stored, Converter::read);
  }

  @Override
  public Object write(Object value) {
    return convert(value, Converter::write);
  }

  private Object convert(Object collection, BiFunction<Converter, Object, Object> direction) {
    if (collection == null) {
      return null;
    }
    if (keys == null) {
      return ((Collection<?>) collection)
          .stream().map(element -> direction.apply(elements, element)).toList();
    }
    Map<?, ?> map = (Map<?, ?>) collection;
    Map<Object, Object> converted = new LinkedHashMap<>();
    map.forEach(
        (key, value) ->
            converted.put(direction.apply(keys, key), direction.apply(elements, value)));
    if (converted.size() < map.size()) {
      throw new ValueException(
          "Different keys of " + path + " convert to the same key. Use the key's own Java type.");
    }
    return Collections.unmodifiableMap(converted);
  }

  @Override
  public boolean omitsFields() {
    return elements.omitsFields() || (keys != null && keys.omitsFields());
  }

  /** Elements have no identity, so their omitted fields cannot be carried over one by one. */
  @Override
  public Object merge(Object stored, Object written) {
    if (stored == null || written == null || !omitsFields()) {
      return written;
    }
    Object visible = write(read(stored));
    if (NestedValues.equal(visible, written)) {
      return stored;
    }
    if (!NestedValues.equal(visible, stored)) {
      throw new ValueException(
          "Changing "
              + path
              + " would erase struct fields that the record class of its elements does not have."
              + " Add these fields to that class.");
    }
    return written;
  }
}
