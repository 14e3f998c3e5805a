package io.arrowraft.simulation.world;

import java.time.Duration;
import java.util.Objects;

/**
 * Baseline latencies and error rates of a simulated world, excluding injected faults.
 *
 * @param taskDelayMax maximum scheduling delay of a loop or pool task
 * @param messageDelayMin minimum message latency
 * @param messageDelayMax maximum normal message latency
 * @param messageLoss probability that a unary message is lost, or that a message breaks its stream
 * @param diskDelayMax maximum sync latency of a healthy disk
 * @param messageDuplicate probability that a unary request or a message between replicas is
 *     delivered a second time
 * @param messageStray probability that a message takes up to twenty times the normal latency, which
 *     reorders calls
 * @param zoneDelayMax maximum additional latency of the link from one zone to another
 */
public record WorldOptions(
    Duration taskDelayMax,
    Duration messageDelayMin,
    Duration messageDelayMax,
    double messageLoss,
    double messageStray,
    double messageDuplicate,
    Duration diskDelayMax,
    Duration zoneDelayMax) {
  public WorldOptions {
    // Recorded options may predate zones.
    zoneDelayMax = Objects.requireNonNullElse(zoneDelayMax, Duration.ZERO);
    if (messageDelayMin.compareTo(messageDelayMax) > 0) {
      throw new IllegalArgumentException(
          "messageDelayMin " + messageDelayMin + " exceeds messageDelayMax " + messageDelayMax);
    }
  }

  /** Returns a copy in which each link between zones has a random latency up to {@code max}. */
  public WorldOptions withZoneDelayMax(Duration max) {
    return new WorldOptions(
        taskDelayMax,
        messageDelayMin,
        messageDelayMax,
        messageLoss,
        messageStray,
        messageDuplicate,
        diskDelayMax,
        max);
  }

  /** Returns options for a fast, lossless network. */
  public static WorldOptions calm() {
    return new WorldOptions(
        Duration.ofNanos(20_000),
        Duration.ofNanos(50_000),
        Duration.ofMillis(1),
        0,
        0,
        0,
        Duration.ZERO,
        Duration.ZERO);
  }

  /** Returns options for a network that loses and reorders messages. */
  public static WorldOptions rough() {
    return new WorldOptions(
        Duration.ofNanos(200_000),
        Duration.ofNanos(50_000),
        Duration.ofMillis(8),
        0.002,
        0.02,
        0.01,
        Duration.ofMillis(4),
        Duration.ZERO);
  }
}
