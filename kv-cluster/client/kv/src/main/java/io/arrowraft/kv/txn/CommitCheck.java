package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.ScanRange;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A condition on keys that a transaction depends on but does not write. It is verified after the
 * transaction's prewrites and before its commit, so the transaction uses two-phase commit.
 *
 * <p>Checks come in pairs: each of two transactions that exclude each other watches keys that the
 * other writes. Both lock their own keys before they look, so at least one finds the other's lock
 * or its committed result (Dekker's protocol). Transactions on the same side do not conflict, which
 * gives the effect of a shared lock without a second kind of lock in the stores.
 */
public interface CommitCheck {
  /** The buffered writes of the committing transaction. */
  interface OwnWrites {
    boolean stores(Bytes key);

    boolean deletes(Bytes key);
  }

  /**
   * Returns the ranges in which no other transaction may have a lock. If one has, an optimistic
   * transaction aborts, and a pessimistic one waits for the locks of a commit in progress.
   */
  List<KeyRange> watched(OwnWrites writes);

  /**
   * Verifies the condition, after the watched ranges were found unlocked.
   *
   * @param latest reads at a new timestamp, and sees the transaction's writes
   * @return a future that fails with a {@link TransactionAbortedException} if it does not hold
   */
  CompletableFuture<Void> verify(OwnWrites writes, TransactionalReader latest);

  /** Returns a check that a range is empty, or that it is not, and has no locks of others. */
  static CommitCheck ofRange(KeyRange range, boolean mustBeEmpty, String otherwise) {
    return new CommitCheck() {
      @Override
      public List<KeyRange> watched(OwnWrites writes) {
        return List.of(range);
      }

      @Override
      public CompletableFuture<Void> verify(OwnWrites writes, TransactionalReader latest) {
        return latest
            .scan(ScanRange.of(range.start(), range.end()).withoutValues(), 1)
            .thenAccept(
                page -> {
                  if (page.pairs().isEmpty() != mustBeEmpty) {
                    throw new TransactionAbortedException(ErrorCode.WRITE_CONFLICT, otherwise);
                  }
                });
      }
    };
  }
}
