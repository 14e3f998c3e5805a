package io.arrowraft.catalog.change;

import java.util.concurrent.CompletableFuture;

/**
 * A handle to a submitted schema change. This client executes the change unless another client owns
 * it.
 */
public final class SchemaJob {
  private final SchemaChanges changes;
  private final long id;
  private final CompletableFuture<Void> done;

  SchemaJob(SchemaChanges changes, long id, CompletableFuture<Void> done) {
    this.changes = changes;
    this.id = id;
    this.done = done;
  }

  /** Returns the job id, which identifies the change to all clients. */
  public long id() {
    return id;
  }

  /**
   * Returns a future that completes when the change has been applied and all clients use the new
   * schema. It fails with {@link io.arrowraft.client.error.ErrorCode#SCHEMA_CHANGE_FAILED} if the
   * change was rolled back. If the client running a change dies, the change makes no progress until
   * another client waits for it or calls {@link SchemaChanges#resume}.
   */
  public CompletableFuture<Void> done() {
    return done;
  }

  /** Returns the current progress of the change. */
  public CompletableFuture<JobProgress> progress() {
    return changes.progress(id);
  }

  /** Requests a rollback of the change. {@link #done} reports when the rollback has finished. */
  public CompletableFuture<Void> cancel() {
    return changes.cancel(id);
  }
}
