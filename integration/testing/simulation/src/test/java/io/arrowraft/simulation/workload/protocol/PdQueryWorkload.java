package io.arrowraft.simulation.workload.protocol;

import com.google.protobuf.ByteString;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.proto.metapb.Cluster;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pdpb.BatchScanRegionsRequest;
import io.arrowraft.proto.pdpb.GetClusterConfigRequest;
import io.arrowraft.proto.pdpb.GetMembersRequest;
import io.arrowraft.proto.pdpb.GetMembersResponse;
import io.arrowraft.proto.pdpb.GetMinTSRequest;
import io.arrowraft.proto.pdpb.GetOperatorRequest;
import io.arrowraft.proto.pdpb.KeyRange;
import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.proto.pdpb.PutClusterConfigRequest;
import io.arrowraft.proto.pdpb.RequestHeader;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.simulation.check.Violation;
import io.arrowraft.simulation.workload.Workload;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Sends the placement driver requests used by third-party clients: minimum timestamp, batch region
 * scan, operator status and cluster configuration.
 */
public final class PdQueryWorkload implements Workload {
  private static final int REGIONS_MAX = 1_000;

  /** The normal replica count. The workload may raise it temporarily but never lowers it. */
  private static final int PEERS = 3;

  private static final int PEERS_MAX = 5;

  private final DirectCalls calls;
  private final List<String> members;
  private final Set<Integer> requestedPeerCounts = new TreeSet<>(Set.of(PEERS));
  private boolean peerCountTaken;

  /**
   * Creates the workload.
   *
   * @param rpc supplies the current RPC client of a machine that may have restarted
   * @param members addresses of the placement driver members
   */
  public PdQueryWorkload(Supplier<RpcClient> rpc, List<String> members) {
    this.calls = new DirectCalls("questions", rpc);
    this.members = List.copyOf(members);
  }

  @Override
  public String name() {
    return "questions";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  /** Sends a request to a random member without waiting for the response. Followers reject it. */
  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    String member = members.get(random.nextInt(members.size()));
    int dice = random.nextInt(4);
    return client
        .timestamp()
        .thenCombine(
            client.placement().scanRegions(Bytes.EMPTY, Bytes.EMPTY, REGIONS_MAX),
            (now, regions) -> {
              calls
                  .call(
                      member,
                      RpcMethods.of(PDGrpc.getGetMembersMethod()),
                      GetMembersRequest.getDefaultInstance())
                  .thenAccept(
                      known -> {
                        RequestHeader header =
                            RequestHeader.newBuilder()
                                .setClusterId(known.getHeader().getClusterId())
                                .build();
                        switch (dice) {
                          case 0 -> smallestTime(client, member, header, now);
                          case 1 -> ranges(member, header, random);
                          case 2 -> operator(member, header, regions, random);
                          default -> settings(member, header, random);
                        }
                      });
              return null;
            });
  }

  private void smallestTime(
      AsyncClient client, String member, RequestHeader header, Timestamp before) {
    calls
        .call(
            member,
            RpcMethods.of(PDGrpc.getGetMinTSMethod()),
            GetMinTSRequest.newBuilder().setHeader(header).build())
        .thenAccept(
            response -> {
              long given =
                  Timestamps.of(
                      response.getTimestamp().getPhysical(), response.getTimestamp().getLogical());
              if (!response.getHeader().hasError()) {
                checkIncreasing(before.value(), given);
                client.timestamp().thenAccept(after -> checkIncreasing(given, after.value()));
              }
            });
  }

  private void checkIncreasing(long earlier, long later) {
    if (later <= earlier) {
      calls.reportViolation("timestamp %d was returned after %d".formatted(later, earlier));
    }
  }

  /** Checks that a batch region scan covers all requested ranges. */
  private void ranges(String member, RequestHeader header, RandomGenerator random) {
    int middle = random.nextInt(1, 99);
    List<KeyRange> wanted =
        List.of(
            range("", "raw/%02d".formatted(random.nextInt(middle))),
            range("raw/%02d".formatted(middle), random.nextBoolean() ? "" : "raw/99"));
    calls
        .call(
            member,
            RpcMethods.of(PDGrpc.getBatchScanRegionsMethod()),
            BatchScanRegionsRequest.newBuilder()
                .setHeader(header)
                .addAllRanges(wanted)
                .setLimit(REGIONS_MAX)
                .setContainAllKeyRange(true)
                .build())
        .thenAccept(
            response -> {
              List<Region> regions =
                  response.getRegionsList().stream().map(each -> each.getRegion()).toList();
              for (KeyRange range : wanted) {
                if (!response.getHeader().hasError() && !covers(regions, range)) {
                  calls.reportViolation("%s is not covered by %s".formatted(range, regions));
                }
              }
            });
  }

  private static KeyRange range(String start, String end) {
    return KeyRange.newBuilder()
        .setStartKey(ByteString.copyFromUtf8(start))
        .setEndKey(ByteString.copyFromUtf8(end))
        .build();
  }

  private static boolean covers(List<Region> regions, KeyRange range) {
    ByteString reached = range.getStartKey();
    for (Region region : regions) {
      if (compare(region.getStartKey(), reached) <= 0
          && (region.getEndKey().isEmpty() || compare(region.getEndKey(), reached) > 0)) {
        reached = region.getEndKey();
        if (reached.isEmpty()
            || (!range.getEndKey().isEmpty() && compare(reached, range.getEndKey()) >= 0)) {
          return true;
        }
      }
    }
    return false;
  }

  private static int compare(ByteString one, ByteString other) {
    return ByteString.unsignedLexicographicalComparator().compare(one, other);
  }

  private void operator(
      String member, RequestHeader header, List<PdRegion> regions, RandomGenerator random) {
    if (regions.isEmpty()) {
      return;
    }
    long region = regions.get(random.nextInt(regions.size())).id();
    calls
        .call(
            member,
            RpcMethods.of(PDGrpc.getGetOperatorMethod()),
            GetOperatorRequest.newBuilder().setHeader(header).setRegionId(region).build())
        .thenAccept(
            response -> {
              if (!response.getHeader().hasError() && response.getRegionId() != region) {
                calls.reportViolation(
                    "requested the operator of region %d, but received %s"
                        .formatted(region, response));
              }
            });
  }

  /**
   * Sets or reads the replica count. After a successful update, reads must return one of the
   * requested values.
   */
  private void settings(String member, RequestHeader header, RandomGenerator random) {
    boolean taken = peerCountTaken;
    if (random.nextBoolean()) {
      int peers = random.nextInt(PEERS, PEERS_MAX + 1);
      requestedPeerCounts.add(peers);
      setPeers(member, header, peers);
      return;
    }
    calls
        .call(
            member,
            RpcMethods.of(PDGrpc.getGetClusterConfigMethod()),
            GetClusterConfigRequest.newBuilder().setHeader(header).build())
        .thenAccept(
            response -> {
              if (!response.getHeader().hasError()
                  && taken
                  && !requestedPeerCounts.contains(response.getCluster().getMaxPeerCount())) {
                calls.reportViolation(
                    "the replica count is not one of the requested values: " + response);
              }
            });
  }

  private CompletableFuture<Void> setPeers(String member, RequestHeader header, int peers) {
    return calls
        .call(
            member,
            RpcMethods.of(PDGrpc.getPutClusterConfigMethod()),
            PutClusterConfigRequest.newBuilder()
                .setHeader(header)
                .setCluster(Cluster.newBuilder().setMaxPeerCount(peers))
                .build())
        .thenAccept(response -> peerCountTaken |= !response.getHeader().hasError());
  }

  /** Resets the replica count on the leader so that the cluster can stabilize. */
  @Override
  public CompletableFuture<Void> stabilize(AsyncClient client) {
    return findLeader(0)
        .thenCompose(
            known ->
                setPeers(
                    known.getLeader().getClientUrls(0).replaceFirst("^http://", ""),
                    RequestHeader.newBuilder()
                        .setClusterId(known.getHeader().getClusterId())
                        .build(),
                    PEERS));
  }

  /**
   * Returns the response of the first member that reports a leader. A member that is being replaced
   * may be down or have no leader.
   */
  private CompletableFuture<GetMembersResponse> findLeader(int member) {
    if (member == members.size()) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("no member reports a leader"));
    }
    return calls
        .call(
            members.get(member),
            RpcMethods.of(PDGrpc.getGetMembersMethod()),
            GetMembersRequest.getDefaultInstance())
        .handle((known, failure) -> failure == null && known.hasLeader() ? known : null)
        .thenCompose(
            known ->
                known == null ? findLeader(member + 1) : CompletableFuture.completedFuture(known));
  }

  @Override
  public List<Violation> check() {
    return calls.violations();
  }
}
