package io.arrowraft.table;

/** Place where a stored row, or an index entry, keeps the value of a column. */
public sealed interface ColumnSource {
  ColumnSource VALUE = new Value();

  /** In the row value, found by column id. */
  record Value() implements ColumnSource {}

  /** The integer handle in the row key. */
  record Handle() implements ColumnSource {}

  /**
   * A part of an index entry, counted from 0: first the indexed values, then the parts of the
   * handle, whether that lies in the entry's key or in its value. With an index on {@code (city,
   * age)} and the primary key {@code id}, part 2 is {@code id}.
   */
  record IndexPart(int position) implements ColumnSource {}

  /**
   * The composite handle of an index entry, as the bytes with which the row's key ends.
   *
   * @param position of its first part: how many columns the index has
   */
  record IndexHandle(int position) implements ColumnSource {}

  /** What a store knows about a row, a BIGINT. */
  enum Metadata implements ColumnSource {
    /** When the version that is read was committed. */
    COMMIT_TS,
    /** The region that holds the row when it is read. */
    REGION_ID
  }

  /** Whether index entries have it, and rows do not. */
  default boolean isOfIndex() {
    return this instanceof IndexPart || this instanceof IndexHandle;
  }

  /** One of the encoded parts of a composite row key, counted from 0. */
  record HandlePart(int position) implements ColumnSource {
    public HandlePart {
      if (position < 0) {
        throw new SchemaException("key part must be 0 or greater, not " + position);
      }
    }
  }
}
