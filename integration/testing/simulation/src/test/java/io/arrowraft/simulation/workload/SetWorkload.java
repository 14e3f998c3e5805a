package io.arrowraft.simulation.workload;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.simulation.check.OperationOutcome;
import io.arrowraft.simulation.check.SetHistory;
import io.arrowraft.simulation.check.Violation;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** Adds one or more elements to a set per transaction, and scans the whole set. */
public final class SetWorkload implements Workload {
  private static final int TOGETHER_MAX = 4;
  private static final int VALUE_BYTES_MAX = 600;

  private final LongSupplier clock;
  private final int elementsMax;
  private final SetHistory history = new SetHistory();
  private final Map<Long, Long> pending = new TreeMap<>();
  private long nextElement;

  /**
   * Creates the workload.
   *
   * @param clock simulated clock, used to order operations
   * @param elementsMax maximum set size, which limits the cost of a scan; later additions become
   *     reads
   */
  public SetWorkload(LongSupplier clock, int elementsMax) {
    this.clock = clock;
    this.elementsMax = elementsMax;
  }

  @Override
  public String name() {
    return "set";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    if (nextElement >= elementsMax || random.nextInt(100) < 20) {
      return read(client, 1 + random.nextInt(100));
    }
    int count = random.nextInt(100) < 70 ? 1 : 2 + random.nextInt(TOGETHER_MAX - 1);
    int size = random.nextBoolean() ? 1 : random.nextInt(VALUE_BYTES_MAX);
    return add(client, count, size, random.nextInt(100) < 20);
  }

  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    return read(client, 1_000);
  }

  @Override
  public List<Violation> check() {
    // Additions of crashed clients have an unknown outcome.
    Iterator<Map.Entry<Long, Long>> abandoned = pending.entrySet().iterator();
    while (abandoned.hasNext()) {
      Map.Entry<Long, Long> addition = abandoned.next();
      history.added(
          addition.getKey(), addition.getValue(), clock.getAsLong(), OperationOutcome.UNKNOWN);
      abandoned.remove();
    }
    return history.check();
  }

  /**
   * Adds elements in one transaction.
   *
   * @param locks whether to use a pessimistic transaction that commits without waiting for its
   *     inserts to complete
   */
  private CompletableFuture<Void> add(AsyncClient client, int count, int size, boolean locks) {
    SortedSet<Long> elements = new TreeSet<>();
    for (int i = 0; i < count; i++) {
      elements.add(nextElement++);
    }
    long invokedAt = clock.getAsLong();
    elements.forEach(element -> pending.put(element, invokedAt));
    return (locks ? insertWithoutWaiting(client, elements, size) : insert(client, elements, size))
        .handle(
            (committed, failure) -> {
              OperationOutcome outcome = Outcomes.of(failure);
              for (long element : elements) {
                pending.remove(element);
                history.added(element, invokedAt, clock.getAsLong(), outcome);
              }
              return failure;
            })
        .thenCompose(
            failure ->
                failure == null
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(failure));
  }

  private static CompletableFuture<Timestamp> insert(
      AsyncClient client, SortedSet<Long> elements, int size) {
    return client
        .begin()
        .thenCompose(
            transaction -> {
              elements.forEach(
                  element -> transaction.insert(key(element), Values.padded(element, size)));
              return transaction.commit();
            });
  }

  private static CompletableFuture<Timestamp> insertWithoutWaiting(
      AsyncClient client, SortedSet<Long> elements, int size) {
    return client
        .beginPessimistic()
        .thenCompose(
            transaction -> {
              for (long element : elements) {
                transaction.insert(key(element), Values.padded(element, size));
              }
              return transaction.commit();
            });
  }

  private CompletableFuture<Void> read(AsyncClient client, int pageRows) {
    long invokedAt = clock.getAsLong();
    return client
        .snapshot()
        .thenCompose((SnapshotReader snapshot) -> elements(snapshot, pageRows))
        .thenAccept(elements -> history.read(invokedAt, clock.getAsLong(), elements));
  }

  private static CompletableFuture<SortedSet<Long>> elements(
      SnapshotReader snapshot, int pageRows) {
    return Scans.all(snapshot, Bytes.ofUtf8("set/"), Bytes.ofUtf8("set0"), pageRows)
        .thenApply(
            pairs -> {
              SortedSet<Long> elements = new TreeSet<>();
              pairs.forEach(pair -> elements.add(Values.number(pair.value())));
              return elements;
            });
  }

  /**
   * Returns the key of an element. Consecutive elements are spread over the key space, so that
   * additions reach every region.
   */
  private static Bytes key(long element) {
    return Bytes.ofUtf8("set/%d/%06d".formatted(element % 8, element));
  }
}
