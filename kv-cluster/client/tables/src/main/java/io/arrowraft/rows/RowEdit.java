package io.arrowraft.rows;

import io.arrowraft.client.data.Row;
import io.arrowraft.keys.Bytes;

/** A change to one row within a multi-row statement. See {@link TableHandle#edit}. */
public sealed interface RowEdit {
  /** Inserts a row. It may reuse the key of a row that the same statement deletes. */
  record Insert(Row row) implements RowEdit {}

  /** Inserts a row, replacing any existing row with the same primary key. */
  record Upsert(Row row) implements RowEdit {}

  /**
   * Sets the columns that {@code row} has in the existing row with the same primary key, and leaves
   * the other columns unchanged. If there is no such row, inserts one with defaults for them.
   */
  record PartialUpsert(Row row) implements RowEdit {}

  /**
   * Replaces an existing row. The primary key may change.
   *
   * @param rowKey key of the existing row, from {@link TableHandle#rowKey}
   * @param row the new row; omitted columns are set to their defaults
   */
  record Update(Bytes rowKey, Row row) implements RowEdit {}

  /** Deletes an existing row. */
  record Delete(Bytes rowKey) implements RowEdit {}
}
