package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.storage.mvcc.CommitRecord;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.MvccReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The first phase of a commit: checks for conflicts and writes the transaction's mutations under
 * locks. Locks either all keys of the command or none. Existing pessimistic locks of the
 * transaction are converted to prewrite locks.
 *
 * <p>If async or one-phase commit is requested but not possible, the command writes two-phase locks
 * and returns 0 for both timestamps of the result.
 *
 * @param primary the transaction's primary key
 * @param lockTtlMillis time after which other transactions may treat the transaction as abandoned
 * @param txnSize estimated number of keys in the transaction
 * @param minCommitTs the minimum commit timestamp; 0 if readers may not push it
 * @param skipConstraintCheck whether the client guarantees that no key has a newer version
 * @param assertionLevel how strictly assertions are checked
 * @param commitMode the requested commit protocol
 * @param forUpdateTs the highest timestamp at which a pessimistic transaction has locked or read; 0
 *     for an optimistic transaction
 */
public record Prewrite(
    List<PrewriteMutation> mutations,
    Bytes primary,
    long startTs,
    long lockTtlMillis,
    long txnSize,
    long minCommitTs,
    boolean skipConstraintCheck,
    AssertionLevel assertionLevel,
    CommitMode commitMode,
    long forUpdateTs)
    implements Command<Prewrite.Result> {

  /**
   * Maximum total size of the conflicting locks reported in one response. The client resolves them
   * and encounters any others when it retries.
   */
  static final long REPORTED_LOCK_BYTES_MAX = 1 << 20;

  /** A client's assertion about whether a key exists before the mutation. */
  public enum Assertion {
    NONE,
    EXISTS,
    NOT_EXISTS
  }

  /** How strictly assertions are checked. */
  public enum AssertionLevel {
    OFF,
    /** Checks assertions only where no extra read is needed. */
    FAST,
    STRICT
  }

  /**
   * The result of a successful prewrite.
   *
   * @param minCommitTs the minimum commit timestamp of an async commit; 0 after a fallback to
   *     two-phase commit
   * @param onePhaseCommitTs the commit timestamp of a one-phase commit; 0 otherwise
   */
  public record Result(long minCommitTs, long onePhaseCommitTs) {
    static final Result TWO_PHASE = new Result(0, 0);
  }

  public Prewrite {
    mutations = List.copyOf(mutations);
    Objects.requireNonNull(primary, "primary");
    Objects.requireNonNull(assertionLevel, "assertionLevel");
    Objects.requireNonNull(commitMode, "wish");
    if (forUpdateTs != 0
        && mutations.stream()
            .anyMatch(each -> each.operation() == PrewriteMutation.Operation.CHECK_NOT_EXISTS)) {
      throw new IllegalArgumentException(
          "CHECK_NOT_EXISTS is not allowed in a pessimistic prewrite; check existence when locking"
              + " the key");
    }
  }

  /** Creates a prewrite for an optimistic two-phase commit. */
  public Prewrite(
      List<PrewriteMutation> mutations,
      Bytes primary,
      long startTs,
      long lockTtlMillis,
      long txnSize,
      long minCommitTs,
      boolean skipConstraintCheck,
      AssertionLevel assertionLevel) {
    this(
        mutations,
        primary,
        startTs,
        lockTtlMillis,
        txnSize,
        minCommitTs,
        skipConstraintCheck,
        assertionLevel,
        CommitMode.TWO_PHASE,
        0);
  }

  /** Returns a copy for a pessimistic transaction. */
  public Prewrite pessimistic(long newestForUpdateTs) {
    return new Prewrite(
        mutations,
        primary,
        startTs,
        lockTtlMillis,
        txnSize,
        minCommitTs,
        skipConstraintCheck,
        assertionLevel,
        commitMode,
        newestForUpdateTs);
  }

  boolean isPessimistic() {
    return forUpdateTs != 0;
  }

  @Override
  public List<Bytes> latchKeys() {
    return LatchKeys.of(mutations.stream().map(PrewriteMutation::key).toList());
  }

  /** Evaluates as a two-phase commit, the only protocol possible without in-memory locks. */
  @Override
  public CommandOutcome<Result> evaluate(MvccReader reader) {
    return evaluate(reader, new TwoPhaseLocks(this, 0));
  }

  @Override
  public CommandOutcome<Result> evaluate(MvccReader reader, CommandMemoryLocks memoryLocks) {
    for (CommitMode left = commitMode; !left.isTwoPhase(); left = left.fallback()) {
      try {
        CommandOutcome<Result> outcome =
            evaluate(reader, new AsyncPrewriteLocks(this, left, reader, memoryLocks));
        if (outcome.modifications().isEmpty()) {
          memoryLocks.release();
        }
        return outcome;
      } catch (CommitFallbackException cannot) {
        memoryLocks.release();
      }
    }
    return evaluate(reader, new TwoPhaseLocks(this, commitFloor(memoryLocks)));
  }

  /** Returns the {@link Lock#commitFloor} of the locks that are written now. */
  long commitFloor(CommandMemoryLocks memoryLocks) {
    long sealedTs = memoryLocks.sealedTs();
    return Timestamps.isAfter(sealedTs, startTs) ? sealedTs + 1 : 0;
  }

  CommandOutcome<Result> evaluate(MvccReader reader, PrewriteLocks locks) {
    ModificationBuffer changes = new ModificationBuffer();
    List<TxnError> locked = new ArrayList<>();
    long lockedBytes = 0;
    TxnError assertionFailure = null;
    PrewriteRules rules = new PrewriteRules(this, reader, changes, locks);
    for (PrewriteMutation mutation : mutations) {
      try {
        rules.apply(mutation);
      } catch (CommandAbortException abort) {
        TxnError error = abort.error();
        long committedTs = mayBeOwnCommit(error) ? committedTs(reader, mutation.key()) : 0;
        if (committedTs != 0) {
          // This is a duplicate prewrite of a committed transaction, so report success. Locking
          // again would leave an orphaned lock, and an error would make the client treat the
          // transaction as failed (rule 30).
          return CommandOutcome.success(
              locks.committedBefore(committedTs), new ModificationBuffer(), observedTs());
        }
        if (error instanceof TxnError.KeyLocked keyLocked) {
          if (lockedBytes < REPORTED_LOCK_BYTES_MAX) {
            locked.add(error);
            lockedBytes += keyLocked.locked().lock().keyBytes();
          }
        } else if (error instanceof TxnError.AssertionFailed) {
          // Keep going: any other error is more informative than a failed assertion.
          assertionFailure = assertionFailure == null ? error : assertionFailure;
        } else {
          return CommandOutcome.failure(List.of(error), observedTs());
        }
      }
    }
    if (assertionFailure != null) {
      return CommandOutcome.failure(List.of(assertionFailure), observedTs());
    }
    return locked.isEmpty()
        ? CommandOutcome.success(locks.finish(changes), changes, observedTs())
        : CommandOutcome.failure(locked, observedTs());
  }

  private static boolean mayBeOwnCommit(TxnError error) {
    return error instanceof TxnError.KeyLocked
        || error instanceof TxnError.PessimisticLockNotFound
        || (error instanceof TxnError.WriteConflict conflict
            && Timestamps.isAfter(conflict.conflictCommitTs(), conflict.startTs()));
  }

  /** Returns the timestamp at which this transaction committed the key; 0 if it has not. */
  private long committedTs(MvccReader reader, Bytes key) {
    return reader.commitRecord(key, startTs) instanceof CommitRecord.Found found
            && !found.isRollback()
        ? found.record().commitTs()
        : 0;
  }

  /**
   * Returns the start timestamp if any mutation checks that its key does not exist, because that
   * check counts as a read. Otherwise returns 0.
   */
  private long observedTs() {
    return mutations.stream().anyMatch(mutation -> mutation.operation().mustNotExist())
        ? startTs
        : 0;
  }
}
