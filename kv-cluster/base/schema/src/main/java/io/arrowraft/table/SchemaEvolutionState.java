package io.arrowraft.table;

import java.util.List;

/**
 * A table's schema evolution state: the IDs used so far and the changes in progress.
 *
 * @param lastColumnId the highest column ID ever assigned. IDs are never reused, because old rows
 *     may still contain values for them
 * @param lastIndexId the highest index ID ever assigned
 * @param columns the columns that are being added or dropped
 * @param narrower the previous definitions of columns that are being widened. Until all readers
 *     have the new schema, writers may write only values that fit these definitions
 * @param formerlyNullable the IDs of the columns that were made NOT NULL after their creation, so
 *     that earlier versions of a row may have NULL in them
 */
public record SchemaEvolutionState(
    long lastColumnId,
    long lastIndexId,
    List<ChangingColumn> columns,
    List<Column> narrower,
    List<Long> formerlyNullable) {
  public SchemaEvolutionState {
    columns = List.copyOf(columns);
    narrower = List.copyOf(narrower);
    formerlyNullable = List.copyOf(formerlyNullable);
  }

  /** Returns the state of a table whose schema has never changed. */
  static SchemaEvolutionState none(List<Column> columns, List<IndexSchema> indexes) {
    return new SchemaEvolutionState(
        columns.stream().mapToLong(Column::id).max().orElse(0),
        indexes.stream().mapToLong(IndexSchema::id).max().orElse(0),
        List.of(),
        List.of(),
        List.of());
  }

  SchemaEvolutionState withColumns(List<ChangingColumn> changing) {
    return new SchemaEvolutionState(
        lastColumnId, lastIndexId, changing, narrower, formerlyNullable);
  }

  /** Returns whether a column may be NULL in the current or any earlier version of a row. */
  public boolean wasEverNullable(Column column) {
    return column.nullable() || formerlyNullable.contains(column.id());
  }

  /** Returns the column definition against which new values are validated. */
  Column columnForWrites(Column column) {
    for (Column former : narrower) {
      if (former.id() == column.id()) {
        return former;
      }
    }
    return column;
  }
}
