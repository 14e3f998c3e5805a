package io.arrowraft.server.lockwait;

import io.arrowraft.proto.deadlock.WaitForEntry;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.waits.DeadlockDetectionGrpc;
import io.arrowraft.proto.waits.WaitAnswer;
import io.arrowraft.proto.waits.WaitNews;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.region.RegionObserver;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster-wide deadlock detector. It is active on the store that leads the region containing
 * the empty key. Thread-safe; the graph is confined to the event loop.
 */
public final class DeadlockDetectorService implements RegionObserver {
  /** Upper limit on the duration of a lock wait. */
  private static final long WAIT_MILLIS_MAX = Duration.ofHours(1).toMillis();

  static final RpcMethod<WaitNews, WaitAnswer> TELL =
      RpcMethods.of(DeadlockDetectionGrpc.getTellMethod());

  private static final int ENTRIES_MAX = 1 << 20;

  private final EventLoop loop;
  private final TimeSource time;
  private final WaitForGraph graph = new WaitForGraph(ENTRIES_MAX);

  /** Regions led by this store. This and the following fields are confined to the event loop. */
  private final Set<Long> led = new HashSet<>();

  /**
   * Id of the region that contains the empty key, according to local region events; 0 if unknown.
   */
  private long first;

  private boolean active;

  public DeadlockDetectorService(EventLoop loop, TimeSource time) {
    this.loop = loop;
    this.time = time;
  }

  @Override
  public void onEvent(RegionEvent event) {
    if (event instanceof RegionEvent.LeaderGained gained) {
      loop.execute(() -> gained(gained.region()));
    } else if (event instanceof RegionEvent.LeaderLost || event instanceof RegionEvent.Destroyed) {
      loop.execute(() -> lost(event.regionId()));
    } else if (event instanceof RegionEvent.Split split) {
      loop.execute(() -> begins(split.parts().get(0)));
    } else if (event instanceof RegionEvent.Merged merged) {
      loop.execute(() -> merged(merged));
    }
  }

  private void gained(Region region) {
    led.add(region.getId());
    begins(region);
  }

  private void lost(long regionId) {
    led.remove(regionId);
    updateRole();
  }

  private void merged(RegionEvent.Merged merged) {
    led.remove(merged.source().getId());
    begins(merged.region());
  }

  private void begins(Region region) {
    if (region.getStartKey().isEmpty()) {
      first = region.getId();
    }
    updateRole();
  }

  /**
   * Updates whether this store is the cluster's deadlock detector. A change clears the wait-for
   * graph, which is stale once another store has been the detector.
   */
  private void updateRole() {
    boolean now = led.contains(first);
    if (now != active) {
      graph.clear();
      active = now;
    }
  }

  /** Processes a report from this or another store that lock waits have started or ended. */
  CompletableFuture<WaitAnswer> report(WaitNews update) {
    CompletableFuture<WaitAnswer> response = new CompletableFuture<>();
    loop.execute(() -> response.complete(response(update)));
    return response;
  }

  private WaitAnswer response(WaitNews update) {
    if (!active) {
      return WaitAnswer.newBuilder().setElsewhere(true).build();
    }
    for (WaitForEntry ended : update.getEndedList()) {
      graph.remove(WaitFor.of(ended));
    }
    WaitAnswer.Builder response = WaitAnswer.newBuilder();
    if (update.hasBegins()) {
      long now = time.nanos();
      long bound = Math.min(WAIT_MILLIS_MAX, Math.max(0, update.getBoundMs()));
      long expires = now + Duration.ofMillis(bound).toNanos();
      Optional<Deadlock> cycle = graph.add(WaitFor.of(update.getBegins()), expires, now);
      cycle.ifPresent(found -> found.chain().forEach(each -> response.addChain(each.toProto())));
    }
    return response.build();
  }

  /** Returns the RPC service that other stores call. */
  public RpcService service() {
    return RpcService.named(TELL.service()).unary(TELL, (update, call) -> report(update)).build();
  }
}
