package io.arrowraft.simulation.workload;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.LostResponsePolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.raw.AsyncRawClient;
import io.arrowraft.simulation.check.RawHistory;
import io.arrowraft.simulation.check.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Writes and reads raw keys. Each key is written only once: a retried raw write may take effect
 * late, so the final value of an overwritten key could not be predicted.
 */
public final class RawWorkload implements Workload {
  private static final int BATCH_MAX = 5;
  private static final int CONCURRENT_OPERATIONS = 12;

  private final LongSupplier clock;
  private final int keysMax;
  private final RawHistory history = new RawHistory();
  private final List<String> keys = new ArrayList<>();
  private final List<Violation> violations = new ArrayList<>();
  private int erased;

  /**
   * Creates the workload.
   *
   * @param clock simulated clock, used to order operations
   * @param keysMax maximum number of keys; later writes become reads
   */
  public RawWorkload(LongSupplier clock, int keysMax) {
    this.clock = clock;
    this.keysMax = keysMax;
  }

  @Override
  public String name() {
    return "raw";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    int dice = random.nextInt(100);
    if (keys.isEmpty() || (dice < 40 && keys.size() < keysMax)) {
      return write(client, newKeys(1, random));
    }
    if (dice < 50 && keys.size() < keysMax) {
      return write(client, newKeys(1 + random.nextInt(BATCH_MAX), random));
    }
    if (dice < 55) {
      return runConcurrently(client, random);
    }
    // If the client retries writes, a delayed attempt could restore a deleted key.
    if (dice < 60 && client.options().lostResponses() == LostResponsePolicy.SURFACE) {
      return erase(client, "erased/%04d".formatted(erased++), random.nextInt(3));
    }
    if (dice < 80) {
      return read(client, keys.get(random.nextInt(keys.size())));
    }
    if (dice < 90) {
      List<String> requested = new ArrayList<>();
      for (int i = 0; i < BATCH_MAX; i++) {
        requested.add(keys.get(random.nextInt(keys.size())));
      }
      return batchRead(client, requested);
    }
    return scan(client, "raw/", 1 + random.nextInt(40));
  }

  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    return scan(client, "raw/", 64);
  }

  @Override
  public List<Violation> check() {
    List<Violation> all = new ArrayList<>(violations);
    all.addAll(history.check());
    return all;
  }

  private List<String> newKeys(int count, RandomGenerator random) {
    List<String> made = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String key = "raw/%02d/%05d".formatted(random.nextInt(100), keys.size());
      keys.add(key);
      made.add(key);
    }
    return made;
  }

  private CompletableFuture<Void> write(AsyncClient client, List<String> written) {
    Map<Bytes, Bytes> pairs = new TreeMap<>();
    for (String key : written) {
      history.invoked(key, "v" + key, clock.getAsLong());
      pairs.put(Bytes.ofUtf8(key), Bytes.ofUtf8("v" + key));
    }
    CompletableFuture<Void> writing =
        written.size() == 1
            ? client.raw().put(Bytes.ofUtf8(written.get(0)), Bytes.ofUtf8("v" + written.get(0)))
            : client.raw().batchPut(pairs);
    return writing.whenComplete(
        (done, failure) -> {
          // A failed batch may have been partly applied, so the outcome for each key is unknown.
          if (failure == null || written.size() == 1) {
            written.forEach(key -> history.written(key, clock.getAsLong(), Outcomes.of(failure)));
          }
        });
  }

  /** Starts many operations concurrently, so that their requests are batched. */
  private CompletableFuture<Void> runConcurrently(AsyncClient client, RandomGenerator random) {
    List<CompletableFuture<Void>> all = new ArrayList<>();
    for (int i = 0; i < CONCURRENT_OPERATIONS; i++) {
      all.add(
          random.nextBoolean() && keys.size() < keysMax
              ? write(client, newKeys(1, random))
              : read(client, keys.get(random.nextInt(keys.size()))));
    }
    return CompletableFuture.allOf(all.toArray(new CompletableFuture<?>[0]));
  }

  /**
   * Writes several keys that no other operation uses, deletes all but the last, and checks that
   * only the last remains.
   *
   * @param how 0 to start with a single delete, 1 for a batch delete, 2 for a range delete
   */
  private CompletableFuture<Void> erase(AsyncClient client, String prefix, int how) {
    List<Bytes> doomed = new ArrayList<>();
    for (int i = 0; i < BATCH_MAX; i++) {
      doomed.add(Bytes.ofUtf8(prefix + "/" + i));
    }
    Bytes neighbour = Bytes.ofUtf8(prefix + "/9");
    Map<Bytes, Bytes> pairs = new TreeMap<>();
    doomed.forEach(key -> pairs.put(key, Bytes.ofUtf8("v")));
    pairs.put(neighbour, Bytes.ofUtf8("v"));
    AsyncRawClient raw = client.raw();
    return raw.batchPut(pairs)
        .thenCompose(
            written ->
                switch (how) {
                  case 0 -> raw.delete(doomed.get(0)).thenCompose(one -> raw.batchDelete(doomed));
                  case 1 -> raw.batchDelete(doomed);
                  default -> raw.deleteRange(doomed.get(0), neighbour);
                })
        .thenCompose(deleted -> raw.batchGet(pairs.keySet()))
        .thenAccept(
            found -> {
              if (!found.keySet().equals(Set.of(neighbour))) {
                violations.add(
                    new Violation(
                        "raw",
                        "only the last key of %s should remain, but found %s"
                            .formatted(prefix, found)));
              }
            });
  }

  private CompletableFuture<Void> read(AsyncClient client, String key) {
    long invokedAt = clock.getAsLong();
    return client
        .raw()
        .get(Bytes.ofUtf8(key))
        .thenAccept(
            found -> history.read(key, invokedAt, clock.getAsLong(), found.map(Values::text)));
  }

  private CompletableFuture<Void> batchRead(AsyncClient client, List<String> requested) {
    long invokedAt = clock.getAsLong();
    return client
        .raw()
        .batchGet(requested.stream().map(Bytes::ofUtf8).toList())
        .thenAccept(found -> note(requested, invokedAt, found));
  }

  /** Reads every key from {@code start} on, a page at a time. */
  private CompletableFuture<Void> scan(AsyncClient client, String start, int pageRows) {
    long invokedAt = clock.getAsLong();
    return client
        .raw()
        .scan(Bytes.ofUtf8(start), Bytes.ofUtf8("raw0"), pageRows)
        .thenCompose(
            (ScanPage page) -> {
              Map<Bytes, Bytes> found = new TreeMap<>();
              page.pairs().forEach(pair -> found.put(pair.key(), pair.value()));
              Optional<String> next = page.continuation().map(Values::text);
              note(keysBetween(start, next), invokedAt, found);
              return next.isEmpty()
                  ? CompletableFuture.completedFuture(null)
                  : scan(client, next.get(), pageRows);
            });
  }

  private List<String> keysBetween(String start, Optional<String> end) {
    return keys.stream()
        .filter(key -> key.compareTo(start) >= 0)
        .filter(key -> end.isEmpty() || key.compareTo(end.get()) < 0)
        .toList();
  }

  private void note(List<String> requested, long invokedAt, Map<Bytes, Bytes> found) {
    for (String key : requested) {
      history.read(
          key,
          invokedAt,
          clock.getAsLong(),
          Optional.ofNullable(found.get(Bytes.ofUtf8(key))).map(Values::text));
    }
  }
}
