package io.arrowraft.server.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.server.region.RegionErrorException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class StoreMemoryPoolTest {
  private static final long MB = 1 << 20;

  private final StoreMemoryPool pool = new StoreMemoryPool(100 * MB, new SimpleMeterRegistry());

  @Test
  void letsAtLeastOneCompetingReservationReachFullSizeWhenPoolIsOversubscribed() {
    List<MemoryReservation> reservations = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      reservations.add(pool.open());
    }
    boolean[] rejected = new boolean[8];
    for (int megabyte = 0; megabyte < 45; megabyte++) {
      for (int i = 0; i < 8; i++) {
        if (!rejected[i] && !reservations.get(i).tryGrow(MB)) {
          rejected[i] = true;
          reservations.get(i).close();
        }
      }
    }

    int completed = 0;
    for (boolean each : rejected) {
      completed += each ? 0 : 1;
    }
    assertThat(completed).as("reservations that reached their full size").isBetween(1, 3);
    assertThat(pool.usedBytes()).isLessThanOrEqualTo((100 + 45 + 1) * MB);
    reservations.forEach(MemoryReservation::close);
    assertThat(pool.usedBytes()).isZero();
  }

  @Test
  void rejectsLargeReservationWithBackoffWhenFull() {
    pool.open().add(99 * MB);
    pool.open().add(2 * MB); // The pool allows one reservation at a time to exceed its limit.
    MemoryReservation late = pool.open();

    assertThatThrownBy(() -> late.add(2 * MB))
        .isInstanceOfSatisfying(
            RegionErrorException.class,
            busy -> assertThat(busy.error().getServerIsBusy().getBackoffMs()).isPositive());
    late.add(MemoryReservation.UNCOUNTED_BYTES); // small amounts are always admitted
  }

  @Test
  void optionalReservationsLeaveQuarterOfPoolFree() {
    MemoryReservation groups = pool.open();
    assertThat(groups.tryGrowSpare(74 * MB)).isTrue();
    assertThat(groups.tryGrowSpare(2 * MB)).isFalse();
    assertThat(groups.tryGrowSpare(0)).isTrue();

    MemoryReservation response = pool.open();
    response.add(20 * MB);
    assertThat(groups.tryGrowSpare(0))
        .as("optional reservation once the pool is over three quarters full")
        .isFalse();

    groups.shrink(40 * MB);
    assertThat(groups.tryGrowSpare(10 * MB)).isTrue();
    groups.close();
    response.close();
    assertThat(pool.usedBytes()).isZero();
  }

  /** Usage never becomes negative, and returns to zero when all reservations are closed. */
  @Property(tries = 100)
  void leaksNoMemoryUnderRandomOperations(@ForAll long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    StoreMemoryPool smallPool = new StoreMemoryPool(20 * MB, new SimpleMeterRegistry());
    List<MemoryReservation> reservations = new ArrayList<>();
    for (int step = 0; step < 300; step++) {
      if (reservations.isEmpty() || random.nextInt(10) == 0) {
        reservations.add(smallPool.open());
      }
      applyRandomOperation(reservations.get(random.nextInt(reservations.size())), random);
      assertThat(smallPool.usedBytes()).isNotNegative();
    }
    reservations.forEach(MemoryReservation::close);
    assertThat(smallPool.usedBytes()).isZero();
  }

  @Test
  void leaksNoMemoryWhenThreadsGrowAndCloseConcurrently() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(4);
    try {
      for (int round = 0; round < 200; round++) {
        MemoryReservation shared = pool.open();
        CountDownLatch together = new CountDownLatch(4);
        List<Future<?>> running = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
          long seed = round * 4L + i;
          running.add(
              threads.submit(
                  () -> {
                    RandomGenerator random =
                        RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
                    together.countDown();
                    together.await();
                    for (int step = 0; step < 20; step++) {
                      applyRandomOperation(shared, random);
                    }
                    return null;
                  }));
        }
        for (Future<?> each : running) {
          each.get(30, TimeUnit.SECONDS);
        }
        shared.close();
        assertThat(pool.usedBytes()).isZero();
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private static void applyRandomOperation(MemoryReservation reservation, RandomGenerator random) {
    switch (random.nextInt(8)) {
      case 0 -> reservation.close();
      case 1, 2 -> reservation.resize(random.nextLong(8 * MB));
      case 3 -> reservation.tryGrowSpare(random.nextLong(4 * MB));
      case 4 -> {
        long bytes = random.nextLong(4 * MB);
        // Another thread must not resize the reservation between the grow and the shrink.
        synchronized (reservation) {
          if (reservation.tryGrow(bytes)) {
            reservation.shrink(bytes);
          }
        }
      }
      default -> reservation.tryGrow(random.nextLong(4 * MB));
    }
  }
}
