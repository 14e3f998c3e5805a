package io.arrowraft.server.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.kvrpcpb.BroadcastTxnStatusRequest;
import io.arrowraft.proto.kvrpcpb.BroadcastTxnStatusResponse;
import io.arrowraft.proto.kvrpcpb.GetHealthFeedbackRequest;
import io.arrowraft.proto.kvrpcpb.HealthFeedback;
import io.arrowraft.proto.kvrpcpb.TxnStatus;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.server.fakes.TikvFixture;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StoreRequestsTest {
  private final TikvFixture store = new TikvFixture();

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void healthFeedbackReportsSlowScoreWithIncreasingSequenceNumber() {
    HealthFeedback fast = feedback();
    store.services().flow().slowness().update(100, 100, Duration.ofSeconds(10));
    HealthFeedback slow = feedback();

    assertThat(fast.getStoreId()).isPositive();
    assertThat(fast.getSlowScore()).isEqualTo(1);
    assertThat(slow.getSlowScore()).isEqualTo(2);
    assertThat(slow.getFeedbackSeqNo()).isGreaterThan(fast.getFeedbackSeqNo());
  }

  @Test
  void acceptsBroadcastTransactionStatus() {
    BroadcastTxnStatusResponse taken =
        store.call(
            TikvGrpc.getBroadcastTxnStatusMethod(),
            BroadcastTxnStatusRequest.newBuilder()
                .setContext(TikvFixture.context())
                .addTxnStatus(TxnStatus.newBuilder().setStartTs(5).setMinCommitTs(9))
                .build());
    assertThat(taken).isEqualTo(BroadcastTxnStatusResponse.getDefaultInstance());
  }

  private HealthFeedback feedback() {
    return store
        .call(
            TikvGrpc.getGetHealthFeedbackMethod(),
            GetHealthFeedbackRequest.newBuilder().setContext(TikvFixture.context()).build())
        .getHealthFeedback();
  }
}
