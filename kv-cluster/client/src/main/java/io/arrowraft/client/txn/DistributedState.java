package io.arrowraft.client.txn;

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
import java.util.List;

/**
 * The state that a process needs to join a distributed transaction. Also defines the keys of the
 * transaction's internal records.
 *
 * <p>Encoded as a version byte followed by the fields in order.
 *
 * @param shares number of shares (task write sets), which are numbered from 0
 * @param ranges the key ranges that the transaction may write to
 */
record DistributedState(long startTs, int shares, List<KeyRange> ranges) {
  private static final int VERSION = 1;
  private static final int RANGES_MAX = 1 << 16;

  /** Higher share numbers are reserved for writes made after all shares have finished. */
  private static final int SHARES_MAX = 1 << 30;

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
    if (shares < 1 || shares > SHARES_MAX || ranges.isEmpty() || ranges.size() > RANGES_MAX) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "a distributed transaction needs a share and a range of keys to write to, and takes up to"
              + " "
              + RANGES_MAX
              + " ranges, but has "
              + shares
              + " shares and "
              + ranges.size()
              + " ranges");
    }
  }

  /** Returns the primary key, whose commit decides the transaction's outcome. */
  Bytes primary() {
    return key(PRIMARY, 0, 0);
  }

  /** Returns the marker key that is written, as a delete, when a share is complete. */
  Bytes finished(int share) {
    return key(FINISHED, share, 0);
  }

  /**
   * Returns the marker key that is written, as a delete, by the attempt that finished with this
   * input digest.
   */
  Bytes digest(int share, long digest) {
    byte[] prefix = key(DIGEST, share, 0).unsafeArray();
    return Bytes.wrap(
        ByteBuffer.allocate(prefix.length + Long.BYTES).put(prefix).putLong(digest).array());
  }

  /** Returns the key of an entry in a share's log. */
  Bytes entry(int share, int index) {
    return key(LOG, share, index);
  }

  /**
   * Returns the key of one of a share's {@link TakenKeys} records. Records are numbered
   * consecutively; their count is not stored.
   */
  Bytes taken(int share, int index) {
    return key(TAKEN, share, index);
  }

  /** Returns the key range of the {@link CommitGuards}. */
  KeyRange guards() {
    return KeyRange.prefix(key(GUARD, 0, 0).unsafeArray());
  }

  /** Returns the key range of all the transaction's internal records. */
  KeyRange records() {
    return KeyRange.prefix(
        ByteBuffer.allocate(ROOT.length + Long.BYTES).put(ROOT).putLong(startTs).array());
  }

  private Bytes key(byte kind, int share, int index) {
    return Bytes.wrap(
        ByteBuffer.allocate(ROOT.length + Long.BYTES + 1 + 2 * Integer.BYTES)
            .put(ROOT)
            .putLong(startTs)
            .put(kind)
            .putInt(share)
            .putInt(index)
            .array());
  }

  /**
   * Of a write; see {@link FlushedWrites}. The share is in the upper half: by that the stores know
   * whose a key is, and an attempt that takes over leaves those of other shares alone.
   */
  static long generation(int share, int number) {
    return ((long) share << Integer.SIZE) | number;
  }

  /** Returns the generation of a write made on behalf of a share after all shares have finished. */
  static long closingGeneration(int share, int number) {
    return generation(SHARES_MAX + share, number);
  }

  int requireShare(int share) {
    if (share < 0 || share >= shares) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "there is no share " + share + ": the transaction was begun with " + shares);
    }
    return share;
  }

  void requireInside(Bytes key) {
    if (ranges.stream().noneMatch(range -> range.contains(key))) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "key " + key + " lies outside of the ranges that the transaction was begun with",
          key);
    }
  }

  byte[] encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(VERSION);
      out.writeLong(startTs);
      out.writeInt(shares);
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
        throw unreadable("its format version is " + version + ", this client knows " + VERSION);
      }
      long startTs = in.readLong();
      int shares = in.readInt();
      int count = in.readInt();
      if (count < 0 || count > RANGES_MAX) {
        throw unreadable("it claims " + count + " ranges");
      }
      List<KeyRange> ranges = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        ranges.add(new KeyRange(readKey(in), readKey(in)));
      }
      return new DistributedState(startTs, shares, ranges);
    } catch (IOException e) {
      throw unreadable("it ends too early");
    }
  }

  private static Bytes readKey(DataInputStream in) throws IOException {
    byte[] key = new byte[in.readUnsignedShort()];
    in.readFully(key);
    return Bytes.wrap(key);
  }

  private static InvalidRequestException unreadable(String why) {
    return new InvalidRequestException(
        ErrorCode.INVALID_ARGUMENT,
        "this is not the state of a distributed transaction: "
            + why
            + "; pass on what state() returned, between clients of one version");
  }
}
