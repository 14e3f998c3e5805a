package io.arrowraft.server.service;

import static io.arrowraft.server.fakes.TikvFixture.context;
import static io.arrowraft.server.fakes.TikvFixture.prewrite;
import static io.arrowraft.server.fakes.TikvFixture.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.coprocessor.Request;
import io.arrowraft.proto.coprocessor.Response;
import io.arrowraft.proto.kvrpcpb.PrewriteResponse;
import io.arrowraft.proto.kvrpcpb.ResolveLockRequest;
import io.arrowraft.proto.kvrpcpb.TxnInfo;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.server.fakes.RecordingStream;
import io.arrowraft.server.fakes.TestCall;
import io.arrowraft.server.fakes.TikvFixture;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests requests whose timestamps are in the future, ahead of any that the placement driver has
 * allocated.
 */
class MaxTsTest {
  /**
   * Request fields that are named like timestamps but are exempt from the check for future
   * timestamps.
   */
  private static final Set<String> HARMLESS =
      Set.of(
          "max_commit_ts", // only an upper limit on the commit timestamp
          "cache_if_match_version"); // version of a response cached by the client

  private static final long NOW = Timestamps.of(1_700_000_000_000L, 0);

  /** The value that a Java application, lacking unsigned integers, may send to mean "latest". */
  private static final long GREATEST_SIGNED = Long.MAX_VALUE;

  private final TikvFixture store = new TikvFixture();

  MaxTsTest() {
    store.placementTimestamp().set(NOW);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void validatesEveryTimestampFieldOfEveryUnaryRequest() {
    List<String> compared = new ArrayList<>();
    for (MethodDescriptor<?, ?> method : TikvGrpc.getServiceDescriptor().getMethods()) {
      if (method.getType() == MethodDescriptor.MethodType.UNARY) {
        compared.addAll(requireComparison(method));
      }
    }
    assertThat(compared)
        .contains("kvrpcpb.GetRequest.version", "coprocessor.Request.start_ts")
        .hasSizeGreaterThan(25);
    assertThat(store.services().memoryLocks().maxTimestamp())
        .as("rejected requests did not raise the max timestamp")
        .isLessThanOrEqualTo(NOW);
  }

  private <Q, R> List<String> requireComparison(MethodDescriptor<Q, R> method) {
    Message blank =
        (Message)
            ((MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller())
                .getMessagePrototype();
    List<String> compared = new ArrayList<>();
    for (FieldDescriptor field : blank.getDescriptorForType().getFields()) {
      if (isTimestamp(field)) {
        Message request =
            blank.toBuilder()
                .setField(blank.getDescriptorForType().findFieldByName("context"), context())
                .setField(field, GREATEST_SIGNED)
                .build();
        assertThat(responseText(method, request))
            .as(field.getFullName())
            .contains("max-ts.max-drift");
        compared.add(field.getFullName());
      }
    }
    return compared;
  }

  private static boolean isTimestamp(FieldDescriptor field) {
    String name = field.getName();
    return field.getJavaType() == JavaType.LONG
        && !field.isRepeated()
        && (name.endsWith("_ts") || name.endsWith("version"))
        && !HARMLESS.contains(name);
  }

  @SuppressWarnings("unchecked") // The request was built from the method's own prototype.
  private <Q, R> String responseText(MethodDescriptor<Q, R> method, Message request) {
    return store
        .start(method, (Q) request, new TestCall())
        .handle((response, failure) -> String.valueOf(failure == null ? response : failure))
        .join();
  }

  @Test
  void validatesTimestampsInRepeatedFields() {
    ResolveLockRequest request =
        ResolveLockRequest.newBuilder()
            .setContext(context())
            .addTxnInfos(TxnInfo.newBuilder().setTxn(NOW).setStatus(GREATEST_SIGNED))
            .build();
    assertThat(store.call(TikvGrpc.getKvResolveLockMethod(), request).getError().getAbort())
        .contains("status 9223372036854775807 is ahead");
  }

  @Test
  void rejectsCoprocessorStreamWithFutureTimestamp() {
    RecordingStream<Response> responses = new RecordingStream<>(10);
    RpcReceiver<Request> requests =
        store
            .streamHandler(TikvGrpc.getCoprocessorStreamMethod())
            .accept(responses, new TestCall());
    requests.onMessage(
        Request.newBuilder().setContext(context()).setStartTs(GREATEST_SIGNED).build());
    requests.onComplete();
    assertThat(responses.await(1).get(0).getOtherError()).contains("max-ts.max-drift");
  }

  @Test
  void farFutureReadDoesNotInflateOnePhaseCommitTimestamp() {
    assertThat(store.get("k", GREATEST_SIGNED).getError().getAbort()).contains("version 9223372");
    assertThat(store.get("k", Timestamps.MAX).getNotFound())
        .as("a read of the latest version")
        .isTrue();

    PrewriteResponse committed =
        store.call(
            TikvGrpc.getKvPrewriteMethod(),
            prewrite(NOW, "k", put("k", "v")).setTryOnePc(true).build());

    assertThat(committed.getOnePcCommitTs()).isBetween(NOW + 1, NOW + 10);
    assertThat(store.get("k", NOW + 10).getValue().toStringUtf8()).isEqualTo("v");
  }

  @Test
  void acceptsTimestampWithinMaxDrift() {
    long drift = store.services().maxTsLimit().maxDrift().toMillis();
    assertThat(store.get("k", NOW + Timestamps.of(drift, 0)).getNotFound()).isTrue();
    assertThat(store.get("k", NOW + Timestamps.of(2 * drift, 0)).hasError()).isTrue();

    store.services().maxTsLimit().reconfigure(Duration.ofMillis(3 * drift));
    assertThat(store.get("k", NOW + Timestamps.of(2 * drift, 0)).getNotFound()).isTrue();
  }

  @Test
  void refreshesTimestampFromPdBeforeRejecting() {
    assertThat(store.get("k", NOW).getNotFound()).isTrue();
    long later = NOW + Timestamps.of(Duration.ofHours(1).toMillis(), 0);
    store.placementTimestamp().set(later);
    assertThat(store.get("k", later).getNotFound()).isTrue();
  }

  @Test
  void returnsServerIsBusyForUnverifiableTimestampWhilePdIsDown() {
    assertThat(store.get("k", NOW).getNotFound()).isTrue();
    store.stopPlacementDriver();
    assertThat(store.get("k", NOW + 1).getNotFound()).isTrue();
    assertThat(store.get("k", GREATEST_SIGNED).getRegionError().hasServerIsBusy()).isTrue();
  }
}
