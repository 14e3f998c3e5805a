package io.arrowraft.runtime.threads;

import io.arrowraft.runtime.RandomSource;
import java.security.SecureRandom;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Creates random generators seeded by the operating system. */
public final class SystemRandom implements RandomSource {
  private final SecureRandom seeds = new SecureRandom();

  @Override
  public RandomGenerator generator(String component) {
    return new SplittableRandom(seeds.nextLong());
  }
}
