package io.arrowraft.simulation.fault;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Fault injection settings of a run.
 *
 * @param kinds enabled fault kinds, in enum order
 * @param intervalMax maximum time between the starts of two faults
 * @param downMax maximum time that a machine stays down
 * @param pauseMax maximum duration of a pause
 * @param cutMax maximum duration of a network partition
 */
public record FaultOptions(
    List<FaultKind> kinds,
    Duration intervalMax,
    Duration downMax,
    Duration pauseMax,
    Duration cutMax) {
  public FaultOptions {
    kinds = List.copyOf(kinds);
  }

  private static final int CONCENTRATED_KINDS = 4;

  /** Later kinds are added with a separate generator, so that a seed keeps its other options. */
  private static final List<FaultKind> DRAWN =
      List.copyOf(EnumSet.range(FaultKind.CRASH_STORE, FaultKind.DRIFT_CLOCK));

  /** Returns options that inject no faults. */
  public static FaultOptions none() {
    return of(List.of());
  }

  /** Returns options that inject the given kinds at a moderate rate. */
  public static FaultOptions of(List<FaultKind> kinds) {
    return new FaultOptions(
        kinds,
        Duration.ofSeconds(4),
        Duration.ofSeconds(4),
        Duration.ofSeconds(3),
        Duration.ofSeconds(4));
  }

  /**
   * Chooses random options: either a random subset of the kinds at a random rate, or only a few
   * kinds in rapid succession.
   */
  public static FaultOptions drawn(RandomGenerator random) {
    boolean concentrated = random.nextInt(100) < 40;
    List<FaultKind> kinds = new ArrayList<>();
    if (concentrated) {
      for (int i = 0; i < CONCENTRATED_KINDS; i++) {
        FaultKind kind = DRAWN.get(random.nextInt(DRAWN.size()));
        if (!kinds.contains(kind)) {
          kinds.add(kind);
        }
      }
      return new FaultOptions(
          kinds,
          between(random, 150, 1_500),
          between(random, 100, 3_000),
          between(random, 300, 3_000),
          between(random, 300, 4_000));
    }
    int percent = random.nextInt(10, 70);
    for (FaultKind kind : DRAWN) {
      if (random.nextInt(100) < percent) {
        kinds.add(kind);
      }
    }
    if (kinds.isEmpty()) {
      kinds.add(FaultKind.CRASH_STORE);
    }
    return new FaultOptions(
        kinds,
        between(random, 600, 4_000),
        between(random, 500, 6_000),
        between(random, 300, 6_000),
        between(random, 500, 6_000));
  }

  /** Returns a copy that also injects the given kind. */
  public FaultOptions with(FaultKind kind) {
    List<FaultKind> more = new ArrayList<>(kinds);
    more.add(kind);
    return new FaultOptions(more, intervalMax, downMax, pauseMax, cutMax);
  }

  /** Estimates the time needed to inject {@code count} faults. */
  public Duration expected(int count) {
    return intervalMax.multipliedBy(count).dividedBy(2);
  }

  private static Duration between(RandomGenerator random, int low, int high) {
    return Duration.ofMillis(random.nextInt(low, high));
  }
}
