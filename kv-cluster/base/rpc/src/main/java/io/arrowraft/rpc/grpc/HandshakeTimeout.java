package io.arrowraft.rpc.grpc;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Enforces a timeout on establishing a channel's connection. The kernel accepts connections even
 * for a frozen process, and gRPC has no handshake timeout and sends no keepalive pings before the
 * handshake. Calls would therefore hang until their deadlines. Thread-safe.
 */
final class HandshakeTimeout {
  private final ManagedChannel channel;
  private final ScheduledExecutorService timers;
  private final Duration timeout;

  private ConnectivityState state;
  private long sinceNanos;

  HandshakeTimeout(ManagedChannel channel, ScheduledExecutorService timers, Duration timeout) {
    this.channel = channel;
    this.timers = timers;
    this.timeout = timeout;
    trackState();
  }

  private void trackState() {
    ConnectivityState now = channel.getState(false);
    synchronized (this) {
      state = now;
      sinceNanos = System.nanoTime();
    }
    if (now != ConnectivityState.SHUTDOWN) {
      channel.notifyWhenStateChanged(now, this::trackState);
    }
  }

  /**
   * Runs the given action once the current connection attempt has exceeded the timeout. The attempt
   * itself continues, so that the server is reached as soon as it resumes.
   */
  void ifOverdue(Runnable onTimeout) {
    if (channel.getState(false) != ConnectivityState.READY) {
      scheduleCheck(onTimeout);
    }
  }

  private void scheduleCheck(Runnable onTimeout) {
    timers.schedule(() -> check(onTimeout), nanosLeft(), TimeUnit.NANOSECONDS);
  }

  private void check(Runnable onTimeout) {
    if (channel.getState(false) != ConnectivityState.CONNECTING) {
      return;
    }
    if (nanosLeft() > 0) {
      scheduleCheck(onTimeout);
    } else {
      onTimeout.run();
    }
  }

  private synchronized long nanosLeft() {
    long taken = state == ConnectivityState.CONNECTING ? System.nanoTime() - sinceNanos : 0;
    return timeout.toNanos() - taken;
  }
}
