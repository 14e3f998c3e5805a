package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import java.util.Objects;

/** A column that is being added or dropped, and is not visible to readers. */
public record ChangingColumn(Column column, SchemaState state) {
  public ChangingColumn {
    Objects.requireNonNull(column, "column");
    Objects.requireNonNull(state, "state");
    if (state == SchemaState.ABSENT || state == SchemaState.PUBLIC) {
      throw new SchemaException(
          "Column "
              + column.name()
              + " is being added or dropped, so its state cannot be "
              + state
              + ".");
    }
    requireOptional(column);
  }

  /** Checks that a row can be written without a value for the column. */
  public static void requireOptional(Column column) {
    if (!column.nullable() && column.defaultValue().isEmpty()) {
      throw new SchemaException(
          "Column "
              + column.name()
              + " is NOT NULL and has no default, so rows written without it would have no value."
              + " Give it a default or make it nullable.");
    }
  }
}
