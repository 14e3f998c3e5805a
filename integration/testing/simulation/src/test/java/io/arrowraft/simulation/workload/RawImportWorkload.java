package io.arrowraft.simulation.workload;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.options.LostResponsePolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.kv.bulk.PairSource;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.simulation.check.OperationOutcome;
import io.arrowraft.simulation.check.RawHistory;
import io.arrowraft.simulation.check.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Imports ranges of raw pairs, each located between unrelated keys. If an import fails, is
 * cancelled or loses its client, any client may retry it.
 *
 * <p>An acknowledged import must be fully visible. Other imports may be partly visible, but a pair
 * must not disappear once it has been read.
 */
public final class RawImportWorkload implements Workload {
  private static final int RANGES_MAX = 4;
  private static final int PAIRS_MAX = 60;
  private static final int VALUE_BYTES_MAX = 300;
  private static final int PAGE = 100;

  /** Value written to some keys before the import, which must replace it. */
  private static final Bytes OLD = Bytes.ofUtf8("old");

  private final Predicate<AsyncClient> lives;
  private final LongSupplier clock;
  private final RawHistory history = new RawHistory();
  private final List<Violation> violations = new ArrayList<>();
  private final List<Range> ranges = new ArrayList<>();
  private final TreeMap<Bytes, Bytes> written = new TreeMap<>();

  /**
   * For each key that held {@link #OLD}, the time at which the import that replaces it was
   * acknowledged, or {@code Long.MAX_VALUE} until then.
   */
  private final TreeMap<Bytes, Long> replacedAt = new TreeMap<>();

  /** The pairs of one import, and the client currently importing them. */
  private static final class Range {
    private final List<KeyValue> pairs;
    private Optional<AsyncClient> importer = Optional.empty();
    private boolean ready;
    private boolean done;

    private Range(List<KeyValue> pairs) {
      this.pairs = pairs;
    }
  }

  /**
   * Creates the workload.
   *
   * @param lives tests whether a client is still running
   * @param clock simulated clock, used to order operations
   */
  public RawImportWorkload(Predicate<AsyncClient> lives, LongSupplier clock) {
    this.lives = lives;
    this.clock = clock;
  }

  @Override
  public String name() {
    return "raw-import";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    if (random.nextInt(100) < 60) {
      return scan(client, Bytes.ofUtf8("import/"));
    }
    Optional<Range> left = left();
    if (left.isPresent()) {
      return load(client, left.get(), random.nextBoolean(), random.nextInt(100) < 15);
    }
    return ranges.size() < RANGES_MAX
        ? begin(client, random)
        : scan(client, Bytes.ofUtf8("import/"));
  }

  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    Optional<Range> left = left();
    return left.isPresent()
        ? load(client, left.get(), true, false).thenCompose(done -> readAll(client))
        : scan(client, Bytes.ofUtf8("import/"));
  }

  @Override
  public List<Violation> check() {
    List<Violation> all = new ArrayList<>(violations);
    history.check().forEach(each -> all.add(new Violation("import", each.text())));
    return all;
  }

  /** Returns an incomplete range that no running client is importing. */
  private Optional<Range> left() {
    return ranges.stream()
        .filter(range -> range.ready && !range.done && range.importer.filter(lives).isEmpty())
        .findFirst();
  }

  /**
   * Creates and imports a range. First writes a neighbor key before the range, and possibly old
   * values to be replaced. No client imports the range until these writes are acknowledged.
   */
  private CompletableFuture<Void> begin(AsyncClient client, RandomGenerator random) {
    String prefix = "import/%02d".formatted(ranges.size());
    List<KeyValue> pairs = new ArrayList<>();
    int count = 1 + random.nextInt(PAIRS_MAX);
    for (int i = 0; i < count; i++) {
      pairs.add(pair("%s/%04d".formatted(prefix, i), random));
    }
    Range range = new Range(pairs);
    ranges.add(range);
    KeyValue neighbour = pair(prefix, random);
    boolean ordered = random.nextBoolean();
    return client
        .raw()
        .put(neighbour.key(), neighbour.value())
        .thenAccept(
            put ->
                history.written(
                    Values.text(neighbour.key()), clock.getAsLong(), OperationOutcome.OK))
        .thenCompose(put -> client.raw().batchPut(toBeReplaced(client, pairs)))
        .thenCompose(
            put -> {
              range.ready = true;
              return load(client, range, ordered, false);
            });
  }

  /** Returns the old values to write, or none if a retried write could arrive after the import. */
  private Map<Bytes, Bytes> toBeReplaced(AsyncClient client, List<KeyValue> pairs) {
    Map<Bytes, Bytes> old = new TreeMap<>();
    if (client.options().lostResponses() == LostResponsePolicy.SURFACE) {
      pairs.forEach(pair -> old.put(pair.key(), OLD));
    }
    old.keySet().forEach(key -> replacedAt.put(key, Long.MAX_VALUE));
    return old;
  }

  private KeyValue pair(String key, RandomGenerator random) {
    KeyValue pair =
        new KeyValue(
            Bytes.ofUtf8(key), Values.padded(written.size(), random.nextInt(VALUE_BYTES_MAX)));
    history.invoked(key, Values.text(pair.value()), clock.getAsLong());
    written.put(pair.key(), pair.value());
    return pair;
  }

  private CompletableFuture<Void> load(
      AsyncClient client, Range range, boolean ordered, boolean cancels) {
    range.importer = Optional.of(client);
    List<KeyValue> pairs = new ArrayList<>(range.pairs);
    if (!ordered) {
      Collections.reverse(pairs);
    }
    ImportOptions options = SimulatedImportOptions.options(client).withKeyOrder(ordered);
    CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
    CompletableFuture<Long> loading =
        client
            .imports()
            .raw(PairSource.of(pairs.iterator()), options, count -> cancelled.complete(cancels));
    cancelled.thenAccept(now -> cancelIf(now, loading));
    return loading
        .whenComplete((count, failure) -> range.importer = Optional.empty())
        .handle(
            (count, failure) -> {
              if (failure != null && !loading.isCancelled()) {
                return CompletableFuture.<Void>failedFuture(failure);
              }
              if (failure == null) {
                acknowledged(range, count);
              }
              return CompletableFuture.<Void>completedFuture(null);
            })
        .thenCompose(ended -> ended);
  }

  private static void cancelIf(boolean wanted, CompletableFuture<Long> loading) {
    if (wanted) {
      loading.cancel(false);
    }
  }

  private void acknowledged(Range range, long count) {
    range.done = true;
    range.pairs.forEach(
        pair -> replacedAt.computeIfPresent(pair.key(), (key, never) -> clock.getAsLong()));
    range.pairs.forEach(
        pair -> history.written(Values.text(pair.key()), clock.getAsLong(), OperationOutcome.OK));
    if (count != range.pairs.size()) {
      violations.add(
          new Violation("import", "imported %d of %d pairs".formatted(count, range.pairs.size())));
    }
  }

  /** Reads everything from {@code start} on, a page at a time. */
  private CompletableFuture<Void> scan(AsyncClient client, Bytes start) {
    long invokedAt = clock.getAsLong();
    return client
        .raw()
        .scan(start, Bytes.ofUtf8("import0"), PAGE)
        .thenCompose(
            page -> {
              note(start, page, invokedAt);
              return page.continuation().isEmpty()
                  ? CompletableFuture.completedFuture(null)
                  : scan(client, page.continuation().get());
            });
  }

  private void note(Bytes start, ScanPage page, long invokedAt) {
    TreeMap<Bytes, Optional<Bytes>> found = new TreeMap<>();
    written.tailMap(start).keySet().stream()
        .filter(
            key -> page.continuation().isEmpty() || key.compareTo(page.continuation().get()) < 0)
        .forEach(key -> found.put(key, Optional.empty()));
    page.pairs().forEach(pair -> found.put(pair.key(), Optional.of(pair.value())));
    replacedAt.forEach(
        (key, acknowledgedAt) -> {
          if (invokedAt <= acknowledgedAt) {
            found.remove(key, Optional.of(OLD)); // read began before the import's acknowledgement
          }
        });
    found.forEach(
        (key, value) ->
            history.read(Values.text(key), invokedAt, clock.getAsLong(), value.map(Values::text)));
  }
}
