package io.arrowraft.server.slowlog;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.security.AccessRule;
import io.arrowraft.runtime.security.Effect;
import io.arrowraft.runtime.security.RoleTable;
import io.arrowraft.server.region.RequestTimes;
import io.arrowraft.server.region.RequestTimes.Stage;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs slow requests with a breakdown of their latency. All slow requests are counted, but only a
 * few per second are logged. Keys and values are never logged. Thread-safe.
 */
public final class SlowLog {
  private static final Logger LOG = LoggerFactory.getLogger(SlowLog.class);
  private static final int CONTEXT_FIELD = 1;

  /**
   * Maximum number of slow requests logged per second. Under overload every request is slow, and
   * logging them all would add to the load.
   */
  private static final int LINES_PER_SECOND = 10;

  private volatile Duration threshold;
  private final TimeSource time;
  private final Counter slow;
  private final LogLineRateLimiter lines;
  private final RequestLatencies reads = new RequestLatencies();
  private final RequestLatencies writes = new RequestLatencies();

  /**
   * Creates the slow log.
   *
   * @param threshold requests that take longer than this are logged
   */
  public SlowLog(Duration threshold, TimeSource time, MeterRegistry meters) {
    this.threshold = threshold;
    this.time = time;
    this.lines = new LogLineRateLimiter(LINES_PER_SECOND, time);
    this.slow =
        Counter.builder("arrowraft_server_slow_requests_total")
            .description("Requests that took longer than slow-log-threshold")
            .register(meters);
  }

  /** Returns the latencies of all key-value reads, slow or not. */
  public RequestLatencies reads() {
    return reads;
  }

  /** Returns the latencies of all key-value writes, slow or not. */
  public RequestLatencies writes() {
    return writes;
  }

  /** Returns the histogram for a method, or null if it is not a key-value read or write. */
  private RequestLatencies latenciesOf(RpcMethod<?, ?> method) {
    AccessRule rule = RoleTable.instance().all().get(method.fullName());
    Effect effect = rule == null ? null : rule.effect().orElse(null);
    if (!method.name().matches("(Kv|KV|Raw).*")) {
      return null;
    }
    return effect == Effect.READ ? reads : effect == Effect.WRITE ? writes : null;
  }

  /** Changes the threshold of a running store. */
  public void reconfigure(Duration changed) {
    threshold = changed;
  }

  /** Returns the timing record of a call, or a no-op record if the call is not tracked. */
  public static RequestTimes timesOf(RpcCall call) {
    return TimedCall.times(call);
  }

  /** Wraps a service so that its unary calls are timed. */
  public RpcService watch(RpcService service) {
    RpcService.Builder watched = RpcService.named(service.name());
    service.bindings().values().forEach(binding -> add(watched, binding));
    return watched.build();
  }

  private <Q, R> void add(RpcService.Builder watched, RpcService.Binding<Q, R> binding) {
    if (binding.unary() == null) {
      watched.stream(binding.method(), binding.stream());
    } else {
      watched.unary(binding.method(), watch(binding.method(), binding.unary()));
    }
  }

  private <Q, R> RpcService.UnaryHandler<Q, R> watch(
      RpcMethod<Q, R> method, RpcService.UnaryHandler<Q, R> handler) {
    RequestLatencies latencies = latenciesOf(method);
    return (request, call) -> {
      RequestTimes times = RequestTimes.begin(time);
      CompletionStage<R> response = handler.handle(request, new TimedCall(call, times));
      response.whenComplete(
          (value, failure) -> {
            long total = times.total();
            if (latencies != null) {
              latencies.record(total);
            }
            if (total >= threshold.toNanos()) {
              slow.increment();
              lines
                  .take()
                  .ifPresent(
                      suppressed ->
                          log(method, request, call.deadline(), times, failure, suppressed));
            }
          });
      return response;
    };
  }

  private void log(
      RpcMethod<?, ?> method,
      Object request,
      Optional<Deadline> deadline,
      RequestTimes times,
      Throwable failure,
      long suppressed) {
    Message message = request instanceof Message known ? known : null;
    LOG.atWarn()
        .addKeyValue("kind", method.name())
        .addKeyValue("region", message == null ? 0 : region(message))
        .addKeyValue("items", message == null ? 0 : items(message))
        .addKeyValue("requestBytes", message == null ? 0 : message.getSerializedSize())
        .addKeyValue("totalMs", TimeUnit.NANOSECONDS.toMillis(times.total()))
        .addKeyValue("queueMs", millis(times.between(Stage.ARRIVED, Stage.BEGUN)))
        .addKeyValue("raftMs", millis(times.between(Stage.PROPOSED, Stage.COMMITTED)))
        .addKeyValue("applyMs", millis(times.between(Stage.COMMITTED, Stage.APPLIED)))
        .addKeyValue(
            "deadlineLeftMs",
            deadline.map(end -> Long.toString(end.remaining(time).toMillis())).orElse("none"))
        .addKeyValue("outcome", failure == null ? "answered" : failure.getClass().getSimpleName())
        .addKeyValue("leftOutBefore", suppressed)
        .log("Slow request");
  }

  /** Formats a stage's duration, or a dash if the request did not go through that stage. */
  private static String millis(long nanos) {
    return nanos < 0 ? "-" : Long.toString(TimeUnit.NANOSECONDS.toMillis(nanos));
  }

  private static long region(Message request) {
    FieldDescriptor field = request.getDescriptorForType().findFieldByNumber(CONTEXT_FIELD);
    return field != null
            && !field.isRepeated()
            && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
            && request.getField(field) instanceof Context context
        ? context.getRegionId()
        : 0;
  }

  /**
   * Returns the length of the request's longest list (keys, pairs, mutations or ranges), at least
   * 1.
   */
  private static int items(Message request) {
    int max = 1;
    for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
      if (field.isRepeated()) {
        max = Math.max(max, request.getRepeatedFieldCount(field));
      }
    }
    return max;
  }
}
