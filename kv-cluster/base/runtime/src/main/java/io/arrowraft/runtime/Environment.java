package io.arrowraft.runtime;

import io.micrometer.core.instrument.MeterRegistry;
import java.util.Objects;

/**
 * The external dependencies injected into every node.
 *
 * @param time the clocks
 * @param random the source of random generators
 * @param loops the factory for event loops and worker pools
 * @param faults the handler to which the node reports failures, including fatal ones
 * @param meters the node's metrics registry
 */
public record Environment(
    TimeSource time,
    RandomSource random,
    LoopFactory loops,
    FaultHandler faults,
    MeterRegistry meters) {
  public Environment {
    Objects.requireNonNull(time, "time");
    Objects.requireNonNull(random, "random");
    Objects.requireNonNull(loops, "loops");
    Objects.requireNonNull(faults, "faults");
    Objects.requireNonNull(meters, "meters");
  }
}
