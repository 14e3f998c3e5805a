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
 * All that a process must know to take part in a distributed transaction, and the keys of the
 * transaction's own records.
 *
 * <p>Its bytes: a version byte, then the fields in order.
 *
 * @param shares how many there are, numbered from 0
 * @param ranges in which the transaction writes
 */
record DistributedState(long startTs, int shares, List<KeyRange> ranges) {
  private static final int VERSION = 1;
  private static final int RANGES_MAX = 1 << 16;

  /** Greater numbers are those of writers that come when all shares have finished. */
  private static final int SHARES_MAX = 1 << 30;

  /** Beside the definitions of tables, where no table has its rows. */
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

  /** The key whose commit decides. */
  Bytes primary() {
    return key(PRIMARY, 0, 0);
  }

  /** Is written, as a deletion, once a share is whole. */
  Bytes finished(int share) {
    return key(FINISHED, share, 0);
  }

  /** Is written, as a deletion, for the attempt that finished with an input of this digest. */
  Bytes digest(int share, long digest) {
    byte[] prefix = key(DIGEST, share, 0).unsafeArray();
    return Bytes.wrap(
        ByteBuffer.allocate(prefix.length + Long.BYTES).put(prefix).putLong(digest).array());
  }

  /** An entry of a share's log. */
  Bytes entry(int share, int index) {
    return key(LOG, share, index);
  }

  /** Some of the {@link TakenKeys} of a share, of which there are as many records as are there. */
  Bytes taken(int share, int index) {
    return key(TAKEN, share, index);
  }

  /** The keys of the {@link CommitGuards}. */
  KeyRange guards() {
    return KeyRange.prefix(key(GUARD, 0, 0).unsafeArray());
  }

  /** The transaction's own records. */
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

  /** Of a write on behalf of a share after all have finished. */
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
