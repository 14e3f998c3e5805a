package io.arrowraft.storage.txn;

import static io.arrowraft.storage.txn.TxnCommandRunner.bytes;
import static io.arrowraft.storage.txn.TxnCommandRunner.commit;
import static io.arrowraft.storage.txn.TxnCommandRunner.keys;
import static io.arrowraft.storage.txn.TxnCommandRunner.prewrite;
import static io.arrowraft.storage.txn.TxnCommandRunner.put;
import static io.arrowraft.storage.txn.TxnCommandRunner.rollback;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.memory.MemoryEngine;
import io.arrowraft.storage.mvcc.Write;
import io.arrowraft.storage.mvcc.WriteType;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests the Percolator transaction rules. The rule numbers in this class refer to the project's
 * list of correctness rules.
 */
class PercolatorRulesTest {
  private final TxnCommandRunner store = new TxnCommandRunner(new MemoryEngine());

  @Test
  void commitMakesAllKeysVisibleAndLeavesNoLock() {
    store.succeed(
        prewrite(
            "a",
            10,
            PrewriteMutation.put(bytes("a"), bytes("1")),
            PrewriteMutation.put(bytes("b"), bytes("x".repeat(300)))));
    store.succeed(commit(10, 20, "a"));
    store.succeed(commit(10, 20, "b"));

    assertThat(store.value("a", 20)).isEqualTo("1");
    assertThat(store.value("b", 20)).hasSize(300);
    assertThat(store.count(ColumnFamily.LOCK)).isZero();
  }

  /** Covers correctness rule 29. */
  @Test
  void prewriteFailsOnAnyNewerCommit() {
    store.write("k", "v", 30, 40);

    assertThat(store.fail(put("k", "w", "p", 20)))
        .isEqualTo(
            new TxnError.WriteConflict(
                20, 30, 40, bytes("k"), bytes("p"), TxnError.ConflictReason.OPTIMISTIC));
    store.succeed(put("k", "w", "p", 40));
  }

  /**
   * A LOCK record counts as a commit in conflict checks. Otherwise locking a key would not prevent
   * write skew (correctness rule 29).
   */
  @Test
  void prewriteFailsOnANewerLockRecord() {
    store.succeed(prewrite("k", 30, PrewriteMutation.lock(bytes("k"))));
    store.succeed(commit(30, 40, "k"));

    assertThat(store.fail(put("k", "w", "p", 20))).isInstanceOf(TxnError.WriteConflict.class);
  }

  /**
   * Rule 29: rollbacks of other transactions are not conflicts, but the older records below them
   * are still checked.
   */
  @Test
  void prewriteIgnoresNewerRollbacksOfOtherTransactions() {
    store.succeed(rollback(30, "k"));
    store.succeed(put("k", "v", "k", 20));
    store.succeed(commit(20, 25, "k"));
    store.succeed(rollback(50, "k"));

    assertThat(store.fail(put("k", "w", "p", 22))).isInstanceOf(TxnError.WriteConflict.class);
  }

  /** Covers correctness rule 29. */
  @Test
  void prewriteFailsOnItsOwnRollback() {
    store.succeed(rollback(20, "k"));

    assertThat(store.fail(put("k", "w", "p", 20)))
        .isEqualTo(
            new TxnError.WriteConflict(
                20, 20, 20, bytes("k"), bytes("p"), TxnError.ConflictReason.SELF_ROLLED_BACK));
  }

  /** Rule 29: a newer rollback record must not hide this transaction's protected rollback. */
  @Test
  void prewriteFindsItsOwnRollbackBelowANewerOne() {
    store.succeed(new Cleanup(bytes("k"), 20, 0));
    store.succeed(rollback(30, "k"));

    assertThat(store.fail(put("k", "w", "k", 20)))
        .isInstanceOfSatisfying(
            TxnError.WriteConflict.class,
            conflict ->
                assertThat(conflict.reason()).isEqualTo(TxnError.ConflictReason.SELF_ROLLED_BACK));
  }

  /** Rule 29: all conflicting locks are reported in one response, and no key is locked. */
  @Test
  void prewriteReportsEveryForeignLockAndLocksNothing() {
    store.succeed(
        prewrite(
            "a",
            10,
            PrewriteMutation.put(bytes("a"), bytes("1")),
            PrewriteMutation.put(bytes("c"), bytes("1"))));
    CommandOutcome<Prewrite.Result> outcome =
        store.evaluate(
            prewrite(
                "b",
                20,
                PrewriteMutation.put(bytes("a"), bytes("2")),
                PrewriteMutation.put(bytes("b"), bytes("2")),
                PrewriteMutation.put(bytes("c"), bytes("2"))));

    assertThat(outcome.modifications()).isEmpty();
    assertThat(((TxnResult.Failure<Prewrite.Result>) outcome.result()).errors())
        .hasSize(2)
        .allSatisfy(error -> assertThat(error).isInstanceOf(TxnError.KeyLocked.class));
  }

  /** Covers correctness rule 30. */
  @Test
  void retriedPrewriteSucceedsWithoutChanges() {
    store.succeed(put("k", "v", "k", 10));
    CommandOutcome<Prewrite.Result> again = store.evaluate(put("k", "other", "k", 10));

    assertThat(again.result()).isInstanceOf(TxnResult.Success.class);
    assertThat(again.modifications()).isEmpty();
  }

  /** Covers correctness rule 30. */
  @Test
  void prewriteRetriedAfterCommitSucceedsWithoutLocking() {
    store.write("k", "v", 10, 20);
    CommandOutcome<Prewrite.Result> again = store.evaluate(put("k", "v", "k", 10));

    assertThat(again.result()).isInstanceOf(TxnResult.Success.class);
    assertThat(again.modifications()).isEmpty();
  }

  /**
   * A prewrite retried after its commit succeeds even if another transaction has since locked or
   * written the key (correctness rule 30).
   */
  @Test
  void prewriteRetriedAfterCommitSucceedsDespiteAnotherTransactionsLock() {
    store.write("k", "v", 10, 20);
    store.succeed(put("k", "w", "k", 30));

    assertThat(store.evaluate(put("k", "v", "k", 10)).modifications()).isEmpty();
    store.succeed(put("k", "v", "k", 10));
    store.succeed(commit(30, 40, "k"));
    store.succeed(put("k", "v", "k", 10));
    assertThat(store.lock("k")).isNull();
  }

  /** Covers correctness rule 31. */
  @Test
  void commitWithoutLockSucceedsOnlyIfAlreadyCommitted() {
    store.write("k", "v", 10, 20);
    store.succeed(rollback(30, "k"));

    store.succeed(commit(10, 20, "k"));
    assertThat(store.fail(commit(30, 40, "k")))
        .isEqualTo(new TxnError.TxnLockNotFound(bytes("k"), 30, 40));
    assertThat(store.fail(commit(50, 60, "k")))
        .isEqualTo(new TxnError.TxnLockNotFound(bytes("k"), 50, 60));
  }

  /** Rule 31: another transaction's lock is treated as a missing lock and is left in place. */
  @Test
  void commitDoesNotTouchAForeignLock() {
    store.succeed(put("k", "v", "k", 10));

    assertThat(store.fail(commit(5, 20, "k"))).isInstanceOf(TxnError.TxnLockNotFound.class);
    assertThat(store.lock("k").startTs()).isEqualTo(10);
  }

  /**
   * Rule 31: an expired TTL lets other transactions roll back the lock, but does not stop its owner
   * from committing.
   */
  @Test
  void commitsExpiredLockThatStillExists() {
    store.succeed(put("k", "v", "k", 10));
    long muchLater = Timestamps.of(1_000_000, 0);

    store.succeed(commit(10, muchLater, "k"));
    assertThat(store.value("k", muchLater)).isEqualTo("v");
  }

  @Test
  void commitIsAllOrNothing() {
    store.succeed(put("a", "1", "a", 10));
    CommandOutcome<List<Bytes>> outcome = store.evaluate(commit(10, 20, "a", "b"));

    assertThat(outcome.result()).isInstanceOf(TxnResult.Failure.class);
    assertThat(outcome.modifications()).isEmpty();
  }

  @Test
  void rejectsCommitTimestampNotAfterStartTimestamp() {
    store.succeed(put("a", "1", "a", 10));

    assertThat(store.fail(commit(10, 10, "a"))).isEqualTo(new TxnError.InvalidCommitTs(10, 10));
  }

  /** Covers correctness rule 32. */
  @Test
  void rejectsCommitBelowPushedMinCommitTimestamp() {
    store.succeed(put("k", "v", "k", 10));
    TxnStatus status = store.succeed(check("k", 10, 50, 0, true));

    assertThat(status)
        .isInstanceOfSatisfying(
            TxnStatus.Uncommitted.class,
            uncommitted -> {
              assertThat(uncommitted.minCommitTsPushed()).isTrue();
              assertThat(uncommitted.primary().lock().minCommitTs()).isEqualTo(51);
            });
    assertThat(store.fail(commit(10, 50, "k")))
        .isEqualTo(new TxnError.CommitTsExpired(10, 50, bytes("k"), 51));
    store.succeed(commit(10, 51, "k"));
  }

  /** Covers correctness rule 33. */
  @Test
  void onlyTheNewestUnprotectedRollbackIsKept() {
    for (long ts = 10; ts <= 50; ts += 10) {
      store.succeed(rollback(ts, "k"));
    }
    assertThat(store.records("k")).containsOnlyKeys(50L);
  }

  /** Covers correctness rule 33. */
  @Test
  void rollbacksOfPrimariesAndCleanupsAreProtectedFromCollapse() {
    store.succeed(put("k", "v", "k", 10));
    store.succeed(rollback(10, "k"));
    store.succeed(new Cleanup(bytes("k"), 20, 0));
    store.succeed(check("k", 30, 0, 0, true));
    store.succeed(rollback(40, "k"));
    store.succeed(rollback(50, "k"));

    assertThat(store.records("k")).containsOnlyKeys(10L, 20L, 30L, 50L);
    assertThat(store.records("k").headMap(40L).values()).allMatch(Write::isProtectedRollback);
    for (long ts : new long[] {10, 20, 30}) {
      assertThat(store.fail(put("k", "v", "k", ts))).isInstanceOf(TxnError.WriteConflict.class);
    }
  }

  /**
   * Rolling back a secondary lock deletes the key's previous unprotected rollback record
   * (correctness rule 33).
   */
  @Test
  void secondaryRollbackCollapsesPreviousRollbackRecord() {
    store.succeed(rollback(10, "s"));
    store.succeed(put("s", "v", "p", 20));
    store.succeed(rollback(20, "s"));

    assertThat(store.records("s")).containsOnlyKeys(20L);
    assertThat(store.records("s").get(20L).isProtectedRollback()).isFalse();
  }

  @Test
  void rollbackRemovesTheLongValueWithItsLock() {
    store.succeed(put("k", "x".repeat(400), "k", 10));
    store.succeed(rollback(10, "k"));

    assertThat(store.count(ColumnFamily.DEFAULT)).isZero();
    assertThat(store.count(ColumnFamily.LOCK)).isZero();
  }

  @Test
  void rollbackIsIdempotentButFailsAfterCommit() {
    store.succeed(rollback(10, "k"));
    assertThat(store.evaluate(rollback(10, "k")).modifications()).isEmpty();
    store.write("c", "v", 10, 20);

    assertThat(store.fail(rollback(10, "c"))).isEqualTo(new TxnError.Committed(10, 20, bytes("c")));
  }

  /** Covers correctness rule 34. */
  @Test
  void protectedRollbackSetsOverlapFlagOnCommitAtSameTimestamp() {
    store.write("k", "v1", 10, 20);
    store.write("k", "v2", 30, 40);
    store.succeed(new Cleanup(bytes("k"), 20, 0));

    Write marked = store.records("k").get(20L);
    assertThat(marked.type()).isEqualTo(WriteType.PUT);
    assertThat(marked.startTs()).isEqualTo(10);
    assertThat(marked.overlappedRollback()).isTrue();
    assertThat(marked.gcFence()).isEqualTo(OptionalLong.of(40));
    assertThat(store.value("k", 20)).isEqualTo("v1");
    assertThat(store.value("k", 40)).isEqualTo("v2");
    assertThat(store.succeed(check("k", 20, 0, 0, true))).isEqualTo(new TxnStatus.RolledBack());
  }

  /**
   * A transaction must not prewrite again if its rollback is recorded only as a flag on another
   * transaction's commit record (correctness rule 34).
   */
  @Test
  void rejectsPrewriteAfterOverlappedRollback() {
    store.write("k", "v1", 10, 20);
    store.succeed(new Cleanup(bytes("k"), 20, 0));

    assertThat(store.records("k").get(20L).gcFence()).isEqualTo(OptionalLong.of(0));
    assertThat(store.fail(put("k", "w", "k", 20)))
        .isInstanceOfSatisfying(
            TxnError.WriteConflict.class,
            conflict ->
                assertThat(conflict.reason()).isEqualTo(TxnError.ConflictReason.SELF_ROLLED_BACK));
    assertThat(store.value("k", 30)).isEqualTo("v1");
  }

  /** Rule 34: an unprotected rollback must not modify a commit record at the same timestamp. */
  @Test
  void unprotectedRollbackDoesNotModifyOverlappingCommit() {
    store.write("k", "v1", 10, 20);
    store.succeed(rollback(20, "k"));

    assertThat(store.records("k").get(20L).overlappedRollback()).isFalse();
    assertThat(store.value("k", 20)).isEqualTo("v1");
  }

  /** Covers correctness rule 42. */
  @Test
  void insertAndCheckNotExistsReportTheTimestampTheyReadAt() {
    assertThat(
            store
                .evaluate(prewrite("k", 10, PrewriteMutation.insert(bytes("k"), bytes("v"))))
                .observedTs())
        .isEqualTo(10);
    assertThat(
            store
                .evaluate(prewrite("k", 10, PrewriteMutation.checkNotExists(bytes("k"))))
                .observedTs())
        .isEqualTo(10);
    assertThat(store.evaluate(put("k", "v", "k", 10)).observedTs()).isZero();
  }

  @Test
  void insertFailsOnlyIfTheKeyHasAValue() {
    store.write("k", "v", 10, 20);
    store.succeed(prewrite("k", 25, PrewriteMutation.lock(bytes("k"))));
    store.succeed(commit(25, 26, "k"));
    PrewriteMutation insert = PrewriteMutation.insert(bytes("k"), bytes("w"));

    assertThat(store.fail(prewrite("k", 30, insert)))
        .isEqualTo(new TxnError.AlreadyExists(bytes("k"), 10));
    assertThat(store.fail(prewrite("k", 30, PrewriteMutation.checkNotExists(bytes("k")))))
        .isEqualTo(new TxnError.AlreadyExists(bytes("k"), 10));
    store.delete("k", 40, 50);
    assertThat(
            store
                .evaluate(prewrite("k", 60, PrewriteMutation.checkNotExists(bytes("k"))))
                .modifications())
        .isEmpty();
    store.succeed(prewrite("k", 60, insert));
    store.succeed(commit(60, 70, "k"));
    assertThat(store.value("k", 70)).isEqualTo("w");
  }

  @Test
  void assertionsAreCheckedAgainstTheNewestData() {
    store.write("there", "v", 10, 20);
    PrewriteMutation there =
        PrewriteMutation.put(bytes("there"), bytes("w")).asserting(Prewrite.Assertion.NOT_EXISTS);
    PrewriteMutation gone =
        PrewriteMutation.put(bytes("gone"), bytes("w")).asserting(Prewrite.Assertion.EXISTS);

    assertThat(store.fail(prewrite("p", 30, there)))
        .isEqualTo(
            new TxnError.AssertionFailed(
                30, bytes("there"), Prewrite.Assertion.NOT_EXISTS, 10, 20));
    assertThat(store.fail(prewrite("p", 30, gone)))
        .isEqualTo(
            new TxnError.AssertionFailed(30, bytes("gone"), Prewrite.Assertion.EXISTS, 0, 0));
    store.succeed(
        prewrite(
            "p",
            30,
            there.asserting(Prewrite.Assertion.EXISTS),
            gone.asserting(Prewrite.Assertion.NOT_EXISTS)));
  }

  @Test
  void strictAssertionReportsWriteConflictEvenWhenConstraintCheckIsSkipped() {
    store.write("k", "v", 40, 50);
    PrewriteMutation mutation =
        PrewriteMutation.put(bytes("k"), bytes("w")).asserting(Prewrite.Assertion.NOT_EXISTS);
    Prewrite strict =
        new Prewrite(
            List.of(mutation), bytes("k"), 30, 3_000, 1, 31, true, Prewrite.AssertionLevel.STRICT);

    assertThat(store.fail(strict)).isInstanceOf(TxnError.WriteConflict.class);
  }

  @Test
  void heartbeatNeverLowersTtl() {
    store.succeed(put("k", "v", "k", 10));

    assertThat(store.succeed(new TxnHeartBeat(bytes("k"), 10, 9_000, 0))).isEqualTo(9_000);
    assertThat(store.succeed(new TxnHeartBeat(bytes("k"), 10, 1, 0))).isEqualTo(9_000);
    assertThat(store.lock("k").ttlMillis()).isEqualTo(9_000);
    assertThat(store.fail(new TxnHeartBeat(bytes("k"), 11, 1, 0)))
        .isEqualTo(new TxnError.TxnNotFound(11, bytes("k")));
  }

  @Test
  void resolvesEachLockByOutcomeOfItsTransaction() {
    store.succeed(put("a", "1", "p", 10));
    store.succeed(put("b", "2", "p", 20));
    store.succeed(put("c", "3", "p", 30));
    ScanLocks scan = ScanLocks.of(Set.of(10L, 20L), KeyRange.ALL, 1);
    ScanLocks.Page first = store.read(scan::run);
    assertThat(first.locks()).extracting(locked -> locked.key()).containsExactly(bytes("a"));
    ScanLocks.Page second =
        store.read(new ScanLocks(first.remaining().orElseThrow(), scan.wanted(), 10)::run);
    assertThat(second.locks()).extracting(locked -> locked.key()).containsExactly(bytes("b"));
    assertThat(second.remaining()).isEmpty();

    store.succeed(new ResolveLocks(keys("a", "b", "c", "d"), Map.of(10L, 15L, 20L, 0L)));

    assertThat(store.value("a", 15)).isEqualTo("1");
    assertThat(store.lock("b")).isNull();
    assertThat(store.records("b").get(20L).type()).isEqualTo(WriteType.ROLLBACK);
    assertThat(store.lock("c").startTs()).isEqualTo(30);
    assertThat(store.read(ScanLocks.upTo(29, KeyRange.ALL, 9)::run).locks()).isEmpty();
  }

  @Test
  void resolveLockKeysCommitsOrRollsBackIdempotently() {
    store.succeed(put("a", "1", "p", 10));
    store.succeed(put("b", "2", "p", 20));

    store.succeed(new ResolveLockKeys(keys("a"), 10, 12));
    store.succeed(new ResolveLockKeys(keys("b"), 20, 0));
    store.succeed(new ResolveLockKeys(keys("a"), 10, 12));
    store.succeed(new ResolveLockKeys(keys("b"), 20, 0));

    assertThat(store.value("a", 12)).isEqualTo("1");
    assertThat(store.value("b", 30)).isNull();
  }

  @Test
  void latchesAreSortedAndDistinct() {
    assertThat(commit(1, 2, "b", "a", "b").latchKeys()).isEqualTo(keys("a", "b"));
  }

  @Test
  void setOfCommandTypesMatchesExpectedList() {
    assertThat(Arrays.stream(Command.class.getPermittedSubclasses()).map(Class::getSimpleName))
        .containsExactlyInAnyOrder(
            "Prewrite",
            "Flush",
            "AcquirePessimisticLocks",
            "PessimisticRollback",
            "Commit",
            "Cleanup",
            "Rollback",
            "CheckTxnStatus",
            "ResolveLocks",
            "ResolveLockKeys",
            "CheckSecondaryLocks",
            "TxnHeartBeat");
  }

  private static CheckTxnStatus check(
      String primary, long lockTs, long callerTs, long currentTs, boolean rollbackIfNotExist) {
    return new CheckTxnStatus(
        bytes(primary), lockTs, callerTs, currentTs, rollbackIfNotExist, false, false, true);
  }
}
