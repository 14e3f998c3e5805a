package io.arrowraft.backup.log;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.CommittedChange;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.Optional;

/**
 * A committed version of a key in a log file. The versions of a key are adjacent and newest first,
 * except that a copy of the key's earlier state may precede them.
 *
 * @param value empty if the key was deleted
 * @param growth 1 if the key was inserted, -1 if it was deleted, otherwise 0
 */
public record LogVersion(Bytes key, long commit, Optional<Bytes> value, int growth) {
  private static final int DELETED = -1;

  /** Converts a change that was read with its previous value, or a key of a whole state. */
  static LogVersion of(CommittedChange change) {
    int growth = (change.value().isPresent() ? 1 : 0) - (change.previous().isPresent() ? 1 : 0);
    return new LogVersion(change.key(), change.commit().value(), change.value(), growth);
  }

  public long bytes() {
    return (long) key.length() + value.map(Bytes::length).orElse(0);
  }

  /** Returns whether this version replaces {@code earlier}, which precedes it in the log. */
  boolean supersedes(LogVersion earlier) {
    return commit > earlier.commit || !key.equals(earlier.key);
  }

  void write(DataOutputStream out) throws IOException {
    out.writeInt(key.length());
    out.writeInt(value.map(Bytes::length).orElse(DELETED));
    out.writeLong(commit);
    out.writeByte(growth);
    out.write(key.unsafeArray());
    out.write(value.orElse(Bytes.EMPTY).unsafeArray());
  }

  /** Reads the next version, or returns null at the end. The stream must support marks. */
  static LogVersion read(DataInputStream in) throws IOException {
    in.mark(1);
    if (in.read() < 0) {
      return null;
    }
    in.reset();
    int keyLength = in.readInt();
    int valueLength = in.readInt();
    long commit = in.readLong();
    int growth = in.readByte();
    Bytes key = bytes(in, keyLength);
    return new LogVersion(
        key,
        commit,
        valueLength == DELETED ? Optional.empty() : Optional.of(bytes(in, valueLength)),
        growth);
  }

  /** Does not allocate {@code length} in advance, because the checksum comes only at the end. */
  private static Bytes bytes(DataInputStream in, int length) throws IOException {
    byte[] bytes = in.readNBytes(Math.max(0, length));
    if (bytes.length != length) {
      throw new EOFException("invalid length " + length);
    }
    return Bytes.wrap(bytes);
  }
}
