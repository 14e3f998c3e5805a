package io.arrowraft.sql.execute.write;

import io.arrowraft.table.Struct;
import io.arrowraft.table.Variant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;

/** Estimates the heap that buffered values of the client occupy. */
final class BufferedValues {
  private static final long OBJECT_BYTES = 40;

  private BufferedValues() {}

  static long sizeOf(Object value) {
    long bytes = OBJECT_BYTES;
    if (value instanceof String text) {
      bytes += 2L * text.length();
    } else if (value instanceof byte[] array) {
      bytes += array.length;
    } else if (value instanceof Object[] row) {
      bytes += sizeOf(Arrays.asList(row));
    } else if (value instanceof Variant variant) {
      bytes += (long) variant.metadata().length + variant.value().length;
    } else if (value instanceof Struct struct) {
      bytes += sizeOf(struct.values());
    } else if (value instanceof Map<?, ?> map) {
      bytes += sizeOf(map.keySet()) + sizeOf(map.values());
    } else if (value instanceof Collection<?> elements) {
      for (Object element : elements) {
        bytes += sizeOf(element);
      }
    }
    return bytes;
  }
}
