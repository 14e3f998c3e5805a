package io.arrowraft.pd.service;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.operator.Step;
import io.arrowraft.pd.quota.Quota;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.ReportOutcome;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pdpb.AskBatchSplitRequest;
import io.arrowraft.proto.pdpb.AskBatchSplitResponse;
import io.arrowraft.proto.pdpb.ErrorType;
import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.proto.pdpb.ReportBatchSplitRequest;
import io.arrowraft.proto.pdpb.ReportBatchSplitResponse;
import io.arrowraft.proto.pdpb.ResponseHeader;
import io.arrowraft.proto.pdpb.SplitID;
import io.arrowraft.proto.pdpb.SplitRegionsRequest;
import io.arrowraft.proto.pdpb.SplitRegionsResponse;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Handles the split RPCs: allocates ids for splits initiated by stores, records completed splits,
 * and starts operators for splits requested by clients.
 */
final class SplitHandlers {

  private static final Duration POLL = Duration.ofMillis(50);
  private static final Duration SPLIT_WAIT_MAX = Duration.ofSeconds(10);

  /** Part of the caller's deadline reserved for delivering the response. */
  private static final Duration RESPONSE_MARGIN = Duration.ofMillis(100);

  /** A split that is not reported within this time is assumed to have failed. */
  private static final Duration GRANT_LIFETIME = Duration.ofMinutes(1);

  /**
   * A pending split for which region and peer ids have been allocated, but whose completion has not
   * been reported.
   */
  private record Grant(Region region, int splits, Deadline expiry) {}

  /** Pending splits for which ids have been allocated, by parent region id. */
  private final Map<Long, Grant> granted = new TreeMap<>();

  private final LeaderState leader;
  private final EventLoop loop;
  private final TimeSource time;

  SplitHandlers(LeaderState leader, EventLoop loop, TimeSource time) {
    this.leader = leader;
    this.loop = loop;
    this.time = time;
  }

  void bind(PdRpcBindings bindings) {
    bindings.bootstrapped(
        PDGrpc.getAskBatchSplitMethod(),
        AskBatchSplitRequest::getHeader,
        header -> AskBatchSplitResponse.newBuilder().setHeader(header).build(),
        (request, ok, call) -> allocateSplitIds(request, ok));
    bindings.bootstrapped(
        PDGrpc.getReportBatchSplitMethod(),
        ReportBatchSplitRequest::getHeader,
        header -> ReportBatchSplitResponse.newBuilder().setHeader(header).build(),
        (request, ok, call) -> {
          report(request.getRegionsList());
          return CompletableFuture.completedFuture(
              ReportBatchSplitResponse.newBuilder().setHeader(ok).build());
        });
    bindings.bootstrapped(
        PDGrpc.getSplitRegionsMethod(),
        SplitRegionsRequest::getHeader,
        header -> SplitRegionsResponse.newBuilder().setHeader(header).build(),
        this::split);
  }

  private CompletionStage<AskBatchSplitResponse> allocateSplitIds(
      AskBatchSplitRequest request, ResponseHeader ok) {
    int splits = request.getSplitCount();
    int peers = request.getRegion().getPeersCount();
    if (splits < 1 || peers < 1) {
      throw new RpcException(
          RpcStatus.INVALID_ARGUMENT,
          "A split requires at least one new region and one peer, but the request has %d new regions and %d peers."
              .formatted(splits, peers));
    }
    Map<Long, Long> unreported = unreportedRegions(request.getRegion().getId());
    for (Peer peer : request.getRegion().getPeersList()) {
      long total =
          leader.regions().storePeers(peer.getStoreId()).regions()
              + unreported.getOrDefault(peer.getStoreId(), 0L)
              + splits;
      Optional<String> exceeded = Quota.REGIONS_PER_STORE.check(total, leader.config());
      if (exceeded.isPresent()) {
        throw new RpcException(RpcStatus.INVALID_ARGUMENT, exceeded.get());
      }
    }
    RegionInfo known = leader.regions().find(request.getRegion().getId()).orElse(null);
    if (known != null
        && Long.compareUnsigned(
                request.getRegion().getRegionEpoch().getVersion(), known.epoch().getVersion())
            < 0) {
      return CompletableFuture.completedFuture(
          AskBatchSplitResponse.newBuilder()
              .setHeader(
                  Headers.error(
                      ok.getClusterId(),
                      ErrorType.UNKNOWN,
                      "The request's epoch is stale: region "
                          + known.id()
                          + " has already been split."))
              .build());
    }
    // Only one split of a region can succeed in each epoch, so keep the request that creates the
    // most regions.
    granted.merge(
        request.getRegion().getId(),
        new Grant(request.getRegion(), splits, Deadline.after(GRANT_LIFETIME, time)),
        (earlier, later) -> earlier.splits() > later.splits() ? earlier : later);
    return leader
        .ids()
        .next((long) splits * (1 + peers))
        .thenApply(
            last -> {
              AskBatchSplitResponse.Builder response =
                  AskBatchSplitResponse.newBuilder().setHeader(ok);
              long next = last - (long) splits * (1 + peers) + 1;
              for (int i = 0; i < splits; i++) {
                SplitID.Builder ids = response.addIdsBuilder().setNewRegionId(next++);
                for (int p = 0; p < peers; p++) {
                  ids.addNewPeerIds(next++);
                }
              }
              return response.build();
            });
  }

  /**
   * Returns, for each store, the number of regions that pending splits may still create. These
   * count towards the regions-per-store quota, so that concurrent splits cannot exceed it together.
   *
   * @param exceptOf id of the region being split, whose earlier pending split is not counted
   */
  private Map<Long, Long> unreportedRegions(long exceptOf) {
    granted.values().removeIf(grant -> grant.expiry().isExpired(time) || isReported(grant));
    Map<Long, Long> byStore = new TreeMap<>();
    for (Grant grant : granted.values()) {
      if (grant.region().getId() != exceptOf) {
        for (Peer peer : grant.region().getPeersList()) {
          byStore.merge(peer.getStoreId(), (long) grant.splits(), Long::sum);
        }
      }
    }
    return byStore;
  }

  private boolean isReported(Grant grant) {
    long version = grant.region().getRegionEpoch().getVersion();
    return leader
        .regions()
        .find(grant.region().getId())
        .filter(known -> Long.compareUnsigned(known.epoch().getVersion(), version) > 0)
        .isPresent();
  }

  private void report(List<Region> regions) {
    regions.forEach(RegionMetadataValidator::require);
    long parent =
        regions.stream()
            .map(Region::getId)
            .filter(id -> leader.regions().find(id).isPresent())
            .findFirst()
            .orElse(0L);
    // Apply the parent first, because it must shrink before its children can take their ranges.
    List<Region> ordered = new ArrayList<>();
    regions.stream().filter(region -> region.getId() == parent).forEach(ordered::add);
    regions.stream().filter(region -> region.getId() != parent).forEach(ordered::add);
    for (Region region : ordered) {
      if (leader.regions().reshape(region, parent) instanceof ReportOutcome.Accepted accepted) {
        leader.recorder().record(region, accepted);
        leader
            .regions()
            .find(region.getId())
            .ifPresent(known -> leader.scheduling().changed(known, accepted));
        leader.scheduling().split(region.getId());
      }
    }
  }

  private CompletionStage<SplitRegionsResponse> split(
      SplitRegionsRequest request, ResponseHeader ok, RpcCall call) {
    // The sizes of the new regions would let a client search for the keys of any table.
    PdRpcBindings.requireUnrestricted(
        leader, call, PDGrpc.getSplitRegionsMethod(), "Send SplitRegion to the store instead.");
    List<ByteString> keys = request.getSplitKeysList();
    if (keys.isEmpty() || keys.stream().anyMatch(ByteString::isEmpty)) {

      throw new RpcException(
          RpcStatus.INVALID_ARGUMENT,
          "At least one split key is required, and no split key may be empty.");
    }
    Deadline deadline = Deadline.after(SPLIT_WAIT_MAX, time);
    if (call.deadline().isPresent()) {
      deadline =
          deadline.min(new Deadline(call.deadline().get().atNanos() - RESPONSE_MARGIN.toNanos()));
    }
    CompletableFuture<SplitRegionsResponse> result = new CompletableFuture<>();
    poll(keys, ok, deadline, result);
    return result;
  }

  private void poll(
      List<ByteString> keys,
      ResponseHeader ok,
      Deadline deadline,
      CompletableFuture<SplitRegionsResponse> result) {
    List<Long> done = new ArrayList<>();
    Map<Long, List<ByteString>> open = new TreeMap<>();
    for (ByteString key : keys) {
      leader
          .regions()
          .startingAt(key)
          .ifPresentOrElse(
              region -> done.add(region.id()),
              () ->
                  leader
                      .regions()
                      .find(key)
                      .ifPresent(
                          region ->
                              open.computeIfAbsent(region.id(), id -> new ArrayList<>()).add(key)));
    }
    if (done.size() == keys.size() || deadline.isExpired(time)) {
      result.complete(
          SplitRegionsResponse.newBuilder()
              .setHeader(ok)
              .setFinishedPercentage(100L * done.size() / keys.size())
              .addAllRegionsId(done)
              .build());
      return;
    }
    open.forEach(
        (id, splitKeys) -> {
          Operator operator =
              new Operator(
                  id, Operator.Kind.ADMIN, "split-region", List.of(Step.Split.at(splitKeys)));
          if (leader.controller().begin(operator)) {
            leader.advance(id);
          }
        });
    loop.schedule(POLL, () -> poll(keys, ok, deadline, result));
  }
}
