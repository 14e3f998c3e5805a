package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import java.util.List;

/**
 * The kind of a table's primary key. It determines the row handle, which is the part of the storage
 * key that identifies a row.
 */
public sealed interface PrimaryKey {

  /** The handle is a single integer column, which is stored only in the key. */
  record IntegerHandle(long columnId) implements PrimaryKey {}

  /**
   * The row handle consists of one or more columns, encoded in order. STRING columns are also
   * stored in the row value, as TiDB does when a collation could drop trailing spaces. Other
   * columns are stored only in the key.
   */
  record CommonHandle(List<Long> columnIds) implements PrimaryKey {
    public CommonHandle {
      columnIds = List.copyOf(columnIds);
      if (columnIds.isEmpty()) {
        throw new SchemaException("A composite primary key must have at least one column.");
      }
    }
  }

  /**
   * The table has no primary key columns. The writer assigns each row a hidden row ID.
   *
   * @param leadingColumnIds the columns that precede the row ID in the handle, so that rows with
   *     equal values are adjacent. They may be NULL, and are also stored in the row value. If there
   *     are none, the handle is the plain integer
   */
  record HiddenRowId(List<Long> leadingColumnIds) implements PrimaryKey {
    public HiddenRowId {
      leadingColumnIds = List.copyOf(leadingColumnIds);
    }

    public HiddenRowId() {
      this(List.of());
    }
  }

  /** Returns whether the handle is a sequence of datums instead of a plain integer. */
  default boolean isComposite() {
    return this instanceof CommonHandle
        || (this instanceof HiddenRowId hidden && !hidden.leadingColumnIds().isEmpty());
  }
}
