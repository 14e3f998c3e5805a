package io.arrowraft.kv.coprocessor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.PassableLocks;
import io.arrowraft.proto.coprocessor.Response;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.errorpb.NotLeader;
import io.arrowraft.proto.errorpb.ServerIsBusy;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CoprocessorCallsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final VirtualWorld world = new VirtualWorld();
  private final FakeCluster cluster = new FakeCluster(world);
  private final KvClient client = cluster.client();
  private final CoprocessorCalls calls = client.coprocessor();

  @Test
  void splitsRangesAtRegionBoundaries() {
    cluster.split(KeySpace.TRANSACTIONAL, "d", "h");
    cluster.lead(2, KeySpace.TRANSACTIONAL, "e");
    List<RegionRanges> cut =
        world.await(calls.regionsOf(List.of(range("a", "b"), range("c", "e"), range("f", ""))));
    assertThat(cut).hasSize(3);
    assertThat(cut.get(0).ranges()).containsExactly(range("a", "b"), range("c", "d"));
    assertThat(cut.get(1).ranges()).containsExactly(range("d", "e"), range("f", "h"));
    assertThat(cut.get(1).storeAddress()).isEqualTo("store-2:1");
    assertThat(cut.get(1).storeHost()).isEqualTo("store-2");
    assertThat(cut.get(2).ranges()).containsExactly(range("h", ""));
    assertThat(world.await(calls.regionsOf(List.of()))).isEmpty();
  }

  /** Splits the key space, and returns the ranges of 100 adjacent regions. */
  private List<KeyRange> hundredRegions() {
    cluster.split(
        KeySpace.TRANSACTIONAL,
        IntStream.rangeClosed(100, 200).mapToObj(i -> "k" + i).toArray(String[]::new));
    return IntStream.range(100, 200).mapToObj(i -> range("k" + i, "k" + (i + 1))).toList();
  }

  @Test
  void loadsEachRegionOnceWhenRegionsOutnumberTheCache() {
    List<KeyRange> regions = hundredRegions();
    ClientOptions options = client.options();
    CoprocessorCalls small =
        cluster.client(options.withLimits(options.limits().withRegionsCachedMax(10))).coprocessor();
    assertThat(world.await(small.currentRegionsOf(List.of(range("k100", "k200")))))
        .flatExtracting(RegionRanges::ranges)
        .isEqualTo(regions);
    assertThat(cluster.calls("ScanRegions")).isEqualTo(10);
    assertThat(cluster.calls("GetRegion")).isZero();
  }

  @Test
  void currentRegionsIncludeSplitsThatTheCacheHasMissed() {
    List<KeyRange> all = List.of(range("k100", "k200"));
    assertThat(world.await(calls.currentRegionsOf(all))).hasSize(1);
    List<KeyRange> regions = hundredRegions();
    assertThat(world.await(calls.currentRegionsOf(all)))
        .flatExtracting(RegionRanges::ranges)
        .isEqualTo(regions);
  }

  @Test
  void loadsRegionsOfAdjacentRangesInOneRequest() {
    List<KeyRange> regions = hundredRegions();
    assertThat(world.await(calls.regionsOf(regions)))
        .flatExtracting(RegionRanges::ranges)
        .isEqualTo(regions);
    assertThat(cluster.calls("ScanRegions")).isEqualTo(1);
  }

  @Test
  void sendsPlanToRegionLeader() {
    RegionRanges target = world.await(calls.regionsOf(List.of(range("a", "z")))).get(0);
    CompletableFuture<List<Response>> all = new CompletableFuture<>();
    calls.stream(CoprocessorCalls.STREAM, target, request(), TIMEOUT, new Collecting(all))
        .request(10);
    assertThat(world.await(all))
        .extracting(response -> response.getData().toStringUtf8())
        .containsExactly("plan over 1 ranges");
  }

  @Test
  void reroutesRemainingRangesAfterRegionError() {
    RegionRanges target = world.await(calls.regionsOf(List.of(range("a", "z")))).get(0);
    cluster.split(KeySpace.TRANSACTIONAL, "m");
    CompletableFuture<List<Response>> all = new CompletableFuture<>();
    calls.stream(CoprocessorCalls.STREAM, target, request(), TIMEOUT, new Collecting(all))
        .request(10);
    Response failed = world.await(all).get(0);
    assertThat(failed.hasRegionError()).isTrue();
    CoprocessorCalls.Resumption resumption =
        world.await(
            calls.recover(
                target,
                List.of(range("c", "z")),
                request(),
                new Interruption.RegionFailed(failed.getRegionError()),
                session()));
    assertThat(resumption.targets())
        .extracting(RegionRanges::ranges)
        .containsExactly(List.of(range("c", "m")), List.of(range("m", "z")));
  }

  @Test
  void retriesOnAnotherReplicaWhenStoreIsUnavailable() {
    RegionRanges target = world.await(calls.regionsOf(List.of(range("a", "z")))).get(0);
    CoprocessorSession session = session();
    Interruption lost =
        new Interruption.StreamBroken(new RpcException(RpcStatus.UNAVAILABLE, "gone"));
    assertThat(
            world
                .await(calls.recover(target, target.ranges(), request(), lost, session))
                .targets()
                .get(0)
                .storeAddress())
        .isNotEqualTo(target.storeAddress());
  }

  @Test
  void resumedRequestBypassesLockOfLiveTransaction() {
    RegionRanges target = world.await(calls.regionsOf(List.of(range("a", "z")))).get(0);
    LockInfo lock = cluster.lockOfLiveTransaction("k", world.await(client.timestamp()));
    CoprocessorRequest original =
        new CoprocessorRequest(
            7,
            Bytes.ofUtf8("plan"),
            world.await(client.timestamp()),
            PassableLocks.NONE,
            ReplicaRouting.LEADER,
            QueryTag.NONE);
    CoprocessorCalls.Resumption resumption =
        world.await(
            calls.recover(
                target,
                target.ranges(),
                original,
                new Interruption.Locked(List.of(lock)),
                session()));
    assertThat(resumption.request().passable().resolved()).containsExactly(lock.getLockVersion());
    assertThat(cluster.locks()).isEqualTo(1);

    Interruption lost =
        new Interruption.StreamBroken(new RpcException(RpcStatus.UNAVAILABLE, "gone"));
    CoprocessorRequest passing = resumption.request();
    assertThat(
            world.await(calls.recover(target, target.ranges(), passing, lost, session())).request())
        .as("the request keeps its passable locks in a new session")
        .isEqualTo(passing);
  }

  @Test
  void stopsRetryingAtSessionDeadline() {
    RegionRanges target = world.await(calls.regionsOf(List.of(range("a", "z")))).get(0);
    CoprocessorSession session = session();
    Interruption notLeader =
        new Interruption.RegionFailed(
            Error.newBuilder().setNotLeader(NotLeader.getDefaultInstance()).build());
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 1000; i++) {
                world.await(calls.recover(target, target.ranges(), request(), notLeader, session));
              }
            })
        .isInstanceOf(RoutingException.class);
  }

  /**
   * Regression test: the timeout used to run from the start of the read, so a long read failed at
   * its first interruption.
   */
  @Test
  void resetsRetryTimeoutAfterProgress() {
    RegionRanges target = world.await(calls.regionsOf(List.of(range("a", "z")))).get(0);
    CoprocessorSession session = session();
    Interruption busy =
        new Interruption.RegionFailed(
            Error.newBuilder().setServerIsBusy(ServerIsBusy.getDefaultInstance()).build());
    world.advance(TIMEOUT.multipliedBy(2));
    session.progressed();

    assertThat(
            world.await(calls.recover(target, target.ranges(), request(), busy, session)).targets())
        .hasSize(1);
  }

  private CoprocessorSession session() {
    return world.await(calls.session(TIMEOUT));
  }

  private CoprocessorRequest request() {
    return new CoprocessorRequest(
        7,
        Bytes.ofUtf8("plan"),
        world.await(client.timestamp()),
        PassableLocks.NONE,
        ReplicaRouting.LEADER,
        QueryTag.NONE);
  }

  private static KeyRange range(String start, String end) {
    return KeyRange.of(
        start.getBytes(StandardCharsets.UTF_8), end.getBytes(StandardCharsets.UTF_8));
  }

  private record Collecting(CompletableFuture<List<Response>> all, List<Response> got)
      implements RpcReceiver<Response> {
    Collecting(CompletableFuture<List<Response>> all) {
      this(all, new ArrayList<>());
    }

    @Override
    public void onMessage(Response message) {
      got.add(message);
    }

    @Override
    public void onComplete() {
      all.complete(got);
    }

    @Override
    public void onError(RpcException failure) {
      all.completeExceptionally(failure);
    }
  }
}
