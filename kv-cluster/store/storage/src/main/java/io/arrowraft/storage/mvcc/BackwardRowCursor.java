package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Timestamps;
import java.nio.ByteBuffer;

/**
 * Row cursor for reverse scans. Versions of a key arrive oldest first, so the last one at or below
 * the read timestamp is visible. Switches from stepping to seeking for keys with many versions.
 */
final class BackwardRowCursor extends RowCursor {
  private final WriteView view = new WriteView();
  private final WriteView candidate = new WriteView();
  private ByteBuffer spareValue = ByteBuffer.allocate(512);

  BackwardRowCursor(RecordCursor cursor, long readTs) {
    super(cursor, readTs);
    cursor.seekToLast();
  }

  @Override
  void returnTo(byte[] position) {
    cursor.seekForPrev(position);
  }

  @Override
  WriteView takeRow() {
    markRow();
    boolean found = find();
    leaveRow();
    return found && candidate.type() == WriteType.PUT && candidate.isValidAt(readTs)
        ? candidate
        : null;
  }

  @Override
  void skipRow() {
    markRow();
    leaveRow();
  }

  /**
   * Stores the newest visible PUT or DELETE in {@code candidate} and returns whether there is one.
   */
  private boolean find() {
    boolean found = false;
    for (int steps = 0; inRow(); steps++) {
      if (Timestamps.isAfter(cursor.timestamp(), readTs)) {
        return found;
      }
      if (steps == MvccReader.STEPS_BEFORE_SEEK) {
        return search();
      }
      cursor.parse(view);
      if (view.type().changesData()) {
        keepCandidate();
        found = true;
      }
      cursor.prev();
    }
    return found;
  }

  private boolean search() {
    cursor.seek(rowAt(readTs));
    boolean found = false;
    while (!found && inRow()) {
      cursor.parse(view);
      if (view.type().changesData()) {
        keepCandidate();
        found = true;
      } else {
        cursor.next();
      }
    }
    cursor.seekForPrev(beforeRow());
    return found;
  }

  /**
   * Stores the current write record in {@code candidate} as the newest visible version so far.
   * Swaps value buffers, so that {@code candidate} keeps the record's bytes and the cursor
   * continues with the spare buffer.
   */
  private void keepCandidate() {
    ByteBuffer kept = cursor.valueBuffer();
    cursor.exchangeValue(spareValue);
    spareValue = kept;
    commitTs = cursor.timestamp();
    candidate.parse(kept.array(), view.end());
  }

  private void leaveRow() {
    int steps = 0;
    while (inRow()) {
      if (steps++ < MvccReader.STEPS_BEFORE_SEEK) {
        cursor.prev();
      } else {
        cursor.seekForPrev(beforeRow());
      }
    }
  }
}
