package io.arrowraft.simulation.workload;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.LostResponsePolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.runtime.Async;
import io.arrowraft.simulation.check.OperationOutcome;
import io.arrowraft.simulation.check.RegisterHistory;
import io.arrowraft.simulation.check.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Uses raw keys as registers. Writes unique values with compare-and-swap or put, and reads them
 * with gets, batch gets and scans.
 */
public final class RegisterWorkload implements Workload {
  private final LongSupplier clock;
  private final int registers;
  private final RegisterHistory history = new RegisterHistory();
  private final Map<String, String> lastSeen = new TreeMap<>();
  private final Map<Long, Runnable> pending = new TreeMap<>();
  private long nextValue;

  /**
   * Creates the workload.
   *
   * @param clock simulated clock, used to order operations
   */
  public RegisterWorkload(LongSupplier clock, int registers) {
    this.clock = clock;
    this.registers = registers;
  }

  @Override
  public String name() {
    return "registers";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    String register = register(random.nextInt(registers));
    int dice = random.nextInt(100);
    if (dice < 35) {
      return swap(client, register);
    }
    if (dice < 45) {
      // A retried put may take effect twice; see decision record 0012.
      return client.options().lostResponses() == LostResponsePolicy.SURFACE
          ? put(client, register)
          : swap(client, register);
    }
    if (dice < 80) {
      return read(client, register);
    }
    return dice < 90 ? batchRead(client) : scan(client, random.nextInt(registers));
  }

  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    return batchRead(client);
  }

  @Override
  public List<Violation> check() {
    // Operations of crashed clients have an unknown outcome.
    pending.values().forEach(Runnable::run);
    pending.clear();
    return history.check();
  }

  private CompletableFuture<Void> swap(AsyncClient client, String register) {
    String expected = lastSeen.getOrDefault(register, RegisterHistory.ABSENT);
    long id = ++nextValue;
    String written = "v" + id;
    long invokedAt = clock.getAsLong();
    pending.put(id, () -> history.unknown(register, invokedAt, expected, written));
    return client
        .raw()
        .compareAndSwap(
            Bytes.ofUtf8(register),
            expected.isEmpty() ? Optional.empty() : Optional.of(Bytes.ofUtf8(expected)),
            Bytes.ofUtf8(written))
        .handle(
            (result, failure) -> {
              Runnable unknown = pending.remove(id);
              if (failure == null) {
                String found = result.previous().map(Values::text).orElse(RegisterHistory.ABSENT);
                if (result.swapped()) {
                  history.swapped(register, invokedAt, clock.getAsLong(), expected, written);
                  lastSeen.put(register, written);
                } else {
                  saw(register, invokedAt, found);
                }
              } else if (Outcomes.of(failure) == OperationOutcome.UNKNOWN) {
                unknown.run();
              }
              return failure;
            })
        .thenCompose(
            failure ->
                failure == null
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(Async.cause(failure)));
  }

  private CompletableFuture<Void> put(AsyncClient client, String register) {
    long id = ++nextValue;
    String written = "v" + id;
    long invokedAt = clock.getAsLong();
    pending.put(id, () -> history.unknownPut(register, invokedAt, written));
    return client
        .raw()
        .put(Bytes.ofUtf8(register), Bytes.ofUtf8(written))
        .whenComplete(
            (done, failure) -> {
              Runnable unknown = pending.remove(id);
              if (failure == null) {
                history.put(register, invokedAt, clock.getAsLong(), written);
                lastSeen.put(register, written);
              } else if (Outcomes.of(failure) == OperationOutcome.UNKNOWN) {
                unknown.run();
              }
            });
  }

  private CompletableFuture<Void> read(AsyncClient client, String register) {
    long invokedAt = clock.getAsLong();
    return client
        .raw()
        .get(Bytes.ofUtf8(register))
        .thenAccept(
            found ->
                saw(register, invokedAt, found.map(Values::text).orElse(RegisterHistory.ABSENT)));
  }

  private CompletableFuture<Void> batchRead(AsyncClient client) {
    long invokedAt = clock.getAsLong();
    List<Bytes> keys = new ArrayList<>();
    for (int i = 0; i < registers; i++) {
      keys.add(Bytes.ofUtf8(register(i)));
    }
    return client.raw().batchGet(keys).thenAccept(found -> saw(0, registers, invokedAt, found));
  }

  private CompletableFuture<Void> scan(AsyncClient client, int first) {
    long invokedAt = clock.getAsLong();
    return client
        .raw()
        .scan(Bytes.ofUtf8(register(first)), Bytes.ofUtf8("raw/register0"), registers)
        .thenAccept(
            (ScanPage page) -> {
              Map<Bytes, Bytes> found = new TreeMap<>();
              page.pairs().forEach(pair -> found.put(pair.key(), pair.value()));
              int end = registers;
              if (page.continuation().isPresent()) {
                String next = Values.text(page.continuation().get());
                end = first;
                while (end < registers && register(end).compareTo(next) < 0) {
                  end++;
                }
              }
              saw(first, end, invokedAt, found);
            });
  }

  private void saw(int first, int end, long invokedAt, Map<Bytes, Bytes> found) {
    for (int i = first; i < end; i++) {
      Bytes value = found.get(Bytes.ofUtf8(register(i)));
      saw(register(i), invokedAt, value == null ? RegisterHistory.ABSENT : Values.text(value));
    }
  }

  private void saw(String register, long invokedAt, String value) {
    history.read(register, invokedAt, clock.getAsLong(), value);
    lastSeen.put(register, value);
  }

  /**
   * Returns the key of a register. It is located among the other raw keys, whose regions split and
   * move.
   */
  private static String register(int number) {
    return "raw/register/%02d".formatted(number);
  }
}
