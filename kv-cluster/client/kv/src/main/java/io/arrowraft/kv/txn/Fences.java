package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.runtime.Async;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The commit fences (upper limits on the commit timestamp) of one transaction, keyed by the object
 * that each protects, in the order of first use. A fence may use another client, so its futures can
 * complete on any thread.
 */
final class Fences {
  private final Map<Object, CommitFence> bySubject = new LinkedHashMap<>();

  synchronized <F extends CommitFence> F of(Object subject, Class<F> type, Supplier<F> factory) {
    return type.cast(bySubject.computeIfAbsent(subject, absent -> factory.get()));
  }

  /** Returns the highest commit timestamp that all fences allow. */
  synchronized long newestCommitTs() {
    long newest = Long.MAX_VALUE;
    for (CommitFence fence : bySubject.values()) {
      newest = Math.min(newest, fence.newestCommitTs());
    }
    return newest;
  }

  synchronized void beforeCommit() {
    bySubject.values().forEach(CommitFence::beforeCommit);
  }

  /** See {@link CommitFence#release}. */
  synchronized void release() {
    bySubject.values().forEach(CommitFence::release);
  }

  /** Releases the fences after a commit attempt, unless it may still take effect. */
  void afterCommit(Throwable failure) {
    if (!(Async.cause(failure) instanceof OutcomeUnknownException)) {
      release();
    }
  }

  /**
   * Ensures that all fences allow {@code ts}, extending them if necessary. Fails if one cannot be
   * extended.
   */
  CompletableFuture<Void> permit(long ts) {
    return ts <= newestCommitTs() ? CompletableFuture.completedFuture(null) : extend(ts);
  }

  /** Extends every fence that does not yet allow {@code commitTs}. */
  synchronized CompletableFuture<Void> extend(long commitTs) {
    return CompletableFuture.allOf(
        bySubject.values().stream()
            .filter(fence -> fence.newestCommitTs() < commitTs)
            .map(CommitFence::extend)
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Lets the fences add detail to a duplicate key error. Other failures are returned unchanged. */
  synchronized Throwable explain(Throwable failure) {
    Throwable explained = failure;
    if (failure instanceof InvalidRequestException rejected
        && rejected.code() == ErrorCode.KEY_EXISTS) {
      InvalidRequestException best = rejected;
      for (CommitFence fence : bySubject.values()) {
        best = fence.explain(best);
      }
      explained = best;
    }
    return explained;
  }

  /**
   * Returns the encoded commit conditions of all fences that have one. See {@link
   * CommitFence#guard}.
   */
  synchronized List<Bytes> guards() {
    return bySubject.values().stream().flatMap(fence -> fence.guard().stream()).toList();
  }
}
