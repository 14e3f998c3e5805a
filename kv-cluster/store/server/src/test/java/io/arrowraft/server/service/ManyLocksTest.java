package io.arrowraft.server.service;

import static io.arrowraft.server.fakes.TikvFixture.context;
import static io.arrowraft.server.fakes.TikvFixture.prewrite;
import static io.arrowraft.server.fakes.TikvFixture.put;
import static io.arrowraft.server.fakes.TikvFixture.utf8;
import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.kvrpcpb.BatchGetRequest;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusRequest;
import io.arrowraft.proto.kvrpcpb.CommitRequest;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.ResolveLockRequest;
import io.arrowraft.proto.kvrpcpb.ResolveLockResponse;
import io.arrowraft.proto.kvrpcpb.ScanLockRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.server.fakes.TestCall;
import io.arrowraft.server.fakes.TikvFixture;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests very large numbers of locks, locks with an infinite TTL, and clients that cancel lock
 * resolution.
 */
class ManyLocksTest {
  private static final int KEYS_PER_PREWRITE = 10_000;

  private final TikvFixture store = new TikvFixture();

  @AfterEach
  void close() {
    store.close();
  }

  /**
   * Lock resolution must continue after its caller cancels, because clients time out after 200 ms
   * and retry. See TiKV issue 15141.
   */
  @Test
  void finishesResolvingLocksAfterCallerCancels() {
    lock(1_000, "v");
    ResolveLockRequest request =
        ResolveLockRequest.newBuilder().setContext(context()).setStartVersion(10).build();
    store.regions().holdWrites();
    TestCall impatient = new TestCall();
    CompletableFuture<ResolveLockResponse> first =
        store.start(TikvGrpc.getKvResolveLockMethod(), request, impatient);
    await("a pending write").until(() -> store.regions().heldWrites() > 0);
    impatient.cancel();
    CompletableFuture<ResolveLockResponse> second =
        store.start(TikvGrpc.getKvResolveLockMethod(), request, new TestCall());
    store.regions().applyHeld();

    assertThat(first.orTimeout(20, TimeUnit.SECONDS).join().hasError()).isFalse();
    assertThat(second.orTimeout(20, TimeUnit.SECONDS).join().hasError()).isFalse();
    assertThat(locks()).isZero();
  }

  /**
   * Short values are inlined in the commit records, so the records of this commit together exceed
   * the Raft entry size limit.
   */
  @Test
  void splitsCommitOfSixtyThousandKeysIntoSeveralWrites() {
    Mutation[] mutations = lock(60_000, "v".repeat(200));
    CommitRequest.Builder commit =
        CommitRequest.newBuilder().setContext(context()).setStartVersion(10).setCommitVersion(20);
    for (Mutation mutation : mutations) {
      commit.addKeys(mutation.getKey());
    }
    assertThat(store.call(TikvGrpc.getKvCommitMethod(), commit.build()).getCommitVersion())
        .isEqualTo(20);
    assertThat(store.regions().largestWrite()).isLessThan(8 << 20);
    assertThat(locks()).isZero();
    assertThat(store.get("k59999", 30).getValue().size()).isEqualTo(200);
  }

  @Test
  void lockWithInfiniteTtlDoesNotExpire() {
    store.call(
        TikvGrpc.getKvPrewriteMethod(), prewrite(10, "k", put("k", "v")).setLockTtl(-1).build());
    CheckTxnStatusRequest.Builder check =
        CheckTxnStatusRequest.newBuilder()
            .setContext(context())
            .setPrimaryKey(utf8("k"))
            .setLockTs(10)
            .setCurrentTs(Timestamps.of(50_000, 0));
    assertThat(store.call(TikvGrpc.getKvCheckTxnStatusMethod(), check.build()).getLockTtl())
        .isEqualTo(-1);
    assertThat(locks()).isOne();
  }

  @Test
  void batchGetReturnsCommitTimestampsOnRequest() {
    lock(2, "v");
    BatchGetRequest.Builder get =
        BatchGetRequest.newBuilder()
            .setContext(context().toBuilder().addCommittedLocks(10))
            .addKeys(utf8("k0"))
            .addKeys(utf8("k1"))
            .setNeedCommitTs(true)
            .setVersion(30);
    assertThat(store.call(TikvGrpc.getKvBatchGetMethod(), get.build()).getPairsList())
        .as("a lock has no commit timestamp, so it cannot be read through")
        .allMatch(pair -> pair.getError().hasLocked());

    store.call(
        TikvGrpc.getKvResolveLockMethod(),
        ResolveLockRequest.newBuilder()
            .setContext(context())
            .setStartVersion(10)
            .setCommitVersion(20)
            .build());
    assertThat(store.call(TikvGrpc.getKvBatchGetMethod(), get.build()).getPairsList())
        .extracting("commitTs")
        .containsExactly(20L, 20L);
  }

  private Mutation[] lock(int count, String value) {
    Mutation[] mutations =
        IntStream.range(0, count).mapToObj(i -> put("k" + i, value)).toArray(Mutation[]::new);
    for (int from = 0; from < count; from += KEYS_PER_PREWRITE) {
      Mutation[] some =
          Arrays.copyOfRange(mutations, from, Math.min(count, from + KEYS_PER_PREWRITE));
      assertThat(store.prewriteNow(10, "k0", some).getErrorsList()).isEmpty();
    }
    return mutations;
  }

  private int locks() {
    return store
        .call(
            TikvGrpc.getKvScanLockMethod(),
            ScanLockRequest.newBuilder().setContext(context()).setMaxVersion(100).build())
        .getLocksCount();
  }
}
