package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.LockConflictException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.proto.kvrpcpb.Deadlock;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.kvrpcpb.WriteConflict;
import java.util.stream.Collectors;

/** Translates the key errors returned by stores into client exceptions. */
final class KeyErrors {
  private KeyErrors() {}

  /**
   * Returns the exception for a key error that cannot be resolved by waiting or by using a new
   * timestamp.
   */
  static ArrowraftException failure(KeyError error, long startTs) {
    if (error.hasConflict()) {
      WriteConflict conflict = error.getConflict();
      return new TransactionAbortedException(
          ErrorCode.WRITE_CONFLICT,
          "Write conflict: key "
              + Wire.of(conflict.getKey())
              + " was written by transaction "
              + conflict.getConflictTs()
              + " after transaction "
              + startTs
              + " began",
          Wire.of(conflict.getKey()));
    }
    if (error.hasSafePointPassed()) {
      return new TransactionAbortedException(
          ErrorCode.TIMESTAMP_TOO_OLD,
          "Timestamp "
              + Timestamps.describe(error.getSafePointPassed().getTimestamp())
              + " of transaction "
              + Long.toUnsignedString(startTs)
              + " is older than the GC safe point "
              + Timestamps.describe(error.getSafePointPassed().getSafePoint())
              + ", so the versions that it needs may have been removed");
    }
    if (error.hasDeadlock()) {
      return new TransactionAbortedException(
          ErrorCode.DEADLOCK,
          "Transaction "
              + startTs
              + " deadlocked while waiting for key "
              + Wire.of(error.getDeadlock().getLockKey())
              + ": "
              + chain(error.getDeadlock()));
    }
    if (error.hasAlreadyExist()) {
      return new InvalidRequestException(
          ErrorCode.KEY_EXISTS,
          "Key " + Wire.of(error.getAlreadyExist().getKey()) + " already exists",
          Wire.of(error.getAlreadyExist().getKey()));
    }
    if (error.hasLocked()) {
      return new LockConflictException(
          ErrorCode.LOCK_WAIT_TIMEOUT,
          "Key "
              + Wire.of(error.getLocked().getKey())
              + " is locked by transaction "
              + error.getLocked().getLockVersion());
    }
    if (error.hasAssertionFailed()) {
      return new InvalidRequestException(
          ErrorCode.REQUEST_REFUSED,
          "An assertion on key " + Wire.of(error.getAssertionFailed().getKey()) + " failed");
    }
    return new TransactionAbortedException(
        ErrorCode.TRANSACTION_ABORTED,
        "Transaction " + startTs + " cannot commit: " + describe(error));
  }

  /**
   * Returns the write conflict reported when a transaction encounters the lock of a newer
   * transaction.
   */
  static TransactionAbortedException conflictWith(LockInfo lock, long startTs) {
    return new TransactionAbortedException(
        ErrorCode.WRITE_CONFLICT,
        "Write conflict: key "
            + Wire.of(lock.getKey())
            + " is being written by transaction "
            + lock.getLockVersion()
            + ", which began after transaction "
            + startTs,
        Wire.of(lock.getKey()));
  }

  private static String chain(Deadlock deadlock) {
    return deadlock.getWaitChainList().stream()
        .map(
            wait ->
                wait.getTxn()
                    + " waits for "
                    + wait.getWaitForTxn()
                    + " at key "
                    + Wire.of(wait.getKey()))
        .collect(Collectors.joining(", "));
  }

  private static String describe(KeyError error) {
    if (!error.getRetryable().isEmpty()) {
      return error.getRetryable();
    }
    if (!error.getAbort().isEmpty()) {
      return error.getAbort();
    }
    return error.hasTxnNotFound() || error.hasTxnLockNotFound()
        ? "it was rolled back and its locks were removed"
        : error.toString().trim();
  }
}
