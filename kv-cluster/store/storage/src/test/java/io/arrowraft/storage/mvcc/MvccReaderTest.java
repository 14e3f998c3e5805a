package io.arrowraft.storage.mvcc;

import static io.arrowraft.storage.txn.TxnCommandRunner.bytes;
import static io.arrowraft.storage.txn.TxnCommandRunner.commit;
import static io.arrowraft.storage.txn.TxnCommandRunner.prewrite;
import static io.arrowraft.storage.txn.TxnCommandRunner.put;
import static io.arrowraft.storage.txn.TxnCommandRunner.rollback;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.memory.MemoryEngine;
import io.arrowraft.storage.txn.PrewriteMutation;
import io.arrowraft.storage.txn.TxnCommandRunner;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class MvccReaderTest {
  private final TxnCommandRunner store = new TxnCommandRunner(new MemoryEngine());

  @Test
  void readsTheNewestVersionAtOrBelowTheTimestamp() {
    store.write("k", "v1", 10, 20);
    store.write("k", "v2", 30, 40);
    store.delete("k", 50, 60);

    assertThat(store.value("k", 19)).isNull();
    assertThat(store.value("k", 20)).isEqualTo("v1");
    assertThat(store.value("k", 39)).isEqualTo("v1");
    assertThat(store.value("k", 40)).isEqualTo("v2");
    assertThat(store.value("k", 60)).isNull();
    assertThat(store.value("k", Timestamps.MAX)).isNull();
    assertThat(store.value("j", 100)).isNull();
    assertThat(store.value("kk", 100)).isNull();
  }

  @Test
  void storesOnlyLongValuesInDefaultFamily() {
    String longValue = "x".repeat(256);
    store.write("k", longValue, 10, 20);

    assertThat(store.value("k", 20)).isEqualTo(longValue);
    assertThat(store.count(ColumnFamily.DEFAULT)).isEqualTo(1);
    store.write("s", "y".repeat(255), 10, 20);
    assertThat(store.count(ColumnFamily.DEFAULT)).isEqualTo(1);
  }

  @Test
  void reportsMissingLongValueAsCorruption() {
    store.write("k", "x".repeat(256), 10, 20);
    store
        .engine()
        .write(
            new WriteBatch()
                .delete(
                    ColumnFamily.DEFAULT,
                    MvccKeys.withTimestamp(Memcomparable.encode(bytes("k")), 10)),
            false);

    assertThatThrownBy(() -> store.value("k", 20))
        .isInstanceOfSatisfying(
            EngineException.class,
            e -> assertThat(e.kind()).isEqualTo(EngineException.Kind.CORRUPTION))
        .hasMessageContaining("the value that it refers to is missing");
  }

  @Test
  void skipsLockAndRollbackRecords() {
    store.write("k", "v", 10, 20);
    for (long ts = 30; ts < 130; ts += 10) {
      store.succeed(prewrite("k", ts, PrewriteMutation.lock(bytes("k"))));
      store.succeed(commit(ts, ts + 5, "k"));
    }
    store.succeed(rollback(140, "k"));

    assertThat(store.value("k", 200)).isEqualTo("v");
  }

  @Test
  void lockBlocksOnlySnapshotReadsAtOrAboveItsMinCommitTimestamp() {
    store.write("k", "old", 10, 20);
    store.succeed(put("k", "new", "p", 30));

    assertThat(store.get("k", ReadView.at(29))).isInstanceOf(GetResult.Found.class);
    // The lock's minimum commit timestamp is 31.
    assertThat(store.get("k", ReadView.at(30))).isInstanceOf(GetResult.Found.class);
    GetResult blocked = store.get("k", ReadView.at(31));
    assertThat(blocked)
        .isInstanceOfSatisfying(
            GetResult.Locked.class,
            result -> {
              assertThat(result.locked().key()).isEqualTo(bytes("k"));
              assertThat(result.locked().lock().startTs()).isEqualTo(30);
              assertThat(result.locked().lock().primary()).isEqualTo(bytes("p"));
            });
    assertThat(store.get("k", view(31, ReadView.Isolation.READ_COMMITTED, Set.of(), Set.of())))
        .isEqualTo(new GetResult.Found(bytes("old"), 20));
  }

  @Test
  void bypassesResolvedLocksAndReadsValuesOfCommittedLocks() {
    store.write("k", "old", 10, 20);
    store.succeed(put("k", "new", "p", 30));
    ReadView bypass = view(50, ReadView.Isolation.SNAPSHOT, Set.of(30L), Set.of());
    ReadView access = view(50, ReadView.Isolation.SNAPSHOT, Set.of(), Set.of(30L));

    assertThat(store.get("k", bypass)).isEqualTo(new GetResult.Found(bytes("old"), 20));
    assertThat(store.get("k", access)).isEqualTo(new GetResult.Found(bytes("new"), 0));
  }

  @Test
  void readsDeletesAndLongValuesThroughCommittedLocks() {
    String longValue = "x".repeat(300);
    store.write("d", "old", 10, 20);
    store.succeed(
        prewrite(
            "p",
            30,
            PrewriteMutation.delete(bytes("d")),
            PrewriteMutation.put(bytes("l"), bytes(longValue))));
    ReadView access = view(50, ReadView.Isolation.SNAPSHOT, Set.of(), Set.of(30L));

    assertThat(store.get("d", access)).isInstanceOf(GetResult.Absent.class);
    assertThat(store.get("l", access)).isEqualTo(new GetResult.Found(bytes(longValue), 0));
  }

  @Test
  void lockWithoutDataChangeDoesNotBlockReads() {
    store.write("k", "v", 10, 20);
    store.succeed(prewrite("p", 30, PrewriteMutation.lock(bytes("k"))));

    assertThat(store.value("k", 50)).isEqualTo("v");
  }

  @Test
  void readAtMaxTimestampIgnoresPrimaryLockButNotSecondaryLock() {
    store.write("p", "old", 10, 20);
    store.succeed(
        prewrite(
            "p",
            30,
            PrewriteMutation.put(bytes("p"), bytes("new")),
            PrewriteMutation.put(bytes("s"), bytes("new"))));

    assertThat(store.value("p", Timestamps.MAX)).isEqualTo("old");
    assertThat(store.get("s", ReadView.at(Timestamps.MAX))).isInstanceOf(GetResult.Locked.class);
  }

  /**
   * Correctness rule 38: an async-commit transaction may already be committed while only its lock
   * is stored.
   */
  @Test
  void readAtMaxTimestampIsBlockedByAsyncCommitPrimaryLock() {
    Lock lock = Lock.twoPhase(LockType.PUT, bytes("p"), 30, 1, bytes("v"), 1, 31);
    Lock async =
        new Lock(
            lock.type(),
            lock.primary(),
            lock.startTs(),
            lock.ttlMillis(),
            lock.shortValue(),
            0,
            1,
            31,
            true,
            List.of(),
            List.of(),
            0,
            false,
            0,
            List.of(),
            0,
            Bytes.EMPTY,
            Bytes.EMPTY);
    ReadView latest = ReadView.at(Timestamps.MAX);

    assertThat(latest.checkLock(bytes("p"), lock)).isEqualTo(ReadView.Verdict.IGNORE);
    assertThat(latest.checkLock(bytes("p"), async)).isEqualTo(ReadView.Verdict.BLOCKED);
  }

  /**
   * A record rewritten by a late rollback has a GC fence: the commit timestamp of the next version.
   * If that version has been garbage collected, the record must stay invisible from that timestamp
   * on (correctness rule 34).
   */
  @Test
  void hidesFencedRecordAtOrAboveItsGcFence() {
    store.write("k", "v", 10, 20);
    Write put = store.records("k").get(20L);
    byte[] stored = MvccKeys.withTimestamp(Memcomparable.encode(bytes("k")), 20);
    store
        .engine()
        .write(
            new WriteBatch()
                .put(ColumnFamily.WRITE, stored, put.withOverlappedRollback(40).encode()),
            false);

    assertThat(store.value("k", 39)).isEqualTo("v");
    assertThat(store.value("k", 40)).isNull();
  }

  @Test
  void accumulatesStatisticsAcrossKeys() {
    for (int i = 0; i < 20; i++) {
      store.write("k" + i, "v" + i, 10, 20);
    }
    ScanStatistics statistics =
        store.read(
            reader -> {
              for (int i = 19; i >= 0; i--) {
                assertThat(reader.get(bytes("k" + i), ReadView.at(30)))
                    .isEqualTo(new GetResult.Found(bytes("v" + i), 20));
              }
              return reader.statistics();
            });

    assertThat(statistics.processedKeys()).isEqualTo(20);
    assertThat(statistics.scannedVersions()).isEqualTo(20);
  }

  @Test
  void repeatedLookupOfSameKeySeeksOnce() {
    store.write("a", "v", 10, 20);
    store.write("c", "v", 10, 20);

    ScanStatistics statistics =
        store.read(
            reader -> {
              for (int i = 0; i < 3; i++) {
                assertThat(reader.newestWrite(bytes("a"), Timestamps.MAX).commitTs()).isEqualTo(20);
              }
              for (int i = 0; i < 3; i++) {
                assertThat(reader.newestWrite(bytes("b"), Timestamps.MAX)).isNull();
              }
              return reader.statistics();
            });

    assertThat(statistics.seeks()).isEqualTo(2);
  }

  @Test
  void reusedReaderReturnsSameResultsAsNewReader() {
    SplittableRandom random = new SplittableRandom(7);
    for (int i = 0; i < 60; i++) {
      store.write("k" + random.nextInt(6), "v", 10 * i + 1, 10 * i + 5);
    }
    store.read(
        used -> {
          for (int i = 0; i < 5_000; i++) {
            Bytes key = bytes("k" + random.nextInt(8));
            long ts = random.nextInt(10) == 0 ? Timestamps.MAX : random.nextInt(620);
            CommittedWrite expected = store.read(fresh -> fresh.newestWrite(key, ts));
            assertThat(used.newestWrite(key, ts)).as("%s at %d", key, ts).isEqualTo(expected);
          }
          return null;
        });
  }

  private static ReadView view(
      long ts, ReadView.Isolation isolation, Set<Long> bypass, Set<Long> access) {
    return new ReadView(ts, isolation, bypass, access);
  }
}
