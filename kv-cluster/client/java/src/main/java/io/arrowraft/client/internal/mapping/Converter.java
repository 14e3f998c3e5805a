package io.arrowraft.client.internal.mapping;

import java.util.function.UnaryOperator;

/**
 * Converts between a Java value and the value of a column or field. NULL is null on the column's
 * side. Failures are {@link io.arrowraft.table.error.ValueException}s.
 */
interface Converter {
  Object read(Object stored);

  Object write(Object value);

  /** Returns whether the Java type omits struct fields, at any depth. */
  default boolean omitsFields() {
    return false;
  }

  /** Returns {@code written}, completed with the fields of {@code stored} that the type omits. */
  default Object merge(Object stored, Object written) {
    return written;
  }

  /** Returns a converter that maps null to null, and applies the functions to other values. */
  static Converter of(UnaryOperator<Object> read, UnaryOperator<Object> write) {
    return new Converter() {
      @Override
      public Object read(Object stored) {
        return stored == null ? null : read.apply(stored);
      }

      @Override
      public Object write(Object value) {
        return value == null ? null : write.apply(value);
      }
    };
  }
}
