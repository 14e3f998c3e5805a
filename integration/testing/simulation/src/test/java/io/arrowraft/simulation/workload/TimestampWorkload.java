package io.arrowraft.simulation.workload;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.simulation.check.TimestampHistory;
import io.arrowraft.simulation.check.Violation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Requests timestamps from the placement driver and checks that they increase. */
public final class TimestampWorkload implements Workload {
  private final TimestampHistory history = new TimestampHistory();

  @Override
  public String name() {
    return "timestamps";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return requestTimestamp(client);
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    return requestTimestamp(client);
  }

  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    return requestTimestamp(client);
  }

  @Override
  public List<Violation> check() {
    return history.check();
  }

  private CompletableFuture<Void> requestTimestamp(AsyncClient client) {
    long highestBefore = history.highest();
    return client
        .timestamp()
        .thenAccept(timestamp -> history.given(timestamp.value(), highestBefore));
  }
}
