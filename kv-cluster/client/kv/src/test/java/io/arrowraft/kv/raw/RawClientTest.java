package io.arrowraft.kv.raw;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.data.CasResult;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.OverloadedException;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.LostResponsePolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.FakeCluster.Fault;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.errorpb.NotLeader;
import io.arrowraft.proto.errorpb.ServerIsBusy;
import io.arrowraft.proto.errorpb.StaleCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RawClientTest {
  private final VirtualWorld world = new VirtualWorld();
  private final FakeCluster cluster = new FakeCluster(world);
  private final KvClient client = cluster.client();
  private final AsyncRawClient raw = client.raw();

  @Test
  void readsValueAfterPutAndNothingAfterDelete() {
    world.await(raw.put(key("a"), key("1")));
    assertThat(world.await(raw.get(key("a")))).contains(key("1"));
    world.await(raw.delete(key("a")));
    assertThat(world.await(raw.get(key("a")))).isEmpty();
  }

  @Test
  void distinguishesEmptyValueFromMissingKey() {
    world.await(raw.put(key("a"), Bytes.EMPTY));
    assertThat(world.await(raw.get(key("a")))).contains(Bytes.EMPTY);
  }

  /**
   * Without the {@code for_cas} flag on all writes, a compare-and-swap could overwrite a value
   * written after its comparison.
   */
  @Test
  void setsForCasFlagOnAllPutsAndDeletes() {
    world.await(raw.put(key("a"), key("1")));
    CompletableFuture<Void> first = raw.put(key("b"), key("1"));
    CompletableFuture<Void> shared = raw.put(key("c"), key("1"));
    world.await(first);
    world.await(shared);
    world.await(raw.batchPut(pairs(10)));
    world.await(raw.delete(key("a")));
    world.await(raw.batchDelete(List.of(key("k0"), key("k9"))));
    assertThat(cluster.calls("RawPut")).isPositive();
    assertThat(cluster.blindRawWrites()).isZero();
  }

  @Test
  void supportsDescendingAndKeyOnlyScansAcrossRegions() {
    cluster.split(KeySpace.RAW, "k3", "k3\0", "k6");
    world.await(raw.batchPut(pairs(10)));
    ScanRange down = ScanRange.of(key("k1"), key("k8")).downwards();

    ScanPage page = world.await(raw.scan(down, 3));
    assertThat(page.pairs())
        .extracting(KeyValue::key)
        .containsExactly(key("k7"), key("k6"), key("k5"));
    ScanPage rest =
        world.await(
            raw.scan(down.continuedAt(page.continuation().orElseThrow()).withoutValues(), 99));
    assertThat(rest.continuation()).isEmpty();
    assertThat(rest.pairs())
        .extracting(KeyValue::key)
        .containsExactly(key("k4"), key("k3"), key("k2"), key("k1"));
    assertThat(rest.pairs()).extracting(KeyValue::value).containsOnly(Bytes.EMPTY);
    ScanRange everything = ScanRange.of(Bytes.EMPTY, Bytes.EMPTY).downwards();
    assertThat(world.await(raw.scan(everything, 1)).pairs())
        .extracting(KeyValue::key)
        .containsExactly(key("k9"));
    assertThat(world.await(raw.scan(everything, 99)).pairs()).hasSize(10);
  }

  @Test
  void batchesAndScansSpanRegions() {
    cluster.split(KeySpace.RAW, "k3", "k6");
    world.await(raw.batchPut(pairs(10)));
    assertThat(world.await(raw.batchGet(pairs(10).keySet()))).isEqualTo(pairs(10));
    ScanPage page = world.await(raw.scan(key("k1"), key("k8"), 5));
    assertThat(page.pairs())
        .extracting(KeyValue::key)
        .containsExactly(key("k1"), key("k2"), key("k3"), key("k4"), key("k5"));
    assertThat(world.await(raw.scan(page.continuation().orElseThrow(), key("k8"), 9)).pairs())
        .extracting(KeyValue::key)
        .containsExactly(key("k6"), key("k7"));
    world.await(raw.deleteRange(key("k2"), key("k7")));
    world.await(raw.batchDelete(List.of(key("k0"), key("k9"))));
    assertThat(world.await(raw.scan(Bytes.EMPTY, Bytes.EMPTY, 99)).pairs())
        .extracting(KeyValue::key)
        .containsExactly(key("k1"), key("k7"), key("k8"));
  }

  @Test
  void regroupsBatchAfterConcurrentSplit() {
    world.await(raw.get(key("k5")));
    cluster.before("RawBatchPut", () -> cluster.split(KeySpace.RAW, "k3", "k7"));
    world.await(raw.batchPut(pairs(10)));
    assertThat(world.await(raw.batchGet(pairs(10).keySet()))).isEqualTo(pairs(10));
  }

  @Test
  void followsAndCachesNewLeader() {
    world.await(raw.put(key("a"), key("1")));
    cluster.lead(3, KeySpace.RAW, "a");
    world.await(raw.put(key("a"), key("2")));
    long before = cluster.calls("RawGet");
    assertThat(world.await(raw.get(key("a")))).contains(key("2"));
    assertThat(cluster.calls("RawGet") - before).isEqualTo(1);
  }

  @Test
  void retriesOnAnotherStoreWhenLeaderIsDown() {
    world.await(raw.put(key("a"), key("1")));
    cluster.stop(1);
    world.await(raw.put(key("a"), key("2")));
    assertThat(world.await(raw.get(key("a")))).contains(key("2"));
  }

  @Test
  void retriesCompareAndSwapOnAnotherReplicaWhenStoreIsUnreachable() {
    world.await(raw.put(key("a"), key("1")));
    cluster.stop(1);

    assertThat(world.await(raw.compareAndSwap(key("a"), Optional.of(key("1")), key("2"))).swapped())
        .isTrue();
  }

  @Test
  void retriesCompareAndSwapThatWasNotSent() {
    world.await(raw.put(key("a"), key("1")));
    cluster.fault("RawCompareAndSwap", Fault.NOT_SENT);

    assertThat(world.await(raw.compareAndSwap(key("a"), Optional.of(key("1")), key("2"))).swapped())
        .isTrue();
    assertThat(cluster.calls("RawCompareAndSwap")).isEqualTo(2);
  }

  @Test
  void sendsNextRequestToAnotherReplicaAfterLostCompareAndSwap() {
    world.await(raw.put(key("a"), key("1")));
    cluster.fault("RawCompareAndSwap", Fault.LOSE_REQUEST);
    assertThatThrownBy(
            () -> world.await(raw.compareAndSwap(key("a"), Optional.of(key("1")), key("2"))))
        .isInstanceOf(OutcomeUnknownException.class);
    cluster.lead(2, KeySpace.RAW, "a");
    long callsBefore = cluster.calls("RawGet");

    assertThat(world.await(raw.get(key("a")))).contains(key("1"));
    assertThat(cluster.calls("RawGet")).isEqualTo(callsBefore + 1);
  }

  @Test
  void retriesTransientRegionErrors() {
    cluster.regionError(
        "RawPut", Error.newBuilder().setNotLeader(NotLeader.getDefaultInstance()).build());
    cluster.regionError(
        "RawPut", Error.newBuilder().setServerIsBusy(ServerIsBusy.getDefaultInstance()).build());
    cluster.regionError(
        "RawPut", Error.newBuilder().setStaleCommand(StaleCommand.getDefaultInstance()).build());
    cluster.regionError("RawPut", Error.newBuilder().setMessage("something new").build());
    world.await(raw.put(key("a"), key("1")));
    assertThat(world.await(raw.get(key("a")))).contains(key("1"));
  }

  @Test
  void reportsOverloadWhenStoreStaysBusy() {
    for (int i = 0; i < 100; i++) {
      cluster.regionError(
          "RawGet", Error.newBuilder().setServerIsBusy(ServerIsBusy.getDefaultInstance()).build());
    }
    assertThatThrownBy(() -> world.await(raw.get(key("a"))))
        .isInstanceOf(OverloadedException.class)
        .extracting(failure -> ((ArrowraftException) failure).code())
        .isEqualTo(ErrorCode.SERVER_BUSY);
  }

  private AsyncRawClient resending() {
    return cluster
        .client(
            ClientOptions.of(FakeCluster.PD_ADDRESS).withLostResponses(LostResponsePolicy.REPEAT))
        .raw();
  }

  @Test
  void retriesPutAfterLostResponseWhenResendingIsEnabled() {
    cluster.fault("RawPut", Fault.LOSE_ANSWER);
    world.await(resending().put(key("a"), key("1")));
    assertThat(world.await(raw.get(key("a")))).contains(key("1"));
  }

  @Test
  void reportsUnknownOutcomeForLostWriteResponseByDefault() {
    cluster.fault("RawPut", Fault.LOSE_ANSWER);
    assertThatThrownBy(() -> world.await(raw.put(key("a"), key("1"))))
        .isInstanceOf(OutcomeUnknownException.class);
    assertThat(cluster.calls("RawPut")).isEqualTo(1);
    world.await(raw.put(key("a"), key("2")));
    assertThat(world.await(raw.get(key("a")))).contains(key("2"));

    cluster.fault("RawDelete", Fault.LOSE_ANSWER);
    assertThatThrownBy(() -> world.await(raw.delete(key("a"))))
        .isInstanceOf(OutcomeUnknownException.class);
    cluster.fault("RawBatchPut", Fault.LOSE_ANSWER);
    assertThatThrownBy(() -> world.await(raw.batchPut(pairs(3))))
        .isInstanceOf(OutcomeUnknownException.class);
    cluster.fault("RawDeleteRange", Fault.LOSE_ANSWER);
    assertThatThrownBy(() -> world.await(raw.deleteRange(key("a"), key("z"))))
        .isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void retriesWritesAfterRegionErrorsByDefault() {
    cluster.regionError(
        "RawPut", Error.newBuilder().setNotLeader(NotLeader.getDefaultInstance()).build());
    cluster.regionError(
        "RawPut", Error.newBuilder().setServerIsBusy(ServerIsBusy.getDefaultInstance()).build());
    world.await(raw.put(key("a"), key("1")));
    assertThat(world.await(raw.get(key("a")))).contains(key("1"));
  }

  @Test
  void reportsUnknownOutcomeWhenPutNeverGetsResponse() {
    for (int i = 0; i < 100; i++) {
      cluster.fault("RawPut", Fault.LOSE_REQUEST);
    }
    assertThatThrownBy(() -> world.await(resending().put(key("a"), key("1"))))
        .isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void reportsRoutingFailureWhenGetNeverGetsResponse() {
    for (int i = 0; i < 100; i++) {
      cluster.fault("RawGet", Fault.LOSE_REQUEST);
    }
    assertThatThrownBy(() -> world.await(raw.get(key("a")))).isInstanceOf(RoutingException.class);
  }

  @Test
  void compareAndSwapWaitsBeyondRequestTimeoutWhileStoreRespondsToProbes() {
    cluster.fault("RawCompareAndSwap", Fault.LOSE_ANSWER);

    CompletableFuture<CasResult> swap = raw.compareAndSwap(key("a"), Optional.empty(), key("1"));

    world.advance(client.options().timeouts().operation().minusSeconds(1));
    assertThat(swap).isNotDone();
    world.advance(client.options().timeouts().request());
    assertThat(swap).isCompletedExceptionally();
  }

  @Test
  void neverResendsCompareAndSwapAfterLostResponse() {
    cluster.fault("RawCompareAndSwap", Fault.LOSE_ANSWER);
    assertThatThrownBy(() -> world.await(raw.compareAndSwap(key("a"), Optional.empty(), key("1"))))
        .isInstanceOf(OutcomeUnknownException.class);
    assertThat(cluster.calls("RawCompareAndSwap")).isEqualTo(1);
    assertThat(world.await(raw.compareAndSwap(key("a"), Optional.of(key("1")), key("2"))))
        .isEqualTo(new CasResult(true, Optional.of(key("1"))));
    assertThat(world.await(raw.compareAndSwap(key("a"), Optional.empty(), key("3"))).swapped())
        .isFalse();
  }

  @Test
  void rejectsInvalidKeysBeforeSending() {
    assertThatThrownBy(() -> world.await(raw.put(Bytes.wrap(new byte[9000]), key("1"))))
        .isInstanceOf(InvalidRequestException.class)
        .hasMessageContaining("9000");
    assertThatThrownBy(() -> world.await(raw.get(Bytes.EMPTY)))
        .isInstanceOf(InvalidRequestException.class);
    assertThat(cluster.calls("RawPut")).isZero();
  }

  @Test
  void reportsAddressOfUnreachablePlacementDriver() {
    cluster.stopPlacementDriver();
    assertThatThrownBy(() -> world.await(raw.get(key("a"))))
        .isInstanceOf(RoutingException.class)
        .hasMessageContaining(FakeCluster.PD_ADDRESS);
  }

  @Test
  void rejectsOperationsAfterClose() {
    world.await(client.closeAsync());
    assertThatThrownBy(() -> world.await(raw.get(key("a"))))
        .isInstanceOf(InvalidRequestException.class);
  }

  private static Map<Bytes, Bytes> pairs(int count) {
    Map<Bytes, Bytes> pairs = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      pairs.put(key("k" + i), key("v" + i));
    }
    return pairs;
  }

  private static Bytes key(String text) {
    return Bytes.ofUtf8(text);
  }
}
