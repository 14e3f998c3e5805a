package io.arrowraft.server.stale;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.stale.CloseTimestampRequest;
import io.arrowraft.proto.stale.CloseTimestampResponse;
import io.arrowraft.proto.stale.ListClosedTimestampsRequest;
import io.arrowraft.proto.stale.ListClosedTimestampsResponse;
import io.arrowraft.proto.stale.ReplicaState;
import io.arrowraft.proto.stale.StaleReadsGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.server.region.ClosedTimestamp;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Advances the closed timestamps of a store's replicas, while clients list them. */
public final class ClosedTimestamps {
  public static final RpcMethod<ListClosedTimestampsRequest, ListClosedTimestampsResponse> LIST =
      RpcMethods.of(StaleReadsGrpc.getListClosedTimestampsMethod());
  public static final RpcMethod<CloseTimestampRequest, CloseTimestampResponse> CLOSE =
      RpcMethods.of(StaleReadsGrpc.getCloseTimestampMethod());

  private static final Logger LOG = LoggerFactory.getLogger(ClosedTimestamps.class);

  /**
   * The time between two rounds. A timestamp is used from the next round on, when the locks of most
   * earlier commits have been removed.
   */
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** Extends the interval on a store with many replicas, to limit the share of CPU time. */
  private static final Duration INTERVAL_PER_REPLICA = Duration.ofNanos(50_000);

  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);
  private static final int LISTED_MAX = 64;

  /**
   * The connections to the rest of the cluster.
   *
   * @param timestamps fetches a new timestamp from the placement driver
   * @param stores calls {@link #CLOSE} on the store with the given id
   */
  public record Links(
      long clusterId,
      Supplier<CompletableFuture<Long>> timestamps,
      BiFunction<Long, CloseTimestampRequest, CompletionStage<CloseTimestampResponse>> stores) {}

  private record Proof(ClosedTimestamp closed, long requestedNanos) {}

  private final RegionStore regions;
  private final TimestampCloser closer;
  private final Links links;
  private final EventLoop loop;
  private final TimeSource time;

  /** By region id, the proofs in use. */
  private Map<Long, Proof> current = new HashMap<>();

  /** By region id, the proofs whose index the replica may not have applied yet. */
  private Map<Long, Proof> pending = new HashMap<>();

  /** The timestamps in {@link #current}, each with the time at which it was requested. */
  private final NavigableMap<Long, Long> listed = new TreeMap<>();

  /** When the rounds stop; null while they are stopped. */
  private Deadline activeUntil;

  private volatile boolean stopped;

  public ClosedTimestamps(
      RegionStore regions, TimestampCloser closer, Links links, EventLoop loop, TimeSource time) {
    this.regions = regions;
    this.closer = closer;
    this.links = links;
    this.loop = loop;
    this.time = time;
  }

  /** Returns the service for clients and other stores. */
  public RpcService service() {
    return RpcService.named(StaleReadsGrpc.SERVICE_NAME)
        .unary(CLOSE, (request, call) -> closer.close(request))
        .unary(
            LIST,
            (request, call) ->
                CompletableFuture.supplyAsync(
                    () -> list(request.getContext().getClusterId()), loop))
        .build();
  }

  /** Stops the rounds permanently. May be called from any thread. */
  public void stop() {
    stopped = true;
  }

  ListClosedTimestampsResponse list(long clusterId) {
    ListClosedTimestampsResponse.Builder response = ListClosedTimestampsResponse.newBuilder();
    if (clusterId != 0 && clusterId != links.clusterId()) {
      return response.build();
    }
    boolean isIdle = activeUntil == null;
    activeUntil = Deadline.after(IDLE_TIMEOUT, time);
    if (isIdle) {
      tick();
    }
    long now = time.nanos();
    listed
        .tailMap(regions.safePoint(), false)
        .forEach(
            (timestamp, requestedNanos) ->
                response
                    .addTimestampsBuilder()
                    .setTimestamp(timestamp)
                    .setAgeNanos(now - requestedNanos));
    return response.build();
  }

  private void tick() {
    if (stopped || activeUntil.isExpired(time)) {
      activeUntil = null;
      listed.clear();
      current.clear();
      pending.clear();
      return;
    }
    List<RegionView> replicas = regions.regions();
    loop.schedule(
        Collections.max(List.of(INTERVAL, INTERVAL_PER_REPLICA.multipliedBy(replicas.size()))),
        this::tick);
    publish(replicas);
    long requestedNanos = time.nanos();
    Async.on(loop, links.timestamps().get())
        .thenAccept(timestamp -> new Round(timestamp, requestedNanos).start(replicas))
        .exceptionally(ClosedTimestamps::skipped);
  }

  private static Void skipped(Throwable failure) {
    LOG.debug("Failed to close a timestamp, retrying in the next round", Async.cause(failure));
    return null;
  }

  /** Puts the applied proofs in use, and drops those of ranges that have changed. */
  private void publish(List<RegionView> replicas) {
    Map<Long, Proof> applied = new HashMap<>();
    Map<Long, Proof> waiting = new HashMap<>();
    listed.clear();
    for (RegionView replica : replicas) {
      long regionId = replica.region().getId();
      Proof used = current.get(regionId);
      Proof next = pending.get(regionId);
      if (isOf(next, replica) && next.closed().index() > replica.appliedIndex()) {
        waiting.put(regionId, next);
      } else if (isOf(next, replica)) {
        used = next;
      }
      if (isOf(used, replica)) {
        applied.put(regionId, used);
        regions.setClosed(regionId, used.closed());
        listed.put(used.closed().timestamp(), used.requestedNanos());
      }
    }
    while (listed.size() > LISTED_MAX) {
      listed.pollFirstEntry();
    }
    current = applied;
    pending = waiting;
  }

  private static boolean isOf(Proof proof, RegionView replica) {
    return proof != null
        && proof.closed().version() == replica.region().getRegionEpoch().getVersion();
  }

  /** Closes one timestamp. Each response counts as it arrives, so a failed store delays nothing. */
  private final class Round {
    private final long timestamp;
    private final long requestedNanos;

    /** By region id, the responses of the voters so far. */
    private final Map<Long, List<ReplicaState>> states = new HashMap<>();

    Round(long timestamp, long requestedNanos) {
      this.timestamp = timestamp;
      this.requestedNanos = requestedNanos;
    }

    void start(List<RegionView> replicas) {
      Map<Long, Map<Long, Region>> byStore = new TreeMap<>();
      for (RegionView replica : replicas) {
        Region region = replica.region();
        for (Peer voter : voters(region)) {
          byStore
              .computeIfAbsent(voter.getStoreId(), absent -> new LinkedHashMap<>())
              .put(region.getId(), region);
        }
      }
      byStore.forEach(this::send);
    }

    private void send(long storeId, Map<Long, Region> shared) {
      CloseTimestampRequest request =
          CloseTimestampRequest.newBuilder()
              .setTimestamp(timestamp)
              .addAllRegionIds(shared.keySet())
              .build();
      CompletionStage<CloseTimestampResponse> response =
          storeId == regions.storeId()
              ? closer.close(request)
              : links.stores().apply(storeId, request);
      Async.on(loop, response.toCompletableFuture())
          .thenAccept(
              all ->
                  all.getReplicasList()
                      .forEach(state -> add(shared.get(state.getRegionId()), state)))
          .exceptionally(ClosedTimestamps::skipped);
    }

    private void add(Region region, ReplicaState added) {
      List<ReplicaState> known =
          states.computeIfAbsent(region.getId(), absent -> new ArrayList<>());
      known.add(added);
      boolean isUnanimous =
          known.size() == voters(region).size()
              && known.stream().allMatch(state -> state.getTerm() == added.getTerm());
      Proof used = current.get(region.getId());
      for (ReplicaState leader : known) {
        if (leader.getEpoch().equals(region.getRegionEpoch())
            && (leader.getLeased() || isUnanimous)
            && (used == null || timestamp > used.closed().timestamp())) {
          ClosedTimestamp closed =
              new ClosedTimestamp(
                  timestamp, leader.getEpoch().getVersion(), leader.getCommitIndex());
          // Keep an earlier proof, or a replica that always lags by a round would never reach one.
          pending.putIfAbsent(region.getId(), new Proof(closed, requestedNanos));
        }
      }
    }

    private static List<Peer> voters(Region region) {
      return region.getPeersList().stream()
          .filter(peer -> peer.getRole() != PeerRole.Learner)
          .toList();
    }
  }
}
