package io.arrowraft.pd.service;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.pdpb.BatchScanRegionsRequest;
import io.arrowraft.proto.pdpb.BatchScanRegionsResponse;
import io.arrowraft.proto.pdpb.ErrorType;
import io.arrowraft.proto.pdpb.GetRegionByIDRequest;
import io.arrowraft.proto.pdpb.GetRegionRequest;
import io.arrowraft.proto.pdpb.GetRegionResponse;
import io.arrowraft.proto.pdpb.KeyRange;
import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.proto.pdpb.Region;
import io.arrowraft.proto.pdpb.ResponseHeader;
import io.arrowraft.proto.pdpb.ScanRegionsRequest;
import io.arrowraft.proto.pdpb.ScanRegionsResponse;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Handles the routing RPCs, which return regions and their leaders. If no region is found, the
 * response is empty rather than an error.
 */
final class RoutingHandlers {
  /** Maximum number of regions per response. */
  private static final int REGIONS_MAX = 50_000;

  private final RegionVisibility visibility;
  private final ClientClassifier clients;

  RoutingHandlers(RegionVisibility visibility, ClientClassifier clients) {
    this.visibility = visibility;
    this.clients = clients;
  }

  void bind(PdRpcBindings bindings) {
    bindings.bootstrapped(
        PDGrpc.getGetRegionMethod(),
        GetRegionRequest::getHeader,
        RoutingHandlers::emptyResponse,
        (request, ok, call) ->
            visibility
                .of(call)
                .thenApply(
                    regions ->
                        toResponse(ok, regions.find(request.getRegionKey()), view(request, call))));
    bindings.bootstrapped(
        PDGrpc.getGetPrevRegionMethod(),
        GetRegionRequest::getHeader,
        RoutingHandlers::emptyResponse,
        (request, ok, call) ->
            visibility
                .of(call)
                .thenApply(
                    regions ->
                        toResponse(
                            ok,
                            view(request, call).previous(regions, request.getRegionKey()),
                            view(request, call))));
    bindings.bootstrapped(
        PDGrpc.getGetRegionByIDMethod(),
        GetRegionByIDRequest::getHeader,
        RoutingHandlers::emptyResponse,
        (request, ok, call) ->
            visibility
                .of(call)
                .thenApply(
                    regions ->
                        toResponse(
                            ok,
                            regions.find(request.getRegionId()),
                            clients.view(request.getHeader(), call, List.of()))));
    bindings.bootstrapped(
        PDGrpc.getScanRegionsMethod(),
        ScanRegionsRequest::getHeader,
        header -> ScanRegionsResponse.newBuilder().setHeader(header).build(),
        (request, ok, call) ->
            visibility
                .of(call)
                .thenApply(
                    regions ->
                        scan(
                            regions,
                            request,
                            ok,
                            clients.view(
                                request.getHeader(),
                                call,
                                List.of(request.getStartKey(), request.getEndKey())))));
    bindings.bootstrapped(
        PDGrpc.getBatchScanRegionsMethod(),
        BatchScanRegionsRequest::getHeader,
        header -> BatchScanRegionsResponse.newBuilder().setHeader(header).build(),
        (request, ok, call) ->
            visibility
                .of(call)
                .thenApply(
                    regions ->
                        batchScan(
                            regions,
                            request,
                            ok,
                            clients.view(
                                request.getHeader(), call, keys(request.getRangesList())))));
  }

  private RegionBoundaryFormat view(GetRegionRequest request, RpcCall call) {
    return clients.view(request.getHeader(), call, List.of(request.getRegionKey()));
  }

  private static List<ByteString> keys(List<KeyRange> ranges) {
    return ranges.stream()
        .flatMap(range -> Stream.of(range.getStartKey(), range.getEndKey()))
        .toList();
  }

  private static GetRegionResponse emptyResponse(ResponseHeader header) {
    return GetRegionResponse.newBuilder().setHeader(header).build();
  }

  private static GetRegionResponse toResponse(
      ResponseHeader ok, Optional<RegionInfo> found, RegionBoundaryFormat view) {
    if (found.isEmpty() || !view.shows(found.get())) {
      return emptyResponse(ok);
    }
    RegionInfo region = found.get();
    GetRegionResponse.Builder response =
        GetRegionResponse.newBuilder()
            .setHeader(ok)
            .setRegion(view.of(region))
            .addAllDownPeers(region.down())
            .addAllPendingPeers(region.pending());
    region.leader().ifPresent(response::setLeader);
    return response.build();
  }

  private static Region wire(RegionInfo region, RegionBoundaryFormat view) {
    Region.Builder message =
        Region.newBuilder()
            .setRegion(view.of(region))
            .addAllDownPeers(region.down())
            .addAllPendingPeers(region.pending());
    region.leader().ifPresent(message::setLeader);
    return message.build();
  }

  private static ScanRegionsResponse scan(
      VisibleRegions regions,
      ScanRegionsRequest request,
      ResponseHeader ok,
      RegionBoundaryFormat view) {
    ScanRegionsResponse.Builder response = ScanRegionsResponse.newBuilder().setHeader(ok);
    int limit = limit(request.getLimit());
    for (RegionInfo region :
        regions.scan(request.getStartKey(), request.getEndKey(), limit, view::shows)) {
      Region described = wire(region, view);
      response
          .addRegions(described)
          .addRegionMetas(described.getRegion())
          // The lists are parallel, so an unknown leader is represented by an empty peer.
          .addLeaders(region.leader().orElse(Peer.getDefaultInstance()));
    }
    return response.build();
  }

  private static BatchScanRegionsResponse batchScan(
      VisibleRegions regions,
      BatchScanRegionsRequest request,
      ResponseHeader ok,
      RegionBoundaryFormat view) {
    requireSortedAndDisjoint(request.getRangesList());
    BatchScanRegionsResponse.Builder response = BatchScanRegionsResponse.newBuilder();
    int limit = limit(request.getLimit());
    long lastId = 0;
    for (KeyRange range : request.getRangesList()) {
      int remaining = limit - response.getRegionsCount();
      if (remaining <= 0) {
        break;
      }
      List<Region> found =
          regions.scan(range.getStartKey(), range.getEndKey(), remaining, view::shows).stream()
              .map(region -> wire(region, view))
              .toList();
      if (request.getContainAllKeyRange() && !covers(range, found) && found.size() < remaining) {
        return response
            .clearRegions()
            .setHeader(
                Headers.error(
                    ok.getClusterId(),
                    ErrorType.REGIONS_NOT_CONTAIN_ALL_KEY_RANGE,
                    "The known regions do not cover the whole requested key range."))
            .build();
      }
      for (Region region : found) {
        // Adjacent ranges may share a region; return it only once.
        if (region.getRegion().getId() != lastId) {
          response.addRegions(region);
          lastId = region.getRegion().getId();
        }
      }
    }
    return response.setHeader(ok).build();
  }

  /**
   * Requires sorted, disjoint ranges. Otherwise a small request with thousands of ranges could
   * return every region once per range.
   */
  private static void requireSortedAndDisjoint(List<KeyRange> ranges) {
    for (int i = 1; i < ranges.size(); i++) {
      ByteString end = ranges.get(i - 1).getEndKey();
      if (end.isEmpty() || compare(ranges.get(i).getStartKey(), end) < 0) {
        throw new RpcException(
            RpcStatus.INVALID_ARGUMENT,
            "Key ranges must be sorted and must not overlap, but range "
                + i
                + " starts before the previous one ends.");
      }
    }
  }

  private static boolean covers(KeyRange range, List<Region> found) {
    ByteString covered = range.getStartKey();
    for (Region region : found) {
      if (compare(region.getRegion().getStartKey(), covered) > 0) {
        return false;
      }
      covered = region.getRegion().getEndKey();
      if (covered.isEmpty()) {
        return true;
      }
    }
    return !range.getEndKey().isEmpty()
        && !found.isEmpty()
        && compare(covered, range.getEndKey()) >= 0;
  }

  private static int compare(ByteString a, ByteString b) {
    return ByteString.unsignedLexicographicalComparator().compare(a, b);
  }

  private static int limit(int requested) {
    return requested <= 0 ? REGIONS_MAX : Math.min(requested, REGIONS_MAX);
  }
}
