package io.arrowraft.runtime.threads;

import io.arrowraft.runtime.EventLoop;
import java.time.Duration;

/** An event loop as its {@link ThreadLoopFactory} sees it. */
interface StoppableLoop extends EventLoop {
  /** Stops after the running task. */
  void close();

  /** Waits for that task. Returns {@code false} on timeout. */
  boolean awaitTermination(Duration timeout) throws InterruptedException;
}
