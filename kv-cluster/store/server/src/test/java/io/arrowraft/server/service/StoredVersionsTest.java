package io.arrowraft.server.service;

import static io.arrowraft.server.fakes.TikvFixture.context;
import static io.arrowraft.server.fakes.TikvFixture.prewrite;
import static io.arrowraft.server.fakes.TikvFixture.put;
import static io.arrowraft.server.fakes.TikvFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.kvrpcpb.CommitRequest;
import io.arrowraft.proto.kvrpcpb.CommitResponse;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.proto.kvrpcpb.PessimisticLockRequest;
import io.arrowraft.proto.kvrpcpb.PessimisticLockResponse;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.server.fakes.TestCall;
import io.arrowraft.server.fakes.TikvFixture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a client cannot replace a committed version by reusing its timestamps. */
class StoredVersionsTest {
  private static final long START = 10;
  private static final long COMMIT = 20;
  private static final long NOW = 30;

  /**
   * The committed value. It is long, so it is stored under the start timestamp, separately from its
   * commit record.
   */
  private static final String ORIGINAL = "o".repeat(1_000);

  private static final Mutation FORGED = put("k", "f".repeat(1_000));

  private final TikvFixture store = new TikvFixture();

  @BeforeEach
  void writeOriginal() {
    store.prewriteNow(START, "k", put("k", ORIGINAL));
    commit(START, COMMIT);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void prewriteWithoutConstraintCheckDoesNotReplaceTheValue() {
    send(prewrite(START, "k", FORGED).setSkipConstraintCheck(true));

    assertOriginalAt(NOW);
  }

  @Test
  void pessimisticPrewriteOfACommittedTransactionDoesNotReplaceTheValue() {
    send(
        prewrite(START, "k", FORGED)
            .setForUpdateTs(NOW)
            .addPessimisticActions(PrewriteRequest.PessimisticAction.SKIP_PESSIMISTIC_CHECK));

    assertOriginalAt(NOW);
  }

  @Test
  void committedTransactionCannotLockItsKeyAgain() {
    assertThat(lock(START).getErrors(0).getAbort()).contains("already committed at 20");

    assertOriginalAt(NOW);
  }

  @Test
  void commitAtTheTimestampOfAnotherVersionIsRejected() {
    long older = START - 1;
    assertThat(lock(older).getErrorsList()).isEmpty();
    send(
        prewrite(older, "k", FORGED)
            .setForUpdateTs(NOW)
            .addPessimisticActions(PrewriteRequest.PessimisticAction.DO_PESSIMISTIC_CHECK));

    assertThat(commit(older, COMMIT).getError().hasCommitTsExpired()).isTrue();

    assertThat(commit(older, NOW + 1).hasError()).isFalse();
    assertOriginalAt(COMMIT);
  }

  private void assertOriginalAt(long timestamp) {
    assertThat(store.get("k", timestamp).getValue()).isEqualTo(utf8(ORIGINAL));
  }

  private void send(PrewriteRequest.Builder request) {
    store.call(
        TikvGrpc.getKvPrewriteMethod(), request.build(), new TestCall().withRole(Role.CLIENT));
  }

  private PessimisticLockResponse lock(long startTs) {
    return store.call(
        TikvGrpc.getKvPessimisticLockMethod(),
        PessimisticLockRequest.newBuilder()
            .setContext(context())
            .setPrimaryLock(utf8("k"))
            .setStartVersion(startTs)
            .setForUpdateTs(NOW)
            .setLockTtl(3_000)
            .addMutations(Mutation.newBuilder().setOp(Op.PessimisticLock).setKey(utf8("k")))
            .build());
  }

  private CommitResponse commit(long startTs, long commitTs) {
    return store.call(
        TikvGrpc.getKvCommitMethod(),
        CommitRequest.newBuilder()
            .setContext(context())
            .addKeys(utf8("k"))
            .setStartVersion(startTs)
            .setCommitVersion(commitTs)
            .build());
  }
}
