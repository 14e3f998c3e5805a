package io.arrowraft.simulation.workload;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.runtime.Async;
import io.arrowraft.simulation.check.OperationOutcome;
import io.arrowraft.simulation.check.RegisterHistory;
import io.arrowraft.simulation.check.Violation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Performs transactional compare-and-swap on single keys: a read followed by a write of a unique
 * value. Each key is a register whose history of transactions, snapshot reads and reads without a
 * timestamp must be linearizable.
 */
public final class SwapWorkload implements Workload {
  private final LongSupplier clock;
  private final int registers;
  private final RegisterHistory history = new RegisterHistory();
  private final Map<Integer, String> lastSeen = new TreeMap<>();
  private final Map<Long, Swap> running = new TreeMap<>();
  private long nextValue;

  /** A swap in progress. It may take effect unless it has read an unexpected value. */
  private final class Swap {
    private final long id = ++nextValue;
    private final long invokedAt = clock.getAsLong();
    private final int register;
    private final String expected;
    private final String written = "v" + id;
    private Optional<String> found = Optional.empty();

    Swap(int register) {
      this.register = register;
      this.expected = lastSeen.getOrDefault(register, RegisterHistory.ABSENT);
      running.put(id, this);
    }

    /** Records the value that was read and returns whether it is the expected one. */
    boolean matches(Optional<Bytes> value) {
      found = Optional.of(text(value));
      lastSeen.put(register, found.get());
      return found.get().equals(expected);
    }

    private boolean writes() {
      return found.isEmpty() || found.get().equals(expected);
    }

    Throwable ended(Throwable failure) {
      running.remove(id);
      if (!writes() || Outcomes.of(failure) == OperationOutcome.FAILED) {
        // The read is still valid, although nothing was written.
        found.ifPresent(value -> saw(register, invokedAt, value));
      } else if (failure == null) {
        history.swapped(name(register), invokedAt, clock.getAsLong(), expected, written);
        lastSeen.put(register, written);
      } else {
        unknown();
      }
      return failure;
    }

    void unknown() {
      if (writes()) {
        history.unknown(name(register), invokedAt, expected, written);
      }
    }
  }

  /**
   * Creates the workload.
   *
   * @param clock simulated clock, used to order operations
   */
  public SwapWorkload(LongSupplier clock, int registers) {
    this.clock = clock;
    this.registers = registers;
  }

  @Override
  public String name() {
    return "swap";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    int register = random.nextInt(registers);
    int dice = random.nextInt(100);
    if (dice < 55) {
      Swap swap = new Swap(register);
      CompletableFuture<Void> done =
          random.nextBoolean() ? optimistic(client, swap) : pessimistic(client, swap, dice < 20);
      return done.handle((none, failure) -> swap.ended(failure))
          .thenCompose(
              failure ->
                  failure == null
                      ? CompletableFuture.completedFuture(null)
                      : CompletableFuture.failedFuture(Async.cause(failure)));
    }
    if (dice < 80) {
      return dice < 68 ? readLatest(client, register) : read(client, register);
    }
    return dice < 88 ? lockAndRead(client, register) : readAll(client);
  }

  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    long invokedAt = clock.getAsLong();
    List<Bytes> keys = IntStream.range(0, registers).mapToObj(SwapWorkload::key).toList();
    return client
        .snapshot()
        .thenCompose((SnapshotReader snapshot) -> snapshot.batchGet(keys))
        .thenAccept(
            found -> {
              for (int register = 0; register < registers; register++) {
                saw(register, invokedAt, text(Optional.ofNullable(found.get(key(register)))));
              }
            });
  }

  @Override
  public List<Violation> check() {
    // Swaps of crashed clients have an unknown outcome.
    running.values().forEach(Swap::unknown);
    running.clear();
    return history.check().stream().map(each -> new Violation("swap", each.text())).toList();
  }

  private CompletableFuture<Void> readLatest(AsyncClient client, int register) {
    long invokedAt = clock.getAsLong();
    return client
        .transactions()
        .getLatest(key(register), "")
        .thenAccept(
            read -> {
              if (read.isKnown()) {
                saw(register, invokedAt, text(read.value()));
              }
            });
  }

  private static CompletableFuture<Void> optimistic(AsyncClient client, Swap swap) {
    Bytes key = key(swap.register);
    return client
        .begin()
        .thenCompose(
            (OptimisticTransaction transaction) ->
                transaction
                    .get(key)
                    .thenCompose(
                        found -> {
                          if (swap.matches(found)) {
                            transaction.put(key, Bytes.ofUtf8(swap.written));
                          }
                          return transaction.commit();
                        }))
        .thenAccept(committed -> {});
  }

  private static CompletableFuture<Void> pessimistic(
      AsyncClient client, Swap swap, boolean asInSql) {
    Bytes key = key(swap.register);
    return client
        .beginPessimistic()
        .thenCompose(
            (PessimisticTransaction transaction) -> {
              if (asInSql) {
                transaction.enableOneRoundCommit();
                transaction.markAsSelfContained();
              }
              return transaction
                  .getForUpdate(key)
                  .thenCompose(
                      found ->
                          swap.matches(found)
                              ? transaction.put(key, Bytes.ofUtf8(swap.written))
                              : CompletableFuture.completedFuture(null))
                  .thenCompose(written -> transaction.commit())
                  .whenComplete((committed, failure) -> transaction.rollback());
            })
        .thenAccept(committed -> {});
  }

  private CompletableFuture<Void> read(AsyncClient client, int register) {
    long invokedAt = clock.getAsLong();
    return client
        .snapshot()
        .thenCompose(snapshot -> snapshot.get(key(register)))
        .thenAccept(found -> saw(register, invokedAt, text(found)));
  }

  private CompletableFuture<Void> lockAndRead(AsyncClient client, int register) {
    long invokedAt = clock.getAsLong();
    return client
        .beginPessimistic()
        .thenCompose(
            transaction ->
                transaction
                    .getForUpdate(key(register))
                    .whenComplete((found, failure) -> transaction.rollback()))
        .thenAccept(found -> saw(register, invokedAt, text(found)));
  }

  private void saw(int register, long invokedAt, String value) {
    history.read(name(register), invokedAt, clock.getAsLong(), value);
    lastSeen.put(register, value);
  }

  private static String text(Optional<Bytes> value) {
    return value.map(Values::text).orElse(RegisterHistory.ABSENT);
  }

  private static String name(int register) {
    return "register " + register;
  }

  /**
   * Returns the key of a register. Keys are spread over the key space, so that splits put them in
   * different regions.
   */
  private static Bytes key(int register) {
    return Bytes.ofUtf8((char) ('d' + 6 * register) + "/swap");
  }
}
