package io.arrowraft.server.region;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.runtime.Async;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Records in the placement driver the writes that change the past of a range, and that backups
 * would otherwise miss: imports of versions and range deletions. Thread-safe.
 */
@FunctionalInterface
public interface RewriteRecorder {
  /** For the requests of Arrowraft's client, which backups follow through the catalog. */
  RewriteRecorder NONE = range -> CompletableFuture.completedFuture(null);

  /** Durably records a range of encoded keys with a new timestamp. */
  CompletionStage<Void> record(KeyRange range);

  /** Returns a recorder that evaluates a condition for each record, and omits it if that holds. */
  default RewriteRecorder unless(Function<KeyRange, CompletionStage<Boolean>> exempt) {
    return range -> exempt.apply(range).thenCompose(omit -> (omit ? NONE : this).record(range));
  }

  /**
   * Runs a write between two records. A backup that has read any effect of the write finds the
   * first one. A backup that copied the range between the first record and the write finds the
   * second one, unless the write was never acknowledged.
   */
  default CompletionStage<Void> around(
      long regionId, KeyRange range, Supplier<CompletionStage<Void>> write) {
    return record(range)
        .exceptionally(
            failure -> {
              throw RegionErrors.serverIsBusy(BusyCause.DEPENDENCY_UNAVAILABLE, reason(failure));
            })
        .thenCompose(recorded -> recordAfter(regionId, range, write.get()));
  }

  private CompletionStage<Void> recordAfter(
      long regionId, KeyRange range, CompletionStage<Void> write) {
    // A write that has failed may have been applied too.
    return write
        .handle((done, failure) -> record(range))
        .thenCompose(Function.identity())
        .exceptionally(
            failure -> {
              throw new UndeterminedResultException(regionId, reason(failure));
            })
        .thenCompose(recorded -> write);
  }

  private static String reason(Throwable failure) {
    return "the placement driver did not record the write for backups: "
        + Async.cause(failure).getMessage();
  }
}
