package io.arrowraft.pd.service;

import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.RegionTree;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.pd.RangeStatisticsRequest;
import io.arrowraft.proto.pd.RangeStatisticsResponse;
import io.arrowraft.proto.pd.StatisticsGrpc;
import io.arrowraft.proto.pd.StoreLoad;
import io.arrowraft.proto.pdpb.KeyRange;
import io.arrowraft.proto.pdpb.ResponseHeader;
import java.util.TreeMap;

/**
 * Handles the statistics RPC, which returns the size of a key range and its distribution across
 * stores.
 */
final class StatisticsHandlers {
  private final RegionTree regions;

  StatisticsHandlers(RegionTree regions) {
    this.regions = regions;
  }

  void bind(PdRpcBindings bindings, RegionVisibility visibility) {
    bindings.bootstrapped(
        StatisticsGrpc.getRangeStatisticsMethod(),
        RangeStatisticsRequest::getHeader,
        header -> RangeStatisticsResponse.newBuilder().setHeader(header).build(),
        (request, ok, call) ->
            visibility
                .of(call)
                .thenApply(
                    visible ->
                        sum(visible.widened(request.getStartKey(), request.getEndKey()), ok)));
  }

  private RangeStatisticsResponse sum(KeyRange range, ResponseHeader ok) {
    long count = 0;
    long bytes = 0;
    long keys = 0;
    TreeMap<Long, StoreLoad.Builder> stores = new TreeMap<>();
    for (RegionInfo region :
        regions.scan(range.getStartKey(), range.getEndKey(), Integer.MAX_VALUE)) {
      count++;
      bytes += region.approximateBytes();
      keys += region.approximateKeys();
      for (Peer peer : region.peers()) {
        StoreLoad.Builder load =
            stores.computeIfAbsent(peer.getStoreId(), id -> StoreLoad.newBuilder().setStoreId(id));
        load.setPeers(load.getPeers() + 1);
        if (peer.getStoreId() == region.leaderStore()) {
          load.setLeaders(load.getLeaders() + 1);
        }
      }
    }
    RangeStatisticsResponse.Builder response =
        RangeStatisticsResponse.newBuilder()
            .setHeader(ok)
            .setRegions(count)
            .setApproximateBytes(bytes)
            .setApproximateKeys(keys);
    stores.values().forEach(response::addStores);
    return response.build();
  }
}
