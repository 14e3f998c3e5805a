package io.arrowraft.simulation.workload;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.simulation.check.Violation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** A client workload and the history of its observations. */
public interface Workload {
  String name();

  /** Writes the initial data. Retried on failure. */
  CompletableFuture<Void> prepare(AsyncClient client);

  /**
   * Runs one operation of a session. If the client call fails, the returned future fails after the
   * outcome has been recorded in the history.
   */
  CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random);

  /**
   * After the faults have stopped, undoes administrative changes that would prevent the cluster
   * from becoming stable. Retried on failure.
   */
  default CompletableFuture<Void> stabilize(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  /** Performs a final read of all data after the faults have stopped. Retried on failure. */
  default CompletableFuture<Void> readAll(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  /** Returns the violations in the history, if any. */
  List<Violation> check();
}
