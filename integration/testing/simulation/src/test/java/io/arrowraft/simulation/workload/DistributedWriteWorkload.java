package io.arrowraft.simulation.workload;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.DistributedTransaction;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TaskWriteSet;
import io.arrowraft.simulation.check.BankHistory;
import io.arrowraft.simulation.check.Violation;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Transfers money between accounts written by two tasks of a distributed transaction. Some task
 * attempts write invalid balances and are abandoned, possibly with writes in flight, and some
 * drivers never commit. Half of the writes are {@link MovingRows} statements instead.
 */
public final class DistributedWriteWorkload implements Workload {
  private static final long FIRST_BALANCE = 100;
  private static final long INVALID_BALANCE = 7_000;
  private static final Bytes START = Bytes.ofUtf8("spread/");
  private static final Bytes END = Bytes.ofUtf8("spread0");
  private static final List<KeyRange> ACCOUNTS = List.of(new KeyRange(START, END));

  private final int accountsEach;
  private final BankHistory history;
  private final MovingRows rows = new MovingRows();

  /**
   * The random parameters of one operation, chosen before it starts.
   *
   * @param lost number of abandoned attempts per task
   * @param late whether their writes may arrive after the next attempt has started
   */
  private record Plan(int from, int to, int amount, int lost, boolean late, boolean commits) {}

  /**
   * Creates the workload.
   *
   * @param accountsEach number of accounts for each of the two tasks
   */
  public DistributedWriteWorkload(int accountsEach) {
    this.accountsEach = accountsEach;
    this.history = new BankHistory(2 * accountsEach, 2 * accountsEach * FIRST_BALANCE);
  }

  @Override
  public String name() {
    return "distributed";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return client.retrying(
        transaction -> {
          for (int account = 0; account < 2 * accountsEach; account++) {
            transaction.put(key(account), Values.of(FIRST_BALANCE));
          }
          return CompletableFuture.completedFuture(null);
        });
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    if (random.nextInt(100) < 30) {
      return readAll(client);
    }
    if (random.nextBoolean()) {
      return rows.runStatement(client, random);
    }
    Plan plan =
        new Plan(
            random.nextInt(accountsEach),
            accountsEach + random.nextInt(accountsEach),
            random.nextInt(-50, 50),
            random.nextInt(3),
            random.nextBoolean(),
            random.nextInt(100) < 97);
    return client
        .timestamp()
        .thenCompose(start -> client.beginDistributed(start, 2, ACCOUNTS))
        .thenCompose(
            all -> {
              all.keepAlive();
              return move(client, all, plan)
                  .whenComplete(
                      (done, failure) -> {
                        if (failure == null) {
                          all.close(); // simulates a crash if not committed
                        } else {
                          all.rollback();
                        }
                      });
            });
  }

  private CompletableFuture<Void> move(AsyncClient client, DistributedTransaction all, Plan plan) {
    List<Bytes> keys = List.of(key(plan.from()), key(plan.to()));
    return client
        .snapshotAt(all.timestamp())
        .batchGet(keys)
        .thenCompose(balances -> write(client, all, plan, balances))
        .thenCompose(
            written ->
                plan.commits()
                    ? all.commit().thenAccept((Timestamp committed) -> {})
                    : CompletableFuture.completedFuture(null));
  }

  private CompletableFuture<Void> write(
      AsyncClient client, DistributedTransaction all, Plan plan, Map<Bytes, Bytes> balances) {
    long source = Values.number(balances.get(key(plan.from())));
    long target = Values.number(balances.get(key(plan.to())));
    long amount = Math.max(-target, Math.min(source, plan.amount()));
    return CompletableFuture.allOf(
        share(client, all, plan, 0, 0, key(plan.from()), source - amount),
        share(client, all, plan, 1, 0, key(plan.to()), target + amount));
  }

  private CompletableFuture<Void> share(
      AsyncClient client,
      DistributedTransaction all,
      Plan plan,
      int share,
      int attempt,
      Bytes account,
      long balance) {
    return client
        .joinDistributed(all.state())
        .thenCompose(here -> here.writeSet(share, attempt))
        .thenCompose(
            task -> {
              if (attempt == plan.lost()) {
                return prewrite(task, Map.of(account, balance)).thenCompose(sent -> task.finish());
              }
              CompletableFuture<Void> lost = prewrite(task, invalidBalances(share));
              return (plan.late() ? CompletableFuture.<Void>completedFuture(null) : lost)
                  .thenCompose(
                      gone -> share(client, all, plan, share, attempt + 1, account, balance));
            });
  }

  private Map<Bytes, Long> invalidBalances(int share) {
    Map<Bytes, Long> balances = new TreeMap<>();
    for (int account = 0; account < accountsEach; account++) {
      balances.put(key(share * accountsEach + account), INVALID_BALANCE);
    }
    return balances;
  }

  private static CompletableFuture<Void> prewrite(TaskWriteSet task, Map<Bytes, Long> balances) {
    OptimisticTransaction part = task.part();
    balances.forEach((account, balance) -> part.put(account, Values.of(balance)));
    return task.prewrite(part);
  }

  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    return readAccounts(client).thenCompose(read -> rows.readAll(client));
  }

  private CompletableFuture<Void> readAccounts(AsyncClient client) {
    return client
        .snapshot()
        .thenCompose(
            snapshot ->
                Scans.all(snapshot, START, END, 5)
                    .thenAccept(
                        pairs -> {
                          SortedMap<Long, Long> balances = new TreeMap<>();
                          pairs.forEach(
                              pair ->
                                  balances.put(accountOf(pair.key()), Values.number(pair.value())));
                          history.add(
                              new BankHistory.Snapshot(snapshot.timestamp().value(), balances));
                        }));
  }

  @Override
  public List<Violation> check() {
    return Stream.concat(history.check().stream().map(Violation::text), rows.violations().stream())
        .map(text -> new Violation(name(), text))
        .toList();
  }

  private static Bytes key(int account) {
    return Bytes.ofUtf8("spread/%04d".formatted(account));
  }

  private static long accountOf(Bytes key) {
    return Long.parseLong(Values.text(key).substring("spread/".length()));
  }
}
