package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * An entry in a {@link WriteSetLog}.
 *
 * <p>Encoded as a version byte, the kind, the attempt and the keys in order. Keys are
 * prefix-compressed: each is stored as the length of the prefix shared with the previous key,
 * followed by the remaining bytes.
 *
 * @param keys for {@code KEYS}, the keys that the attempt is about to lock; for {@code FINISHED},
 *     the markers that are written when the log is closed
 */
record WriteSetLogEntry(Kind kind, long attempt, List<Bytes> keys) {
  private static final int VERSION = 1;

  enum Kind {
    /** An attempt takes over the write set from earlier attempts. */
    BEGIN,
    KEYS,
    /** The write set is complete and can no longer be taken over. */
    FINISHED
  }

  WriteSetLogEntry(Kind kind, long attempt) {
    this(kind, attempt, List.of());
  }

  Bytes encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(VERSION);
      out.writeByte(kind.ordinal());
      out.writeLong(attempt);
      out.writeInt(keys.size());
      Bytes before = Bytes.EMPTY;
      for (Bytes key : keys) {
        int shared = shared(before, key);
        out.writeShort(shared);
        out.writeShort(key.length() - shared);
        out.write(key.unsafeArray(), shared, key.length() - shared);
        before = key;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Bytes.wrap(bytes.toByteArray());
  }

  private static int shared(Bytes left, Bytes right) {
    int mismatch = Arrays.mismatch(left.unsafeArray(), right.unsafeArray());
    return mismatch < 0 ? right.length() : mismatch;
  }

  static WriteSetLogEntry decode(Bytes key, Bytes stored) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(stored.unsafeArray()))) {
      int version = in.readUnsignedByte();
      int kind = in.readUnsignedByte();
      if (version != VERSION || kind >= Kind.values().length) {
        throw corrupt(
            key, "unsupported format version " + version + " or entry kind " + kind, null);
      }
      long attempt = in.readLong();
      int count = in.readInt();
      List<Bytes> keys = new ArrayList<>();
      byte[] before = new byte[0];
      for (int i = 0; i < count; i++) {
        int shared = in.readUnsignedShort();
        byte[] next = Arrays.copyOf(before, shared + in.readUnsignedShort());
        in.readFully(next, shared, next.length - shared);
        keys.add(Bytes.wrap(next));
        before = next;
      }
      return new WriteSetLogEntry(Kind.values()[kind], attempt, keys);
    } catch (IOException e) {
      throw corrupt(key, "the data is truncated", e);
    }
  }

  private static InvalidRequestException corrupt(Bytes key, String what, Throwable cause) {
    return new InvalidRequestException(
        ErrorCode.CORRUPT_DATA,
        "The write set log entry at " + key + " is corrupt: " + what,
        cause);
  }
}
