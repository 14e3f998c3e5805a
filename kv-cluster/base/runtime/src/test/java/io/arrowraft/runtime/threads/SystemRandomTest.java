package io.arrowraft.runtime.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class SystemRandomTest {
  /**
   * A class loader that does not delegate to the JDK's platform and application loaders, as on
   * Spark executor threads.
   */
  private static final ClassLoader ISOLATED = new ClassLoader(null) {};

  @Test
  void createsGeneratorsWithIsolatedContextClassLoader() {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(ISOLATED);
    try {
      SystemRandom random = new SystemRandom();
      RandomGenerator one = random.generator("one");
      assertThat(one.nextLong()).isNotEqualTo(random.generator("two").nextLong());
      assertThat(one.nextInt(5)).isBetween(0, 4);
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
