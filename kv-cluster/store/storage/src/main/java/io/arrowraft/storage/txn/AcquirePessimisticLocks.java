package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.MvccReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Acquires pessimistic locks on keys that a transaction is about to read or change. Locks either
 * all keys or none. Follows TiKV's {@code acquire_pessimistic_lock}.
 *
 * @param primary the transaction's primary key
 * @param lockTtlMillis time after which other transactions may treat the transaction as abandoned
 * @param forUpdateTs the statement's read timestamp; a newer version is a conflict
 * @param minCommitTs the minimum commit timestamp; 0 if readers may not push it
 * @param reading what to return for each key
 * @param onlyIfExists whether to skip keys that have no value; requires {@code Reading.VALUE}
 * @param allowLockWithConflict whether to lock despite a newer version and report the conflict
 */
public record AcquirePessimisticLocks(
    List<Key> keys,
    Bytes primary,
    long startTs,
    long lockTtlMillis,
    long forUpdateTs,
    long minCommitTs,
    Reading reading,
    boolean onlyIfExists,
    boolean allowLockWithConflict)
    implements Command<List<AcquirePessimisticLocks.Acquired>> {

  /**
   * A key to lock.
   *
   * @param mustNotExist whether an existing value is an error
   */
  public record Key(Bytes key, boolean mustNotExist) {
    public Key {
      Objects.requireNonNull(key, "key");
    }
  }

  /** What to read from each key when locking it. */
  public enum Reading {
    NOTHING,
    EXISTENCE,
    VALUE
  }

  /**
   * The result for one locked key.
   *
   * @param exists whether the key has a value; false if not requested
   * @param value the value if it was requested and exists; null otherwise
   * @param conflictTs commit timestamp of the conflicting newer version, or 0 if there is none. If
   *     nonzero, the key was locked and read as of this timestamp
   */
  public record Acquired(boolean exists, Bytes value, long conflictTs) {}

  public AcquirePessimisticLocks {
    keys = List.copyOf(keys);
    Objects.requireNonNull(primary, "primary");
    Objects.requireNonNull(reading, "reading");
    if (onlyIfExists && reading != Reading.VALUE) {
      throw new IllegalArgumentException(
          "Locking a key only if it exists requires returning its value (return_values)");
    }
    if (forUpdateTs == 0) {
      throw new IllegalArgumentException("A pessimistic lock requires a nonzero for_update_ts");
    }
  }

  @Override
  public List<Bytes> latchKeys() {
    return LatchKeys.of(keys.stream().map(Key::key).toList());
  }

  @Override
  public CommandOutcome<List<Acquired>> evaluate(MvccReader reader) {
    ModificationBuffer changes = new ModificationBuffer();
    PessimisticLockRules rules = new PessimisticLockRules(this, reader, changes);
    List<Acquired> acquired = new ArrayList<>(keys.size());
    try {
      long bytes = 0;
      for (Key key : keys) {
        Acquired one = rules.lock(key);
        bytes += one.value() == null ? 0 : one.value().length();
        CommandTooLargeException.check("values", bytes);
        acquired.add(one);
      }
      return CommandOutcome.success(List.copyOf(acquired), changes, rules.observedTs());
    } catch (CommandAbortException abort) {
      List<TxnError> errors =
          abort.error() instanceof TxnError.KeyLocked
              ? blockingLocks(reader, keys.subList(acquired.size(), keys.size()))
              : List.of(abort.error());
      return CommandOutcome.failure(errors, rules.observedTs());
    }
  }

  /**
   * Returns the locks of other transactions on {@code rest}. TiKV reports only the first, so a
   * client that skips locked keys would need one request for each of them.
   */
  private List<TxnError> blockingLocks(MvccReader reader, List<Key> rest) {
    List<TxnError> errors = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < rest.size() && bytes < Prewrite.REPORTED_LOCK_BYTES_MAX; i++) {
      Bytes key = rest.get(i).key();
      Lock lock = reader.lock(key);
      if (lock != null && lock.startTs() != startTs) {
        errors.add(new TxnError.KeyLocked(new LockedKey(key, lock)));
        bytes += key.length() + lock.keyBytes();
      }
    }
    return errors;
  }
}
