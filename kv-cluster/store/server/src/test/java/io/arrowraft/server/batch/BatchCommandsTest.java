package io.arrowraft.server.batch;

import static io.arrowraft.server.fakes.TikvFixture.context;
import static io.arrowraft.server.fakes.TikvFixture.prewrite;
import static io.arrowraft.server.fakes.TikvFixture.put;
import static io.arrowraft.server.fakes.TikvFixture.utf8;
import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.kvrpcpb.BatchRollbackRequest;
import io.arrowraft.proto.kvrpcpb.CommitRequest;
import io.arrowraft.proto.kvrpcpb.DeleteRangeRequest;
import io.arrowraft.proto.kvrpcpb.GetRequest;
import io.arrowraft.proto.kvrpcpb.PessimisticLockRequest;
import io.arrowraft.proto.kvrpcpb.RawDeleteRangeRequest;
import io.arrowraft.proto.kvrpcpb.RawGetRequest;
import io.arrowraft.proto.kvrpcpb.RawPutRequest;
import io.arrowraft.proto.tikvpb.BatchCommandsEmptyRequest;
import io.arrowraft.proto.tikvpb.BatchCommandsRequest;
import io.arrowraft.proto.tikvpb.BatchCommandsRequest.Request;
import io.arrowraft.proto.tikvpb.BatchCommandsResponse;
import io.arrowraft.proto.tikvpb.BatchCommandsResponse.Response;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.server.fakes.RecordingStream;
import io.arrowraft.server.fakes.TestCall;
import io.arrowraft.server.fakes.TikvFixture;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the BatchCommands RPC, which newer clients use to multiplex all requests over one stream.
 */
class BatchCommandsTest {
  private final TikvFixture store = new TikvFixture();
  private final RecordingStream<BatchCommandsResponse> responses = new RecordingStream<>(1_000);
  private final TestCall call = new TestCall();
  private final RpcReceiver<BatchCommandsRequest> stream =
      store.streamHandler(TikvGrpc.getBatchCommandsMethod()).accept(responses, call);

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void respondsToEachRequestWithMatchingIdAndType() {
    send(1, request().setRawPut(rawPut("a", "1")));
    awaitResponses(1);
    stream.onMessage(
        BatchCommandsRequest.newBuilder()
            .addRequestIds(7)
            .addRequests(
                request()
                    .setRawGet(RawGetRequest.newBuilder().setContext(context()).setKey(utf8("a"))))
            .addRequestIds(8)
            .addRequests(request().setPrewrite(prewrite(10, "k", put("k", "v"))))
            .addRequestIds(9)
            .addRequests(request().setEmpty(BatchCommandsEmptyRequest.newBuilder().setTestId(42)))
            .build());
    Map<Long, Response> byId = awaitResponses(4);
    assertThat(byId.get(7L).getRawGet().getValue()).isEqualTo(utf8("1"));
    assertThat(byId.get(8L).hasPrewrite()).isTrue();
    assertThat(byId.get(8L).getPrewrite().getErrorsList()).isEmpty();
    assertThat(byId.get(9L).getEmpty().getTestId()).isEqualTo(42);
  }

  @Test
  void rejectsBatchedRequestWithoutRequiredRoleAsNonRetryable() {
    call.withRole(Role.CLIENT);
    send(1, request().setRawPut(rawPut("a", "1")));
    awaitResponses(1);

    send(2, request().setRawDeleteRange(RawDeleteRangeRequest.newBuilder().setContext(context())));
    send(3, request().setDeleteRange(DeleteRangeRequest.newBuilder().setContext(context())));

    Map<Long, Response> byId = awaitResponses(3);
    assertThat(byId.get(2L).getRawDeleteRange().getError()).contains("add 'raw-delete-range'");
    assertThat(byId.get(3L).getDeleteRange().getError())
        .contains("requires the role administrator");
    assertThat(byId.get(3L).getDeleteRange().hasRegionError()).isFalse();
    RawGetRequest get = RawGetRequest.newBuilder().setContext(context()).setKey(utf8("a")).build();
    assertThat(store.call(TikvGrpc.getRawGetMethod(), get).getValue()).isEqualTo(utf8("1"));
  }

  @Test
  void slowRequestDoesNotBlockLaterRequests() {
    send(1, request().setPessimisticLock(lock(5)));
    awaitResponses(1);
    send(2, request().setPessimisticLock(lock(10)));
    send(3, request().setRawPut(rawPut("a", "1")));
    assertThat(awaitResponses(2)).containsOnlyKeys(1L, 3L);
  }

  @Test
  void reportsFailureOnlyInResponseOfFailedRequest() {
    send(
        1,
        request()
            .setGet(
                GetRequest.newBuilder().setContext(context(99)).setKey(utf8("k")).setVersion(1)));
    send(2, request().setRawPut(rawPut("a", "1")));
    Map<Long, Response> byId = awaitResponses(2);
    assertThat(byId.get(1L).getGet().hasRegionError()).isTrue();
    assertThat(byId.get(2L).getRawPut().getError()).isEmpty();
  }

  @Test
  void rejectsOnlyOversizedRequestsWithNonRetryableError() {
    stream.onMessage(
        BatchCommandsRequest.newBuilder()
            .addAllRequestIds(List.of(1L, 2L, 3L, 4L))
            .addRequests(
                request()
                    .setRawGet(
                        RawGetRequest.newBuilder().setContext(context()).setCf("c".repeat(513))))
            .addRequests(request().setPrewrite(prewrite(10, "k", put("k".repeat(20_000), "v"))))
            .addRequests(request().setRawPut(rawPut("b", "v".repeat((32 << 20) + 1))))
            .addRequests(request().setRawPut(rawPut("a", "1")))
            .build());

    Map<Long, Response> byId = awaitResponses(4);
    assertThat(byId.get(1L).getRawGet().getError()).contains("cf is too large: 513 bytes");
    assertThat(byId.get(1L).getRawGet().hasRegionError()).isFalse();
    assertThat(byId.get(2L).getPrewrite().getErrors(0).getAbort())
        .startsWith("KeyTooLarge: PrewriteRequest.mutations[0].key is too large");
    assertThat(byId.get(3L).getRawPut().getRegionError().hasRaftEntryTooLarge()).isTrue();
    assertThat(byId.get(4L).getRawPut().getSerializedSize()).isZero();
  }

  @Test
  void releasesRequestStateAfterResponding() {
    for (int i = 0; i < 10; i++) {
      send(i, request().setPrewrite(prewrite(10 + i, "k" + i, put("k" + i, "v"))));
    }
    awaitResponses(10);
    assertThat(call.pendingCancelCallbacks()).isZero();
  }

  @Test
  void cancelsQueuedRequestsWhenStreamFails() {
    store.regions().holdWrites();
    send(
        1,
        request()
            .setBatchRollback(
                BatchRollbackRequest.newBuilder()
                    .setContext(context())
                    .setStartVersion(5)
                    .addKeys(utf8("k"))));
    send(2, request().setPrewrite(prewrite(10, "k", put("k", "v"))));
    await("a pending write").until(() -> store.regions().heldWrites() > 0);
    stream.onError(new RpcException(RpcStatus.CANCELLED, "gone"));
    store.regions().applyHeld();
    assertThat(store.prewriteNow(20, "k", put("k", "w")).getErrorsList())
        .as("the cancelled prewrite left no lock")
        .isEmpty();
  }

  @Test
  void undeterminedCommitIsNotARegionErrorUnlessTheClientHandlesIt() {
    store.prewriteNow(10, "a", put("a", "v"));
    store.regions().loseOutcomes();
    CommitRequest.Builder commit =
        CommitRequest.newBuilder().setContext(context()).addKeys(utf8("a"));

    send(1, request().setCommit(commit.setStartVersion(10).setCommitVersion(11)));
    send(2, request().setPrewrite(prewrite(10, "b", put("b", "v")).setUseAsyncCommit(true)));
    send(
        3,
        request()
            .setPrewrite(
                prewrite(10, "c", put("c", "v"))
                    .setContext(context(1).setHandlesUndeterminedResult(true))));

    Map<Long, Response> byId = awaitResponses(3);
    assertThat(List.of(byId.get(1L), byId.get(2L))).containsOnly(Response.getDefaultInstance());
    assertThat(byId.get(3L).getPrewrite().getRegionError().hasUndeterminedResult()).isTrue();
  }

  @Test
  void returnsEmptyResponseForUnknownRequestType() {
    send(1, request());
    assertThat(awaitResponses(1).get(1L)).isEqualTo(Response.getDefaultInstance());
  }

  @Test
  void buffersResponsesUntilClientIsReady() {
    RecordingStream<BatchCommandsResponse> slow = new RecordingStream<>(0);
    RpcReceiver<BatchCommandsRequest> other =
        store.streamHandler(TikvGrpc.getBatchCommandsMethod()).accept(slow, new TestCall());
    BatchCommandsRequest.Builder batch = BatchCommandsRequest.newBuilder();
    for (int i = 0; i < 10; i++) {
      batch
          .addRequestIds(i)
          .addRequests(request().setEmpty(BatchCommandsEmptyRequest.getDefaultInstance()));
    }
    other.onMessage(batch.build());
    assertThat(slow.sent()).isEmpty();
    slow.addCapacity(1);
    other.onReady();
    assertThat(slow.await(1).get(0).getRequestIdsCount())
        .as("responses sent in one message")
        .isEqualTo(10);
  }

  @Test
  void completesStreamAfterLastResponse() {
    send(1, request().setRawPut(rawPut("a", "1")));
    stream.onComplete();
    awaitResponses(1);
    responses.await(100);
    assertThat(responses.isCompleted()).isTrue();
  }

  @Test
  void finishesInFlightRequestsBeforeClosingStreamOnShutdown() {
    send(1, request().setPessimisticLock(lock(5)));
    awaitResponses(1);
    send(2, request().setPessimisticLock(lock(10)));
    store.services().stopStreams();
    assertThat(responses.isCompleted())
        .as("stream completed while a request is in flight")
        .isFalse();
    awaitResponses(2);
    responses.await(100);
    assertThat(responses.isCompleted()).isTrue();
  }

  @Test
  void ignoresRequestsAfterStreamIsClosed() {
    store.services().stopStreams();
    responses.await(100);
    assertThat(responses.isCompleted()).isTrue();
    send(1, request().setRawPut(rawPut("a", "1")));
    assertThat(
            store
                .call(
                    TikvGrpc.getRawGetMethod(),
                    RawGetRequest.newBuilder().setContext(context()).setKey(utf8("a")).build())
                .getNotFound())
        .isTrue();
  }

  @Test
  void closesStreamOpenedDuringShutdown() {
    store.services().stopStreams();
    RecordingStream<BatchCommandsResponse> late = new RecordingStream<>(1_000);
    store.streamHandler(TikvGrpc.getBatchCommandsMethod()).accept(late, new TestCall());
    late.await(100);
    assertThat(late.isCompleted()).isTrue();
  }

  @Test
  void rejectsBatchWithMismatchedIdAndRequestCounts() {
    stream.onMessage(BatchCommandsRequest.newBuilder().addRequestIds(1).build());
    assertThat(responses.failure())
        .isInstanceOfSatisfying(
            RpcException.class,
            failure -> assertThat(failure.status()).isEqualTo(RpcStatus.INVALID_ARGUMENT));
  }

  private static Request.Builder request() {
    return Request.newBuilder();
  }

  private static RawPutRequest rawPut(String key, String value) {
    return RawPutRequest.newBuilder()
        .setContext(context())
        .setKey(utf8(key))
        .setValue(utf8(value))
        .build();
  }

  private static PessimisticLockRequest lock(long startTs) {
    return PessimisticLockRequest.newBuilder()
        .setContext(context())
        .setPrimaryLock(utf8("k"))
        .setStartVersion(startTs)
        .setForUpdateTs(startTs)
        .setLockTtl(3_000)
        .addMutations(
            io.arrowraft.proto.kvrpcpb.Mutation.newBuilder()
                .setOp(io.arrowraft.proto.kvrpcpb.Op.PessimisticLock)
                .setKey(utf8("k")))
        .build();
  }

  private void send(long id, Request.Builder request) {
    stream.onMessage(
        BatchCommandsRequest.newBuilder().addRequestIds(id).addRequests(request).build());
  }

  private Map<Long, Response> awaitResponses(int count) {
    Map<Long, Response> byId = new TreeMap<>();
    for (int messages = 1; byId.size() < count; messages++) {
      for (BatchCommandsResponse each : responses.await(messages)) {
        for (int i = 0; i < each.getRequestIdsCount(); i++) {
          byId.put(each.getRequestIds(i), each.getResponses(i));
        }
      }
    }
    return byId;
  }
}
