package io.arrowraft.client.internal.table.change;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.TableKeys;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * Progress record for one range of rows that a schema change scans. Encoded as a version byte
 * followed by the fields. The step that ends the backfill deletes all of the job's part records, so
 * an in-flight batch then fails with a conflict on its record.
 *
 * @param next the first row key that has not been read
 * @param end end key of the range, exclusive
 * @param rowsDone number of rows read so far
 */
record BackfillPart(int number, Bytes next, Bytes end, long rowsDone, boolean complete) {
  private static final byte VERSION = 1;

  static BackfillPart of(int number, Bytes start, Bytes end) {
    return new BackfillPart(number, start, end, 0, false);
  }

  BackfillPart after(int rows, Bytes newNext) {
    return new BackfillPart(number, newNext, end, rowsDone + rows, false);
  }

  BackfillPart completedAfter(int rows) {
    return new BackfillPart(number, end, end, rowsDone + rows, true);
  }

  boolean isWithin(long tableId) {
    KeyRange table = KeyRange.prefix(TableKeys.tablePrefix(tableId));
    return table.contains(next) && table.contains(end);
  }

  Bytes encode() {
    return Bytes.wrap(
        ByteBuffer.allocate(2 + 2 * Integer.BYTES + next.length() + end.length() + Long.BYTES)
            .put(VERSION)
            .putInt(next.length())
            .put(next.unsafeArray())
            .putInt(end.length())
            .put(end.unsafeArray())
            .putLong(rowsDone)
            .put((byte) (complete ? 1 : 0))
            .array());
  }

  static BackfillPart decode(int number, Bytes stored) {
    try {
      ByteBuffer buffer = ByteBuffer.wrap(stored.unsafeArray());
      if (buffer.get() == VERSION) {
        return new BackfillPart(
            number, part(buffer), part(buffer), buffer.getLong(), buffer.get() == 1);
      }
    } catch (BufferUnderflowException | IllegalArgumentException corruption) {
      throw corrupt(number, stored, corruption);
    }
    throw corrupt(number, stored, null);
  }

  private static Bytes part(ByteBuffer buffer) {
    int length = buffer.getInt();
    if (length < 0 || length > buffer.remaining()) {
      throw new IllegalArgumentException("invalid length " + length);
    }
    byte[] part = new byte[length];
    buffer.get(part);
    return Bytes.wrap(part);
  }

  private static InvalidRequestException corrupt(int number, Bytes stored, Throwable cause) {
    return new InvalidRequestException(
        ErrorCode.CORRUPT_DATA,
        "The progress record of backfill part " + number + " is corrupt: " + stored,
        cause);
  }
}
