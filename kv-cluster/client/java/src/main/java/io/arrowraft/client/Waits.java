package io.arrowraft.client;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.OutcomeUnknownException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Starts asynchronous operations and blocks the calling thread until they complete. */
final class Waits {
  /** Backstop for operations of many steps, each of which has its own deadline. */
  private static final Duration JOB_TIMEOUT = Duration.ofDays(1);

  private final AsyncClient client;

  Waits(AsyncClient client) {
    this.client = client;
  }

  /** Runs an operation that makes no change visible to other clients. */
  <T> T read(Supplier<CompletableFuture<T>> operation) {
    requireMayBlock();
    return client.awaitRead(operation.get());
  }

  /** Runs an operation that may take effect even if the caller stops waiting. */
  <T> T write(Supplier<CompletableFuture<T>> operation) {
    requireMayBlock();
    try {
      return client.await(operation.get());
    } catch (CancellationException interrupted) {
      throw outcomeUnknown(interrupted);
    }
  }

  /** Same as {@link #write}, for a schema change or a load, which may take hours. */
  <T> T job(Supplier<CompletableFuture<T>> operation) {
    requireMayBlock();
    try {
      return client.await(operation.get(), JOB_TIMEOUT);
    } catch (CancellationException interrupted) {
      throw outcomeUnknown(interrupted);
    }
  }

  /** Fails before an operation starts if the caller could not wait for it. */
  void requireMayBlock() {
    client.requireApplicationThread();
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException("The thread was interrupted before the operation started.");
    }
  }

  static OutcomeUnknownException outcomeUnknown(Exception interrupted) {
    return new OutcomeUnknownException(
        ErrorCode.OUTCOME_UNKNOWN,
        "The thread was interrupted while it waited for a write, which may still take effect.",
        interrupted);
  }
}
