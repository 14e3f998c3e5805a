package io.arrowraft.e2e.load;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs three workloads concurrently: a set that grows by raw puts of distinct keys, bank transfers,
 * and registers that several workers read and compare-and-swap.
 */
public final class FaultLoad implements AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

  /** Number of writes that each worker must complete to count as recovered. */
  private static final int WRITES_OF_RECOVERY = 5;

  /**
   * The number of workers of each kind.
   *
   * @param name unique name of the workload, which is part of its keys
   */
  public record WorkerCounts(String name, int writers, int tellers, int swappers) {}

  private final BankAccounts bank;
  private final Registers registers;
  private final List<RawLoad> writers = new ArrayList<>();
  private final List<BankLoad> tellers = new ArrayList<>();
  private final List<RegisterLoad> swappers = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  /**
   * @param clients assigned to the workers round-robin; not closed by this class
   */
  public FaultLoad(WorkerCounts shape, List<AsyncClient> clients) {
    bank = new BankAccounts(clients.get(0), shape.name());
    registers = new Registers(shape.name());
    for (int i = 0; i < shape.writers(); i++) {
      writers.add(new RawLoad(clients.get(i % clients.size()), shape.name(), i));
    }
    for (int i = 0; i < shape.tellers(); i++) {
      tellers.add(new BankLoad(bank, i));
    }
    for (int i = 0; i < shape.swappers(); i++) {
      swappers.add(new RegisterLoad(clients.get(i % clients.size()), registers, i));
    }
  }

  /** Splits the key space so that regions with different leaders are involved from the start. */
  public static void split(AsyncClient client, String name) {
    client.await(
        client.split(
            KeySpace.RAW,
            List.of(
                Bytes.ofUtf8("raw-" + name),
                Bytes.ofUtf8("raw-" + name + "-1"),
                Bytes.ofUtf8("register-"))));
    client.await(
        client.split(
            KeySpace.TRANSACTIONAL,
            List.of(
                Bytes.ofUtf8("bank-" + name + "-account-012"),
                Bytes.ofUtf8("bank-" + name + "-ledger-"))));
  }

  /** Creates the bank accounts and starts all workers. */
  public FaultLoad start() {
    bank.open();
    writers.forEach(writer -> threads.add(new Thread(writer, writer.history().worker())));
    tellers.forEach(teller -> threads.add(new Thread(teller, teller.history().worker())));
    swappers.forEach(swapper -> threads.add(new Thread(swapper, swapper.history().worker())));
    threads.forEach(Thread::start);
    return this;
  }

  /** Stops the workers after their current operations. Idempotent. */
  public void stop() {
    writers.forEach(RawLoad::stop);
    tellers.forEach(BankLoad::stop);
    swappers.forEach(RegisterLoad::stop);
    try {
      for (Thread thread : threads) {
        thread.join(STOP_TIMEOUT.toMillis());
        if (thread.isAlive()) {
          throw new IllegalStateException(thread.getName() + " did not stop");
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }

  /** Returns the registers, for readers outside this workload. */
  public Registers registers() {
    return registers;
  }

  private Stream<LoadHistory> histories() {
    return Stream.of(
            writers.stream().map(RawLoad::history),
            tellers.stream().map(BankLoad::history),
            swappers.stream().map(RegisterLoad::history))
        .flatMap(each -> each);
  }

  /** Returns the number of acknowledged writes of each worker. */
  public Map<String, Integer> acknowledged() {
    return histories()
        .collect(
            Collectors.toMap(
                LoadHistory::worker, LoadHistory::acknowledgedCount, Integer::sum, TreeMap::new));
  }

  /** Describes a worker that has completed too few writes since {@code before}, if there is one. */
  public Optional<String> stuckSince(Map<String, Integer> before) {
    return acknowledged().entrySet().stream()
        .filter(worker -> worker.getValue() < before.get(worker.getKey()) + WRITES_OF_RECOVERY)
        .map(worker -> worker + " writes acknowledged, before that " + before)
        .findFirst();
  }

  /** Returns each worker's longest time without an acknowledged write. */
  public Map<String, Duration> longestGaps() {
    return histories()
        .collect(
            Collectors.toMap(
                LoadHistory::worker, LoadHistory::longestGap, (a, b) -> a, TreeMap::new));
  }

  public String describe() {
    return "acknowledged writes " + acknowledged() + ", longest gaps " + longestGaps();
  }

  /** Returns all consistency violations. Call after {@link #stop}. */
  public List<String> verify() {
    List<String> violations = new ArrayList<>();
    writers.forEach(writer -> violations.addAll(writer.verify()));
    Map<String, BankAccounts.Transfer> ledger = bank.audit();
    tellers.forEach(teller -> violations.addAll(teller.verify(ledger)));
    violations.addAll(registers.verify());
    return violations;
  }

  @Override
  public void close() {
    stop();
  }
}
