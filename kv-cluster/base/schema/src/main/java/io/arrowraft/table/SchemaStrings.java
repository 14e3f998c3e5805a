package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import java.nio.charset.StandardCharsets;

/** Enforces the size limit on free-form strings in a schema, such as comments and properties. */
final class SchemaStrings {
  /** Maximum UTF-8 length of a schema string, in bytes. */
  static final int BYTES_MAX = 16 << 10;

  private SchemaStrings() {}

  /**
   * Returns the UTF-8 length of a string, throwing {@link SchemaException} if it exceeds the limit.
   */
  static int checkedBytes(String what, String text) {
    int bytes = text.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > BYTES_MAX) {
      throw new SchemaException(
          what + " must have at most " + BYTES_MAX + " bytes, but has " + bytes + ".");
    }
    return bytes;
  }
}
