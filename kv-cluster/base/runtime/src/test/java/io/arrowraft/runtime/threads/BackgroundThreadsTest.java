package io.arrowraft.runtime.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.runtime.WorkerPool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class BackgroundThreadsTest {
  private static final long MILLISECOND = 1_000_000;

  @Test
  @EnabledOnOs(OS.LINUX)
  void lowersPriorityOnlyOfBackgroundPools() throws Exception {
    try (ThreadLoopFactory loops =
        new ThreadLoopFactory(
            "test", (component, cause) -> {}, Optional.empty(), new BackgroundThreads(19, 0))) {
      WorkerPool normal = loops.newPool("normal", 1, 1);
      WorkerPool background = loops.newBackgroundPool("background", 1, 1);

      CompletableFuture<Integer> handedOver =
          CompletableFuture.supplyAsync(
                  () -> CompletableFuture.supplyAsync(BackgroundThreadsTest::nice, normal),
                  background)
              .thenCompose(result -> result);

      assertThat(handedOver.get(1, TimeUnit.MINUTES)).isEqualTo(nice());
      assertThat(
              CompletableFuture.supplyAsync(BackgroundThreadsTest::nice, background)
                  .get(1, TimeUnit.MINUTES))
          .isEqualTo(19);
    }
  }

  @Test
  void sleepsForTheCpuTimeAboveTheLimitAfterShortBurst() {
    BackgroundThreads quarter = new BackgroundThreads(0, 0.25);
    long now = System.nanoTime() + 60_000 * MILLISECOND;

    assertThat(quarter.charge(20 * MILLISECOND, now)).isEqualTo(-40 * MILLISECOND);
    assertThat(quarter.charge(20 * MILLISECOND, now)).isEqualTo(40 * MILLISECOND);
    assertThat(quarter.charge(10 * MILLISECOND, now + 50 * MILLISECOND))
        .isEqualTo(30 * MILLISECOND);
  }

  /** Returns field 19 of the calling thread's status; field 3 follows the thread's name. */
  private static int nice() {
    try {
      String status = Files.readString(Path.of("/proc/thread-self/stat"));
      return Integer.parseInt(status.substring(status.lastIndexOf(')') + 2).split(" ", -1)[19 - 3]);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
