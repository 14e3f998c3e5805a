package io.arrowraft.embedded.fuzz;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Background workload that runs alongside the fuzzer: writers put distinct raw keys, and
 * transactions transfer money between accounts. Every acknowledged write must be readable
 * afterwards.
 */
final class FuzzBackgroundWorkload {
  private static final int WRITERS = 2;
  private static final int ACCOUNTS = 6;
  private static final int BALANCE = 100;

  private final AsyncClient client;
  private final Map<Bytes, Bytes> acknowledged = new ConcurrentSkipListMap<>();
  private final ConcurrentSkipListSet<String> failures = new ConcurrentSkipListSet<>();
  private final List<CompletableFuture<Void>> ends = new ArrayList<>();
  private volatile boolean stopped;
  private final AtomicLong transfers = new AtomicLong();
  private volatile long lastSuccess = System.nanoTime();
  private volatile long longestGap;

  FuzzBackgroundWorkload(AsyncClient client) {
    this.client = client;
  }

  void start() {
    client.transact(
        transaction -> {
          for (int i = 0; i < ACCOUNTS; i++) {
            transaction.put(account(i), Bytes.ofUtf8(Integer.toString(BALANCE)));
          }
          return null;
        });
    for (int i = 0; i < WRITERS; i++) {
      ends.add(new CompletableFuture<>());
      write(i, 0);
    }
    ends.add(new CompletableFuture<>());
    transfer(0);
  }

  private void write(int writer, int number) {
    if (stopped) {
      ends.get(writer).complete(null);
      return;
    }
    Bytes key = Bytes.ofUtf8("calm-" + writer + "-" + number);
    Bytes value = Bytes.ofUtf8("value-" + number);
    client
        .raw()
        .put(key, value)
        .whenComplete(
            (none, failure) -> {
              if (failure == null) {
                acknowledged.put(key, value);
                succeeded();
              } else {
                failures.add(failure.toString());
              }
              write(writer, number + 1);
            });
  }

  private void transfer(int number) {
    if (stopped) {
      ends.get(WRITERS).complete(null);
      return;
    }
    Bytes from = account(number % ACCOUNTS);
    Bytes to = account((number * 5 + 1) % ACCOUNTS);
    client
        .<Void>retrying(
            transaction ->
                transaction
                    .batchGet(List.of(from, to))
                    .thenAccept(
                        found -> {
                          if (!from.equals(to)) {
                            transaction.put(from, plus(found.get(from), -1));
                            transaction.put(to, plus(found.get(to), 1));
                          }
                        }))
        .whenComplete(
            (none, failure) -> {
              if (failure == null) {
                transfers.incrementAndGet();
                succeeded();
              } else {
                failures.add(failure.toString());
              }
              transfer(number + 1);
            });
  }

  private synchronized void succeeded() {
    long now = System.nanoTime();
    longestGap = Math.max(longestGap, now - lastSuccess);
    lastSuccess = now;
  }

  /** Stops the workload and waits for in-flight operations. */
  void stop() {
    stopped = true;
    ends.forEach(client::await);
    succeeded();
  }

  /** Returns the longest interval without a successful operation. */
  Duration longestGap() {
    return Duration.ofNanos(longestGap);
  }

  long served() {
    return acknowledged.size() + transfers.get();
  }

  /** Verifies the workload's data and returns a description of the first violation, if any. */
  static Optional<String> findViolation(AsyncClient reader, FuzzBackgroundWorkload workload) {
    List<Bytes> keys = List.copyOf(workload.acknowledged.keySet());
    for (int i = 0; i < keys.size(); i += 500) {
      List<Bytes> some = keys.subList(i, Math.min(keys.size(), i + 500));
      Map<Bytes, Bytes> found = reader.await(reader.raw().batchGet(some));
      for (Bytes key : some) {
        if (!workload.acknowledged.get(key).equals(found.get(key))) {
          return Optional.of(
              "An acknowledged write was lost or changed: " + text(key) + " is " + found.get(key));
        }
      }
    }
    int total =
        reader.transact(
            transaction -> {
              List<Bytes> accounts = new ArrayList<>();
              for (int i = 0; i < ACCOUNTS; i++) {
                accounts.add(account(i));
              }
              return reader.await(transaction.batchGet(accounts)).values().stream()
                  .mapToInt(balance -> Integer.parseInt(text(balance)))
                  .sum();
            });
    return total == ACCOUNTS * BALANCE
        ? Optional.empty()
        : Optional.of("The total balance is " + total + " instead of " + ACCOUNTS * BALANCE);
  }

  @Override
  public String toString() {
    return acknowledged.size()
        + " keys, "
        + transfers
        + " transfers, longest wait "
        + longestGap()
        + ", failures "
        + failures;
  }

  private static Bytes account(int number) {
    return Bytes.ofUtf8("account-" + number);
  }

  private static Bytes plus(Bytes balance, int amount) {
    return Bytes.ofUtf8(Integer.toString(Integer.parseInt(text(balance)) + amount));
  }

  private static String text(Bytes bytes) {
    return new String(bytes.toByteArray(), StandardCharsets.UTF_8);
  }
}
