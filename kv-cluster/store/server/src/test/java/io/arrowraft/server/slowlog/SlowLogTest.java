package io.arrowraft.server.slowlog;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.activity.SlowRequest;
import io.arrowraft.proto.kvrpcpb.RawGetRequest;
import io.arrowraft.proto.kvrpcpb.RawGetResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.LogLineRateLimiter;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.server.fakes.TestCall;
import io.arrowraft.server.region.RequestTimes;
import io.arrowraft.server.region.RequestTimes.Stage;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SlowLogTest {
  private static final RpcMethod<RawGetRequest, RawGetResponse> GET =
      RpcMethods.of(TikvGrpc.getRawGetMethod());

  private final AtomicLong nanos = new AtomicLong(1_000);
  private final TimeSource time =
      new TimeSource() {
        @Override
        public long nanos() {
          return nanos.get();
        }

        @Override
        public long wallMillis() {
          return nanos.get() / 1_000_000;
        }
      };
  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final CompletableFuture<RawGetResponse> response = new CompletableFuture<>();
  private final SlowLog log = new SlowLog(Duration.ofSeconds(1), time, meters);
  private RequestTimes seen;

  @Test
  void logsRequestAtThreshold() {
    call();
    advance(Duration.ofSeconds(1));
    response.complete(RawGetResponse.getDefaultInstance());

    assertThat(slow()).isEqualTo(1);
  }

  @Test
  void doesNotLogRequestBelowThreshold() {
    call();
    advance(Duration.ofMillis(999));
    response.complete(RawGetResponse.getDefaultInstance());

    assertThat(slow()).isZero();
  }

  @Test
  void logsSlowFailedRequest() {
    call();
    advance(Duration.ofSeconds(5));
    response.completeExceptionally(new IllegalStateException("no"));

    assertThat(slow()).isEqualTo(1);
  }

  @Test
  void listsRequestThatOnlyWaitedForALockWithoutCountingIt() {
    call();
    waitForLock(Duration.ofSeconds(1).toNanos());
    response.complete(RawGetResponse.getDefaultInstance());

    assertThat(slow()).isZero();
    assertThat(log.list(true).getRequestsList()).hasSize(1);
  }

  @Test
  void dividesLatencyIntoQueueLocksRaftAndStorage() {
    call();
    advance(Duration.ofNanos(1));
    seen.mark(Stage.BEGUN);
    waitForLock(20);
    advance(Duration.ofNanos(2));
    seen.mark(Stage.BEGUN);
    advance(Duration.ofNanos(300));
    seen.mark(Stage.PROPOSED);
    advance(Duration.ofNanos(5000));
    seen.mark(Stage.COMMITTED);
    advance(Duration.ofNanos(400));

    assertThat(seen.breakdown()).isEqualTo(new RequestTimes.Breakdown(3, 20, 5000, 700));
  }

  @Test
  void attributesTimeToTheStageInWhichTheRequestFailed() {
    call();
    advance(Duration.ofNanos(7));
    assertThat(seen.breakdown()).isEqualTo(new RequestTimes.Breakdown(7, 0, 0, 0));
    seen.mark(Stage.BEGUN);
    waitForLock(20);
    assertThat(seen.breakdown()).isEqualTo(new RequestTimes.Breakdown(7, 20, 0, 0));
    seen.mark(Stage.PROPOSED);
    advance(Duration.ofNanos(300));
    assertThat(seen.breakdown()).isEqualTo(new RequestTimes.Breakdown(7, 20, 300, 0));
  }

  @Test
  void keepsTheLatestRequestsAndOmitsTheirKeysOnRequest() {
    for (int i = 0; i < 600; i++) {
      log.recordTask(
          SlowRequest.newBuilder().setRegionId(i).setKey(ByteString.copyFromUtf8("secret")));
    }

    assertThat(log.list(true).getRequestsList())
        .hasSize(512)
        .allMatch(each -> !each.getKey().isEmpty());
    assertThat(log.list(true).getRequests(0).getRegionId()).isEqualTo(88);
    assertThat(log.list(false).getRequestsList())
        .hasSize(512)
        .allMatch(each -> each.getKey().isEmpty());
  }

  private void waitForLock(long waitNanos) {
    Runnable ended = seen.beginLockWait(Bytes.ofUtf8("k"));
    advance(Duration.ofNanos(waitNanos));
    ended.run();
  }

  @Test
  void limitsLogLinesPerSecond() {
    LogLineRateLimiter lines = new LogLineRateLimiter(2, time);

    assertThat(lines.take()).contains(0L);
    assertThat(lines.take()).contains(0L);
    assertThat(lines.take()).isEmpty();
    assertThat(lines.take()).isEmpty();
    advance(Duration.ofMillis(999));
    assertThat(lines.take()).isEmpty();
    advance(Duration.ofMillis(1));
    assertThat(lines.take()).contains(3L);
    assertThat(lines.take()).contains(0L);
    assertThat(lines.take()).isEmpty();
  }

  private void call() {
    RpcService plain = RpcService.named(TikvGrpc.SERVICE_NAME).unary(GET, this::handle).build();
    RpcService watched = log.watch(plain);
    @SuppressWarnings("unchecked") // The service was built above with this method's types.
    RpcService.Binding<RawGetRequest, RawGetResponse> binding =
        (RpcService.Binding<RawGetRequest, RawGetResponse>) watched.bindings().get(GET.name());
    assertThat(binding.unary().handle(RawGetRequest.getDefaultInstance(), new TestCall()))
        .isNotNull();
  }

  private CompletionStage<RawGetResponse> handle(RawGetRequest request, RpcCall call) {
    seen = TimedCall.times(call);
    return response;
  }

  private void advance(Duration duration) {
    nanos.addAndGet(duration.toNanos());
  }

  private double slow() {
    return meters.get("arrowraft_server_slow_requests_total").counter().count();
  }
}
