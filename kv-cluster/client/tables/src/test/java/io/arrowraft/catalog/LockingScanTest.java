package io.arrowraft.catalog;

import static io.arrowraft.catalog.SchemaChangeFixture.assertFails;
import static io.arrowraft.catalog.SchemaChangeFixture.person;
import static io.arrowraft.client.options.LockWaitPolicy.NOWAIT;
import static io.arrowraft.client.options.LockWaitPolicy.SKIP_LOCKED;
import static io.arrowraft.client.options.LockWaitPolicy.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.kv.fake.CrashingConnections;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.kv.txn.TransactionMode;
import io.arrowraft.rows.RowPage;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockingScanTest extends LockingReadFixture {
  @Test
  void readsRowsCommittedAfterTheStartAndLocksNoMoreThanTheLimit() {
    PessimisticTransaction transaction = begin();
    await(people.autoCommit().insert(person(0, "m0", "c0")));
    await(people.autoCommit().delete(2L));

    assertThat(ids(await(lock(transaction, ALL, 3, WAIT)))).containsExactly(0L, 1L, 3L);
    assertThat(unlocked()).hasSize(17).startsWith(4L);
    assertThat(scan(transaction, ALL)).startsWith(1L, 2L, 3L);
  }

  @Test
  void seesTheTransactionsOwnWrites() {
    PessimisticTransaction transaction = begin();
    await(people.delete(transaction, 1L));
    await(people.update(transaction, set(2, "city", "c1")));
    await(people.insert(transaction, person(30, "m30", "c1")));

    assertThat(ids(await(lock(transaction, city("c1"), 9, NOWAIT))))
        .containsExactly(2L, 8L, 15L, 30L);
  }

  @Test
  void rechecksTheRangeAfterWaitingForALock() {
    PessimisticTransaction holder = begin();
    await(people.update(holder, set(1, "city", "elsewhere")));
    await(people.delete(holder, 8L));
    await(people.update(holder, set(3, "city", "c1")));

    CompletableFuture<RowPage> waiting = lock(begin(), city("c1"), 2, WAIT);
    fixture.world.advance(Duration.ofSeconds(1));
    assertThat(waiting).isNotDone();
    await(holder.commit());

    assertThat(ids(await(waiting))).containsExactly(3L, 15L);
  }

  @Test
  void appliesTheFilterToTheLockedVersionAndBeforeTheLimit() {
    PessimisticTransaction holder = begin();
    await(people.update(holder, set(5, "city", "elsewhere")));
    CompletableFuture<RowPage> waiting =
        people.scanForUpdate(
            begin(), ALL.select(List.of("id")), row -> row.getString("city").equals("c5"), 1, WAIT);
    fixture.world.advance(Duration.ofSeconds(1));
    await(holder.commit());

    assertThat(await(waiting).rows().get(0).row().values()).containsExactly(12L);
    assertThat(unlocked()).hasSize(18).doesNotContain(5L, 12L);
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void continuesAfterTheLastRowExamined(boolean byIndex, boolean descending) {
    fixture.splitAt(people, 5, 11);
    RowQuery query = (byIndex ? RowQuery.byIndex("by_city") : ALL).descending(descending);
    List<Long> expected = new ArrayList<>(scan(fixture.snapshot(), query));
    expected.removeIf(id -> id % 3 == 0 || id == 7);
    holding(7);

    PessimisticTransaction transaction = begin();
    List<Long> found = new ArrayList<>();
    RowPage page = new RowPage(List.of(), Optional.empty());
    do {
      page =
          await(
              people.scanForUpdate(
                  transaction,
                  query.continuedAt(page.continuation()),
                  row -> row.getLong("id") % 3 != 0,
                  3,
                  SKIP_LOCKED));
      found.addAll(ids(page));
    } while (page.continuation().isPresent());
    assertThat(found).isEqualTo(expected);
  }

  @Test
  void skipsLockedRowsInSeveralRegionsAndStillCommits() {
    fixture.splitAt(people, 2, 4);
    holding(1, 3);
    PessimisticTransaction transaction = begin();

    // Row 1 is the first candidate for the primary key of the transaction.
    assertThat(ids(await(lock(transaction, ALL, 4, SKIP_LOCKED)))).containsExactly(2L, 4L, 5L, 6L);
    // Without a live primary lock, the other locks would expire and be removed by the probe.
    fixture.world.advance(Duration.ofSeconds(45));
    assertThat(unlocked()).startsWith(7L);
    await(people.update(transaction, set(4, "city", "new")));
    await(transaction.commit());
    assertThat(scan(fixture.snapshot(), city("new"))).containsExactly(4L);
  }

  @Test
  void holdsNoLockAfterSkippingEveryRow() {
    PessimisticTransaction holder = holding(1, 8, 15);
    PessimisticTransaction transaction = begin();
    assertThat(await(lock(transaction, city("c1"), 2, SKIP_LOCKED)).rows()).isEmpty();
    await(transaction.commit());
    await(holder.rollback());
    assertThat(fixture.cluster.locks()).isZero();
  }

  @Test
  void failsWithoutWaitingAndRemainsUsable() {
    fixture.splitAt(people, 2);
    PessimisticTransaction holder = holding(3);
    PessimisticTransaction transaction = begin();
    await(people.update(transaction, set(20, "city", "new")));

    long before = fixture.world.nanos();
    assertFails(() -> await(lock(transaction, ALL, 5, NOWAIT)), ErrorCode.LOCK_NOT_AVAILABLE);
    assertThat(Duration.ofNanos(fixture.world.nanos() - before)).isLessThan(Duration.ofMillis(50));
    assertThat(unlocked()).hasSize(18).doesNotContain(3L, 20L);

    await(holder.rollback());
    assertThat(await(lock(transaction, ALL, 5, NOWAIT)).rows()).hasSize(5);
    await(transaction.commit());
    assertThat(scan(fixture.snapshot(), city("new"))).containsExactly(20L);
  }

  @ParameterizedTest
  @CsvSource({"300", "50000"})
  void timesOutAfterTheGivenTimeEvenBeyondTheOperationTimeout(long millis) {
    holding(1);
    PessimisticTransaction transaction = begin();
    LockWaitPolicy wait = LockWaitPolicy.waitAtMost(Duration.ofMillis(millis));

    long before = fixture.world.nanos();
    assertFails(
        () -> await(people.getAllForUpdate(transaction, List.of(List.of(1L)), wait)),
        ErrorCode.LOCK_WAIT_TIMEOUT,
        millis + " ms");
    assertThat((fixture.world.nanos() - before) / 1_000_000).isBetween(millis, millis + 50);
    assertThat(await(people.getForUpdate(transaction, 2L))).isPresent();
  }

  @Test
  void appliesNothingOfAWriteThatTimesOutOnAnIndexEntry() {
    PessimisticTransaction holder = begin();
    await(people.index("by_mail").getForUpdate(holder, "taken"));
    PessimisticTransaction transaction = begin();
    transaction.setLockTimeout(Duration.ofMillis(100));

    assertFails(
        () ->
            await(
                people.insertAll(
                    transaction, List.of(person(30, "m30", "c1"), person(31, "taken", "c1")))),
        ErrorCode.LOCK_WAIT_TIMEOUT);
    assertFails(
        () -> await(people.update(transaction, set(1, "mail", "taken"))),
        ErrorCode.LOCK_WAIT_TIMEOUT);
    await(people.delete(transaction, 2L));
    await(transaction.commit());

    assertThat(scan(fixture.snapshot(), ALL)).hasSize(19);
    assertThat(await(people.index("by_mail").get(fixture.snapshot(), "m1"))).isPresent();
    fixture.assertIndexesMatchRows();
  }

  @Test
  void doesNotRetryATransactionWhoseLockWasNotAvailable() {
    holding(1);
    AtomicInteger attempts = new AtomicInteger();
    CompletableFuture<RowPage> run =
        fixture.client.retrying(
            TransactionMode.PESSIMISTIC,
            transaction -> {
              attempts.incrementAndGet();
              return lock(transaction, ALL, 1, NOWAIT);
            });
    assertFails(() -> await(run), ErrorCode.LOCK_NOT_AVAILABLE);
    assertThat(attempts).hasValue(1);
  }

  @Test
  void takesOverTheExpiredLocksOfACrashedClient() {
    CrashingConnections connections = fixture.cluster.connections();
    AsyncClient crashing =
        TestClients.of(fixture.cluster, connections, ClientOptions.of(FakeCluster.PD_ADDRESS));
    TableHandle theirs = await(crashing.tables().open(SchemaChangeFixture.PEOPLE));
    await(
        theirs.getAllForUpdate(
            await(crashing.beginPessimistic()), List.of(List.of(1L), List.of(2L)), WAIT));
    connections.crashAtFirst("KvTxnHeartBeat");

    assertThat(unlocked()).startsWith(3L);
    fixture.world.advance(Duration.ofSeconds(30));
    assertThat(unlocked()).startsWith(1L, 2L);
  }

  @Test
  void detectsAConflictAtCommitInAnOptimisticTransaction() {
    OptimisticTransaction transaction = await(fixture.client.begin());
    assertFails(
        () -> await(people.scanForUpdate(transaction, city("none"), row -> true, 1, SKIP_LOCKED)),
        ErrorCode.INVALID_ARGUMENT,
        "pessimistic");
    assertThat(ids(await(people.scanForUpdate(transaction, city("c1"), row -> true, 2, WAIT))))
        .containsExactly(1L, 8L);

    await(people.autoCommit().update(set(8, "mail", "new")));
    assertFails(() -> await(transaction.commit()), ErrorCode.WRITE_CONFLICT);
  }
}
