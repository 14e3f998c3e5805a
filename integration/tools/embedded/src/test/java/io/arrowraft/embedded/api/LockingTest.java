package io.arrowraft.embedded.api;

import static io.arrowraft.client.options.LockWaitPolicy.NOWAIT;
import static io.arrowraft.client.options.LockWaitPolicy.SKIP_LOCKED;
import static io.arrowraft.client.options.LockWaitPolicy.WAIT;
import static io.arrowraft.client.options.TransactionOptions.pessimistic;
import static io.arrowraft.client.options.TransactionOptions.readCommitted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.Page;
import io.arrowraft.client.Scan;
import io.arrowraft.client.Table;
import io.arrowraft.client.Transaction;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests isolation levels, statements, locking scans and lock waits against real stores. */
class LockingTest extends ApiTestBase {
  enum State {
    READY,
    DONE
  }

  record Job(long id, State state) {}

  private Table<Job> jobs(int count) {
    Table<Job> jobs =
        create(
            define()
                .required("id", DataType.BIGINT)
                .required("state", DataType.STRING)
                .primaryKey("id")
                .index("by_state", "state"),
            Job.class);
    jobs.insertAll(LongStream.rangeClosed(1, count).mapToObj(LockingTest::ready).toList());
    return jobs;
  }

  private static Job ready(long id) {
    return new Job(id, State.READY);
  }

  private static List<Long> ids(Scan<Job> scan) {
    return scan.stream().map(Job::id).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void concurrentWorkersNeverTakeTheSameJob(boolean skipLocked) throws Exception {
    Table<Job> jobs = jobs(40);
    LockWaitPolicy wait = skipLocked ? SKIP_LOCKED : WAIT;
    Callable<List<Long>> worker =
        () -> {
          List<Long> taken = new ArrayList<>();
          while (true) {
            try (Transaction tx = db.begin(pessimistic())) {
              Optional<Job> job =
                  jobs.index("by_state").scan(tx).prefix(State.READY).forUpdate(wait).first();
              if (job.isEmpty()) {
                return taken;
              }
              jobs.update(tx, new Job(job.get().id(), State.DONE));
              tx.commit();
              taken.add(job.get().id());
            }
          }
        };

    List<Long> taken = new ArrayList<>();
    ExecutorService threads = Executors.newFixedThreadPool(4);
    try {
      for (Future<List<Long>> each :
          threads.invokeAll(Collections.nCopies(4, worker), 2, TimeUnit.MINUTES)) {
        taken.addAll(each.get());
      }
    } finally {
      threads.shutdownNow();
    }
    assertThat(taken)
        .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(1, 40).boxed().toList());
  }

  @Test
  void remainsUsableAfterALockIsNotAvailableOrTimesOut() {
    Table<Job> jobs = jobs(3);
    try (Transaction holder = db.begin(pessimistic());
        Transaction tx = db.begin(pessimistic())) {
      jobs.getForUpdate(holder, 2);
      jobs.delete(tx, 3);

      assertFails(() -> jobs.scan(tx).forUpdate(NOWAIT).list(), ErrorCode.LOCK_NOT_AVAILABLE);
      assertFails(
          () ->
              jobs.getAllForUpdate(
                  tx, List.of(2), LockWaitPolicy.waitAtMost(Duration.ofMillis(20))),
          ErrorCode.LOCK_WAIT_TIMEOUT);
      tx.setLockTimeout(Duration.ofMillis(20));
      assertFails(() -> jobs.delete(tx, 2), ErrorCode.LOCK_WAIT_TIMEOUT);
      assertThat(jobs.getAllForUpdate(tx, List.of(1, 2), SKIP_LOCKED)).containsExactly(ready(1));

      holder.rollback();
      assertThat(ids(jobs.scan(tx).forUpdate(NOWAIT))).containsExactly(1L, 2L);
      tx.commit();
    }
    assertThat(ids(jobs.scan())).containsExactly(1L, 2L);
  }

  @Test
  void locksTheWholeResultAtOnceAndNothingBeyondAPage() {
    Table<Job> jobs = jobs(300);
    try (Transaction tx = db.begin(pessimistic());
        Transaction other = db.begin(pessimistic())) {
      assertThat(jobs.scan(tx).forUpdate().limit(290).stream().findFirst()).contains(ready(1));
      Page<Job> page = jobs.scan(tx).descending().forUpdate(WAIT, job -> job.id() % 2 == 1).page(2);

      assertThat(page.items()).containsExactly(ready(299), ready(297));
      assertThat(ids(jobs.scan(other).atLeast(289).forUpdate(SKIP_LOCKED)))
          .containsExactly(291L, 292L, 293L, 294L, 295L, 296L, 298L, 300L);
    }
    assertFails(() -> jobs.scan().forUpdate().list(), ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  void readsNewCommitsPerCallOrPerStatementUnderReadCommitted() {
    Table<Job> jobs = jobs(1);
    try (Transaction tx = db.begin(readCommitted())) {
      jobs.insert(ready(2));
      jobs.insert(tx, ready(9));
      assertThat(ids(jobs.scan(tx))).containsExactly(1L, 2L, 9L);

      tx.statement(
          () -> {
            jobs.insert(ready(3));
            assertThat(jobs.get(tx, 3)).isEmpty();
            assertThat(tx.statement(() -> jobs.get(tx, 3))).isEmpty();
          });
      assertThat(jobs.get(tx, 3)).isPresent();
    }
  }

  @Test
  void readsNewCommitsOnlyForUpdateUnderRepeatableRead() {
    Table<Job> jobs = jobs(1);
    try (Transaction tx = db.begin(pessimistic())) {
      jobs.insert(ready(2));
      assertThat(tx.statement(() -> ids(jobs.scan(tx)))).containsExactly(1L);
      assertThat(tx.statementForUpdate(() -> ids(jobs.scan(tx)))).containsExactly(1L, 2L);
      assertThat(ids(jobs.scan(tx).forUpdate())).containsExactly(1L, 2L);
      assertThat(ids(jobs.scan(tx))).containsExactly(1L);
    }
  }

  @Test
  void discardsTheWritesOfAFailedStatement() {
    Table<Job> jobs = jobs(2);
    db.run(
        pessimistic(),
        tx -> {
          jobs.insert(tx, ready(3));
          assertFails(
              () ->
                  tx.statement(
                      () -> {
                        jobs.delete(tx, 1);
                        jobs.insert(tx, ready(2));
                      }),
              ErrorCode.KEY_EXISTS);
          assertThatThrownBy(
                  () -> jobs.scan(tx).forUpdate(WAIT, job -> jobs.get(job.id()).isPresent()).list())
              .hasMessageContaining("event loop");
        });
    assertThat(jobs.index("by_state").getAll(List.of(State.DONE, State.READY)))
        .containsExactly(List.of(), List.of(ready(1), ready(2), ready(3)));
  }

  @Test
  void reportsAPrimaryKeyUpdateAsADeleteAndAnInsert() {
    Table<Job> jobs = jobs(1);
    Timestamp before = db.snapshot().timestamp();
    db.run(tx -> assertThat(jobs.update(tx, 1, ready(5))).isTrue());
    Timestamp after = db.snapshot().timestamp();
    assertThat(ids(jobs.index("by_state").scan())).containsExactly(5L);

    long tableId = jobs.schema().tableId();
    KeyRange rows = TableKeys.tableRange(tableId);
    ChangeRange range =
        ChangeRange.of(rows.start(), rows.end(), before, after).withPreviousValues();
    try (AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      assertThat(client.await(client.transactions().changes(range)).changes())
          .extracting(
              change -> change.key().toByteArray(),
              change -> change.previous().isPresent(),
              change -> change.value().isPresent())
          .containsExactly(
              tuple(TableKeys.rowKey(tableId, 1), true, false),
              tuple(TableKeys.rowKey(tableId, 5), false, true));
    }
  }
}
