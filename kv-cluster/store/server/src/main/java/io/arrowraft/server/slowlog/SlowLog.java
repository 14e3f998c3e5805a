package io.arrowraft.server.slowlog;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.activity.ListSlowRequestsResponse;
import io.arrowraft.proto.activity.SlowRequest;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.LogLineRateLimiter;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.security.AccessRule;
import io.arrowraft.runtime.security.Effect;
import io.arrowraft.runtime.security.RoleTable;
import io.arrowraft.server.region.RequestTimes;
import io.arrowraft.table.row.KeyOwner;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs slow requests with a breakdown of their latency, and keeps the most recent ones in memory.
 * All slow requests are counted, but only a few per second are logged. A request that is slow only
 * because it waited for a lock is kept, but neither counted nor logged. Keys and values are never
 * logged. Thread-safe.
 */
public final class SlowLog {
  private static final Logger LOG = LoggerFactory.getLogger(SlowLog.class);

  /** Plans are timed as the tasks of their queries; see {@link #recordTask}. */
  private static final String PLAN_METHOD = "Coprocessor";

  private static final int KEPT_MAX = 512;
  private static final int KEPT_PER_SECOND = 100;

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
  private final LogLineRateLimiter entries;

  // Oldest first, and guarded by this object. The tasks of one large query, or the requests that a
  // blocked transaction repeats every second, would otherwise evict all other requests.
  private final Deque<SlowRequest> requests = new ArrayDeque<>();
  private final Deque<SlowRequest> tasks = new ArrayDeque<>();
  private final Deque<SlowRequest> lockWaits = new ArrayDeque<>();

  /**
   * Creates the slow log.
   *
   * @param threshold requests that take longer than this are logged
   */
  public SlowLog(Duration threshold, TimeSource time, MeterRegistry meters) {
    this.threshold = threshold;
    this.time = time;
    this.lines = new LogLineRateLimiter(LINES_PER_SECOND, time);
    this.entries = new LogLineRateLimiter(KEPT_PER_SECOND, time);
    this.slow =
        Counter.builder("arrowraft_server_slow_requests_total")
            .description(
                "Requests other than coprocessor plans that took longer than slow-log-threshold, excluding lock waits")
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
    } else if (binding.method().name().equals(PLAN_METHOD)) {
      watched.unary(binding.method(), binding.unary());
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
            if (isSlow(total)) {
              boolean onlyWaited = !isSlow(total - times.breakdown().lock());
              if (!onlyWaited) {
                slow.increment();
              }
              if (onlyWaited || entries.take().isPresent()) {
                String outcome = failure == null ? outcomeOf((Message) value) : outcomeOf(failure);
                keep(
                    onlyWaited ? lockWaits : requests,
                    describe(method, (Message) request, call, times).setOutcome(outcome),
                    !onlyWaited);
              }
            }
          });
      return response;
    };
  }

  public boolean isSlow(long latencyNanos) {
    return latencyNanos >= threshold.toNanos();
  }

  /**
   * Records a slow task of a query. It is not counted in the metric, because a scan of a whole
   * region may well take seconds.
   */
  public void recordTask(SlowRequest.Builder task) {
    keep(tasks, task, true);
  }

  /**
   * Names the outcome of a request that failed with {@code failure}, or succeeded if it is null.
   */
  public static String outcomeOf(Throwable failure) {
    if (failure == null) {
      return "ok";
    }
    return Async.cause(failure) instanceof RpcException rpc
        ? rpc.status().name().toLowerCase(Locale.ROOT).replace('_', ' ')
        : "failed";
  }

  private static String outcomeOf(Message response) {
    if (RequestFields.hasRegionError(response)) {
      return "region error";
    }
    return RequestFields.hasKeyError(response) ? "key error" : "ok";
  }

  private static SlowRequest.Builder describe(
      RpcMethod<?, ?> method, Message request, RpcCall call, RequestTimes times) {
    Context context = RequestFields.context(request);
    List<ByteString> keys = RequestFields.keys(request);
    Bytes first = keys.isEmpty() ? Bytes.EMPTY : Bytes.wrap(keys.get(0).toByteArray());
    byte[] key = RequestFields.truncated(times.awaitedKey().orElse(first)).unsafeArray();
    KeyOwner owner = method.name().startsWith("Raw") ? KeyOwner.NONE : KeyOwner.of(key);
    RequestTimes.Breakdown spent = times.breakdown();
    return SlowRequest.newBuilder()
        .setMethod(method.name())
        .setOrigin(RequestFields.origin(context, call))
        .setRegionId(context.getRegionId())
        .setTableId(owner.tableId())
        .setIndexId(owner.indexId())
        .setKey(ByteString.copyFrom(key))
        .setItems(keys.size())
        .setQueueNs(spent.queue())
        .setLockNs(spent.lock())
        .setRaftNs(spent.raft())
        .setStorageNs(spent.storage());
  }

  private void keep(Deque<SlowRequest> ring, SlowRequest.Builder entry, boolean logged) {
    SlowRequest request = entry.setEndMs(time.wallMillis()).build();
    synchronized (this) {
      if (ring.size() == KEPT_MAX) {
        ring.removeFirst();
      }
      ring.addLast(request);
    }
    if (logged) {
      lines.take().ifPresent(suppressed -> log(request, suppressed));
    }
  }

  /** Returns the most recent slow requests, with or without their keys. */
  public ListSlowRequestsResponse list(boolean withKeys) {
    List<SlowRequest> kept;
    synchronized (this) {
      kept = Stream.of(requests, tasks, lockWaits).flatMap(Deque::stream).toList();
    }
    ListSlowRequestsResponse.Builder response =
        ListSlowRequestsResponse.newBuilder().setThresholdMs(threshold.toMillis());
    kept.forEach(
        each -> response.addRequests(withKeys ? each : each.toBuilder().clearKey().build()));
    return response.build();
  }

  private static void log(SlowRequest request, long suppressed) {
    long total =
        request.getQueueNs() + request.getLockNs() + request.getRaftNs() + request.getStorageNs();
    LOG.atWarn()
        .addKeyValue("kind", request.getMethod())
        .addKeyValue("caller", request.getOrigin().getCaller())
        .addKeyValue("table", request.getTableId())
        .addKeyValue("region", request.getRegionId())
        .addKeyValue("items", request.getItems())
        .addKeyValue("totalMs", TimeUnit.NANOSECONDS.toMillis(total))
        .addKeyValue("queueMs", TimeUnit.NANOSECONDS.toMillis(request.getQueueNs()))
        .addKeyValue("lockMs", TimeUnit.NANOSECONDS.toMillis(request.getLockNs()))
        .addKeyValue("raftMs", TimeUnit.NANOSECONDS.toMillis(request.getRaftNs()))
        .addKeyValue("storageMs", TimeUnit.NANOSECONDS.toMillis(request.getStorageNs()))
        .addKeyValue("outcome", request.getOutcome())
        .addKeyValue("leftOutBefore", suppressed)
        .log("Slow request");
  }
}
