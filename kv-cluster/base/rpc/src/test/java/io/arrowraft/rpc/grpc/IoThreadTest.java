package io.arrowraft.rpc.grpc;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultEventExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class IoThreadTest {
  private static final Duration LONG = Duration.ofMillis(2);

  private final DefaultEventExecutor executor = new DefaultEventExecutor();
  private final IoThread thread = new IoThread(executor);
  private final List<String> done = new ArrayList<>();

  @AfterEach
  void close() {
    executor.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  @Test
  void slowRequestsYieldToOtherTasksAndKeepTheirOrder() throws Exception {
    onThread(
        () -> {
          for (int i = 0; i < 3; i++) {
            String name = "request " + i;
            thread.serve(() -> work(name));
          }
          executor.execute(() -> done.add("a peer"));
        });

    assertThat(doneAfter(4)).containsExactly("request 0", "a peer", "request 1", "request 2");
  }

  @Test
  void runsFastRequestsImmediately() throws Exception {
    onThread(
        () -> {
          thread.serve(() -> done.add("request 0"));
          done.add("at once");
        });

    assertThat(doneAfter(2)).containsExactly("request 0", "at once");
  }

  @Test
  void failedRequestDoesNotBlockNextRequest() throws Exception {
    onThread(
        () -> {
          thread.serve(() -> work("request 0"));
          thread.serve(
              () -> {
                throw new IllegalStateException("intentional");
              });
          thread.serve(() -> work("request 2"));
        });

    assertThat(doneAfter(2)).containsExactly("request 0", "request 2");
  }

  @Test
  void budgetGrowsWithOtherWorkUpToALimit() {
    assertThat(IoThread.budgetAfter(0)).isEqualTo(1_000_000);
    assertThat(IoThread.budgetAfter(40_000_000)).isEqualTo(20_000_000);
    assertThat(IoThread.budgetAfter(3_000_000_000L)).isEqualTo(50_000_000);
  }

  private void work(String name) {
    long end = System.nanoTime() + LONG.toNanos();
    while (System.nanoTime() < end) {
      Thread.onSpinWait();
    }
    done.add(name);
  }

  private void onThread(Runnable task) throws Exception {
    executor.submit(task).get(5, TimeUnit.SECONDS);
  }

  private List<String> doneAfter(int count) {
    return await(count + " completed tasks", Duration.ofSeconds(5))
        .until(
            () -> executor.submit(() -> List.copyOf(done)).get(5, TimeUnit.SECONDS),
            tasks -> tasks.size() >= count);
  }
}
