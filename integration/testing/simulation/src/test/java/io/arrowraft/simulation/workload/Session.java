package io.arrowraft.simulation.workload;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Runs a workload's operations sequentially on one client, with a pause between them. */
public final class Session {
  private final String name;
  private final Workload workload;
  private final AsyncClient client;
  private final EventLoop loop;
  private final RandomGenerator random;
  private final BurstRateLimiter limiter;
  private final OperationLog log;
  private boolean stopped;
  private long operation = -1;

  /**
   * Creates a session.
   *
   * @param loop an event loop of the client's node, so that a crash stops the session
   * @param limiter rate limiter shared by all sessions
   */
  public Session(
      String name,
      Workload workload,
      AsyncClient client,
      EventLoop loop,
      RandomGenerator random,
      BurstRateLimiter limiter,
      OperationLog log) {
    this.name = name;
    this.workload = workload;
    this.client = client;
    this.loop = loop;
    this.random = random;
    this.limiter = limiter;
    this.log = log;
  }

  public void start() {
    pause(Duration.ZERO);
  }

  /** Stops starting new operations. */
  public void stop() {
    stopped = true;
  }

  /**
   * Stops the session after a client crash and records an unknown outcome for its running
   * operation.
   */
  public void abandon() {
    stopped = true;
    log.abandon(operation, workload.name());
  }

  private void pause(Duration minimum) {
    long pause = random.nextLong(1 + limiter.pauseMax().toNanos());
    loop.schedule(minimum.plusNanos(pause), this::next);
  }

  private void next() {
    if (stopped) {
      return;
    }
    Duration untilNextBurst = limiter.admit();
    if (!untilNextBurst.isZero()) {
      pause(untilNextBurst);
      return;
    }
    long id = log.begin(workload.name(), name);
    operation = id;
    CompletableFuture<Void> running = workload.operate(client, random);
    Async.on(loop, running)
        .whenComplete(
            (done, failure) -> {
              log.end(id, workload.name(), failure);
              start();
            });
  }
}
