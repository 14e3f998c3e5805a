package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Bytes;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * A commit or rollback record in the format of TiKV's {@code txn_types::Write}.
 *
 * @param startTs start timestamp of the transaction that wrote the record
 * @param shortValue the inline value; null if there is no value or it is in column family DEFAULT
 * @param overlappedRollback whether this record also serves as the protected rollback of the
 *     transaction whose start timestamp equals its commit timestamp; the two records would have the
 *     same key
 * @param gcFence present if the record was rewritten to mark an overlapped rollback: the commit
 *     timestamp of the next PUT or DELETE at that time, or 0 if there was none. If that version no
 *     longer exists, this record is invalid too, because garbage collection removed both before the
 *     rewrite was applied
 * @param txnSource origin of the write for change feeds; 0 for none
 * @param unknownTail unrecognized trailing fields, preserved verbatim
 */
public record Write(
    WriteType type,
    long startTs,
    Bytes shortValue,
    boolean overlappedRollback,
    OptionalLong gcFence,
    long txnSource,
    Bytes unknownTail) {

  static final int OVERLAPPED_ROLLBACK_TAG = 'R';
  static final int GC_FENCE_TAG = 'F';
  static final int TXN_SOURCE_TAG = 'S';

  /**
   * Inline value that marks a rollback record as protected, so that later rollbacks do not remove
   * it.
   */
  private static final Bytes PROTECTED = Bytes.ofUtf8("p");

  public Write {
    Objects.requireNonNull(type, "type");
    Objects.requireNonNull(gcFence, "gcFence");
    Objects.requireNonNull(unknownTail, "unknownTail");
  }

  /** Creates the record that commits a lock. */
  public static Write committing(Lock lock, boolean overlappedRollback) {
    return new Write(
        WriteType.committing(lock.type()),
        lock.startTs(),
        lock.shortValue(),
        overlappedRollback,
        OptionalLong.empty(),
        lock.txnSource(),
        Bytes.EMPTY);
  }

  /** Creates a rollback record. */
  public static Write rollback(long startTs, boolean isProtected) {
    return new Write(
        WriteType.ROLLBACK,
        startTs,
        isProtected ? PROTECTED : null,
        false,
        OptionalLong.empty(),
        0,
        Bytes.EMPTY);
  }

  /**
   * Returns a copy of this commit record that also marks the transaction that started at its commit
   * timestamp as rolled back.
   */
  public Write withOverlappedRollback(long fence) {
    return new Write(
        type, startTs, shortValue, true, OptionalLong.of(fence), txnSource, unknownTail);
  }

  /** Returns whether this is a protected rollback record, which later rollbacks must not remove. */
  public boolean isProtectedRollback() {
    return type == WriteType.ROLLBACK && PROTECTED.equals(shortValue);
  }

  /** Serializes the record to its storage format. */
  public byte[] encode() {
    RecordWriter out = new RecordWriter();
    out.raw(type.tag()).varint(startTs);
    if (shortValue != null) {
      out.raw(Lock.SHORT_VALUE_TAG).raw(shortValue.length()).raw(shortValue);
    }
    if (overlappedRollback) {
      out.raw(OVERLAPPED_ROLLBACK_TAG);
    }
    if (gcFence.isPresent()) {
      out.raw(GC_FENCE_TAG).fixed(gcFence.getAsLong());
    }
    if (txnSource != 0) {
      out.raw(TXN_SOURCE_TAG).varint(txnSource);
    }
    return out.raw(unknownTail).toByteArray();
  }

  /**
   * Parses a record from its storage format.
   *
   * @throws io.arrowraft.storage.engine.EngineException of kind CORRUPTION if the record is
   *     malformed
   */
  public static Write decode(byte[] stored) {
    return new WriteView().parse(stored, stored.length).toWrite();
  }
}
