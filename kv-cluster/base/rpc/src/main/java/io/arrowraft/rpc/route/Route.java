package io.arrowraft.rpc.route;

import io.arrowraft.proto.route.ProbeRequest;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The failure detector and the current path for one node. It ticks only while a response is
 * expected, and sends probes only after a tick without any response. Confined to the event loop,
 * except for the volatile fields.
 */
final class Route {
  private static final Logger LOG = LoggerFactory.getLogger(Route.class);

  private static final Duration TICK = Duration.ofMillis(200);

  /** The timeout of a probe of an alternative path, which is not worth using if it is slow. */
  private static final Duration ALTERNATIVE_TIMEOUT = Duration.ofSeconds(2);

  /** Longer than a request's timeout, so that a slow node that can serve requests receives them. */
  private static final Duration CURRENT_TIMEOUT = Duration.ofSeconds(10);

  /** Silent ticks after which other paths are probed. */
  private static final int DETOUR_TICKS = 3;

  /** Silent ticks after which the node is unresponsive; the shortest Raft election timeout. */
  private static final int UNRESPONSIVE_TICKS = 5;

  /** Ticks between probes that are unlikely to succeed. */
  private static final int SLOW_PROBE_TICKS = 5;

  /** Ticks for which an unused route is monitored, and a silent one is probed on every tick. */
  private static final int PATIENCE_TICKS = 25;

  private static final int FORWARDERS_PROBED = 4;

  /** Consecutive successful probes after which a direct link counts as repaired. */
  private static final int REPAIR_PROBES = 3;

  /** The resources that the routes of one client share. */
  record Shared(RpcClient transport, ClusterNodes nodes, EventLoop loop, RandomGenerator random) {}

  /** A way to reach the node. Each change of the route creates a new instance. */
  final class Path {
    /** The address to connect to: the node itself, or the node that forwards. */
    final String hop;

    private volatile boolean responded;
    private volatile boolean expectsResponse;

    /** The last tick at which this was the current path and was not silent. */
    private long responseTick;

    private Path(String hop) {
      this.hop = hop;
    }

    boolean isDirect() {
      return hop.equals(address);
    }

    boolean isCurrent() {
      return this == path;
    }

    /** Returns the headers that a call on this path needs. */
    Map<String, String> headers() {
      return isDirect() ? Map.of() : Map.of(shared.nodes().header(), address);
    }

    void onSend() {
      expectsResponse = true;
      monitor();
    }

    void onResponse() {
      expectsResponse = false;
      responded = true;
    }
  }

  /**
   * A call or stream that its caller resends.
   *
   * @param endless whether it is a stream that stays open while no response is expected. It is
   *     aborted only when the route changes
   */
  private record Abortable(Consumer<RpcException> abort, boolean endless) {}

  /** A call that cannot be resent, and therefore waits for as long as its path responds. */
  private record Unrepeatable(Path path, long firstTick, Duration silenceMax) {}

  private final String address;
  private final Shared shared;
  private final AtomicBoolean ticking = new AtomicBoolean();
  private final Map<CompletableFuture<?>, Abortable> abortable = new LinkedHashMap<>();
  private final Map<CompletableFuture<?>, Unrepeatable> unrepeatable = new LinkedHashMap<>();

  /** The hops with a pending probe. It is cleared every second, in case a probe was lost. */
  private final Set<String> probing = new TreeSet<>();

  private volatile Path path;
  private volatile boolean used;
  private volatile boolean unresponsive;

  /** A path that has responded while the current one was silent, or null. */
  private Path detour;

  private long ticks;
  private int silentTicks;
  private int unusedTicks;
  private int directSuccesses;

  Route(String address, Shared shared) {
    this.address = address;
    this.shared = shared;
    this.path = new Path(address);
  }

  Path path() {
    return path;
  }

  boolean isUnresponsive() {
    if (unresponsive) {
      monitor();
    }
    return unresponsive && !path.responded;
  }

  /** Registers {@code abort} to be called if the route stalls before {@code ended} completes. */
  void abortOnStall(CompletableFuture<?> ended, boolean endless, Consumer<RpcException> abort) {
    EventLoop loop = shared.loop();
    loop.run(() -> abortable.put(ended, new Abortable(abort, endless)));
    ended.whenComplete((value, failure) -> loop.run(() -> abortable.remove(ended)));
    monitor();
  }

  /** Fails {@code call} if the path that is current now stays silent for {@code limit}. */
  void abortAfterSilence(CompletableFuture<?> call, Duration limit) {
    EventLoop loop = shared.loop();
    Path sentOn = path;
    loop.run(() -> unrepeatable.put(call, new Unrepeatable(sentOn, ticks + 1, limit)));
    call.whenComplete((value, failure) -> loop.run(() -> unrepeatable.remove(call)));
    monitor();
  }

  private void monitor() {
    if (!used) {
      used = true;
    }
    if (!ticking.get() && ticking.compareAndSet(false, true)) {
      shared.loop().schedule(TICK, this::tick);
    }
  }

  private void tick() {
    ticks++;
    abortable.keySet().removeIf(CompletableFuture::isDone);
    boolean pending =
        !unrepeatable.isEmpty() || abortable.values().stream().anyMatch(call -> !call.endless());
    unusedTicks = used || pending ? 0 : unusedTicks + 1;
    used = false;
    boolean expects = pending || (path.expectsResponse && unusedTicks < PATIENCE_TICKS);
    if (path.responded || !expects) {
      path.responded = false;
      path.responseTick = ticks;
      resetSilence();
    } else {
      onSilence();
    }
    abortSilentCalls();
    if (!path.isDirect() && ticks % SLOW_PROBE_TICKS == 0) {
      probeDirectLink();
    }
    if (expects || unusedTicks == 0) {
      shared.loop().schedule(TICK, this::tick);
    } else {
      ticking.set(false);
      if (used) {
        monitor();
      }
    }
  }

  private void abortSilentCalls() {
    // Completing a call removes it from the map, so iterate over a copy.
    new LinkedHashMap<>(unrepeatable)
        .forEach(
            (call, sent) -> {
              long silence = ticks - Math.max(sent.firstTick(), sent.path().responseTick);
              if (TICK.multipliedBy(silence).compareTo(sent.silenceMax()) >= 0) {
                call.completeExceptionally(
                    aborted(
                        "its route has not responded for " + sent.silenceMax().toMillis() + " ms"));
              }
            });
  }

  private void resetSilence() {
    silentTicks = 0;
    detour = null;
    unresponsive = false;
  }

  private void onSilence() {
    // The current path has had time to respond since the detour was probed. If the node was only
    // paused, it would have done so.
    if (detour != null) {
      change(detour);
      abort(call -> true, "its route has stopped responding");
      return;
    }
    Path silent = path;
    silent.expectsResponse = true;
    if (silentTicks % SLOW_PROBE_TICKS == 0) {
      probing.clear();
    }
    probeUnlessPending(silent);
    if (++silentTicks < DETOUR_TICKS - 1) {
      return;
    }
    List<String> others =
        shared.nodes().addresses().stream().filter(node -> !node.equals(address)).toList();
    if (silentTicks < DETOUR_TICKS || others.isEmpty()) {
      return;
    }
    if (silentTicks < PATIENCE_TICKS || silentTicks % SLOW_PROBE_TICKS == 0) {
      probeDetour(address);
      int first = shared.random().nextInt(others.size());
      for (int i = 0; i < Math.min(FORWARDERS_PROBED, others.size()); i++) {
        probeDetour(others.get((first + i) % others.size()));
      }
    }
    if (silentTicks >= UNRESPONSIVE_TICKS
        && (!unresponsive || silentTicks % UNRESPONSIVE_TICKS == 0)) {
      unresponsive = true;
      // An endless stream has no better route, and reopening it adds load to a slow node.
      abort(call -> !call.endless(), "the node does not respond on any route");
    }
  }

  private void probeDetour(String hop) {
    Path silent = path;
    Path other = new Path(hop);
    if (!hop.equals(silent.hop)) {
      probeUnlessPending(other)
          .thenAccept(
              success -> {
                if (success
                    && silent.isCurrent()
                    && silentTicks >= DETOUR_TICKS
                    && (detour == null || other.isDirect())) {
                  detour = other;
                }
              });
    }
  }

  private void probeDirectLink() {
    Path direct = new Path(address);
    probe(direct)
        .thenAccept(
            success -> {
              directSuccesses = success ? directSuccesses + 1 : 0;
              if (directSuccesses >= REPAIR_PROBES && !path.isDirect()) {
                change(direct);
                abort(Abortable::endless, "the direct route is available again");
              }
            });
  }

  /** Probes that pile up at a slow node would take the CPU time that its requests need. */
  private CompletableFuture<Boolean> probeUnlessPending(Path probed) {
    return probing.add(probed.hop)
        ? probe(probed).whenComplete((success, failure) -> probing.remove(probed.hop))
        : CompletableFuture.completedFuture(false);
  }

  /** Completes on the event loop with whether the node has responded on a path. */
  private CompletableFuture<Boolean> probe(Path probed) {
    RpcClient transport = shared.transport();
    Duration timeout = probed.isCurrent() ? CURRENT_TIMEOUT : ALTERNATIVE_TIMEOUT;
    return Async.on(
        shared.loop(),
        (probed.isDirect() ? transport : transport.withHeaders(probed::headers))
            .call(probed.hop, Forwarder.PROBE, ProbeRequest.getDefaultInstance(), timeout)
            .handle(
                (response, failure) -> {
                  boolean success = failure == null || (probed.isDirect() && isRejection(failure));
                  if (success) {
                    probed.onResponse();
                  }
                  return success;
                }));
  }

  /** A rejection, by the node or by a full connection, is no evidence of a failed link. */
  private static boolean isRejection(Throwable failure) {
    return Async.cause(failure) instanceof RpcException rpc
        && rpc.status() != RpcStatus.UNAVAILABLE
        && !rpc.outcomeUnknown();
  }

  private void change(Path next) {
    path = next;
    directSuccesses = 0;
    resetSilence();
    LOG.atInfo()
        .addKeyValue("node", address)
        .addKeyValue("through", next.hop)
        .log(next.isDirect() ? "Using the direct route again" : "Forwarding calls to a node");
  }

  private RpcException aborted(String reason) {
    return new RpcException(
        RpcStatus.UNAVAILABLE, "the call to " + address + " was aborted because " + reason);
  }

  private void abort(Predicate<Abortable> which, String reason) {
    RpcException failure = aborted(reason);
    for (Abortable call : List.copyOf(abortable.values())) {
      if (which.test(call)) {
        call.abort().accept(failure);
      }
    }
  }
}
