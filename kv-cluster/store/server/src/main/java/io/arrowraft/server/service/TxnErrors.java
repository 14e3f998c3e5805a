package io.arrowraft.server.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.kvrpcpb.AlreadyExist;
import io.arrowraft.proto.kvrpcpb.AssertionFailed;
import io.arrowraft.proto.kvrpcpb.CommitTsExpired;
import io.arrowraft.proto.kvrpcpb.Deadlock;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.PrimaryMismatch;
import io.arrowraft.proto.kvrpcpb.TxnLockNotFound;
import io.arrowraft.proto.kvrpcpb.TxnNotFound;
import io.arrowraft.proto.kvrpcpb.WriteConflict;
import io.arrowraft.server.lockwait.WaitFor;
import io.arrowraft.server.txn.LockInfos;
import io.arrowraft.storage.txn.Prewrite;
import io.arrowraft.storage.txn.TxnError;

/** Converts transaction errors to the protocol's {@code KeyError} messages. */
final class TxnErrors {
  private TxnErrors() {}

  static KeyError keyError(TxnError error) {
    KeyError.Builder key = KeyError.newBuilder();
    if (error instanceof TxnError.KeyLocked locked) {
      key.setLocked(LockInfos.of(locked.locked()));
    } else if (error instanceof TxnError.WriteConflict conflict) {
      key.setConflict(conflict(conflict));
    } else if (error instanceof TxnError.AlreadyExists exists) {
      key.setAlreadyExist(AlreadyExist.newBuilder().setKey(wrap(exists.key())));
    } else if (error instanceof TxnError.TxnLockNotFound missing) {
      // Older clients read only the retryable string, and restart the transaction.
      key.setRetryable(text(missing))
          .setTxnLockNotFound(TxnLockNotFound.newBuilder().setKey(wrap(missing.key())));
    } else if (error instanceof TxnError.TxnNotFound missing) {
      key.setTxnNotFound(
          TxnNotFound.newBuilder()
              .setStartTs(missing.startTs())
              .setPrimaryKey(wrap(missing.primaryKey())));
    } else if (error instanceof TxnError.CommitTsExpired expired) {
      key.setCommitTsExpired(
          CommitTsExpired.newBuilder()
              .setStartTs(expired.startTs())
              .setAttemptedCommitTs(expired.attemptedCommitTs())
              .setKey(wrap(expired.key()))
              .setMinCommitTs(expired.minCommitTs()));
    } else if (error instanceof TxnError.PrimaryMismatch mismatch) {
      key.setPrimaryMismatch(
          PrimaryMismatch.newBuilder().setLockInfo(LockInfos.of(mismatch.locked())));
    } else if (error instanceof TxnError.AssertionFailed failed) {
      key.setAssertionFailed(assertion(failed));
    } else {
      key.setAbort(abortText(error));
    }
    return key.build();
  }

  /** Returns the deadlock error for the transaction whose wait completed the cycle. */
  static KeyError deadlock(io.arrowraft.server.lockwait.Deadlock cycle) {
    WaitFor closing = cycle.closing();
    Deadlock.Builder deadlock =
        Deadlock.newBuilder()
            .setLockTs(closing.holder())
            .setLockKey(wrap(closing.key()))
            .setDeadlockKey(wrap(cycle.heldKey()))
            .setDeadlockKeyHash(WaitFor.hash(cycle.heldKey()));
    // Clients expect the wait that completed the cycle to be last.
    cycle.chain().stream().skip(1).forEach(wait -> deadlock.addWaitChain(wait.toProto()));
    deadlock.addWaitChain(closing.toProto());
    return KeyError.newBuilder().setDeadlock(deadlock).build();
  }

  private static WriteConflict conflict(TxnError.WriteConflict conflict) {
    return WriteConflict.newBuilder()
        .setStartTs(conflict.startTs())
        .setConflictTs(conflict.conflictStartTs())
        .setConflictCommitTs(conflict.conflictCommitTs())
        .setKey(wrap(conflict.key()))
        .setPrimary(wrap(conflict.primary()))
        .setReason(
            switch (conflict.reason()) {
              case OPTIMISTIC -> WriteConflict.Reason.Optimistic;
              case SELF_ROLLED_BACK -> WriteConflict.Reason.SelfRolledBack;
              case PESSIMISTIC_RETRY -> WriteConflict.Reason.PessimisticRetry;
              case DEFERRED_CHECK -> WriteConflict.Reason.LazyUniquenessCheck;
            })
        .build();
  }

  private static AssertionFailed assertion(TxnError.AssertionFailed failed) {
    return AssertionFailed.newBuilder()
        .setStartTs(failed.startTs())
        .setKey(wrap(failed.key()))
        .setAssertion(assertion(failed.assertion()))
        .setExistingStartTs(failed.existingStartTs())
        .setExistingCommitTs(failed.existingCommitTs())
        .build();
  }

  private static io.arrowraft.proto.kvrpcpb.Assertion assertion(Prewrite.Assertion assertion) {
    return switch (assertion) {
      case NONE -> io.arrowraft.proto.kvrpcpb.Assertion.None;
      case EXISTS -> io.arrowraft.proto.kvrpcpb.Assertion.Exist;
      case NOT_EXISTS -> io.arrowraft.proto.kvrpcpb.Assertion.NotExist;
    };
  }

  private static String text(TxnError.TxnLockNotFound missing) {
    return "TxnLockNotFound: the transaction "
        + Long.toUnsignedString(missing.startTs())
        + " has no lock on key "
        + missing.key()
        + " to commit: it was rolled back or never prewritten there";
  }

  /**
   * Returns the abort message. It starts with TiKV's name for the error, which clients match on.
   */
  private static String abortText(TxnError error) {
    if (error instanceof TxnError.Committed committed) {
      return "Committed: the transaction "
          + Long.toUnsignedString(committed.startTs())
          + " is already committed at "
          + Long.toUnsignedString(committed.commitTs());
    }
    if (error instanceof TxnError.TooManyWriters tooMany) {
      return "Key %s is written by more than %d tasks of transaction %s. Remove duplicate rows, or use fewer tasks."
          .formatted(tooMany.key(), tooMany.writersMax(), Long.toUnsignedString(tooMany.startTs()));
    }
    if (error instanceof TxnError.LockTypeMismatch mismatch) {
      return "LockTypeNotMatch: key "
          + mismatch.key()
          + " has a lock of a different type from the same transaction "
          + Long.toUnsignedString(mismatch.startTs())
          + ". A transaction cannot mix pessimistic and optimistic locks.";
    }
    if (error instanceof TxnError.PessimisticLockNotFound missing) {
      return "PessimisticLockNotFound: the pessimistic lock of transaction "
          + Long.toUnsignedString(missing.startTs())
          + " on key "
          + missing.key()
          + " was lost ("
          + missing.reason()
          + "). Restart the transaction.";
    }
    if (error instanceof TxnError.PessimisticLockRolledBack rolledBack) {
      return "PessimisticLockRolledBack: the transaction "
          + Long.toUnsignedString(rolledBack.startTs())
          + " was rolled back on key "
          + rolledBack.key()
          + " because it stopped sending heartbeats. Restart the transaction.";
    }
    if (error instanceof TxnError.InvalidCommitTs invalid) {
      return "InvalidTxnTso: commit timestamp "
          + Long.toUnsignedString(invalid.commitTs())
          + " is not after start timestamp "
          + Long.toUnsignedString(invalid.startTs());
    }
    if (error instanceof TxnError.NotOwner foreign) {
      return "Key %s was locked for transaction %s by another user. All processes of a transaction must use certificates with the same common name."
          .formatted(foreign.key(), Long.toUnsignedString(foreign.startTs()));
    }
    if (error instanceof TxnError.Unconfirmed open) {
      return "Key %s cannot be %s, because the primary key of transaction %s does not have that outcome. Finish the primary key first."
          .formatted(
              open.locked().key(),
              open.commitTs() == 0 ? "rolled back" : "committed",
              Long.toUnsignedString(open.locked().lock().startTs()));
    }
    return error.toString();
  }

  private static ByteString wrap(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.unsafeArray());
  }
}
