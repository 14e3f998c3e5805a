package io.arrowraft.storage.mvcc;

import java.util.Arrays;

/** Iterates over the user keys of a range and finds the visible version of each. */
abstract sealed class RowCursor implements AutoCloseable
    permits ForwardRowCursor, BackwardRowCursor {
  final RecordCursor cursor;
  final long readTs;
  private byte[] row = new byte[256];
  private int rowLength;

  /** Commit timestamp of the version last found by {@link #takeRow}. */
  long commitTs;

  RowCursor(RecordCursor cursor, long readTs) {
    this.cursor = cursor;
    this.readTs = readTs;
  }

  /** Returns whether the cursor is on a user key's first version in scan direction. */
  final boolean valid() {
    return cursor.valid();
  }

  /**
   * Returns the array that holds the current encoded key in its first {@link #keyLength()} bytes.
   */
  final byte[] key() {
    return cursor.key();
  }

  final int keyLength() {
    return cursor.userLength();
  }

  /** Returns the current position for {@link #returnTo}, or null past the end of the range. */
  final byte[] position() {
    return cursor.valid() ? Arrays.copyOf(cursor.key(), cursor.keyLength()) : null;
  }

  /** Moves back to a saved position. */
  abstract void returnTo(byte[] position);

  /** Returns the encoded key last processed by {@link #takeRow}. */
  final byte[] row() {
    return row;
  }

  final int rowLength() {
    return rowLength;
  }

  /**
   * Finds the visible version of the current user key and advances to the next user key.
   *
   * @return the visible PUT, valid until the next call, or null if no value is visible
   */
  abstract WriteView takeRow();

  /** Advances to the next user key without reading the current one. */
  abstract void skipRow();

  final void markRow() {
    rowLength = cursor.userLength();
    if (row.length < rowLength) {
      row = new byte[rowLength * 2];
    }
    System.arraycopy(cursor.key(), 0, row, 0, rowLength);
  }

  final boolean inRow() {
    return cursor.isVersionOf(row, rowLength);
  }

  final byte[] rowAt(long timestamp) {
    byte[] target = Arrays.copyOf(row, rowLength + MvccKeys.TIMESTAMP_BYTES);
    MvccKeys.putTimestamp(target, rowLength, timestamp);
    return target;
  }

  final byte[] beforeRow() {
    return Arrays.copyOf(row, rowLength);
  }

  final byte[] afterRow() {
    return MvccKeys.afterVersions(row, rowLength);
  }

  @Override
  public final void close() {
    cursor.close();
  }
}
