package io.arrowraft.client.retry;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Cancellation state of an operation, together with its in-flight calls. Confined to the client's
 * event loop.
 */
final class Cancellation {
  private final Set<CompletableFuture<?>> underWay = new LinkedHashSet<>();
  private boolean lost;

  boolean isLost() {
    return lost;
  }

  /** Marks the operation as cancelled and cancels its in-flight calls. */
  void lose() {
    lost = true;
    List<CompletableFuture<?>> running = List.copyOf(underWay);
    underWay.clear();
    running.forEach(call -> call.cancel(false));
  }

  void follow(CompletableFuture<?> call) {
    underWay.add(call);
    call.whenComplete((answer, failure) -> underWay.remove(call));
  }
}
