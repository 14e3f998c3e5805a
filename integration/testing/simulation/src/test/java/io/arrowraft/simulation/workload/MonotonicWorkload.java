package io.arrowraft.simulation.workload;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.runtime.Async;
import io.arrowraft.simulation.check.CounterHistory;
import io.arrowraft.simulation.check.CounterHistory.Found;
import io.arrowraft.simulation.check.OperationOutcome;
import io.arrowraft.simulation.check.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Runs transactions that read and increment several counters each. Readers read all counters,
 * sometimes at an older timestamp or with a stale snapshot. Each value includes the id of its
 * writer.
 */
public final class MonotonicWorkload implements Workload {
  private static final int COUNTERS = 5;
  private static final int TOGETHER_MAX = 3;

  private final CounterHistory history = new CounterHistory();
  private final RecentReadTimestamps remembered = new RecentReadTimestamps();
  private long nextWriter = CounterHistory.NO_WRITER + 1;
  private final LongSupplier nowNanos;

  /** The highest commit timestamp that had been acknowledged by each time. */
  private final TreeMap<Long, Long> acknowledged = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));

  private final List<Violation> tooStale = new ArrayList<>();

  public MonotonicWorkload(LongSupplier nowNanos) {
    this.nowNanos = nowNanos;
  }

  /** One incrementing transaction. It does not start to commit before {@link #made} is called. */
  private final class Count {
    private final long writer = nextWriter++;
    private final List<Integer> counters;
    private boolean commits;

    Count(List<Integer> counters) {
      this.counters = counters;
    }

    List<Bytes> keys() {
      return counters.stream().map(MonotonicWorkload::key).toList();
    }

    /** Records the transaction in the history and returns the values to write. */
    Map<Bytes, Bytes> made(SortedMap<Integer, Found> found) {
      SortedMap<Integer, Long> values = new TreeMap<>();
      Map<Bytes, Bytes> pairs = new TreeMap<>();
      for (int counter : counters) {
        long next = found.get(counter).value() + 1;
        values.put(counter, next);
        pairs.put(key(counter), Bytes.ofUtf8(next + "/" + writer));
      }
      history.invoked(writer, values);
      commits = true;
      return pairs;
    }

    Throwable ended(Timestamp committed, Throwable failure) {
      OperationOutcome outcome = Outcomes.of(failure);
      if (outcome == OperationOutcome.OK) {
        history.committed(writer, committed.value());
        acknowledged.put(
            nowNanos.getAsLong(), Math.max(acknowledged.lastEntry().getValue(), committed.value()));
      } else if (commits && outcome == OperationOutcome.FAILED) {
        history.failed(writer);
      }
      return failure;
    }
  }

  @Override
  public String name() {
    return "monotonic";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    int dice = random.nextInt(100);
    if (dice < 20) {
      return readAll(client);
    }
    Optional<Timestamp> earlier = dice < 35 ? remembered.any(random) : Optional.empty();
    if (earlier.isPresent()) {
      return remembered.readAt(
          earlier.get(), timestamp -> read(client.snapshotAt(timestamp), all()).thenRun(() -> {}));
    }
    if (dice >= 75) {
      return readStale(client, Duration.ofMillis(random.nextInt(600, 5_000)));
    }
    Count count = new Count(some(random));
    CompletableFuture<Timestamp> committed =
        random.nextBoolean() ? optimistic(client, count) : pessimistic(client, count);
    return committed
        .handle(count::ended)
        .thenCompose(
            failure ->
                failure == null
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(Async.cause(failure)));
  }

  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    return client.snapshot().thenCompose(snapshot -> read(snapshot, all())).thenAccept(found -> {});
  }

  @Override
  public List<Violation> check() {
    return Stream.concat(history.check().stream(), tooStale.stream()).toList();
  }

  /** Checks the bound of a stale snapshot (rule 77). The history checks its content. */
  private CompletableFuture<Void> readStale(AsyncClient client, Duration bound) {
    // The nodes measure the bound on clocks that drift.
    long required =
        acknowledged.floorEntry(nowNanos.getAsLong() - bound.toNanos() * 11 / 10).getValue();
    return client
        .transactions()
        .staleSnapshot(bound, "")
        .thenCompose(
            snapshot -> {
              if (snapshot.timestamp().value() < required) {
                tooStale.add(
                    new Violation(
                        name(),
                        "a snapshot at %d with the bound %s omits the commit at %d"
                            .formatted(snapshot.timestamp().value(), bound, required)));
              }
              return read(snapshot, all());
            })
        .thenRun(() -> {});
  }

  private CompletableFuture<Timestamp> optimistic(AsyncClient client, Count count) {
    return client
        .begin()
        .thenCompose(
            (OptimisticTransaction transaction) ->
                read(transaction, count.counters)
                    .thenCompose(
                        found -> {
                          count.made(found).forEach(transaction::put);
                          return transaction.commit();
                        }));
  }

  private static CompletableFuture<Timestamp> pessimistic(AsyncClient client, Count count) {
    return client
        .beginPessimistic()
        .thenCompose(
            (PessimisticTransaction transaction) ->
                transaction
                    .batchGetForUpdate(count.keys())
                    .thenCompose(
                        found ->
                            putAll(transaction, count.made(decoded(count.counters, found)))
                                .thenCompose(written -> transaction.commit()))
                    .whenComplete((timestamp, failure) -> transaction.rollback()));
  }

  private static CompletableFuture<Void> putAll(
      PessimisticTransaction transaction, Map<Bytes, Bytes> pairs) {
    CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
    for (Map.Entry<Bytes, Bytes> pair : pairs.entrySet()) {
      all = all.thenCompose(done -> transaction.put(pair.getKey(), pair.getValue()));
    }
    return all;
  }

  private CompletableFuture<SortedMap<Integer, Found>> read(
      TransactionalReader reader, List<Integer> counters) {
    return reader
        .batchGet(counters.stream().map(MonotonicWorkload::key).toList())
        .thenApply(
            values -> {
              SortedMap<Integer, Found> found = decoded(counters, values);
              history.read(reader.timestamp().value(), found);
              remembered.add(reader.timestamp());
              return found;
            });
  }

  private static SortedMap<Integer, Found> decoded(
      List<Integer> counters, Map<Bytes, Bytes> values) {
    SortedMap<Integer, Found> found = new TreeMap<>();
    for (int counter : counters) {
      Bytes value = values.get(key(counter));
      found.put(counter, value == null ? Found.NOTHING : decoded(value));
    }
    return found;
  }

  private static Found decoded(Bytes value) {
    String[] parts = Values.text(value).split("/");
    return new Found(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
  }

  private static List<Integer> all() {
    List<Integer> counters = new ArrayList<>();
    for (int counter = 0; counter < COUNTERS; counter++) {
      counters.add(counter);
    }
    return counters;
  }

  private static List<Integer> some(RandomGenerator random) {
    List<Integer> shuffled = new ArrayList<>();
    for (int counter = 0; counter < COUNTERS; counter++) {
      shuffled.add(random.nextInt(1 + shuffled.size()), counter);
    }
    return shuffled.subList(0, 1 + random.nextInt(TOGETHER_MAX));
  }

  /**
   * Returns the key of a counter. Keys are spread over the key space, so that splits put them in
   * different regions.
   */
  private static Bytes key(int counter) {
    return Bytes.ofUtf8((char) ('b' + 5 * counter) + "/counter");
  }
}
