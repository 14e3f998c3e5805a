package io.arrowraft.server.service;

import static io.arrowraft.server.fakes.TikvFixture.context;
import static io.arrowraft.server.fakes.TikvFixture.prewrite;
import static io.arrowraft.server.fakes.TikvFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.BatchGetRequest;
import io.arrowraft.proto.kvrpcpb.CommitRequest;
import io.arrowraft.proto.kvrpcpb.GetRequest;
import io.arrowraft.proto.kvrpcpb.RawBatchGetRequest;
import io.arrowraft.proto.kvrpcpb.RawGetRequest;
import io.arrowraft.proto.kvrpcpb.RawPutRequest;
import io.arrowraft.proto.kvrpcpb.RawScanRequest;
import io.arrowraft.proto.kvrpcpb.ScanRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.server.fakes.TestCall;
import io.arrowraft.server.fakes.TikvFixture;
import io.arrowraft.server.flow.MemoryReservation;
import io.arrowraft.server.flow.StoreMemoryPool;
import io.grpc.MethodDescriptor;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that reads with large responses are rejected with ServerIsBusy while the store's memory
 * pool is exhausted.
 */
class ReadMemoryExhaustionTest {
  private static final String VALUE = "v".repeat(200_000);
  private static final long POOL_BYTES = 1 << 20;

  private final TikvFixture store = new TikvFixture();
  private final StoreMemoryPool pool = store.services().flow().memory();

  @BeforeEach
  void write() {
    store.call(
        TikvGrpc.getRawPutMethod(),
        RawPutRequest.newBuilder()
            .setContext(context())
            .setKey(utf8("k"))
            .setValue(utf8(VALUE))
            .build(),
        ended());
    store.call(
        TikvGrpc.getKvPrewriteMethod(),
        prewrite(5, "k", TikvFixture.put("k", VALUE)).build(),
        ended());
    var flow = store.services().flow();
    flow.reconfigure(flow.limits().withMemoryBytesMax(POOL_BYTES));
    try (MemoryReservation wholePool = pool.open();
        MemoryReservation overLimit = pool.open()) {
      exhaustPool(wholePool, overLimit);
      commit();
    }
  }

  /**
   * Reserves the whole pool, then exceeds its limit with a second reservation. Only one reservation
   * at a time may exceed the limit, so further large reservations fail.
   */
  private static void exhaustPool(MemoryReservation wholePool, MemoryReservation overLimit) {
    wholePool.add(POOL_BYTES);
    overLimit.add(POOL_BYTES / 2);
  }

  @AfterEach
  void assertAllMemoryReleased() {
    assertThat(pool.usedBytes()).isZero();
    store.close();
  }

  /**
   * Commits the transaction. Requests that finish a transaction are never rejected for lack of
   * memory.
   */
  private void commit() {
    assertThat(
            store
                .call(
                    TikvGrpc.getKvCommitMethod(),
                    CommitRequest.newBuilder()
                        .setContext(context())
                        .setStartVersion(5)
                        .setCommitVersion(7)
                        .addKeys(utf8("k"))
                        .build())
                .hasRegionError())
        .isFalse();
  }

  @Test
  void transactionalReadsReturnServerIsBusyWhileMemoryIsExhausted() {
    assertRejectedUntilMemoryIsFree(
        TikvGrpc.getKvGetMethod(),
        GetRequest.newBuilder().setContext(context()).setKey(utf8("k")).setVersion(9).build(),
        response -> response.getRegionError());
    assertRejectedUntilMemoryIsFree(
        TikvGrpc.getKvBatchGetMethod(),
        BatchGetRequest.newBuilder().setContext(context()).addKeys(utf8("k")).setVersion(9).build(),
        response -> response.getRegionError());
    assertRejectedUntilMemoryIsFree(
        TikvGrpc.getKvScanMethod(),
        ScanRequest.newBuilder().setContext(context()).setLimit(9).setVersion(9).build(),
        response -> response.getRegionError());
  }

  @Test
  void rawReadsReturnServerIsBusyWhileMemoryIsExhausted() {
    assertRejectedUntilMemoryIsFree(
        TikvGrpc.getRawGetMethod(),
        RawGetRequest.newBuilder().setContext(context()).setKey(utf8("k")).build(),
        response -> response.getRegionError());
    assertRejectedUntilMemoryIsFree(
        TikvGrpc.getRawBatchGetMethod(),
        RawBatchGetRequest.newBuilder().setContext(context()).addKeys(utf8("k")).build(),
        response -> response.getRegionError());
    assertRejectedUntilMemoryIsFree(
        TikvGrpc.getRawScanMethod(),
        RawScanRequest.newBuilder().setContext(context()).setLimit(9).build(),
        response -> response.getRegionError());
  }

  private <Q, R> void assertRejectedUntilMemoryIsFree(
      MethodDescriptor<Q, R> method, Q request, Function<R, Error> regionError) {
    try (MemoryReservation wholePool = pool.open();
        MemoryReservation overLimit = pool.open()) {
      exhaustPool(wholePool, overLimit);
      Error rejection = regionError.apply(store.call(method, request, ended()));
      assertThat(rejection.getServerIsBusy().getBackoffMs()).as(method.toString()).isPositive();
    }
    Error none = regionError.apply(store.call(method, request, ended()));
    assertThat(none).as(method.toString()).isEqualTo(Error.getDefaultInstance());
  }

  /** Returns a call that has already ended, so the response's memory is released immediately. */
  private static TestCall ended() {
    TestCall call = new TestCall();
    call.end();
    return call;
  }
}
