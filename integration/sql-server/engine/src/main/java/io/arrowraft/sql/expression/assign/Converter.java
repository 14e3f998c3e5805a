package io.arrowraft.sql.expression.assign;

/** The conversion to one family of types. All values have the Java types of the client. */
interface Converter {
  /** Converts a value that is not null. */
  Object convert(Object value, Adjustments adjustments);

  /** Returns the value that replaces a missing one in a {@code NOT NULL} column. */
  Object implicitDefault();

  /** Returns the value that replaces NULL in a {@code NOT NULL} column. */
  default Object replacementOfNull() {
    return implicitDefault();
  }
}
