package io.arrowraft.simulation.workload;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.simulation.check.PairHistory;
import io.arrowraft.simulation.check.Violation;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Withdraws from pairs of accounts whose combined balance must not become negative.
 *
 * <p>A withdrawal reads both accounts, writes one, and locks either the other account or a key
 * shared by the pair. Without the lock, snapshot isolation allows write skew. A withdrawal that
 * locks the other account also conflicts with one that locks the shared key. When two withdrawals
 * both lock the shared key, that lock alone prevents the skew.
 */
public final class WriteSkewWorkload implements Workload {
  /** Whether a withdrawal takes a lock that excludes concurrent withdrawals. */
  public enum Guard {
    LOCK,
    /** Deliberately allows write skew, which the checker must detect. */
    NONE
  }

  private static final long FIRST_BALANCE = 50;

  /** Pseudo account number of the shared key, which is locked but never written. */
  private static final int SHARED = 2;

  private final int pairs;
  private final Guard guard;
  private final PairHistory history = new PairHistory();

  public WriteSkewWorkload(int pairs, Guard guard) {
    this.pairs = pairs;
    this.guard = guard;
  }

  @Override
  public String name() {
    return "pair";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return client.retrying(
        transaction -> {
          for (int pair = 0; pair < pairs; pair++) {
            transaction.put(key(pair, 0), Values.of(FIRST_BALANCE));
            transaction.put(key(pair, 1), Values.of(FIRST_BALANCE));
          }
          return CompletableFuture.completedFuture(null);
        });
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    int pair = random.nextInt(pairs);
    if (random.nextInt(100) < 25) {
      return client.snapshot().thenCompose(snapshot -> read(snapshot, pair));
    }
    int side = random.nextInt(2);
    long amount = 1L + random.nextInt(80);
    boolean withdraws = random.nextInt(100) < 65;
    return client
        .begin()
        .thenCompose(
            transaction ->
                transaction
                    .batchGet(List.of(key(pair, 0), key(pair, 1)))
                    .thenCompose(
                        balances -> {
                          change(transaction, balances, pair, side, withdraws ? -amount : amount);
                          return transaction.commit();
                        }))
        .thenAccept(committed -> {});
  }

  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    return client
        .snapshot()
        .thenCompose(
            snapshot -> {
              CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
              for (int pair = 0; pair < pairs; pair++) {
                int next = pair;
                all = all.thenCompose(done -> read(snapshot, next));
              }
              return all;
            });
  }

  @Override
  public List<Violation> check() {
    return history.check();
  }

  private void change(
      OptimisticTransaction transaction,
      Map<Bytes, Bytes> balances,
      int pair,
      int side,
      long amount) {
    long own = Values.number(balances.get(key(pair, side)));
    long other = Values.number(balances.get(key(pair, 1 - side)));
    if (own + other + amount < 0) {
      return;
    }
    transaction.put(key(pair, side), Values.of(own + amount));
    if (amount < 0 && guard == Guard.LOCK) {
      transaction.lock(amount % 2 == 0 ? key(pair, 1 - side) : key(pair, SHARED));
    }
  }

  private CompletableFuture<Void> read(SnapshotReader snapshot, int pair) {
    return snapshot
        .batchGet(List.of(key(pair, 0), key(pair, 1)))
        .thenAccept(
            balances ->
                history.read(
                    snapshot.timestamp().value(),
                    pair,
                    Values.number(balances.get(key(pair, 0))),
                    Values.number(balances.get(key(pair, 1)))));
  }

  /**
   * Returns the key of an account. The two accounts of a pair are far apart, so that splits put
   * them in different regions.
   */
  private static Bytes key(int pair, int side) {
    return Bytes.ofUtf8("pair/" + "abc".charAt(side) + "%03d".formatted(pair));
  }
}
