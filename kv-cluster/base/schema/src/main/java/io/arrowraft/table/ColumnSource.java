package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;

/** Identifies where a column's value is stored in a row or an index entry. */
public sealed interface ColumnSource {
  ColumnSource VALUE = new Value();

  /** The value is in the row value, under the column's ID. */
  record Value() implements ColumnSource {}

  /**
   * The value is the handle in the row key: an integer, or as BINARY the encoded parts of a
   * composite handle.
   */
  record Handle() implements ColumnSource {}

  /**
   * The value is a part of an index entry. Parts are numbered from 0: first the indexed values,
   * then the parts of the handle, whether the handle is in the entry's key or in its value. With an
   * index on {@code (city, age)} and the primary key {@code id}, part 2 is {@code id}.
   */
  record IndexPart(int position) implements ColumnSource {}

  /**
   * The value is the composite handle of an index entry, encoded as the suffix of the row key.
   *
   * @param position the position of the handle's first part, which equals the number of indexed
   *     columns
   */
  record IndexHandle(int position) implements ColumnSource {}

  /** Row metadata that the store provides as a BIGINT. */
  enum Metadata implements ColumnSource {
    /** The commit timestamp of the version that is read. */
    COMMIT_TS,
    /** The ID of the region that contains the row when it is read. */
    REGION_ID
  }

  /** Returns whether this source exists only in index entries and not in rows. */
  default boolean isIndexOnly() {
    return this instanceof IndexPart || this instanceof IndexHandle;
  }

  /** The value is one of the encoded parts of a composite row key, numbered from 0. */
  record HandlePart(int position) implements ColumnSource {
    public HandlePart {
      if (position < 0) {
        throw new SchemaException(
            "The position of a key part must not be negative, but is " + position + ".");
      }
    }
  }
}
