package io.arrowraft.runtime.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SharedThreadLoopTest {
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final SharedThreadLoop loop =
      new SharedThreadLoop("loop", thread, (component, cause) -> {});

  @AfterEach
  void close() {
    thread.shutdownNow();
  }

  @Test
  void onlyItsOwnTasksAreInTheLoop() throws Exception {
    assertThat(CompletableFuture.supplyAsync(loop::inLoop, loop).get()).isTrue();
    assertThat(thread.submit(loop::inLoop).get()).isFalse();
    assertThat(loop.inLoop()).isFalse();
  }

  @Test
  void closingWaitsForTheRunningTaskAndDropsTheOthers() throws Exception {
    CompletableFuture<Void> started = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    CompletableFuture<Void> dropped = new CompletableFuture<>();
    loop.execute(
        () -> {
          started.complete(null);
          released.join();
        });
    loop.execute(() -> dropped.complete(null));
    started.get();

    loop.close();
    assertThat(loop.awaitTermination(Duration.ZERO)).isFalse();
    released.complete(null);

    assertThat(loop.awaitTermination(Duration.ofMinutes(1))).isTrue();
    thread.submit(() -> {}).get();
    assertThat(dropped).isNotDone();
  }
}
