package io.arrowraft.pd;

import static io.arrowraft.pd.PdHarness.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.config.SettingChange;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.state.StateCopies;
import io.arrowraft.pd.testing.FakeStream;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreLabel;
import io.arrowraft.proto.pd.ListRewritesRequest;
import io.arrowraft.proto.pd.ListRewritesResponse;
import io.arrowraft.proto.pd.RangeStatisticsRequest;
import io.arrowraft.proto.pd.RangeStatisticsResponse;
import io.arrowraft.proto.pd.RecordRewriteRequest;
import io.arrowraft.proto.pd.StateCopy;
import io.arrowraft.proto.pd.StoreLoad;
import io.arrowraft.proto.pdpb.AllocIDRequest;
import io.arrowraft.proto.pdpb.AllocIDResponse;
import io.arrowraft.proto.pdpb.AskBatchSplitRequest;
import io.arrowraft.proto.pdpb.AskBatchSplitResponse;
import io.arrowraft.proto.pdpb.BatchScanRegionsRequest;
import io.arrowraft.proto.pdpb.BatchScanRegionsResponse;
import io.arrowraft.proto.pdpb.BootstrapRequest;
import io.arrowraft.proto.pdpb.BootstrapResponse;
import io.arrowraft.proto.pdpb.ErrorType;
import io.arrowraft.proto.pdpb.GetMembersRequest;
import io.arrowraft.proto.pdpb.GetMembersResponse;
import io.arrowraft.proto.pdpb.GetOperatorRequest;
import io.arrowraft.proto.pdpb.GetOperatorResponse;
import io.arrowraft.proto.pdpb.GetRegionByIDRequest;
import io.arrowraft.proto.pdpb.GetRegionRequest;
import io.arrowraft.proto.pdpb.GetRegionResponse;
import io.arrowraft.proto.pdpb.GetStoreRequest;
import io.arrowraft.proto.pdpb.GetStoreResponse;
import io.arrowraft.proto.pdpb.OperatorStatus;
import io.arrowraft.proto.pdpb.PutStoreRequest;
import io.arrowraft.proto.pdpb.PutStoreResponse;
import io.arrowraft.proto.pdpb.RegionHeartbeatRequest;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.proto.pdpb.ReportBatchSplitRequest;
import io.arrowraft.proto.pdpb.RequestHeader;
import io.arrowraft.proto.pdpb.ScatterRegionRequest;
import io.arrowraft.proto.pdpb.ScatterRegionResponse;
import io.arrowraft.proto.pdpb.SplitRegionsRequest;
import io.arrowraft.proto.pdpb.SplitRegionsResponse;
import io.arrowraft.proto.pdpb.StoreHeartbeatRequest;
import io.arrowraft.proto.pdpb.StoreHeartbeatResponse;
import io.arrowraft.proto.pdpb.TsoRequest;
import io.arrowraft.proto.pdpb.TsoResponse;
import io.arrowraft.proto.pdpb.UpdateServiceGCSafePointRequest;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the record of imports and range deletions on which backups rely. */
class PdRewritesTest {
  private final PdHarness pd = new PdHarness();

  @Test
  void listsEveryRewrittenRangeAlthoughTheirNumberIsLimited() {
    pd.lead().bootstrap();
    recordRewrite("a1", "a2");
    long after = pd.loop.await(pd.leader.timestamps().next(1));
    List<String> starts = IntStream.range(100, 300).mapToObj(i -> "t" + i).toList();
    starts.forEach(start -> recordRewrite(start, start + "z"));

    List<KeyRange> ranges = rewritesSince(pd, after);

    assertThat(ranges).hasSize(99).noneMatch(range -> range.contains(Bytes.ofUtf8("a1")));
    assertThat(starts)
        .allMatch(start -> ranges.stream().anyMatch(range -> range.contains(Bytes.ofUtf8(start))));
  }

  @Test
  void recoveryFromACopyWithoutTheLastRewriteCountsAsARewriteOfAllKeys() {
    pd.lead().bootstrap();
    StateCopy copy = StateCopies.of(pd.state, 1);
    long before = pd.loop.await(pd.leader.timestamps().next(1));
    recordRewrite("a1", "a2");

    PdHarness rebuilt = new PdHarness();
    StateCopies.restore(copy, 1, pd.state.timestampLimit() + 1, List.of(), List.of())
        .forEach(record -> rebuilt.state.load(record.key(), record.value()));
    long after = rebuilt.loop.await(rebuilt.lead().leader.timestamps().next(1));

    assertThat(rewritesSince(rebuilt, before)).containsExactly(KeyRange.ALL);
    assertThat(rewritesSince(rebuilt, after)).isEmpty();
  }

  private static List<KeyRange> rewritesSince(PdHarness pd, long after) {
    ListRewritesResponse listed =
        pd.await(
            "ListRewrites",
            ListRewritesRequest.newBuilder().setHeader(pd.header()).setAfter(after).build());
    return listed.getRangesList().stream()
        .map(
            range ->
                KeyRange.of(range.getStartKey().toByteArray(), range.getEndKey().toByteArray()))
        .toList();
  }

  private void recordRewrite(String start, String end) {
    pd.await(
        "RecordRewrite",
        RecordRewriteRequest.newBuilder()
            .setHeader(pd.header())
            .setStartKey(PdHarness.key(start))
            .setEndKey(PdHarness.key(end))
            .build());
  }
}
