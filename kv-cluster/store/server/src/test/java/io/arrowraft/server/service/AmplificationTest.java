package io.arrowraft.server.service;

import static io.arrowraft.server.fakes.TikvFixture.context;
import static io.arrowraft.server.fakes.TikvFixture.prewrite;
import static io.arrowraft.server.fakes.TikvFixture.put;
import static io.arrowraft.server.fakes.TikvFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.kvrpcpb.BatchGetRequest;
import io.arrowraft.proto.kvrpcpb.CheckSecondaryLocksRequest;
import io.arrowraft.proto.kvrpcpb.CommitRequest;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.proto.kvrpcpb.PessimisticLockRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteResponse;
import io.arrowraft.proto.kvrpcpb.ScanLockRequest;
import io.arrowraft.proto.kvrpcpb.ScanRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.server.fakes.TikvFixture;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests small requests that are within all size limits but would need gigabytes of memory to
 * execute.
 */
class AmplificationTest {
  private static final String LONG_PRIMARY = "p".repeat(8192);
  private static final int KEYS = 10_000;
  private static final List<ByteString> SAME_KEY = Collections.nCopies(KEYS, utf8("k"));

  private final TikvFixture store = new TikvFixture();

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void rejectsPrewriteWhoseLocksExceedSizeLimitBecauseOfLongPrimaryKey() {
    Mutation[] mutations =
        IntStream.range(0, KEYS).mapToObj(i -> put("k" + i, "v")).toArray(Mutation[]::new);

    PrewriteResponse response = store.prewriteNow(10, LONG_PRIMARY, mutations);

    assertThat(response.getErrors(0).getAbort()).contains("changes of this request exceed");
    assertThat(store.get("k1", 20).getNotFound()).isTrue();
  }

  @Test
  void prewriteLimitsResponseSizeWhenBlockedByThousandsOfLargeLocks() {
    store.prewriteNow(10, LONG_PRIMARY, put("k", "v"));
    var request = prewrite(20, "k").addAllMutations(Collections.nCopies(KEYS, put("k", "w")));

    PrewriteResponse response = store.call(TikvGrpc.getKvPrewriteMethod(), request.build());

    assertThat(response.getErrors(0).getLocked().getLockVersion()).isEqualTo(10);
    assertThat(response.getSerializedSize()).isLessThan(4 << 20);
  }

  @Test
  void batchGetCountsLocksTowardsTheResponseLimit() {
    store.prewriteNow(10, LONG_PRIMARY, put("k", "v"));
    var request =
        BatchGetRequest.newBuilder().setContext(context()).setVersion(20).addAllKeys(SAME_KEY);

    assertThatThrownBy(() -> store.call(TikvGrpc.getKvBatchGetMethod(), request.build()))
        .hasMessageContaining("exceeds the limit of");
  }

  @Test
  void scansCountLocksTowardsTheResponseLimit() {
    for (int batch = 0; batch < 20; batch++) {
      String prefix = "k" + batch + "-";
      store.prewriteNow(
          10,
          LONG_PRIMARY,
          IntStream.range(0, KEYS / 20)
              .mapToObj(i -> put(prefix + i, "v"))
              .toArray(Mutation[]::new));
    }
    var scan = ScanRequest.newBuilder().setContext(context()).setVersion(20).setLimit(KEYS);
    var lockScan =
        ScanLockRequest.newBuilder().setContext(context()).setMaxVersion(20).setLimit(KEYS);

    assertThatThrownBy(() -> store.call(TikvGrpc.getKvScanMethod(), scan.build()))
        .hasMessageContaining("exceeds the limit of");
    assertThatThrownBy(() -> store.call(TikvGrpc.getKvScanLockMethod(), lockScan.build()))
        .hasMessageContaining("exceeds the limit of");
  }

  @Test
  void rejectsCheckSecondaryLocksWhenReturnedLocksExceedSizeLimit() {
    store.prewriteNow(10, LONG_PRIMARY, put("k", "v"));
    var request =
        CheckSecondaryLocksRequest.newBuilder()
            .setContext(context())
            .setStartVersion(10)
            .addAllKeys(SAME_KEY);

    assertThat(
            store
                .call(TikvGrpc.getKvCheckSecondaryLocksMethod(), request.build())
                .getError()
                .getAbort())
        .contains("locks of this request exceed");
  }

  @Test
  void rejectsPessimisticLockWhenReturnedValuesExceedSizeLimit() {
    store.prewriteNow(10, "k", put("k", "v".repeat(8192)));
    store.call(
        TikvGrpc.getKvCommitMethod(),
        CommitRequest.newBuilder()
            .setContext(context())
            .setStartVersion(10)
            .setCommitVersion(15)
            .addKeys(utf8("k"))
            .build());
    Mutation lock = Mutation.newBuilder().setOp(Op.PessimisticLock).setKey(utf8("k")).build();
    var request =
        PessimisticLockRequest.newBuilder()
            .setContext(context())
            .setPrimaryLock(utf8("k"))
            .setStartVersion(20)
            .setForUpdateTs(20)
            .setReturnValues(true)
            .addAllMutations(Collections.nCopies(KEYS, lock));

    assertThat(store.call(TikvGrpc.getKvPessimisticLockMethod(), request.build()).getErrorsList())
        .singleElement()
        .matches(error -> error.getAbort().contains("values of this request exceed"));
  }
}
