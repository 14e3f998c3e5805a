package io.arrowraft.runtime.security;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The port through which a store applies the grants of SQL users. A future fails with {@link
 * Denial} if the user lacks a privilege. Any other failure means that the decision is not known,
 * and the request must not run either. Thread-safe, and no method blocks.
 */
public interface GrantAuthority {
  /** States the privilege that a user lacks, and the statement that grants it. */
  final class Denial extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Denial(String message) {
      super(message, null, false, false);
    }
  }

  /**
   * The status of the transaction that has locked a key.
   *
   * @param commitTs 0 unless the state is {@code COMMITTED}
   */
  record LockStatus(State state, long commitTs) {
    /** What the caller may do with the lock. */
    public enum State {
      /** The caller must retry its request. */
      ALIVE,
      /** The transaction can commit only after the caller's snapshot. */
      PUSHED,
      /** The lock is pessimistic and can be released. */
      ABANDONED,
      COMMITTED,
      ROLLED_BACK
    }
  }

  /**
   * Checks the accesses of one request.
   *
   * @param startTs the start timestamp if the request is an optimistic prewrite, and 0 otherwise
   * @return the keys of {@link KeyAccess.Kind#PUT} accesses that the user may create but not
   *     overwrite, each with the denial to report if it exists
   */
  CompletableFuture<Map<Bytes, Denial>> check(String user, List<KeyAccess> accesses, long startTs);

  /**
   * Returns whether a user's import needs no record for backups: the user is not restricted, or the
   * range is in a staging table that has not been published when this is called.
   *
   * @param range encoded keys
   */
  CompletableFuture<Boolean> mayImportUnrecorded(String user, KeyRange range);

  /** Describes a write for the audit log if it changes a table, view, namespace or user. */
  Optional<String> describeCatalogChange(KeyAccess write);

  /**
   * Allocates a table id that the user can load and then publish under the given name only.
   *
   * @return empty if the user is not restricted
   */
  CompletableFuture<OptionalLong> reserveTableId(String user, String namespace, String table);

  /**
   * Starts the oldest pending schema change of a table, without waiting for it.
   *
   * @return false, and starts nothing, if the user is not restricted
   */
  CompletableFuture<Boolean> runSchemaChange(String user, String namespace, String table);

  /**
   * Determines the outcome of a transaction from its primary key, and rolls it back if it has
   * expired.
   *
   * @return the commit timestamp, 0 if it was rolled back, or empty if it is still undecided
   */
  CompletableFuture<OptionalLong> outcome(Bytes primary, long startTs);

  /** Like {@link #outcome}, but treats the transaction as expired. */
  CompletableFuture<OptionalLong> decide(Bytes primary, long startTs);

  /**
   * Checks a transaction at its primary key, and pushes it past a reader's timestamp if possible.
   *
   * @param callerTs the read timestamp, or 0 for none
   */
  CompletableFuture<LockStatus> status(Bytes primary, long startTs, long callerTs);

  /**
   * Checks the transaction that has locked a key, as a client does that has encountered the lock.
   * If the lock no longer exists, the state is {@code ALIVE}.
   *
   * @param callerTs the caller's read timestamp, or 0 for a writer
   */
  CompletableFuture<LockStatus> statusOfLock(Bytes key, long startTs, long callerTs);

  /** Resolves, or waits for, the locks in a range whose transactions started by {@code maxTs}. */
  CompletableFuture<Void> resolveLocks(Bytes start, Bytes end, long maxTs);

  /**
   * Returns the ranges to which a user has no access of any kind, from the current grants. The keys
   * are encoded, and the ranges are sorted and neither overlap nor touch.
   */
  CompletableFuture<List<KeyRange>> hiddenRanges(String user);

  /** Returns a predicate for the keys that a response may reveal to a user. */
  CompletableFuture<Predicate<Bytes>> visibleKeys(String user);
}
