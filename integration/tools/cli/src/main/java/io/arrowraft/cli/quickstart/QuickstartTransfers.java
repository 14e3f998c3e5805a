package io.arrowraft.cli.quickstart;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Durations;
import io.arrowraft.table.DataType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A background workload that transfers money between random accounts, with one transaction per
 * transfer.
 */
final class QuickstartTransfers implements AutoCloseable {
  static final String TABLE = "bank.accounts";
  static final int ACCOUNTS = 5_000;
  static final long OPENING_BALANCE = 1_000;
  static final long TOTAL = ACCOUNTS * OPENING_BALANCE;

  private static final int IN_FLIGHT = 48;
  private static final long AMOUNT_MAX = 100;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final AsyncClient client;
  private final TableHandle accounts;
  private final LongAdder committed = new LongAdder();
  private final LongAdder abandoned = new LongAdder();
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final List<CompletableFuture<Void>> workers = new ArrayList<>();
  private volatile boolean stopping;

  private QuickstartTransfers(AsyncClient client, TableHandle accounts) {
    this.client = client;
    this.accounts = accounts;
  }

  /** Creates the accounts. No transfers run until {@link #start} is called. */
  static QuickstartTransfers prepare(AsyncClient client) {
    TableHandle accounts =
        client
            .tables()
            .handle(
                client.await(
                    client
                        .tables()
                        .createTable(
                            TableDefinition.named(TABLE)
                                .required("id", DataType.BIGINT)
                                .required("balance", DataType.BIGINT)
                                .primaryKey("id")
                                .build())));
    client.transact(
        transaction ->
            client.await(
                accounts.insertAll(
                    transaction,
                    IntStream.range(0, ACCOUNTS)
                        .mapToObj(id -> account(id, OPENING_BALANCE))
                        .toList())));
    return new QuickstartTransfers(client, accounts);
  }

  TableHandle accounts() {
    return accounts;
  }

  void start() {
    for (int worker = 0; worker < IN_FLIGHT; worker++) {
      CompletableFuture<Void> ended = new CompletableFuture<>();
      workers.add(ended);
      next(new SplittableRandom(worker), ended);
    }
  }

  /** Returns the number of transfers committed so far. */
  long committed() {
    return committed.sum();
  }

  /** Waits until a total of {@code count} transfers have committed. */
  void await(long count) {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (committed.sum() < count && failure.get() == null) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException(
            "Only %d of %d transfers committed within %s."
                .formatted(committed.sum(), count, Durations.format(TIMEOUT)));
      }
      LockSupport.parkNanos(1_000_000);
    }
  }

  /**
   * Returns the number of transfers that kept conflicting until their deadline or whose outcome is
   * unknown.
   */
  long abandoned() {
    return abandoned.sum();
  }

  /**
   * Stops the workload and waits for in-flight transfers.
   *
   * @throws IllegalStateException if a transfer failed with an error that cannot occur in a healthy
   *     cluster
   */
  @Override
  public void close() {
    stopping = true;
    client.await(CompletableFuture.allOf(workers.toArray(CompletableFuture[]::new)), TIMEOUT);
    Throwable failed = failure.get();
    if (failed != null) {
      throw new IllegalStateException("A transfer failed: " + failed, failed);
    }
  }

  private void next(SplittableRandom random, CompletableFuture<Void> ended) {
    if (stopping || failure.get() != null) {
      ended.complete(null);
      return;
    }
    long from = random.nextInt(ACCOUNTS);
    long to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
    long amount = 1 + random.nextLong(AMOUNT_MAX);
    client
        .retrying(transaction -> transfer(transaction, from, to, amount))
        .whenComplete(
            (moved, failed) -> {
              recordOutcome(failed);
              next(random, ended);
            });
  }

  private CompletableFuture<Boolean> transfer(
      OptimisticTransaction transaction, long from, long to, long amount) {
    return accounts
        .get(transaction, from)
        .thenCombine(
            accounts.get(transaction, to),
            (source, target) -> {
              long available = balance(source, from);
              if (available < amount) {
                return CompletableFuture.completedFuture(false);
              }
              // This runs on the client's event loop, so it must not block.
              return accounts
                  .upsert(transaction, account(from, available - amount))
                  .thenCompose(
                      taken ->
                          accounts.upsert(transaction, account(to, balance(target, to) + amount)))
                  .thenApply(given -> true);
            })
        .thenCompose(Function.identity());
  }

  private void recordOutcome(Throwable failed) {
    if (failed == null) {
      committed.increment();
    } else if (Transactions.isRetryable(Async.cause(failed))
        || Async.cause(failed) instanceof OutcomeUnknownException) {
      abandoned.increment();
    } else {
      failure.compareAndSet(null, Async.cause(failed));
    }
  }

  private static long balance(Optional<Row> account, long id) {
    return account
        .orElseThrow(() -> new IllegalStateException("Account " + id + " does not exist."))
        .getLong("balance");
  }

  private static Row account(long id, long balance) {
    return Row.builder().set("id", id).set("balance", balance).build();
  }
}
