package io.arrowraft.table;

import io.arrowraft.table.error.ValueException;

/** The type of an untyped NULL, which is its only value. It can be widened to any type. */
record VoidType() implements DataType.Domain {
  @Override
  public DataType storedType() {
    return DataType.BOOLEAN;
  }

  @Override
  public Object canonical(String column, Object value) {
    throw new ValueException(
        "Column %s has type VOID and holds only NULL, but the value is %s. Give the column a type with ALTER TABLE ... ALTER COLUMN ... TYPE."
            .formatted(column, value));
  }

  @Override
  public String sql() {
    return "VOID";
  }

  @Override
  public String toString() {
    return sql();
  }
}
