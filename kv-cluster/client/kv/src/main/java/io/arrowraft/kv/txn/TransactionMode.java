package io.arrowraft.kv.txn;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The kind of transaction that the retry loop begins for each attempt.
 *
 * @param <X> the class of the transactions
 */
public final class TransactionMode<X extends WritableTransaction> {
  /** Buffers the writes and detects conflicts at commit. */
  public static final TransactionMode<OptimisticTransaction> OPTIMISTIC =
      new TransactionMode<>(Transactions::beginAttempt, false);

  /**
   * Same as {@link #OPTIMISTIC}, for a body that waits only for its own reads. Its commit timestamp
   * need not be later than commits made after it began, which saves a timestamp request.
   */
  public static final TransactionMode<OptimisticTransaction> AUTO_COMMIT =
      new TransactionMode<>(Transactions::beginAttempt, true);

  /** Locks keys before it modifies them. The extra round trips pay off under contention. */
  public static final TransactionMode<PessimisticTransaction> PESSIMISTIC =
      new TransactionMode<>(Transactions::beginPessimistic, false);

  private final Function<Transactions, CompletableFuture<X>> begin;
  private final boolean selfContained;

  private TransactionMode(
      Function<Transactions, CompletableFuture<X>> begin, boolean selfContained) {
    this.begin = begin;
    this.selfContained = selfContained;
  }

  CompletableFuture<X> begin(Transactions transactions) {
    return begin.apply(transactions);
  }

  /**
   * Records that the body continues outside the retry loop's call, where it may observe other
   * commits. The transaction's commit timestamp must then be later than theirs.
   */
  void onBodySuspended(X transaction) {
    if (!selfContained && transaction instanceof OptimisticTransaction optimistic) {
      optimistic.followAll();
    }
  }
}
