package io.arrowraft.kv.txn;

import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * An upper limit on a transaction's commit timestamp, in addition to the checks that the stores
 * perform. It protects state that the transaction depends on and that may expire, such as a table
 * schema. The primary key is committed only at a timestamp that every fence allows. When the stores
 * choose the commit timestamp, the client sends them the limit.
 */
public interface CommitFence {
  /**
   * Returns the highest allowed commit timestamp that is currently known, without a remote call.
   */
  long newestCommitTs();

  /**
   * Verifies that the state that the transaction depends on is still valid, and extends the limit.
   *
   * @return a future that completes once {@link #newestCommitTs} has advanced; fails with {@link
   *     io.arrowraft.client.error.TransactionAbortedException} if the state is no longer valid
   */
  CompletableFuture<Void> extend();

  /**
   * Called when the commit starts.
   *
   * @throws InvalidRequestException if the transaction is not ready to commit
   */
  void beforeCommit();

  /**
   * Called once the transaction can write no further locks under this fence: it has committed or
   * aborted, or it is a part of a distributed transaction whose locks are in place. Not called if
   * the outcome of the commit is unknown.
   */
  default void release() {}

  /**
   * Returns the exception to report for a duplicate key error, possibly with a more descriptive
   * message.
   */
  InvalidRequestException explain(InvalidRequestException keyExists);

  /**
   * Encodes the condition that must still hold when a distributed transaction commits, possibly in
   * another process. Empty if the locks of the transaction are sufficient protection.
   */
  default Optional<Bytes> guard() {
    return Optional.empty();
  }
}
