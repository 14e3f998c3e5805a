package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The state that a process needs to join a distributed transaction. Also defines the keys of the
 * transaction's internal records.
 *
 * <p>Encoded as a version byte followed by the fields in order.
 *
 * @param writeSets number of task write sets, which are numbered from 0
 * @param ranges the key ranges that the transaction may write to
 */
record DistributedState(long startTs, int writeSets, List<KeyRange> ranges) {
  /** The length of {@code t} and a table id, by which the stores apply grants. */
  private static final int TABLE_PREFIX_BYTES = 9;

  private static final int VERSION = 1;
  private static final int RANGES_MAX = 1 << 16;

  /** Higher write set numbers are reserved for writes made after all write sets have finished. */
  private static final int WRITE_SETS_MAX = 1 << 30;

  /**
   * Prefix of the internal records. It is in the metadata key range, so it cannot collide with
   * table rows.
   */
  private static final byte[] ROOT = "m/arrowraft/write/".getBytes(StandardCharsets.UTF_8);

  private static final byte PRIMARY = 'a';
  private static final byte DIGEST = 'd';
  private static final byte FINISHED = 'f';
  private static final byte GUARD = 'g';
  private static final byte LOG = 'l';
  private static final byte TAKEN = 't';

  DistributedState {
    ranges = List.copyOf(ranges);
    if (writeSets < 1
        || writeSets > WRITE_SETS_MAX
        || ranges.isEmpty()
        || ranges.size() > RANGES_MAX) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "A distributed transaction needs at least one task and between 1 and "
              + RANGES_MAX
              + " key ranges, but has "
              + writeSets
              + " tasks and "
              + ranges.size()
              + " ranges");
    }
  }

  /** Returns the primary key, whose commit decides the transaction's outcome. */
  Bytes primary() {
    return key(PRIMARY, 0, 0);
  }

  /**
   * Returns the key that marks a task's write set as complete. It is written as a delete, so
   * nothing remains after the commit.
   */
  Bytes finished(int writeSet) {
    return key(FINISHED, writeSet, 0);
  }

  /**
   * Returns the key that records the input digest of the task attempt that completed a write set.
   * It is written as a delete, so nothing remains after the commit.
   */
  Bytes digest(int writeSet, long digest) {
    byte[] prefix = key(DIGEST, writeSet, 0).unsafeArray();
    return Bytes.wrap(
        ByteBuffer.allocate(prefix.length + Long.BYTES).put(prefix).putLong(digest).array());
  }

  /** Returns the key of an entry in a write set's log. */
  Bytes entry(int writeSet, int index) {
    return key(LOG, writeSet, index);
  }

  /**
   * Returns the key of one of a write set's {@link DeferredKeyWrites} records. Records are numbered
   * consecutively; their count is not stored.
   */
  Bytes taken(int writeSet, int index) {
    return key(TAKEN, writeSet, index);
  }

  /** Returns the key range of the {@link CommitGuards}. */
  KeyRange guards() {
    return KeyRange.prefix(key(GUARD, 0, 0).unsafeArray());
  }

  /** Returns the key range of all the transaction's internal records. */
  KeyRange records() {
    return KeyRange.prefix(prefix(0).array());
  }

  /**
   * Returns a buffer that starts with the prefix of this transaction's records. It includes the
   * prefix of the first table that is written, so that only that table's writers can access them.
   */
  private ByteBuffer prefix(int remaining) {
    byte[] table =
        ranges.stream()
            .map(KeyRange::start)
            .filter(start -> start.length() >= TABLE_PREFIX_BYTES && start.at(0) == 't')
            .map(start -> Arrays.copyOf(start.unsafeArray(), TABLE_PREFIX_BYTES))
            .findFirst()
            .orElse(new byte[0]);
    return ByteBuffer.allocate(ROOT.length + table.length + Long.BYTES + remaining)
        .put(ROOT)
        .put(table)
        .putLong(startTs);
  }

  private Bytes key(byte kind, int writeSet, int index) {
    return Bytes.wrap(
        prefix(1 + 2 * Integer.BYTES).put(kind).putInt(writeSet).putInt(index).array());
  }

  /**
   * Returns the generation of a write; see {@link FlushedWrites}. The upper 32 bits hold the write
   * set number. The stores use it to tell which write set owns a key, so an attempt that takes over
   * does not affect the keys of other write sets.
   */
  static long generation(int writeSet, int number) {
    return ((long) writeSet << Integer.SIZE) | number;
  }

  /**
   * Returns the flush generation for a write that the committing process makes on behalf of a
   * task's write set, after all tasks have finished.
   */
  static long closingGeneration(int writeSet, int number) {
    return generation(WRITE_SETS_MAX + writeSet, number);
  }

  int requireWriteSet(int writeSet) {
    if (writeSet < 0 || writeSet >= writeSets) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "Task "
              + writeSet
              + " is out of range: the distributed transaction has "
              + writeSets
              + " tasks");
    }
    return writeSet;
  }

  void requireInside(Bytes key) {
    if (ranges.stream().noneMatch(range -> range.contains(key))) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "Key " + key + " is outside the key ranges of the distributed transaction",
          key);
    }
  }

  byte[] encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(VERSION);
      out.writeLong(startTs);
      out.writeInt(writeSets);
      out.writeInt(ranges.size());
      for (KeyRange range : ranges) {
        writeKey(out, range.start());
        writeKey(out, range.end());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static void writeKey(DataOutputStream out, Bytes key) throws IOException {
    out.writeShort(key.length());
    out.write(key.unsafeArray());
  }

  static DistributedState decode(byte[] bytes) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      int version = in.readUnsignedByte();
      if (version != VERSION) {
        throw unreadable("format version " + version + " is not the supported version " + VERSION);
      }
      long startTs = in.readLong();
      int writeSets = in.readInt();
      int count = in.readInt();
      if (count < 0 || count > RANGES_MAX) {
        throw unreadable("invalid range count " + count);
      }
      List<KeyRange> ranges = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        ranges.add(new KeyRange(readKey(in), readKey(in)));
      }
      return new DistributedState(startTs, writeSets, ranges);
    } catch (IOException e) {
      throw unreadable("the data is truncated");
    }
  }

  private static Bytes readKey(DataInputStream in) throws IOException {
    byte[] key = new byte[in.readUnsignedShort()];
    in.readFully(key);
    return Bytes.wrap(key);
  }

  private static InvalidRequestException unreadable(String reason) {
    return new InvalidRequestException(
        ErrorCode.INVALID_ARGUMENT,
        "Invalid distributed transaction state: "
            + reason
            + ". Pass the result of state() unchanged, and use the same client version in all"
            + " processes.");
  }
}
