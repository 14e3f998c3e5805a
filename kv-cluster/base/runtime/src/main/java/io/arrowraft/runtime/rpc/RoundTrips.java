package io.arrowraft.runtime.rpc;

import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Measures the round-trip times to other nodes in the background, so that a report never waits for
 * an unreachable node. Thread-safe.
 *
 * @param <N> identifies a node
 */
public final class RoundTrips<N> {
  /** The result for a node whose last ping has failed. */
  public static final long UNREACHABLE = -1;

  /** The deadline of a ping. */
  public static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final TimeSource time;
  private final Function<N, CompletionStage<?>> ping;
  private final Map<N, Long> micros = new ConcurrentHashMap<>();
  private final Set<N> running = ConcurrentHashMap.newKeySet();

  public RoundTrips(TimeSource time, Function<N, CompletionStage<?>> ping) {
    this.time = time;
    this.ping = ping;
  }

  /** Starts to ping the nodes, and returns their previous results in microseconds. */
  public Map<N, Long> measure(Collection<N> nodes) {
    micros.keySet().retainAll(nodes);
    for (N node : nodes) {
      if (running.add(node)) {
        // The first ping may have to resolve the address and connect, and either may meet a pause
        // of a process.
        timed(node)
            .thenCompose(first -> timed(node).thenApply(second -> Math.min(first, second)))
            .whenComplete(
                (best, failure) -> {
                  micros.put(node, failure == null ? best : UNREACHABLE);
                  running.remove(node);
                });
      }
    }
    return new HashMap<>(micros);
  }

  private CompletionStage<Long> timed(N node) {
    long began = time.nanos();
    return CompletableFuture.completedFuture(node)
        .thenCompose(each -> ping.apply(each))
        .thenApply(response -> (time.nanos() - began) / 1000);
  }
}
