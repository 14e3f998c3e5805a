package io.arrowraft.simulation.workload.table;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.LockConflictException;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.Savepoint;
import io.arrowraft.kv.txn.TransactionMode;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.rows.RowPage;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.StoredRow;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.runtime.Async;
import io.arrowraft.simulation.check.ClaimHistory;
import io.arrowraft.simulation.check.ClaimHistory.JobVersion;
import io.arrowraft.simulation.check.Violation;
import io.arrowraft.simulation.workload.Workload;
import io.arrowraft.table.DataType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/**
 * Runs the operations of a SQL session on a table of jobs: locking scans with every lock wait
 * policy, statement timestamps, savepoints, failing statements, primary key updates and batched
 * index lookups.
 *
 * <p>A worker locks two jobs, transfers an amount between them, and changes their primary keys and
 * index keys. It writes values computed from its locking scan, so a stale or unlocked row changes
 * the total.
 */
public final class LockingWorkload implements Workload {
  private static final String TABLE = "simulation.jobs";
  private static final TableDefinition DEFINITION =
      TableDefinition.named(TABLE)
          .required("id", DataType.BIGINT)
          .required("job", DataType.BIGINT)
          .required("queue", DataType.BIGINT)
          .required("version", DataType.BIGINT)
          .required("amount", DataType.BIGINT)
          .primaryKey("id")
          .uniqueIndex("by_job", "job")
          .index("by_queue", "queue")
          .build();
  private static final int JOBS = 12;
  private static final int QUEUES = 3;

  /** Job {@code j} has one of the ids {@code j + JOBS * n}, so two jobs never have the same id. */
  private static final int IDS_PER_JOB = 3;

  private static final long AMOUNT = 100;
  private static final int ALL = 100;
  private static final RowQuery BY_QUEUE = RowQuery.byIndex("by_queue");
  private static final List<LockWaitPolicy> POLICIES =
      List.of(
          LockWaitPolicy.WAIT,
          LockWaitPolicy.NOWAIT,
          LockWaitPolicy.SKIP_LOCKED,
          LockWaitPolicy.SKIP_LOCKED,
          LockWaitPolicy.waitAtMost(Duration.ofMillis(30)));

  private final ClaimHistory history = new ClaimHistory(JOBS, JOBS * AMOUNT);

  @Override
  public String name() {
    return "locking";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return client
        .tables()
        .createTableIfAbsent(DEFINITION)
        .thenCompose(created -> client.tables().open(TABLE))
        .thenCompose(
            table ->
                client
                    .split(
                        KeySpace.TRANSACTIONAL,
                        List.of(table.rowKey(0L), table.rowKey((long) JOBS)))
                    .thenCompose(
                        split -> client.retrying(transaction -> fill(table, transaction))));
  }

  private static CompletableFuture<Void> fill(TableHandle table, WritableTransaction transaction) {
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (long job = 0; job < JOBS; job++) {
      Row row = table.row(job, job, job % QUEUES, 0L, AMOUNT);
      done = done.thenCompose(before -> table.upsert(transaction, row));
    }
    return done;
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    int dice = random.nextInt(100);
    RowQuery order = (random.nextBoolean() ? RowQuery.all() : BY_QUEUE).descending(dice % 4 == 0);
    if (dice < 5) {
      return lockAll(client, order);
    }
    boolean pessimistic = dice < 90;
    Plan plan =
        new Plan(
            order,
            random.nextInt(QUEUES + 1),
            pessimistic ? POLICIES.get(random.nextInt(POLICIES.size())) : LockWaitPolicy.WAIT,
            random.nextInt(IDS_PER_JOB),
            random.nextInt(QUEUES),
            pessimistic && random.nextInt(4) == 0,
            random.nextInt(4) == 0);
    return client
        .tables()
        .open(TABLE)
        .thenCompose(
            table -> {
              CompletableFuture<? extends WritableTransaction> begun =
                  pessimistic ? client.beginPessimistic() : client.begin();
              return begun.thenCompose(
                  transaction ->
                      new Worker(table, transaction, plan, pessimistic)
                          .run()
                          .whenComplete((done, failure) -> transaction.rollback()));
            });
  }

  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    return lockAll(client, RowQuery.all()).thenCompose(locked -> lockAll(client, BY_QUEUE));
  }

  @Override
  public List<Violation> check() {
    return history.check();
  }

  /** Locks all jobs, which must yield a consistent state although rows move during the scan. */
  private CompletableFuture<Void> lockAll(AsyncClient client, RowQuery order) {
    Map<Long, Long> before = history.acknowledged();
    return client
        .tables()
        .open(TABLE)
        .thenCompose(
            table ->
                client.retrying(
                    TransactionMode.PESSIMISTIC,
                    transaction ->
                        table.scanForUpdate(
                            transaction, order, row -> true, ALL, LockWaitPolicy.WAIT)))
        .thenAccept(page -> history.read("a locking scan", before, versions(rows(page))));
  }

  /**
   * The random choices of one transaction.
   *
   * @param excluded the queue whose jobs the scan's filter rejects
   * @param generation selects the new primary key of the first job
   * @param queue the new queue of the second job
   * @param fails whether to run a statement that violates the unique index
   * @param verifies whether to read the whole table before the commit
   */
  private record Plan(
      RowQuery order,
      long excluded,
      LockWaitPolicy policy,
      long generation,
      long queue,
      boolean fails,
      boolean verifies) {}

  private final class Worker {
    private final TableHandle table;
    private final WritableTransaction transaction;
    private final Plan plan;
    private final boolean pessimistic;

    /** Checks that apply only if the commit proves that the transaction never lost its locks. */
    private final List<Runnable> afterCommit = new ArrayList<>();

    Worker(TableHandle table, WritableTransaction transaction, Plan plan, boolean pessimistic) {
      this.table = table;
      this.transaction = transaction;
      this.plan = plan;
      this.pessimistic = pessimistic;
    }

    CompletableFuture<Void> run() {
      return lock(plan.policy())
          .exceptionallyCompose(
              failure ->
                  // The transaction must remain usable.
                  Async.cause(failure) instanceof LockConflictException && pessimistic
                      ? lock(LockWaitPolicy.SKIP_LOCKED)
                      : CompletableFuture.failedFuture(failure))
          .thenCompose(
              jobs ->
                  jobs.size() < 2
                      ? transaction.commit().thenAccept(at -> {})
                      : work(jobs.get(0), jobs.get(1)));
    }

    private CompletableFuture<List<Row>> lock(LockWaitPolicy policy) {
      return table
          .scanForUpdate(
              transaction, plan.order(), row -> row.getLong("queue") != plan.excluded(), 2, policy)
          .thenApply(LockingWorkload::rows);
    }

    private CompletableFuture<Void> work(Row first, Row second) {
      long newId = first.getLong("job") + JOBS * plan.generation();
      Savepoint statement = transaction.savepoint();
      return update(first, first.with("id", newId).with("amount", -AMOUNT))
          .thenCompose(moved -> table.delete(transaction, second.getLong("id")))
          .thenCompose(
              deleted -> {
                transaction.rollbackTo(statement);
                transaction.release(statement);
                return plan.fails()
                    ? violateUniqueIndex(first, second, newId)
                    : CompletableFuture.completedFuture(null);
              })
          .thenCompose(undone -> update(first, next(first, -1).with("id", newId)))
          .thenCompose(moved -> update(second, next(second, 1).with("queue", plan.queue())))
          .thenCompose(
              updated -> plan.verifies() ? verify() : CompletableFuture.completedFuture(null))
          .thenCompose(verified -> transaction.commit())
          .thenAccept(
              at -> {
                versions(List.of(first, second)).forEach(history::committed);
                afterCommit.forEach(Runnable::run);
              });
    }

    private CompletableFuture<Boolean> update(Row row, Row changes) {
      return table.update(transaction, List.of(row.getLong("id")), changes);
    }

    private CompletableFuture<Void> violateUniqueIndex(Row first, Row second, long newId) {
      return update(first, first.with("id", newId).with("job", second.getLong("job")))
          .handle(
              (updated, failure) -> {
                if (failure == null) {
                  // Only a transaction that has lost its locks gets here, and it cannot commit.
                  return transaction
                      .commit()
                      .thenAccept(at -> history.report("a duplicate of " + second + " committed"));
                }
                return Async.cause(failure) instanceof InvalidRequestException rejected
                        && rejected.code() == ErrorCode.KEY_EXISTS
                    ? CompletableFuture.<Void>completedFuture(null)
                    : CompletableFuture.<Void>failedFuture(failure);
              })
          .thenCompose(Function.identity());
    }

    /** Compares the indexes with the rows, at the start timestamp and at a statement timestamp. */
    private CompletableFuture<Void> verify() {
      Map<Long, Long> before = pessimistic ? history.acknowledged() : Map.of();
      return compare(transaction, "by_queue", "queue", QUEUES)
          .thenCompose(rows -> transaction.latest())
          .thenCompose(statement -> compare(statement, "by_job", "job", JOBS))
          .thenAccept(
              rows -> afterCommit.add(() -> history.read("a statement", before, versions(rows))));
    }

    private CompletableFuture<List<Row>> compare(
        TransactionalReader reader, String index, String column, int values) {
      List<List<Long>> keys = LongStream.range(0, values).mapToObj(List::of).toList();
      return table
          .scan(reader, RowQuery.all(), ALL)
          .thenCombine(
              table.index(index).getAll(reader, keys),
              (page, groups) -> {
                List<Row> expected =
                    rows(page).stream()
                        .sorted(Comparator.comparingLong(row -> row.getLong(column)))
                        .toList();
                List<Row> found =
                    groups.stream().flatMap(List::stream).map(StoredRow::row).toList();
                if (!found.equals(expected)) {
                  afterCommit.add(
                      () ->
                          history.report(
                              "index %s returns %s, but the table has %s"
                                  .formatted(index, found, expected)));
                }
                return expected;
              });
    }
  }

  private static Row next(Row job, long added) {
    return job.with("version", job.getLong("version") + 1)
        .with("amount", job.getLong("amount") + added);
  }

  private static List<Row> rows(RowPage page) {
    return page.rows().stream().map(StoredRow::row).toList();
  }

  private static List<JobVersion> versions(List<Row> rows) {
    return rows.stream()
        .map(
            row ->
                new JobVersion(row.getLong("job"), row.getLong("version"), row.getLong("amount")))
        .toList();
  }
}
