package io.arrowraft.kv.retry;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Cancellation state of an operation, together with its in-flight calls. Confined to the client's
 * event loop.
 */
final class Cancellation {
  private final Set<CompletableFuture<?>> inFlight = new LinkedHashSet<>();
  private boolean cancelled;

  boolean isCancelled() {
    return cancelled;
  }

  /** Marks the operation as cancelled and cancels its in-flight calls. */
  void cancel() {
    cancelled = true;
    List<CompletableFuture<?>> running = List.copyOf(inFlight);
    inFlight.clear();
    running.forEach(call -> call.cancel(false));
  }

  void follow(CompletableFuture<?> call) {
    inFlight.add(call);
    call.whenComplete((response, failure) -> inFlight.remove(call));
  }
}
