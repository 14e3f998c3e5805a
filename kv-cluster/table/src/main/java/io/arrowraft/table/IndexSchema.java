package io.arrowraft.table;

import java.util.List;
import java.util.Objects;

/** The schema of a secondary index on an ordered list of columns. */
public record IndexSchema(
    long id, String name, List<Long> columnIds, boolean unique, SchemaState state) {
  public IndexSchema {
    if (id < 1) {
      throw new SchemaException("index id must be 1 or greater, not " + id);
    }
    TableName.check("index name", name);
    columnIds = List.copyOf(columnIds);
    if (columnIds.isEmpty()) {
      throw new SchemaException("index " + name + " has no column");
    }
    Objects.requireNonNull(state, "state");
  }

  /** Returns a copy in a different schema change state. */
  public IndexSchema in(SchemaState newState) {
    return new IndexSchema(id, name, columnIds, unique, newState);
  }
}
