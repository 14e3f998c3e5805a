package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A lock record in the format of TiKV's {@code txn_types::Lock}: type byte, primary key, start
 * timestamp and TTL, followed by tagged optional fields in a fixed order.
 *
 * @param primary user key of the transaction's primary lock
 * @param ttlMillis time after the physical part of startTs at which the lock expires; unsigned, so
 *     -1 never expires
 * @param shortValue the value to commit if it is short enough to inline; null otherwise
 * @param forUpdateTs 0 unless the transaction is pessimistic
 * @param txnSize the client's estimate of the number of keys in the transaction
 * @param minCommitTs minimum commit timestamp; 0 if none was requested
 * @param asyncCommit whether the transaction uses async commit
 * @param secondaries the transaction's other keys; set only on the primary lock of an async commit
 * @param rollbackTs protected rollbacks of other transactions that the commit must not overwrite
 * @param txnSource origin of the write for change feeds; 0 for none
 * @param lockedWithConflict whether a pessimistic lock was acquired despite a newer version
 * @param generation flush generation of a pipelined transaction; 0 for none
 * @param otherFlushes the latest flush of this key by each other writer of the same transaction; an
 *     extension of TiKV's format
 * @param commitFloor the lowest commit timestamp that the reads before the prewrite allow; 0 if
 *     they allow any. Unlike minCommitTs, it does not permit readers to push the transaction. An
 *     extension of TiKV's format
 * @param owner the user that wrote the lock if grants restrict it; otherwise empty. An extension of
 *     TiKV's format
 * @param unknownTail unrecognized trailing fields, preserved verbatim
 */
public record Lock(
    LockType type,
    Bytes primary,
    long startTs,
    long ttlMillis,
    Bytes shortValue,
    long forUpdateTs,
    long txnSize,
    long minCommitTs,
    boolean asyncCommit,
    List<Bytes> secondaries,
    List<Long> rollbackTs,
    long txnSource,
    boolean lockedWithConflict,
    long generation,
    List<Flushed> otherFlushes,
    long commitFloor,
    Bytes owner,
    Bytes unknownTail) {

  /**
   * A write of a key that a pipelined transaction has flushed: its flush generation, and the lock
   * type that this write alone would produce.
   */
  public record Flushed(long generation, LockType type) {}

  /** The longest value that is stored inside lock and write records. */
  public static final int SHORT_VALUE_BYTES_MAX = 255;

  static final int SHORT_VALUE_TAG = 'v';
  private static final int FOR_UPDATE_TS_TAG = 'f';
  private static final int TXN_SIZE_TAG = 't';
  private static final int MIN_COMMIT_TS_TAG = 'c';
  private static final int ASYNC_COMMIT_TAG = 'a';
  private static final int ROLLBACK_TS_TAG = 'r';
  static final int LAST_CHANGE_TAG = 'l';
  private static final int TXN_SOURCE_TAG = 's';
  private static final int LOCKED_WITH_CONFLICT_TAG = 'F';
  private static final int GENERATION_TAG = 'g';
  private static final int OTHER_FLUSHES_TAG = 'w';
  private static final int COMMIT_FLOOR_TAG = 'b';
  private static final int OWNER_TAG = 'o';

  public Lock {
    Objects.requireNonNull(type, "type");
    Objects.requireNonNull(primary, "primary");
    secondaries = List.copyOf(secondaries);
    rollbackTs = List.copyOf(rollbackTs);
    otherFlushes = List.copyOf(otherFlushes);
    Objects.requireNonNull(owner, "owner");
    Objects.requireNonNull(unknownTail, "unknownTail");
  }

  /** Creates a lock for an ordinary two-phase commit. */
  public static Lock twoPhase(
      LockType type,
      Bytes primary,
      long startTs,
      long ttlMillis,
      Bytes shortValue,
      long txnSize,
      long minCommitTs) {
    return new Lock(
        type,
        primary,
        startTs,
        ttlMillis,
        shortValue,
        0,
        txnSize,
        minCommitTs,
        false,
        List.of(),
        List.of(),
        0,
        false,
        0,
        List.of(),
        0,
        Bytes.EMPTY,
        Bytes.EMPTY);
  }

  /**
   * Creates a pessimistic lock, which a transaction acquires before prewrite and which carries no
   * value.
   *
   * @param conflicting whether the lock was acquired despite a version newer than the client's
   *     read; forUpdateTs is then the timestamp of that version
   */
  public static Lock pessimistic(
      Bytes primary,
      long startTs,
      long ttlMillis,
      long forUpdateTs,
      long minCommitTs,
      boolean conflicting) {
    return new Lock(
        LockType.PESSIMISTIC,
        primary,
        startTs,
        ttlMillis,
        null,
        forUpdateTs,
        0,
        minCommitTs,
        false,
        List.of(),
        List.of(),
        0,
        conflicting,
        0,
        List.of(),
        0,
        Bytes.EMPTY,
        Bytes.EMPTY);
  }

  public boolean isPessimistic() {
    return type == LockType.PESSIMISTIC;
  }

  /** Returns whether the lock's TTL has expired at the physical time of {@code currentTs}. */
  public boolean isExpiredAt(long currentTs) {
    return Timestamps.isExpired(startTs, ttlMillis, currentTs);
  }

  /** Returns the greater of two TTLs, compared as unsigned numbers. */
  public static long longerTtl(long left, long right) {
    return Long.compareUnsigned(left, right) >= 0 ? left : right;
  }

  /** Returns the lowest timestamp at which the lock can be committed; 0 if there is no limit. */
  public long earliestCommitTs() {
    return Timestamps.max(minCommitTs, commitFloor);
  }

  public Lock withTtlMillis(long ttl) {
    return new Fields(this).toLock(type, primary, startTs, ttl);
  }

  public Lock withMinCommitTs(long timestamp) {
    return with(fields -> fields.minCommitTs = timestamp);
  }

  public Lock withCommitFloor(long timestamp) {
    return timestamp == commitFloor ? this : with(fields -> fields.commitFloor = timestamp);
  }

  public Lock withOwner(Bytes user) {
    return with(fields -> fields.owner = user);
  }

  /**
   * Returns a copy that records a protected rollback, which the lock's commit must not overwrite.
   */
  public Lock withRollback(long rolledBackStartTs) {
    List<Long> all = new ArrayList<>(rollbackTs);
    all.add(rolledBackStartTs);
    return with(fields -> fields.rollbackTs = all);
  }

  /**
   * Returns a copy with the given for-update timestamp. A nonzero value marks a pessimistic
   * transaction.
   */
  public Lock withForUpdateTs(long timestamp) {
    return timestamp == forUpdateTs ? this : with(fields -> fields.forUpdateTs = timestamp);
  }

  /** Returns a copy with the flush generations of a pipelined transaction. */
  public Lock withFlushes(long flush, List<Flushed> others) {
    return with(
        fields -> {
          fields.generation = flush;
          fields.otherFlushes = others;
        });
  }

  /** Returns a copy marked for async commit. Only the primary lock lists the secondary keys. */
  public Lock withAsyncCommit(long minimumCommitTs, List<Bytes> otherKeys) {
    return with(
        fields -> {
          fields.asyncCommit = true;
          fields.minCommitTs = minimumCommitTs;
          fields.secondaries = otherKeys;
        });
  }

  private Lock with(Consumer<Fields> change) {
    Fields fields = new Fields(this);
    change.accept(fields);
    return fields.toLock(type, primary, startTs, ttlMillis);
  }

  /** Serializes the lock to its storage format. */
  public byte[] encode() {
    RecordWriter out = new RecordWriter();
    out.raw(type.tag()).compactBytes(primary).varint(startTs).varint(ttlMillis);
    if (shortValue != null) {
      out.raw(SHORT_VALUE_TAG).raw(shortValue.length()).raw(shortValue);
    }
    optional(out, FOR_UPDATE_TS_TAG, forUpdateTs);
    optional(out, TXN_SIZE_TAG, txnSize);
    optional(out, MIN_COMMIT_TS_TAG, minCommitTs);
    if (asyncCommit) {
      out.raw(ASYNC_COMMIT_TAG).varint(secondaries.size());
      secondaries.forEach(out::compactBytes);
    }
    if (!rollbackTs.isEmpty()) {
      out.raw(ROLLBACK_TS_TAG).varint(rollbackTs.size());
      rollbackTs.forEach(out::fixed);
    }
    if (txnSource != 0) {
      out.raw(TXN_SOURCE_TAG).varint(txnSource);
    }
    if (lockedWithConflict) {
      out.raw(LOCKED_WITH_CONFLICT_TAG);
    }
    optional(out, GENERATION_TAG, generation);
    if (!otherFlushes.isEmpty()) {
      out.raw(OTHER_FLUSHES_TAG).varint(otherFlushes.size());
      otherFlushes.forEach(other -> out.fixed(other.generation()).raw(other.type().tag()));
    }
    optional(out, COMMIT_FLOOR_TAG, commitFloor);
    if (!owner.isEmpty()) {
      out.raw(OWNER_TAG).compactBytes(owner);
    }
    return out.raw(unknownTail).toByteArray();
  }

  private static void optional(RecordWriter out, int tag, long value) {
    if (value != 0) {
      out.raw(tag).fixed(value);
    }
  }

  /**
   * Parses a lock from its storage format.
   *
   * @throws io.arrowraft.storage.engine.EngineException of kind CORRUPTION if the record is
   *     malformed
   */
  public static Lock decode(byte[] stored) {
    RecordReader in = new RecordReader("lock").open(stored, 0, stored.length);
    LockType type = LockType.ofTag(in.raw());
    if (type == null) {
      throw in.malformed();
    }
    Bytes primary = in.compactBytes();
    long startTs = in.varint();
    long ttl = in.hasMore() ? in.varint() : 0;
    return new Fields().read(in).toLock(type, primary, startTs, ttl);
  }

  /** Holds the optional fields while a lock is decoded or copied. */
  private static final class Fields {
    private Bytes shortValue;
    private long forUpdateTs;
    private long txnSize;
    private long minCommitTs;
    private boolean asyncCommit;
    private List<Bytes> secondaries = List.of();
    private List<Long> rollbackTs = List.of();
    private long txnSource;
    private boolean lockedWithConflict;
    private long generation;
    private List<Flushed> otherFlushes = List.of();
    private long commitFloor;
    private Bytes owner = Bytes.EMPTY;
    private Bytes unknownTail = Bytes.EMPTY;

    Fields() {}

    Fields(Lock from) {
      shortValue = from.shortValue;
      forUpdateTs = from.forUpdateTs;
      txnSize = from.txnSize;
      minCommitTs = from.minCommitTs;
      asyncCommit = from.asyncCommit;
      secondaries = from.secondaries;
      rollbackTs = from.rollbackTs;
      txnSource = from.txnSource;
      lockedWithConflict = from.lockedWithConflict;
      generation = from.generation;
      otherFlushes = from.otherFlushes;
      commitFloor = from.commitFloor;
      owner = from.owner;
      unknownTail = from.unknownTail;
    }

    Fields read(RecordReader in) {
      while (in.hasMore()) {
        switch (in.raw()) {
          case SHORT_VALUE_TAG -> shortValue = in.take(in.raw());
          case FOR_UPDATE_TS_TAG -> forUpdateTs = in.fixed();
          case TXN_SIZE_TAG -> txnSize = in.fixed();
          case MIN_COMMIT_TS_TAG -> minCommitTs = in.fixed();
          case ASYNC_COMMIT_TAG -> readSecondaries(in);
          case ROLLBACK_TS_TAG -> readRollbacks(in);
          case LAST_CHANGE_TAG -> {
            in.fixed();
            in.varint();
          }
          case TXN_SOURCE_TAG -> txnSource = in.varint();
          case LOCKED_WITH_CONFLICT_TAG -> lockedWithConflict = true;
          case GENERATION_TAG -> generation = in.fixed();
          case OTHER_FLUSHES_TAG -> readOtherFlushes(in);
          case COMMIT_FLOOR_TAG -> commitFloor = in.fixed();
          case OWNER_TAG -> owner = in.compactBytes();
          default -> unknownTail = in.unknownTail();
        }
      }
      return this;
    }

    private void readSecondaries(RecordReader in) {
      asyncCommit = true;
      int count = in.count(1);
      secondaries = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        secondaries.add(in.compactBytes());
      }
    }

    private void readRollbacks(RecordReader in) {
      int count = in.count(8);
      rollbackTs = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        rollbackTs.add(in.fixed());
      }
    }

    private void readOtherFlushes(RecordReader in) {
      int count = in.count(Long.BYTES + 1);
      otherFlushes = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        long flush = in.fixed();
        LockType type = LockType.ofTag(in.raw());
        if (type == null) {
          throw in.malformed();
        }
        otherFlushes.add(new Flushed(flush, type));
      }
    }

    Lock toLock(LockType type, Bytes primary, long startTs, long ttl) {
      return new Lock(
          type,
          primary,
          startTs,
          ttl,
          shortValue,
          forUpdateTs,
          txnSize,
          minCommitTs,
          asyncCommit,
          secondaries,
          rollbackTs,
          txnSource,
          lockedWithConflict,
          generation,
          otherFlushes,
          commitFloor,
          owner,
          unknownTail);
    }
  }

  /** Returns the approximate size in bytes of the lock's primary and secondary keys. */
  public long keyBytes() {
    long bytes = primary.length();
    for (Bytes secondary : secondaries) {
      bytes += secondary.length() + Long.BYTES;
    }
    return bytes;
  }
}
