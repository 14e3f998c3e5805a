package io.arrowraft.runtime;

/**
 * Creates the event loops and worker pools of one node. Closing the factory, which is its creator's
 * responsibility, closes all of them.
 */
public interface LoopFactory {
  /** Creates and starts an event loop. */
  EventLoop newLoop(String name);

  /**
   * Creates an event loop that mostly receives and sends messages, and whose tasks never block. It
   * may share the thread that performs the network I/O, which saves two hand-offs for each message.
   */
  default EventLoop newIoLoop(String name) {
    return newLoop(name);
  }

  /**
   * Creates and starts a worker pool.
   *
   * @param threads maximum number of concurrently running tasks
   * @param queueMax maximum number of queued tasks
   */
  WorkerPool newPool(String name, int threads, int queueMax);

  /** Same as {@link #newPool}, for tasks that get CPU time only after the node's other work. */
  default WorkerPool newBackgroundPool(String name, int threads, int queueMax) {
    return newPool(name, threads, queueMax);
  }
}
