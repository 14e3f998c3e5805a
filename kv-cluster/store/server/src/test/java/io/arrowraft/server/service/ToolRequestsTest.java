package io.arrowraft.server.service;

import static io.arrowraft.server.fakes.TikvFixture.context;
import static io.arrowraft.server.fakes.TikvFixture.prewrite;
import static io.arrowraft.server.fakes.TikvFixture.put;
import static io.arrowraft.server.fakes.TikvFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.kvrpcpb.CommitRequest;
import io.arrowraft.proto.kvrpcpb.DeleteRangeRequest;
import io.arrowraft.proto.kvrpcpb.GCRequest;
import io.arrowraft.proto.kvrpcpb.KeyRange;
import io.arrowraft.proto.kvrpcpb.MvccGetByKeyRequest;
import io.arrowraft.proto.kvrpcpb.MvccGetByStartTsRequest;
import io.arrowraft.proto.kvrpcpb.MvccGetByStartTsResponse;
import io.arrowraft.proto.kvrpcpb.MvccInfo;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.proto.kvrpcpb.RawChecksumRequest;
import io.arrowraft.proto.kvrpcpb.RawChecksumResponse;
import io.arrowraft.proto.kvrpcpb.RawPutRequest;
import io.arrowraft.proto.kvrpcpb.UnsafeDestroyRangeRequest;
import io.arrowraft.proto.kvrpcpb.UnsafeDestroyRangeResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.fakes.TestCall;
import io.arrowraft.server.fakes.TikvFixture;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.IterateOptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the requests used by administrative tools: MVCC history, checksums and range deletion. */
class ToolRequestsTest {
  private final TikvFixture store = new TikvFixture();

  @AfterEach
  void close() {
    store.close();
  }

  private void write(String key, String value, long startTs) {
    assertThat(store.prewriteNow(startTs, key, put(key, value)).getErrorsList()).isEmpty();
    store.call(
        TikvGrpc.getKvCommitMethod(),
        CommitRequest.newBuilder()
            .setContext(context())
            .addKeys(utf8(key))
            .setStartVersion(startTs)
            .setCommitVersion(startTs + 1)
            .build());
  }

  @Test
  void mvccHistoryIncludesLockCommitRecordsAndLongValues() {
    String longValue = "long".repeat(100);
    write("k", "short", 10);
    write("k", longValue, 20);
    assertThat(
            store
                .call(TikvGrpc.getKvPrewriteMethod(), prewrite(30, "k", put("k", "x")).build())
                .getErrorsList())
        .isEmpty();

    MvccInfo info =
        store
            .call(
                TikvGrpc.getMvccGetByKeyMethod(),
                MvccGetByKeyRequest.newBuilder().setContext(context()).setKey(utf8("k")).build())
            .getInfo();

    assertThat(info.getLock().getStartTs()).isEqualTo(30);
    assertThat(info.getLock().getPrimary()).isEqualTo(utf8("k"));
    assertThat(info.getLock().getShortValue()).isEqualTo(utf8("x"));
    assertThat(info.getWritesList())
        .extracting(write -> write.getCommitTs())
        .containsExactly(21L, 11L);
    assertThat(info.getWrites(1).getShortValue()).isEqualTo(utf8("short"));
    assertThat(info.getWrites(1).getType()).isEqualTo(Op.Put);
    assertThat(info.getValuesList()).hasSize(1);
    assertThat(info.getValues(0).getStartTs()).isEqualTo(20);
    assertThat(info.getValues(0).getValue()).isEqualTo(utf8(longValue));
  }

  @Test
  void findsCommittedAndUncommittedTransactionsByStartTimestamp() {
    write("a", "1", 10);
    write("b", "1", 20);
    store.prewriteNow(30, "c", put("c", "x"));

    assertThat(find(20).getKey()).isEqualTo(utf8("b"));
    assertThat(find(20).getInfo().getWrites(0).getStartTs()).isEqualTo(20);
    assertThat(find(30).getKey()).isEqualTo(utf8("c"));
    assertThat(find(99).hasInfo()).isFalse();
    assertThat(find(99).getError()).isEmpty();
  }

  private MvccGetByStartTsResponse find(long startTs) {
    return store.call(
        TikvGrpc.getMvccGetByStartTsMethod(),
        MvccGetByStartTsRequest.newBuilder().setContext(context()).setStartTs(startTs).build());
  }

  @Test
  void deleteRangeRemovesVersionsLocksAndValuesOnlyInRange() {
    write("a", "1", 10);
    write("b", "long".repeat(100), 10);
    write("c", "1", 10);
    store.prewriteNow(30, "bb", put("bb", "x"));
    DeleteRangeRequest.Builder range =
        DeleteRangeRequest.newBuilder()
            .setContext(context())
            .setStartKey(utf8("b"))
            .setEndKey(utf8("c"));

    store.call(TikvGrpc.getKvDeleteRangeMethod(), range.clone().setNotifyOnly(true).build());
    assertThat(store.get("b", 50).getNotFound()).isFalse();
    assertThat(store.call(TikvGrpc.getKvDeleteRangeMethod(), range.build()).getError()).isEmpty();

    assertThat(store.get("b", 50).getNotFound()).isTrue();
    assertThat(store.get("bb", 50).getNotFound()).as("the lock is gone").isTrue();
    assertThat(store.get("a", 50).getValue()).isEqualTo(utf8("1"));
    assertThat(store.get("c", 50).getValue()).isEqualTo(utf8("1"));
    assertThat(history("b").getValuesCount()).isZero();
  }

  private MvccInfo history(String key) {
    return store
        .call(
            TikvGrpc.getMvccGetByKeyMethod(),
            MvccGetByKeyRequest.newBuilder().setContext(context()).setKey(utf8(key)).build())
        .getInfo();
  }

  @Test
  void unsafeDestroyRangeNeedsNoRegionContext() {
    write("a", "1", 10);
    write("b", "1", 10);

    assertThat(
            store
                .call(
                    TikvGrpc.getUnsafeDestroyRangeMethod(),
                    UnsafeDestroyRangeRequest.newBuilder().setStartKey(utf8("b")).build())
                .getError())
        .isEmpty();

    assertThat(store.get("a", 50).getNotFound()).isFalse();
    assertThat(store.get("b", 50).getNotFound()).isTrue();
  }

  @Test
  void unsafeDestroyRangeWaitsForStoppedReplica() {
    write("a", "1", 10);
    store.regions().setRunning(false);

    CompletableFuture<UnsafeDestroyRangeResponse> response =
        store.start(
            TikvGrpc.getUnsafeDestroyRangeMethod(),
            UnsafeDestroyRangeRequest.getDefaultInstance(),
            new TestCall());
    assertThat(response).isNotDone();
    store.regions().setRunning(true);

    assertThat(response.orTimeout(20, TimeUnit.SECONDS).join().getError()).isEmpty();
    assertThat(store.get("a", 50).getNotFound()).isTrue();
  }

  @Test
  void unsafeDestroyRangeCoversRegionsSplitConcurrently() {
    write("a", "1", 10);
    write("b", "1", 10);
    store
        .regions()
        .afterLookUp(
            () ->
                store
                    .regions()
                    .split(
                        RegionContext.of(context(), new Deadline(Long.MAX_VALUE / 4)),
                        List.of(Memcomparable.encode(Bytes.ofUtf8("b")))));

    assertThat(
            store
                .call(
                    TikvGrpc.getUnsafeDestroyRangeMethod(),
                    UnsafeDestroyRangeRequest.getDefaultInstance())
                .getError())
        .isEmpty();

    try (EngineIterator left =
        store.regions().engine().iterator(ColumnFamily.WRITE, IterateOptions.all())) {
      assertThat(left.seekToFirst()).isFalse();
    }
  }

  @Test
  void checksumsOfSubrangesCombineToChecksumOfWholeRange() {
    for (String key : new String[] {"a", "b", "c"}) {
      store.call(
          TikvGrpc.getRawPutMethod(),
          RawPutRequest.newBuilder()
              .setContext(context())
              .setKey(utf8(key))
              .setValue(utf8("value of " + key))
              .build());
    }
    RawChecksumResponse whole = checksum("a", "d");
    RawChecksumResponse left = checksum("a", "b");
    RawChecksumResponse right = checksum("b", "");

    assertThat(whole.getTotalKvs()).isEqualTo(3);
    assertThat(whole.getTotalBytes()).isEqualTo(3 * 11);
    assertThat(left.getChecksum() ^ right.getChecksum()).isEqualTo(whole.getChecksum());
    assertThat(checksum("x", "y").getChecksum()).isZero();
    assertThat(left.getChecksum()).isNotZero();
  }

  private RawChecksumResponse checksum(String start, String end) {
    return store.call(
        TikvGrpc.getRawChecksumMethod(),
        RawChecksumRequest.newBuilder()
            .setContext(context())
            .addRanges(KeyRange.newBuilder().setStartKey(utf8(start)).setEndKey(utf8(end)))
            .build());
  }

  @Test
  void rejectsGcRequestAsUnimplemented() {
    assertThatThrownBy(
            () ->
                store.call(
                    TikvGrpc.getKvGCMethod(),
                    GCRequest.newBuilder().setContext(context()).setSafePoint(5).build()))
        .cause()
        .isInstanceOfSatisfying(
            RpcException.class,
            rejected -> assertThat(rejected.status()).isEqualTo(RpcStatus.UNIMPLEMENTED));
  }
}
