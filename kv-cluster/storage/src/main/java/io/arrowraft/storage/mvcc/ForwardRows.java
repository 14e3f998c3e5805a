package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Timestamps;

/** Forward, the versions of a key come newest first: the first one that is old enough decides. */
final class ForwardRows extends RowCursor {
  private final WriteView view = new WriteView();

  ForwardRows(RecordCursor cursor, long readTs) {
    super(cursor, readTs);
    cursor.seekToFirst();
  }

  @Override
  void returnTo(byte[] standing) {
    cursor.seek(standing);
  }

  @Override
  WriteView takeRow() {
    markRow();
    WriteView visible = find();
    if (visible != null) {
      cursor.next(); // it stands on that version: no need to compare keys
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
        return view.type() == WriteType.PUT && view.countsAt(readTs) ? view : null;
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
