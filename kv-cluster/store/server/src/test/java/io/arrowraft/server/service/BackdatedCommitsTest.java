package io.arrowraft.server.service;

import static io.arrowraft.server.fakes.TikvFixture.context;
import static io.arrowraft.server.fakes.TikvFixture.prewrite;
import static io.arrowraft.server.fakes.TikvFixture.put;
import static io.arrowraft.server.fakes.TikvFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.history.Change;
import io.arrowraft.proto.history.ScanChangesRequest;
import io.arrowraft.proto.history.ScanChangesResponse;
import io.arrowraft.proto.kvrpcpb.Action;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusRequest;
import io.arrowraft.proto.kvrpcpb.CommitRequest;
import io.arrowraft.proto.kvrpcpb.FlushRequest;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.proto.kvrpcpb.PessimisticLockRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteResponse;
import io.arrowraft.proto.kvrpcpb.ResolveLockRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.server.fakes.TestCall;
import io.arrowraft.server.fakes.TikvFixture;
import io.arrowraft.server.txn.ReplicaReads;
import io.arrowraft.storage.mvcc.ReadView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no commit appears at or below a timestamp up to which changes have been read. */
class BackdatedCommitsTest {
  private static final long START = 10;
  private static final long BACKDATED = 20;
  private static final long READ = 30;
  private static final long LATER = 40;

  private final TikvFixture store = new TikvFixture();

  /** The ways to lock the key {@code k} for a commit at a timestamp that the client chooses. */
  enum Path {
    TWO_PHASE,
    WITHOUT_MIN_COMMIT_TS,
    ASYNC,
    ASYNC_FALLBACK,
    ONE_PHASE_FALLBACK,
    PESSIMISTIC,
    FLUSH,
    FLUSH_OVER_UNCHANGED_KEY
  }

  /** Synchronizes the leader, so that a test depends only on its own reads. */
  @BeforeEach
  void prewriteAnotherKey() {
    store.prewriteNow(LATER * 2, "z", put("z", "1"));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @EnumSource
  void rejectsCommitBelowAChangeQueryThatMissedTheLock(Path path) {
    if (path == Path.PESSIMISTIC) {
      lockPessimistically();
    } else if (path == Path.FLUSH_OVER_UNCHANGED_KEY) {
      flush("k", Op.Lock, 1);
    }
    assertThat(changesUpTo(READ)).isEqualTo(ScanChangesResponse.getDefaultInstance());
    lock(path);

    assertThat(commit("k", READ).getCommitTsExpired().getMinCommitTs()).isEqualTo(READ + 1);
    assertThat(resolve(BACKDATED, "k").hasCommitTsExpired()).isTrue();
    assertThat(resolve(BACKDATED).hasCommitTsExpired()).isTrue();

    assertCommits("k", LATER);
    assertThat(commitTimestamps()).containsExactly(LATER);
  }

  @Test
  void onePhaseCommitFollowsTheChangeQuery() {
    changesUpTo(READ);
    assertThat(send(prewriteOfKey().setTryOnePc(true)).getOnePcCommitTs()).isEqualTo(READ + 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void secondaryOfABackdatedPrimaryIsResolvedAboveTheChangeQuery(boolean byKey) {
    store.prewriteNow(START, "p", put("p", "1"));
    assertCommits("p", BACKDATED);
    changesUpTo(READ);
    store.prewriteNow(START, "p", put("k", "1"));

    assertThat(commit("k", BACKDATED).hasCommitTsExpired()).isTrue();
    assertThat(byKey ? resolve(BACKDATED, "k") : resolve(BACKDATED))
        .isEqualTo(KeyError.getDefaultInstance());

    assertThat(commitTimestamps()).containsExactly(READ + 1, BACKDATED);
  }

  @Test
  void newLeaderRejectsCommitBelowTheReadsOfItsPredecessor() {
    store.placementTimestamp().set(READ);
    store.regions().loseLeadership();
    store.regions().regainLeadership();
    lock(Path.TWO_PHASE);

    assertThat(commit("k", BACKDATED).hasCommitTsExpired()).isTrue();
  }

  @Test
  void newLeaderDoesNotPrewriteWithoutATimestamp() {
    store.regions().loseLeadership();
    store.regions().regainLeadership();
    store.stopPlacementDriver();

    assertThat(send(prewriteOfKey()).getRegionError().hasStaleCommand()).isTrue();
  }

  @Test
  void leaderRejectsCommitBelowAChangeQueryOnAReplica() {
    new ReplicaReads(store.services().memoryLocks())
        .check(ReplicaReads.describeSealed(KeyRange.point(Bytes.ofUtf8("k")), ReadView.at(READ)));
    lock(Path.TWO_PHASE);

    assertThat(commit("k", BACKDATED).hasCommitTsExpired()).isTrue();
  }

  @Test
  void changeQueryIsBlockedByAPrewriteThatIsNotAppliedYet() {
    store.regions().holdWrites();
    CompletableFuture<PrewriteResponse> pending =
        store.start(TikvGrpc.getKvPrewriteMethod(), prewriteOfKey().build(), new TestCall());

    ScanChangesResponse blocked = changesUpTo(READ);

    store.regions().applyHeld();
    pending.join();
    assertThat(blocked.getErrorsList())
        .extracting(error -> error.getLocked().getKey())
        .containsExactly(utf8("k"));
  }

  @Test
  void prewriteAfterAnOrdinaryReadDoesNotNeedThePlacementDriver() {
    long read = Timestamps.of(100, 0);
    store.placementTimestamp().set(read);
    store.get("k", read);
    store.stopPlacementDriver();

    assertThat(send(prewriteOfKey())).isEqualTo(PrewriteResponse.getDefaultInstance());
  }

  @Test
  void readInTheFutureDoesNotRejectACorrectCommit() {
    store.placementTimestamp().set(READ);
    long future = Timestamps.of(30_000, 0);
    store.prewriteNow(START, "p", put("p", "1"));
    store.get("k", future);
    ScanChangesResponse rejected = store.changes(upTo(future));
    store.prewriteNow(START, "p", put("k", "1"));

    assertCommits("p", READ + 1);
    assertCommits("k", READ + 1);
    assertThat(rejected.getErrors(0).getAbort()).contains("is in the future");
  }

  @Test
  void lateFlushThatChangesNothingDoesNotRejectTheCommit() {
    flush("p", Op.Del, 1);
    store.placementTimestamp().set(READ);
    store.changes(upTo(READ));
    flush("p", Op.Del, (1L << Integer.SIZE) + 1);

    assertCommits("k", BACKDATED);
  }

  /** Clients that send no minimum commit timestamp do not retry a rejected commit. */
  @Test
  void floorDoesNotLetReadersPushTheTransaction() {
    changesUpTo(READ);
    lock(Path.WITHOUT_MIN_COMMIT_TS);
    CheckTxnStatusRequest push =
        CheckTxnStatusRequest.newBuilder()
            .setContext(context())
            .setPrimaryKey(utf8("k"))
            .setLockTs(START)
            .setCallerStartTs(LATER + 1)
            .setCurrentTs(LATER + 1)
            .build();

    assertThat(store.call(TikvGrpc.getKvCheckTxnStatusMethod(), push).getAction())
        .isEqualTo(Action.NoAction);
    assertCommits("k", LATER);
  }

  private void lock(Path path) {
    switch (path) {
      case TWO_PHASE -> send(prewriteOfKey());
      case WITHOUT_MIN_COMMIT_TS -> send(prewriteOfKey().clearMinCommitTs());
      case ASYNC -> send(prewriteOfKey().setUseAsyncCommit(true));
      case ASYNC_FALLBACK -> send(prewriteOfKey().setUseAsyncCommit(true).setMaxCommitTs(1));
      case ONE_PHASE_FALLBACK -> send(prewriteOfKey().setTryOnePc(true).setMaxCommitTs(1));
      case PESSIMISTIC ->
          send(
              prewriteOfKey()
                  .setForUpdateTs(START)
                  .addPessimisticActions(PrewriteRequest.PessimisticAction.DO_PESSIMISTIC_CHECK));
      case FLUSH, FLUSH_OVER_UNCHANGED_KEY -> flush("k", Op.Put, 2);
    }
  }

  private static PrewriteRequest.Builder prewriteOfKey() {
    return prewrite(START, "k", put("k", "1"));
  }

  private PrewriteResponse send(PrewriteRequest.Builder request) {
    return store.call(TikvGrpc.getKvPrewriteMethod(), request.build());
  }

  private void flush(String primary, Op op, long generation) {
    store.call(
        TikvGrpc.getKvFlushMethod(),
        FlushRequest.newBuilder()
            .setContext(context())
            .setPrimaryKey(utf8(primary))
            .setStartTs(START)
            .setGeneration(generation)
            .addMutations(put("k", "1").toBuilder().setOp(op))
            .build());
  }

  private void lockPessimistically() {
    store.call(
        TikvGrpc.getKvPessimisticLockMethod(),
        PessimisticLockRequest.newBuilder()
            .setContext(context())
            .setPrimaryLock(utf8("k"))
            .setStartVersion(START)
            .setForUpdateTs(START)
            .addMutations(Mutation.newBuilder().setOp(Op.PessimisticLock).setKey(utf8("k")))
            .build());
  }

  private void assertCommits(String key, long commitTs) {
    assertThat(commit(key, commitTs)).isEqualTo(KeyError.getDefaultInstance());
  }

  private KeyError commit(String key, long commitTs) {
    CommitRequest request =
        CommitRequest.newBuilder()
            .setContext(context())
            .addKeys(utf8(key))
            .setStartVersion(START)
            .setCommitVersion(commitTs)
            .build();
    return store.call(TikvGrpc.getKvCommitMethod(), request).getError();
  }

  private KeyError resolve(long commitTs, String... keys) {
    ResolveLockRequest.Builder request =
        ResolveLockRequest.newBuilder()
            .setContext(context())
            .setStartVersion(START)
            .setCommitVersion(commitTs);
    List.of(keys).forEach(key -> request.addKeys(utf8(key)));
    return store.call(TikvGrpc.getKvResolveLockMethod(), request.build()).getError();
  }

  private List<Long> commitTimestamps() {
    return changesUpTo(LATER).getChangesList().stream().map(Change::getCommitVersion).toList();
  }

  private ScanChangesResponse changesUpTo(long timestamp) {
    store.placementTimestamp().set(timestamp);
    return store.changes(upTo(timestamp));
  }

  private static ScanChangesRequest.Builder upTo(long timestamp) {
    return ScanChangesRequest.newBuilder().setVersion(timestamp);
  }
}
