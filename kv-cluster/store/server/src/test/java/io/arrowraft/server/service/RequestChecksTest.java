package io.arrowraft.server.service;

import static io.arrowraft.server.fakes.TikvFixture.context;
import static io.arrowraft.server.fakes.TikvFixture.prewrite;
import static io.arrowraft.server.fakes.TikvFixture.put;
import static io.arrowraft.server.fakes.TikvFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.kvrpcpb.APIVersion;
import io.arrowraft.proto.kvrpcpb.BatchRollbackRequest;
import io.arrowraft.proto.kvrpcpb.BatchRollbackResponse;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.GetRequest;
import io.arrowraft.proto.kvrpcpb.GetResponse;
import io.arrowraft.proto.kvrpcpb.RawBatchGetRequest;
import io.arrowraft.proto.kvrpcpb.RawGetRequest;
import io.arrowraft.proto.kvrpcpb.RawPutRequest;
import io.arrowraft.proto.kvrpcpb.RawScanRequest;
import io.arrowraft.proto.kvrpcpb.ReadIndexRequest;
import io.arrowraft.proto.kvrpcpb.ResolveLockRequest;
import io.arrowraft.proto.kvrpcpb.ScanRequest;
import io.arrowraft.proto.kvrpcpb.ScanResponse;
import io.arrowraft.proto.kvrpcpb.SplitRegionRequest;
import io.arrowraft.proto.kvrpcpb.SplitRegionResponse;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.server.fakes.TestCall;
import io.arrowraft.server.fakes.TikvFixture;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.txn.RegionBounds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RequestChecksTest {
  private final ServiceConfig defaults = ServiceConfig.defaults();
  private final TikvFixture store =
      new TikvFixture(
          new ServiceConfig(
              64,
              1_000,
              Duration.ofSeconds(10),
              2,
              100,
              1,
              defaults.scheduler(),
              defaults.lockWaits(),
              defaults.coprocessor()));

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void bindsEveryTikvServiceMethod() {
    List<String> declared =
        TikvGrpc.getServiceDescriptor().getMethods().stream()
            .map(method -> method.getBareMethodName())
            .toList();
    assertThat(store.tikv().bindings().keySet()).containsExactlyInAnyOrderElementsOf(declared);
  }

  @Test
  void rejectsV2TransactionalAndRawRequestsOnV1Store() {
    GetResponse get =
        store.call(
            TikvGrpc.getKvGetMethod(),
            GetRequest.newBuilder().setContext(context(1).setApiVersion(APIVersion.V2)).build());
    assertThat(get.getError().getAbort()).contains("api_version V2 is not supported");
    assertThat(
            store
                .call(
                    TikvGrpc.getRawGetMethod(),
                    RawGetRequest.newBuilder()
                        .setContext(context(1).setApiVersion(APIVersion.V2))
                        .build())
                .getError())
        .contains("api_version V2 is not supported");
  }

  @Test
  void treatsKeyspaceIdZeroAndMaxAsNoKeyspace() {
    for (int none : new int[] {0, 0xffffffff}) {
      assertThat(getIn(context(1).setKeyspaceId(none)).hasError()).isFalse();
    }
    for (int some : new int[] {1, 0xfffffffe}) {
      assertThat(getIn(context(1).setKeyspaceId(some)).getError().getAbort()).contains("Keyspaces");
    }
    assertThat(getIn(context(1).setKeyspaceName("a")).getError().getAbort()).contains("Keyspaces");
  }

  private GetResponse getIn(Context.Builder context) {
    return store.call(
        TikvGrpc.getKvGetMethod(),
        GetRequest.newBuilder().setContext(context).setKey(utf8("k")).setVersion(5).build());
  }

  @Test
  void acceptsScanStartingJustAfterMaxLengthKey() {
    String behind = "k".repeat(64) + "\0";
    assertThat(
            store
                .call(
                    TikvGrpc.getKvScanMethod(),
                    ScanRequest.newBuilder()
                        .setContext(context())
                        .setStartKey(utf8(behind))
                        .setLimit(1)
                        .setVersion(9)
                        .build())
                .hasError())
        .isFalse();
    assertThat(
            store
                .call(
                    TikvGrpc.getRawScanMethod(),
                    RawScanRequest.newBuilder()
                        .setContext(context())
                        .setStartKey(utf8(behind))
                        .setLimit(1)
                        .build())
                .getKvsList())
        .isEmpty();
  }

  @Test
  void returnsNotLeaderBeforeCheckingKeyLength() {
    store.regions().loseLeadership();
    assertThat(
            store
                .call(
                    TikvGrpc.getRawGetMethod(),
                    RawGetRequest.newBuilder()
                        .setContext(context())
                        .setKey(
                            com.google.protobuf.ByteString.copyFrom(
                                Memcomparable.encode(Bytes.ofUtf8("k".repeat(64)))))
                        .build())
                .getRegionError()
                .hasNotLeader())
        .isTrue();
  }

  @Test
  void rejectsOversizedKeyAndWritesNothing() {
    String tooLong = "k".repeat(65);
    assertThat(store.prewriteNow(10, "a", put("a", "1"), put(tooLong, "2")).getErrors(0).getAbort())
        .contains("KeyTooLarge: the key has 65 bytes, and the limit is 64");
    assertThat(store.get("a", 20).getNotFound()).isTrue();
    assertThat(
            store
                .call(
                    TikvGrpc.getRawPutMethod(),
                    RawPutRequest.newBuilder().setContext(context()).setKey(utf8(tooLong)).build())
                .getError())
        .contains("the limit is 64");
  }

  @Test
  void rejectsDuplicateKeysInAsyncAndOnePhasePrewrites() {
    var twice = prewrite(10, "k", put("k", "1"), put("k", "2"));

    for (var request :
        List.of(twice.clone().setTryOnePc(true), twice.clone().setUseAsyncCommit(true))) {
      assertThat(
              store.call(TikvGrpc.getKvPrewriteMethod(), request.build()).getErrors(0).getAbort())
          .contains("mutations[1] repeats the key");
    }
    assertThat(store.get("k", 20).getNotFound()).isTrue();
  }

  @Test
  void checksEpochBeforeKeyRange() {
    store.regions().addRegion(2, encoded("m"), encoded("p"));
    GetRequest.Builder outside =
        GetRequest.newBuilder().setContext(context(2)).setKey(utf8("a")).setVersion(5);
    assertThat(store.call(TikvGrpc.getKvGetMethod(), outside.build()).getRegionError())
        .matches(error -> error.hasKeyNotInRegion());

    outside.setContext(context(2).setRegionEpoch(RegionEpoch.newBuilder().setVersion(9)));
    assertThat(store.call(TikvGrpc.getKvGetMethod(), outside.build()).getRegionError())
        .matches(error -> error.hasEpochNotMatch());
  }

  @Test
  void scanMustStartInsideRegionAndStopsAtItsBoundary() {
    store.prewriteNow(10, "a", put("a", "1"), put("n", "2"), put("z", "3"));
    store.regions().addRegion(2, encoded("m"), encoded("p"));
    ScanRequest.Builder scan =
        ScanRequest.newBuilder().setContext(context(2)).setVersion(20).setLimit(10);
    assertThat(
            store
                .call(TikvGrpc.getKvScanMethod(), scan.setStartKey(utf8("a")).build())
                .getRegionError()
                .hasKeyNotInRegion())
        .isTrue();
    assertThat(
            store
                .call(TikvGrpc.getKvScanMethod(), scan.setStartKey(utf8("m")).build())
                .getPairsList())
        .hasSize(1);
    assertThat(
            store
                .call(
                    TikvGrpc.getKvScanMethod(),
                    scan.setStartKey(utf8("p")).setReverse(true).build())
                .getPairsList())
        .hasSize(1);
  }

  @Test
  void prewriteWithKeyOutsideRegionWritesNothing() {
    store.regions().addRegion(2, encoded("m"), encoded("p"));
    assertThat(
            store
                .call(
                    TikvGrpc.getKvPrewriteMethod(),
                    prewrite(10, "n", put("n", "1"), put("q", "2")).setContext(context(2)).build())
                .getRegionError()
                .hasKeyNotInRegion())
        .isTrue();
    assertThat(store.get("n", 20).getNotFound()).isTrue();
  }

  @Test
  void returnsRegionErrorForUnknownRegionOrLostLeadership() {
    assertThat(
            store
                .call(
                    TikvGrpc.getKvGetMethod(),
                    GetRequest.newBuilder().setContext(context(9)).build())
                .getRegionError()
                .hasRegionNotFound())
        .isTrue();
    store.regions().loseLeadership();
    assertThat(store.get("k", 5).getRegionError().hasNotLeader()).isTrue();
    assertThat(store.prewriteNow(5, "k", put("k", "v")).getRegionError().hasNotLeader()).isTrue();
  }

  @Test
  void acceptsRollbackThatIncludesOversizedKey() {
    assertThat(store.prewriteNow(10, "a", put("a", "1")).getErrorsList()).isEmpty();
    BatchRollbackRequest all =
        BatchRollbackRequest.newBuilder()
            .setContext(context())
            .setStartVersion(10)
            .addKeys(utf8("a"))
            .addKeys(utf8("k".repeat(65)))
            .build();
    assertThat(store.call(TikvGrpc.getKvBatchRollbackMethod(), all))
        .isEqualTo(BatchRollbackResponse.getDefaultInstance());
    assertThat(store.get("a", 20).getNotFound()).as("the lock was released").isTrue();
  }

  @Test
  void reportsLimitWhenResponseIsTooLarge() {
    rawPut("a", 600);
    rawPut("b", 600);
    assertThatThrownBy(
            () ->
                store.call(
                    TikvGrpc.getRawBatchGetMethod(),
                    RawBatchGetRequest.newBuilder()
                        .setContext(context())
                        .addKeys(utf8("a"))
                        .addKeys(utf8("b"))
                        .build()))
        .hasCauseInstanceOf(RpcException.class)
        .hasMessageContaining("exceeds the limit of 1000 bytes");
  }

  /**
   * Scans as TiKV's client-java does, which requests 10,240 pairs from the start key even if it
   * needs only two.
   */
  @Test
  void splitsRegionWhenScanResponseIsTooLarge() {
    for (String key : List.of("a", "b", "c", "d", "e", "f")) {
      store.prewriteNow(10, key, put(key, "x".repeat(400)));
    }
    store.call(
        TikvGrpc.getKvResolveLockMethod(),
        ResolveLockRequest.newBuilder()
            .setContext(context())
            .setStartVersion(10)
            .setCommitVersion(20)
            .build());
    List<String> found = new ArrayList<>();
    ByteString from = ByteString.EMPTY;
    do {
      Region region = regionOf(Memcomparable.encode(Bytes.wrap(from.toByteArray())));
      ScanResponse response =
          store.call(
              TikvGrpc.getKvScanMethod(),
              ScanRequest.newBuilder()
                  .setContext(context(region.getId()).setRegionEpoch(region.getRegionEpoch()))
                  .setStartKey(from)
                  .setVersion(30)
                  .setLimit(10_240)
                  .build());
      if (response.hasRegionError()) {
        assertThat(response.getRegionError().getEpochNotMatch().getCurrentRegionsCount())
            .isEqualTo(2);
        continue;
      }
      response.getPairsList().forEach(pair -> found.add(pair.getKey().toStringUtf8()));
      from =
          region.getEndKey().isEmpty()
              ? null
              : ByteString.copyFrom(
                  Memcomparable.decode(region.getEndKey().toByteArray(), region.getEndKey().size())
                      .toByteArray());
    } while (from != null);
    assertThat(found).containsExactly("a", "b", "c", "d", "e", "f");
    assertThat(store.regions().regions()).as("no more splits than necessary").hasSizeLessThan(5);
  }

  private Region regionOf(byte[] key) {
    return store.regions().regions().stream()
        .map(RegionView::region)
        .filter(region -> RegionBounds.of(region).range().contains(Bytes.wrap(key)))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void splitsRegionWhenRawScanResponseIsTooLarge() {
    rawPut("a", 600);
    rawPut("b", 600);
    RawScanRequest scan = RawScanRequest.newBuilder().setContext(context()).setLimit(5).build();
    assertThat(
            store
                .call(TikvGrpc.getRawScanMethod(), scan)
                .getRegionError()
                .getEpochNotMatch()
                .getCurrentRegions(0)
                .getEndKey())
        .isEqualTo(utf8("b"));
  }

  @Test
  void doesNotExecuteRequestPastItsDeadline() {
    assertThatThrownBy(
            () ->
                store.call(
                    TikvGrpc.getKvPrewriteMethod(),
                    prewrite(10, "k", put("k", "v")).build(),
                    new TestCall().withDeadline(new Deadline(System.nanoTime()))))
        .hasCauseInstanceOf(RpcException.class);
    assertThat(store.get("k", 20).getNotFound()).isTrue();
  }

  @Test
  void splitKeysAreEncodedUnlessTheyAreRaw() {
    SplitRegionResponse response =
        store.call(
            TikvGrpc.getSplitRegionMethod(),
            SplitRegionRequest.newBuilder().setContext(context()).addSplitKeys(utf8("m")).build());
    assertThat(response.getRegionsList())
        .extracting(Region::getEndKey)
        .first()
        .isEqualTo(com.google.protobuf.ByteString.copyFrom(encoded("m")));
    assertThat(response.getRegionsCount()).isEqualTo(2);

    SplitRegionResponse raw =
        store.call(
            TikvGrpc.getSplitRegionMethod(),
            SplitRegionRequest.newBuilder()
                .setContext(
                    context(1).setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(2)))
                .addSplitKeys(utf8("x"))
                .setIsRawKv(true)
                .build());
    assertThat(raw.getRegions(0).getEndKey()).isEqualTo(utf8("x"));
  }

  @Test
  void rejectsSplitWithoutKeys() {
    assertThat(
            store
                .call(
                    TikvGrpc.getSplitRegionMethod(),
                    SplitRegionRequest.newBuilder().setContext(context()).build())
                .getErrors(0)
                .getAbort())
        .contains("at least one key");
  }

  @Test
  void readIndexRaisesMaxTimestamp() {
    assertThat(
            store
                .call(
                    TikvGrpc.getReadIndexMethod(),
                    ReadIndexRequest.newBuilder().setContext(context()).setStartTs(50).build())
                .getReadIndex())
        .isPositive();
    assertThat(store.services().memoryLocks().maxTimestamp()).isEqualTo(50);
  }

  private void rawPut(String key, int size) {
    store.call(
        TikvGrpc.getRawPutMethod(),
        RawPutRequest.newBuilder()
            .setContext(context())
            .setKey(utf8(key))
            .setValue(utf8("x".repeat(size)))
            .build());
  }

  private static byte[] encoded(String key) {
    return Memcomparable.encode(Bytes.ofUtf8(key));
  }
}
