package io.arrowraft.runtime.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.runtime.HoldingTask;
import io.arrowraft.runtime.Priority;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ThreadWorkerPoolTest {
  private final AtomicReference<Throwable> fault = new AtomicReference<>();
  private final CountDownLatch held = new CountDownLatch(1);
  private ThreadWorkerPool pool;

  @AfterEach
  void close() {
    held.countDown();
    pool.close();
    assertThat(fault).hasValue(null);
  }

  @Test
  void runsHighPriorityFirstWithoutStarvingLowPriority() throws Exception {
    pool =
        new ThreadWorkerPool(
            "test",
            1,
            100,
            (component, cause) -> fault.set(cause),
            BackgroundThreads.unrestricted());
    hold();
    List<Priority> order = Collections.synchronizedList(new ArrayList<>());
    CountDownLatch done = new CountDownLatch(60);
    for (Priority priority : List.of(Priority.LOW, Priority.NORMAL, Priority.HIGH)) {
      for (int i = 0; i < 20; i++) {
        pool.execute(
            () -> {
              order.add(priority);
              done.countDown();
            },
            priority);
      }
    }
    held.countDown();

    assertThat(done.await(10, TimeUnit.SECONDS)).isTrue();
    assertThat(order.subList(0, 6)).containsOnly(Priority.HIGH);
    assertThat(order.subList(0, 16)).filteredOn(Priority.LOW::equals).hasSize(2);
    assertThat(order.lastIndexOf(Priority.HIGH)).isLessThan(order.lastIndexOf(Priority.NORMAL));
    assertThat(order.get(59)).isEqualTo(Priority.LOW);
  }

  @Test
  void rejectsTasksWhileQueueIsFull() throws Exception {
    pool =
        new ThreadWorkerPool(
            "test", 1, 2, (component, cause) -> fault.set(cause), BackgroundThreads.unrestricted());
    hold();
    CountDownLatch done = new CountDownLatch(2);
    pool.execute(done::countDown);
    pool.execute(done::countDown, Priority.LOW);

    assertThatThrownBy(() -> pool.execute(done::countDown, Priority.HIGH))
        .isInstanceOf(RejectedExecutionException.class)
        .hasMessageContaining("2 tasks are queued");
    held.countDown();
    assertThat(done.await(10, TimeUnit.SECONDS)).isTrue();
    CountDownLatch later = new CountDownLatch(1);
    pool.execute(later::countDown);
    assertThat(later.await(10, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void runsEveryTaskOnceWithConcurrentSubmitters() throws Exception {
    int callers = 4;
    int each = 20_000;
    pool =
        new ThreadWorkerPool(
            "test",
            3,
            callers * each,
            (component, cause) -> fault.set(cause),
            BackgroundThreads.unrestricted());
    AtomicInteger runs = new AtomicInteger();
    CountDownLatch done = new CountDownLatch(callers * each);
    for (int caller = 0; caller < callers; caller++) {
      Priority priority = Priority.values()[caller % 3];
      new Thread(
              () -> {
                for (int i = 0; i < each; i++) {
                  pool.execute(
                      () -> {
                        runs.incrementAndGet();
                        done.countDown();
                      },
                      priority);
                }
              })
          .start();
    }
    assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
    assertThat(runs).hasValue(callers * each);
  }

  @Test
  void releasesResourcesOfQueuedTasksOnClose() throws Exception {
    pool =
        new ThreadWorkerPool(
            "test",
            1,
            100,
            (component, cause) -> fault.set(cause),
            BackgroundThreads.unrestricted());
    hold();
    AtomicInteger ran = new AtomicInteger();
    AtomicInteger released = new AtomicInteger();
    for (Priority priority : Priority.values()) {
      pool.execute(new HoldingTask(ran::incrementAndGet, released::incrementAndGet), priority);
      pool.execute(ran::incrementAndGet, priority);
    }

    pool.close();

    assertThat(pool.awaitTermination(Duration.ofSeconds(10))).isTrue();
    assertThat(released).hasValue(Priority.values().length);
    assertThat(ran).hasValue(0);
  }

  /** Keeps the pool's only thread busy. */
  private void hold() throws InterruptedException {
    CountDownLatch running = new CountDownLatch(1);
    pool.execute(
        () -> {
          running.countDown();
          try {
            held.await();
          } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
          }
        });
    assertThat(running.await(10, TimeUnit.SECONDS)).isTrue();
  }
}
