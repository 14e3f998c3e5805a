package io.arrowraft.bench.olap;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.tpch.TpchTables;
import io.trino.tpch.TpchTable;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;

/**
 * A fixed-rate workload in which each transaction moves tax from one {@code lineitem} row to
 * another. Queries encounter its locks and new versions, but their results do not change, because
 * the rows' ship dates are too late for any query that reads the tax.
 */
final class TaxTransfers implements AutoCloseable {
  /** A query whose result is constant unless it sees a partial transfer. */
  static final OlapQuery TOTAL =
      new OlapQuery("tax", "SELECT sum(l_tax) FROM lineitem", OptionalDouble.empty());

  /**
   * Transfers use only rows that were already changed, so that the changed fraction stays at 5%.
   */
  private static final String ACCOUNTS =
      "SELECT l_orderkey, l_linenumber FROM lineitem WHERE l_shipdate > DATE '1998-09-02' AND "
          + ChangedRows.condition(TpchTable.LINE_ITEM);

  private static final BigDecimal AMOUNT = new BigDecimal("0.01");
  private static final int CALLERS = 4;
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);

  private final List<List<Object>> accounts;
  private final AsyncClient client;
  private final TableHandle lineitem;
  private final ScheduledExecutorService callers = Executors.newScheduledThreadPool(CALLERS);
  private final LongAdder committed = new LongAdder();
  private final AtomicReference<RuntimeException> failure = new AtomicReference<>();
  private long startNanos;

  TaxTransfers(AsyncClient client, SqlTarget parquet) {
    this.accounts = parquet.query(ACCOUNTS).rows();
    this.client = client;
    this.lineitem = client.await(client.tables().open(TpchTables.NAMESPACE + ".lineitem"));
  }

  void start(int perSecond) {
    startNanos = System.nanoTime();
    long gap = TimeUnit.SECONDS.toNanos(1) / perSecond;
    for (int caller = 0; caller < CALLERS; caller++) {
      callers.scheduleAtFixedRate(
          this::transfer, caller * gap, CALLERS * gap, TimeUnit.NANOSECONDS);
    }
  }

  double committedPerSecond() {
    return committed.sum() * 1e9 / (System.nanoTime() - startNanos);
  }

  private void transfer() {
    int[] pair = ThreadLocalRandom.current().ints(0, accounts.size()).distinct().limit(2).toArray();
    try {
      transfer(client, lineitem, accounts.get(pair[0]), accounts.get(pair[1]));
      committed.increment();
    } catch (RuntimeException failed) {
      failure.compareAndSet(null, failed);
    }
  }

  /** Runs one transfer between two rows, given by their primary keys. */
  private static void transfer(
      AsyncClient client, TableHandle lineitem, List<Object> from, List<Object> to) {
    client.transact(
        transaction -> {
          add(client, lineitem, transaction, from, AMOUNT.negate());
          add(client, lineitem, transaction, to, AMOUNT);
          return null;
        });
  }

  private static void add(
      AsyncClient client,
      TableHandle lineitem,
      OptimisticTransaction transaction,
      List<Object> key,
      BigDecimal amount) {
    Row row = client.await(lineitem.get(transaction, key.toArray())).orElseThrow();
    Row change =
        Row.builder()
            .set("l_orderkey", key.get(0))
            .set("l_linenumber", key.get(1))
            .set("l_tax", row.getDecimal("l_tax").add(amount))
            .build();
    client.await(lineitem.update(transaction, change));
  }

  /** Stops the workload, and throws the first failure of a transfer, if any. */
  @Override
  public void close() throws InterruptedException {
    callers.shutdown();
    if (!callers.awaitTermination(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw new IllegalStateException("The transfers did not finish within " + STOP_TIMEOUT);
    }
    if (failure.get() != null) {
      throw new IllegalStateException("A transfer failed", failure.get());
    }
  }
}
