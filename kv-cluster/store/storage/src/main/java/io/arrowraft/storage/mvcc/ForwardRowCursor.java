package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Timestamps;

/**
 * Row cursor for forward scans. Versions of a key arrive newest first, so the first one at or below
 * the read timestamp is visible.
 */
final class ForwardRowCursor extends RowCursor {
  private final WriteView view = new WriteView();

  ForwardRowCursor(RecordCursor cursor, long readTs) {
    super(cursor, readTs);
    cursor.seekToFirst();
  }

  @Override
  void returnTo(byte[] position) {
    cursor.seek(position);
  }

  @Override
  WriteView takeRow() {
    markRow();
    WriteView visible = find();
    if (visible != null) {
      cursor.next(); // still on the visible version, so no key comparison is needed
    }
    leaveRow();
    return visible;
  }

  @Override
  void skipRow() {
    markRow();
    leaveRow();
  }

  private WriteView find() {
    int steps = 0;
    do {
      commitTs = cursor.timestamp();
      if (Timestamps.isAfter(commitTs, readTs)) {
        if (steps++ < MvccReader.STEPS_BEFORE_SEEK) {
          cursor.next();
        } else {
          cursor.seek(rowAt(readTs));
        }
        continue;
      }
      cursor.parse(view);
      if (view.type().changesData()) {
        return view.type() == WriteType.PUT && view.isValidAt(readTs) ? view : null;
      }
      cursor.next();
    } while (inRow());
    return null;
  }

  private void leaveRow() {
    int steps = 0;
    while (inRow()) {
      if (steps++ < MvccReader.STEPS_BEFORE_SEEK) {
        cursor.next();
      } else {
        cursor.seek(afterRow());
      }
    }
  }
}
