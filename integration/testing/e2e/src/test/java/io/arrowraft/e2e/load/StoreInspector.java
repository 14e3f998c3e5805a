package io.arrowraft.e2e.load;

import com.google.protobuf.TextFormat;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.pd.client.StoreInfo;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.store.ListRegionsRequest;
import io.arrowraft.proto.store.ListRegionsResponse;
import io.arrowraft.proto.store.RegionHashRequest;
import io.arrowraft.proto.store.RegionHashResponse;
import io.arrowraft.proto.store.RegionReplica;
import io.arrowraft.proto.store.StoreAdminGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import io.arrowraft.runtime.rpc.ClusterIdentity;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Queries the replicas on each store through the admin RPCs. */
public final class StoreInspector implements AutoCloseable {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(20);
  private static final int REGIONS_MAX = 10_000;
  private static final RpcMethod<ListRegionsRequest, ListRegionsResponse> LIST =
      RpcMethods.of(StoreAdminGrpc.getListRegionsMethod());
  private static final RpcMethod<RegionHashRequest, RegionHashResponse> HASH =
      RpcMethods.of(StoreAdminGrpc.getRegionHashMethod());

  private final AsyncClient client;
  private final GrpcRpcClient rpc = new GrpcRpcClient("inspector", GrpcTransportOptions.defaults());

  /**
   * @param client a client of the cluster; not closed by this class
   */
  public StoreInspector(AsyncClient client) {
    this.client = client;
  }

  /** Returns all regions in key order. */
  public List<PdRegion> regions() {
    return client.await(client.placement().scanRegions(Bytes.EMPTY, Bytes.EMPTY, REGIONS_MAX));
  }

  /**
   * Describes a region that lacks a leader or does not have exactly {@code replicas} voters, if
   * there is one.
   */
  public Optional<String> regionWithoutReplicas(int replicas) {
    List<PdRegion> regions = regions();
    if (regions.isEmpty()) {
      return Optional.of("the placement driver knows of no region");
    }
    return regions.stream()
        .filter(
            region ->
                region.peers().size() != replicas
                    || region.leader().isEmpty()
                    || region.peers().stream().anyMatch(peer -> peer.getRole() != PeerRole.Voter))
        .map(region -> "region " + text(region))
        .findFirst();
  }

  /** Returns the highest applied index of each region on the given stores. */
  public Map<Long, Long> newestApplied(List<String> addresses) {
    Map<Long, Long> newest = new TreeMap<>();
    for (String address : addresses) {
      for (RegionReplica replica : replicas(address)) {
        newest.merge(replica.getRegion().getId(), replica.getAppliedIndex(), Math::max);
      }
    }
    return newest;
  }

  /**
   * Describes a region for which the store at {@code address} has not reached the index in {@code
   * goal}, if there is one.
   */
  public Optional<String> lagOf(String address, Map<Long, Long> goal) {
    Map<Long, Long> applied = new TreeMap<>();
    for (RegionReplica replica : replicas(address)) {
      applied.put(replica.getRegion().getId(), replica.getAppliedIndex());
    }
    return goal.entrySet().stream()
        .filter(region -> applied.getOrDefault(region.getKey(), 0L) < region.getValue())
        .map(
            region ->
                "store %s has applied %s of region %d, which is at %d"
                    .formatted(
                        address, applied.get(region.getKey()), region.getKey(), region.getValue()))
        .findFirst();
  }

  /**
   * Describes a region whose replicas differ, if there is one. Replicas also differ while writes
   * are in progress.
   */
  public Optional<String> differingReplicas() {
    Map<Long, String> addresses = new TreeMap<>();
    for (StoreInfo store : client.await(client.placement().stores())) {
      addresses.put(store.id(), store.address());
    }
    for (PdRegion region : regions()) {
      Optional<String> difference = difference(region, addresses);
      if (difference.isPresent()) {
        return difference;
      }
    }
    return Optional.empty();
  }

  private Optional<String> difference(PdRegion region, Map<Long, String> addresses) {
    RegionHashResponse first = null;
    for (Peer peer : region.peers()) {
      RegionHashResponse hash =
          call(
              addresses.get(peer.getStoreId()),
              HASH,
              RegionHashRequest.newBuilder().setRegionId(region.id()).build());
      if (!hash.getError().isEmpty()) {
        return Optional.of(
            "store %d about region %d: %s"
                .formatted(peer.getStoreId(), region.id(), hash.getError()));
      }
      if (first == null) {
        first = hash;
      } else if (!first.equals(hash)) {
        return Optional.of(
            "replicas of region %d differ: %s and, on store %d, %s"
                .formatted(region.id(), text(first), peer.getStoreId(), text(hash)));
      }
    }
    return Optional.empty();
  }

  /** Returns the total number of keys, counting one replica of each region. */
  public long keys() {
    long keys = 0;
    Map<Long, String> addresses = new TreeMap<>();
    client
        .await(client.placement().stores())
        .forEach(store -> addresses.put(store.id(), store.address()));
    for (PdRegion region : regions()) {
      keys +=
          call(
                  addresses.get(region.leaderOrFirst().orElseThrow().getStoreId()),
                  HASH,
                  RegionHashRequest.newBuilder().setRegionId(region.id()).build())
              .getKeys();
    }
    return keys;
  }

  private List<RegionReplica> replicas(String address) {
    return call(address, LIST, ListRegionsRequest.getDefaultInstance()).getReplicasList();
  }

  private <Q, R> R call(String address, RpcMethod<Q, R> method, Q request) {
    try {
      long cluster = client.await(client.placement().clusterId());
      return ClusterIdentity.of(cluster)
          .attachTo(rpc)
          .call(address, method, request, RESPONSE_TIMEOUT)
          .get(2 * RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException failure) {
      throw new IllegalStateException(method + " at " + address, failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }

  private static String text(PdRegion region) {
    return TextFormat.printer().emittingSingleLine(true).printToString(region.meta())
        + region.leader().map(leader -> " led by peer " + leader.getId()).orElse(" has no leader");
  }

  private static String text(RegionHashResponse hash) {
    return TextFormat.printer().emittingSingleLine(true).printToString(hash);
  }

  @Override
  public void close() {
    rpc.close();
  }
}
