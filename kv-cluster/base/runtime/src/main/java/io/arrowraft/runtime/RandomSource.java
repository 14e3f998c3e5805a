package io.arrowraft.runtime;

import java.util.random.RandomGenerator;

/**
 * Provides a separate random generator for each component, because generators are not thread-safe.
 */
@FunctionalInterface
public interface RandomSource {
  /**
   * Creates a generator for one component.
   *
   * @param component a stable name; in the simulator, the seed and this name determine the sequence
   */
  RandomGenerator generator(String component);
}
