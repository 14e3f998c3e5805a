package io.arrowraft.simulation.workload.table;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.change.JobProgress;
import io.arrowraft.catalog.change.SchemaChanges;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.catalog.reclaim.DeleteRangeProgress;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.pd.client.PdException;
import io.arrowraft.runtime.Async;
import io.arrowraft.simulation.check.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Submits schema changes one at a time, so that they finish quickly. The submitting client does not
 * wait and may crash; other clients then complete the change.
 */
final class SchemaJobs {
  private final int changesMax;
  private final boolean collects;
  private final List<Violation> violations = new ArrayList<>();
  private int changes;
  private boolean changesEnded;

  /**
   * Creates the job tracker.
   *
   * @param changesMax total number of changes to submit
   * @param collects whether garbage, including dropped data, is collected within seconds
   */
  SchemaJobs(int changesMax, boolean collects) {
    this.changesMax = changesMax;
    this.collects = collects;
  }

  /**
   * Submits a schema change unless one is active. After {@code changesMax} changes have been
   * submitted, only resumes the active ones.
   */
  CompletableFuture<Void> begin(
      AsyncClient client,
      boolean cancels,
      Function<AsyncClient, CompletableFuture<SchemaJob>> change) {
    if (changes >= changesMax) {
      return help(client);
    }
    return client
        .tables()
        .changes()
        .active()
        .thenCompose(
            active -> {
              if (!active.isEmpty()) {
                return CompletableFuture.completedFuture(null);
              }
              changes++;
              return change
                  .apply(client)
                  .thenCompose(
                      job -> {
                        watch(job.done());
                        return cancels ? job.cancel() : CompletableFuture.completedFuture(null);
                      });
            });
  }

  /**
   * Starts executing all active changes, which may have been abandoned, without waiting for them.
   */
  CompletableFuture<Void> help(AsyncClient client) {
    return client
        .tables()
        .changes()
        .active()
        .thenAccept(
            active ->
                active.forEach(job -> watch(client.tables().changes().runToCompletion(job.id()))));
  }

  /**
   * Records a violation if the change fails with an exception that is not part of the client API.
   */
  private void watch(CompletableFuture<Void> change) {
    change.whenComplete(
        (done, failure) -> {
          Throwable cause = failure == null ? null : Async.cause(failure);
          if (cause != null
              && !(cause instanceof ArrowraftException)
              && !(cause instanceof PdException)) {
            violations.add(
                new Violation(
                    "schema",
                    "a schema change failed with an exception outside the client API: " + cause));
          }
        });
  }

  /**
   * Completes all changes. Fails, so that the caller retries, until they have finished and dropped
   * data has had time to be deleted.
   *
   * @return whether all dropped data has been deleted
   */
  CompletableFuture<Boolean> endAll(AsyncClient client) {
    changes = changesMax;
    SchemaChanges all = client.tables().changes();
    return all.resume()
        .thenCompose(resumed -> all.active())
        .thenAccept(SchemaJobs::mustHaveEnded)
        .thenCompose(ended -> all.reclaims())
        .thenApply(this::mustHaveGone);
  }

  private static void mustHaveEnded(List<JobProgress> active) {
    if (!active.isEmpty()) {
      throw new IllegalStateException("schema changes are still active: " + active);
    }
  }

  private boolean mustHaveGone(List<DeleteRangeProgress> left) {
    boolean hadItsTime = changesEnded;
    changesEnded = true;
    if (collects && hadItsTime && !left.isEmpty()) {
      throw new IllegalStateException("dropped ranges have not been reclaimed yet: " + left);
    }
    return left.isEmpty();
  }

  List<Violation> check() {
    return List.copyOf(violations);
  }
}
