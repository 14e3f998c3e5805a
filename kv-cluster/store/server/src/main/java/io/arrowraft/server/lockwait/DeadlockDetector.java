package io.arrowraft.server.lockwait;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Receives this store's lock waits and detects deadlocks across the cluster. */
public interface DeadlockDetector {
  /**
   * Registers a wait that ends at the latest when its timeout expires.
   *
   * @return the deadlock that the wait would cause, or empty if there is none or the detector is
   *     unavailable; never fails
   */
  CompletionStage<Optional<Deadlock>> waits(WaitFor edge, Duration timeout);

  /** Unregisters a wait. */
  void ended(WaitFor edge);
}
