package io.arrowraft.bench;

import io.arrowraft.bench.targets.KeyValueTarget;
import java.util.concurrent.atomic.AtomicLong;

/** A closed-loop workload of raw puts and gets. */
final class RawKvWorkload {
  private static final long KEYS_MAX = 1_000_000;

  private final KeyValueTarget target;
  private final AtomicLong nextKey = new AtomicLong();

  RawKvWorkload(KeyValueTarget target) {
    this.target = target;
  }

  /** Measures puts of consecutively numbered keys. */
  LoadResult puts(int clients, long warmUpMillis, long millis) throws InterruptedException {
    return run(
        "put",
        clients,
        warmUpMillis,
        millis,
        random -> {
          long number = nextKey.getAndIncrement() % KEYS_MAX;
          target.put(BenchmarkKeys.key(number), BenchmarkKeys.value(number));
        });
  }

  /** Measures gets of random keys among those that have been written. */
  LoadResult gets(int clients, long warmUpMillis, long millis) throws InterruptedException {
    // Exclude the last keys, whose puts may not have completed when the put phase stopped.
    long present = Math.max(1, Math.min(KEYS_MAX, nextKey.get()) - 2_000);
    return run(
        "get",
        clients,
        warmUpMillis,
        millis,
        random -> {
          long number = random.nextLong(present);
          byte[] value = target.get(BenchmarkKeys.key(number));
          if (value == null || BenchmarkKeys.number(value) != number) {
            throw new IllegalStateException(
                "Key "
                    + number
                    + " reads "
                    + (value == null ? "nothing" : BenchmarkKeys.number(value)));
          }
        });
  }

  private LoadResult run(
      String name, int clients, long warmUpMillis, long millis, ClosedLoop.Operation operation)
      throws InterruptedException {
    return ClosedLoop.run(
        name, clients, warmUpMillis, millis, target::syncs, target.storeProcesses(), operation);
  }
}
