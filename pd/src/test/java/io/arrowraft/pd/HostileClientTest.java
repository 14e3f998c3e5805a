package io.arrowraft.pd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.arrowraft.pd.testing.FakeStream;
import io.arrowraft.proto.pdpb.AskBatchSplitRequest;
import io.arrowraft.proto.pdpb.QueryRegionRequest;
import io.arrowraft.proto.pdpb.ScatterRegionRequest;
import io.arrowraft.proto.pdpb.ScatterRegionResponse;
import io.arrowraft.proto.pdpb.SplitRegionsRequest;
import io.arrowraft.proto.pdpb.TsoRequest;
import io.arrowraft.rpc.limits.RequestLimits;
import io.arrowraft.runtime.rpc.RpcReceiver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that calls permitted to the client role cannot harm the cluster. */
class HostileClientTest {
  private final PdHarness pd = new PdHarness().lead();

  @Test
  void timestampStreamPausesWhileResponsesAreNotRead() {
    assertPauses("Tso", TsoRequest.newBuilder().setHeader(pd.header()).setCount(1).build());
  }

  @Test
  void regionQueryStreamPausesWhileResponsesAreNotRead() {
    assertPauses("QueryRegion", QueryRegionRequest.newBuilder().setHeader(pd.header()).build());
  }

  /**
   * A split key must not exceed the key size limit: a scan resumes at the region boundary, and
   * stores reject an oversized start key.
   */
  @Test
  void rejectsSplitKeyAboveMaximumKeySize() {
    SplitRegionsRequest.Builder request =
        SplitRegionsRequest.newBuilder().addSplitKeys(PdHarness.key("k".repeat(8192)));
    assertThat(RequestLimits.check(request.build())).isEmpty();

    request.addSplitKeys(PdHarness.key("k".repeat(8193)));
    assertThat(RequestLimits.check(request.build())).isPresent();
  }

  /**
   * Each split request alone is within the regions-per-store quota, and no store has reported a new
   * region yet.
   */
  @Test
  void concurrentSplitsCannotExceedRegionQuotaTogether() {
    pd.bootstrap();
    for (int region = 0; region < 24; region++) {
      pd.loop.await(askSplit(1000 + region));
    }
    pd.loop.await(askSplit(1000)); // A retry for the same region replaces its earlier request.

    assertThatThrownBy(() -> pd.loop.await(askSplit(2000)))
        .hasStackTraceContaining("quota.max-regions-per-store");

    pd.loop.advance(Duration.ofSeconds(61)); // The unreported splits no longer count.
    pd.loop.await(askSplit(2000));
  }

  @Test
  void scatterRequestProcessesDuplicateRegionIdOnce() {
    pd.bootstrap();
    ScatterRegionResponse response =
        pd.await(
            "ScatterRegion",
            ScatterRegionRequest.newBuilder()
                .setHeader(pd.header())
                .addAllRegionsId(List.of(7L, 8L, 7L, 7L))
                .build());

    assertThat(response.getFailedRegionsIdList()).containsExactly(7L, 8L);
  }

  private CompletableFuture<?> askSplit(long regionId) {
    return pd.call(
        "AskBatchSplit",
        AskBatchSplitRequest.newBuilder()
            .setHeader(pd.header())
            .setRegion(PdHarness.firstRegion().toBuilder().setId(regionId))
            .setSplitCount(2048)
            .build());
  }

  private void assertPauses(String method, Message request) {
    FakeStream<Message> responses = new FakeStream<>();
    RpcReceiver<Message> requests = pd.open(method, responses);
    int window = responses.requested;
    responses.ready = false;

    for (int sent = 0; sent < responses.requested && sent < 1000; sent++) {
      requests.onMessage(request);
      pd.loop.advance(Duration.ofMillis(1));
    }
    assertThat(responses.sent.size()).isEqualTo(window);

    responses.ready = true;
    requests.onReady();
    assertThat(responses.requested).isEqualTo(2 * window);
  }
}
