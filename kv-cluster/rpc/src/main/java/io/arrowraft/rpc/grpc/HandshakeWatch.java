package io.arrowraft.rpc.grpc;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Watch on the time that a channel takes to connect. The kernel accepts connections for a process
 * that is frozen, gRPC sends no probe before the other side has greeted, and it has no bound for
 * that: calls would wait until their deadlines. Safe for use by any thread.
 */
final class HandshakeWatch {
  private final ManagedChannel channel;
  private final ScheduledExecutorService timers;
  private final Duration bound;

  private ConnectivityState state;
  private long sinceNanos;

  HandshakeWatch(ManagedChannel channel, ScheduledExecutorService timers, Duration bound) {
    this.channel = channel;
    this.timers = timers;
    this.bound = bound;
    follow();
  }

  private void follow() {
    ConnectivityState now = channel.getState(false);
    synchronized (this) {
      state = now;
      sinceNanos = System.nanoTime();
    }
    if (now != ConnectivityState.SHUTDOWN) {
      channel.notifyWhenStateChanged(now, this::follow);
    }
  }

  /**
   * Runs {@code giveUp} if the connection that is being made takes longer than the bound, soon if
   * it has already. The attempt goes on, so that the other side is reached as soon as it wakes up.
   */
  void ifOverdue(Runnable giveUp) {
    if (channel.getState(false) != ConnectivityState.READY) {
      lookLater(giveUp);
    }
  }

  private void lookLater(Runnable giveUp) {
    timers.schedule(() -> look(giveUp), nanosLeft(), TimeUnit.NANOSECONDS);
  }

  private void look(Runnable giveUp) {
    if (channel.getState(false) != ConnectivityState.CONNECTING) {
      return;
    }
    if (nanosLeft() > 0) {
      lookLater(giveUp);
    } else {
      giveUp.run();
    }
  }

  private synchronized long nanosLeft() {
    long taken = state == ConnectivityState.CONNECTING ? System.nanoTime() - sinceNanos : 0;
    return bound.toNanos() - taken;
  }
}
