package io.arrowraft.runtime;

import org.slf4j.LoggerFactory;

/**
 * Receives unhandled failures. {@link NodeFailure} determines which of them stop the node.
 * Thread-safe.
 */
@FunctionalInterface
public interface FaultHandler {
  /**
   * Stops a node whose state is no longer reliable, for example after a failed sync or an invariant
   * violation. Returns immediately; the node stops asynchronously.
   *
   * @param component the component that failed, for logging
   * @param cause the failure
   */
  void fatal(String component, Throwable cause);

  /**
   * Reports an unexpected failure that affected only one task. The node keeps running, but the
   * failure should be investigated.
   */
  default void contained(String component, Throwable cause) {
    LoggerFactory.getLogger(FaultHandler.class)
        .atError()
        .addKeyValue("component", component)
        .setCause(cause)
        .log("A task failed with an unexpected exception");
  }

  /**
   * Returns a handler that treats every failure as fatal. Use it where all input is well-formed, so
   * that any failure indicates a bug.
   */
  default FaultHandler strict() {
    FaultHandler self = this;
    return new FaultHandler() {
      @Override
      public void fatal(String component, Throwable cause) {
        self.fatal(component, cause);
      }

      @Override
      public void contained(String component, Throwable cause) {
        self.fatal(component, cause);
      }
    };
  }

  /**
   * Passes {@code cause} to {@link #fatal} or {@link #contained}, and returns whether the node must
   * stop.
   */
  default boolean report(String component, Throwable cause) {
    boolean isFatal = NodeFailure.isFatal(cause);
    if (isFatal) {
      fatal(component, cause);
    } else {
      contained(component, cause);
    }
    return isFatal;
  }
}
