package io.arrowraft.simulation.workload;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.kv.txn.ServiceSafePoint;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.runtime.Async;
import io.arrowraft.simulation.check.OperationOutcome;
import io.arrowraft.simulation.check.VersionHistory;
import io.arrowraft.simulation.check.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Updates keys continuously with a cluster-wide GC life time of a few seconds, and reads at old
 * timestamps with or without a service safe point.
 *
 * <p>A read must either return the data as of its timestamp or be rejected. Rejection is allowed
 * only if a service safe point can no longer be set at that timestamp, so a read that an active
 * service safe point protects is never rejected.
 */
public final class GarbageWorkload implements Workload {
  private static final int KEYS = 12;
  private static final int TOGETHER_MAX = 3;
  private static final int VALUE_BYTES_MAX = 400;
  private static final int DONE = 200;

  /**
   * TTL of the workload's service safe points, which is the minimum allowed. A crashed client's
   * safe point expires after this time.
   */
  private static final Duration SAFE_POINT_TTL = Duration.ofSeconds(3);

  private final SimulatedAdminClient desk;
  private final Duration lifeTime;
  private final VersionHistory history = new VersionHistory();
  private final RecentReadTimestamps remembered = new RecentReadTimestamps();
  private final List<Violation> violations = new ArrayList<>();
  private final List<Held> holds = new ArrayList<>();
  private Optional<Timestamp> toBePassed = Optional.empty();
  private long nextWriter = VersionHistory.ABSENT + 1;
  private long nextService;

  /** A service safe point and its client, which may have crashed. */
  private record Held(AsyncClient client, ServiceSafePoint claim) {}

  /**
   * Creates the workload.
   *
   * @param desk administrative client used to set the GC life time
   * @param lifeTime how long old versions are retained
   */
  public GarbageWorkload(SimulatedAdminClient desk, Duration lifeTime) {
    this.desk = desk;
    this.lifeTime = lifeTime;
  }

  @Override
  public String name() {
    return "garbage";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    String body =
        "{\"gc-life-time\":\"%dms\",\"gc-run-interval\":\"1s\"}".formatted(lifeTime.toMillis());
    return desk.send(new SimulatedAdminClient.Request("POST", "/config", body))
        .thenAccept(
            reply -> {
              if (reply.getStatus() != DONE) {
                throw new IllegalStateException("failed to set the GC life time: " + reply);
              }
            });
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    int dice = random.nextInt(100);
    if (dice < 50) {
      return change(client, random);
    }
    if (dice < 60) {
      return client.snapshot().thenCompose(this::read);
    }
    if (dice < 80) {
      return hold(client, random.nextInt(100) < 20);
    }
    Optional<Timestamp> earlier = remembered.any(random);
    return earlier.isEmpty()
        ? client.snapshot().thenCompose(this::read)
        : remembered.readAt(earlier.get(), timestamp -> readOld(client, timestamp));
  }

  /** Reads all keys and checks that the GC safe point advances after the faults. */
  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    holds.forEach(held -> held.claim().close());
    holds.clear();
    return client
        .snapshot()
        .thenCompose(this::read)
        .thenCompose(read -> checkSafePointAdvances(client));
  }

  private CompletableFuture<Void> checkSafePointAdvances(AsyncClient client) {
    return client
        .timestamp()
        .thenCompose(
            now -> {
              Timestamp awaited = toBePassed.orElse(now);
              toBePassed = Optional.of(awaited);
              return client
                  .placement()
                  .gcSafePoint()
                  .thenAccept(safePoint -> mustHavePassed(awaited, safePoint));
            });
  }

  private static void mustHavePassed(Timestamp awaited, Timestamp safePoint) {
    if (safePoint.compareTo(awaited) < 0) {
      throw new IllegalStateException(
          "the safe point is %s and has not passed %s yet".formatted(safePoint, awaited));
    }
  }

  @Override
  public List<Violation> check() {
    List<Violation> all = new ArrayList<>(violations);
    all.addAll(history.check());
    return all;
  }

  private CompletableFuture<Void> change(AsyncClient client, RandomGenerator random) {
    long writer = nextWriter++;
    SortedSet<Integer> put = new TreeSet<>();
    SortedSet<Integer> deleted = new TreeSet<>();
    int count = 1 + random.nextInt(TOGETHER_MAX);
    for (int i = 0; i < count; i++) {
      int key = random.nextInt(KEYS);
      boolean deletes = random.nextInt(100) < 35;
      (deletes ? deleted : put).add(key);
      (deletes ? put : deleted).remove(key);
    }
    Map<Bytes, Optional<Bytes>> writes = new TreeMap<>();
    int size = random.nextBoolean() ? 1 : random.nextInt(VALUE_BYTES_MAX);
    put.forEach(key -> writes.put(key(key), Optional.of(Values.padded(writer, size))));
    deleted.forEach(key -> writes.put(key(key), Optional.empty()));
    history.invoked(writer, put, deleted);
    return (random.nextBoolean() ? optimistic(client, writes) : pessimistic(client, writes))
        .handle((timestamp, failure) -> ended(writer, timestamp, failure))
        .thenCompose(
            failure ->
                failure == null
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(Async.cause(failure)));
  }

  private Throwable ended(long writer, Timestamp timestamp, Throwable failure) {
    OperationOutcome outcome = Outcomes.of(failure);
    if (outcome == OperationOutcome.OK) {
      history.committed(writer, timestamp.value());
    } else if (outcome == OperationOutcome.FAILED) {
      history.failed(writer);
    }
    return failure;
  }

  private static CompletableFuture<Timestamp> optimistic(
      AsyncClient client, Map<Bytes, Optional<Bytes>> writes) {
    return client
        .begin()
        .thenCompose(
            transaction -> {
              writes.forEach(
                  (key, value) ->
                      value.ifPresentOrElse(
                          stored -> transaction.put(key, stored), () -> transaction.delete(key)));
              return transaction.commit();
            });
  }

  private static CompletableFuture<Timestamp> pessimistic(
      AsyncClient client, Map<Bytes, Optional<Bytes>> writes) {
    return client
        .beginPessimistic()
        .thenCompose(
            (PessimisticTransaction transaction) ->
                transaction
                    .write(BankWorkload.changes(writes))
                    .thenCompose(written -> transaction.commit())
                    .whenComplete((timestamp, failure) -> transaction.rollback()));
  }

  /**
   * Sets a service safe point at the current timestamp if the client has none. Otherwise reads at
   * the timestamp of the client's safe point, and then releases the safe point if {@code releases}
   * is set or the read was rejected as too old.
   */
  private CompletableFuture<Void> hold(AsyncClient client, boolean releases) {
    Optional<Held> held = holds.stream().filter(each -> each.client() == client).findFirst();
    if (held.isEmpty()) {
      return client
          .snapshot()
          .thenCompose(
              snapshot ->
                  read(snapshot)
                      .thenCompose(
                          read ->
                              client
                                  .serviceSafePoint(service(), snapshot.timestamp())
                                  .keepAlive(SAFE_POINT_TTL)))
          .thenAccept(taken -> holds.add(new Held(client, taken)));
    }
    ServiceSafePoint claim = held.get().claim();
    return readOld(client, claim.timestamp())
        .whenComplete(
            (read, failure) -> {
              if (releases || isTooOld(failure)) {
                holds.remove(held.get());
                claim.close();
              }
            });
  }

  private CompletableFuture<Void> readOld(AsyncClient client, Timestamp timestamp) {
    return read(client.snapshotAt(timestamp))
        .handle((read, failure) -> failure)
        .thenCompose(
            failure ->
                failure == null
                    ? CompletableFuture.completedFuture(null)
                    : (isTooOld(failure)
                            ? checkSafePointRejected(client, timestamp)
                            : CompletableFuture.<Void>completedFuture(null))
                        .thenCompose(seen -> CompletableFuture.failedFuture(Async.cause(failure))));
  }

  /**
   * Checks that a service safe point cannot be set at the timestamp of a rejected read. Setting it
   * would succeed if another service safe point still protected that timestamp.
   */
  private CompletableFuture<Void> checkSafePointRejected(AsyncClient client, Timestamp timestamp) {
    return client
        .serviceSafePoint(service(), timestamp)
        .keepAlive(SAFE_POINT_TTL)
        .handle(
            (granted, rejection) -> {
              if (granted != null) {
                granted.close();
                violations.add(
                    new Violation(
                        "garbage",
                        "a read at %s was rejected as too old, but a service safe point can still be set there"
                            .formatted(timestamp)));
              }
              return null;
            });
  }

  private String service() {
    return "reader-" + nextService++;
  }

  private static boolean isTooOld(Throwable failure) {
    return failure != null
        && Async.cause(failure) instanceof ArrowraftException rejection
        && rejection.code() == ErrorCode.TIMESTAMP_TOO_OLD;
  }

  private CompletableFuture<Void> read(SnapshotReader snapshot) {
    return Scans.all(snapshot, Bytes.ofUtf8("garbage/"), Bytes.ofUtf8("garbage0"), 5)
        .thenAccept(
            pairs -> {
              SortedMap<Integer, Long> found = new TreeMap<>();
              for (int key = 0; key < KEYS; key++) {
                found.put(key, VersionHistory.ABSENT);
              }
              pairs.forEach(pair -> found.put(numberOf(pair.key()), Values.number(pair.value())));
              history.read(snapshot.timestamp().value(), found);
              remembered.add(snapshot.timestamp());
            });
  }

  private static Bytes key(int number) {
    return Bytes.ofUtf8("garbage/%02d".formatted(number));
  }

  private static int numberOf(Bytes key) {
    return Integer.parseInt(Values.text(key).substring("garbage/".length()));
  }
}
