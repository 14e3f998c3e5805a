package io.arrowraft.pd.service;

import io.arrowraft.pd.region.Keys;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.util.HashSet;
import java.util.Set;

/**
 * Validates region metadata. The placement driver stores it and routes all clients by it, so
 * invalid metadata is rejected regardless of the sender.
 */
final class RegionShape {

  private RegionShape() {}

  /**
   * Validates a region's id, range and peers.
   *
   * @throws RpcException if the metadata is invalid
   */
  static void require(Region region) {
    if (region.getId() <= 0) {
      throw refused(region, "ids of regions are positive");
    }
    if (!region.getEndKey().isEmpty()
        && Keys.compare(region.getStartKey(), region.getEndKey()) >= 0) {
      throw refused(region, "it ends before it begins");
    }
    if (region.getPeersCount() == 0) {
      throw refused(region, "it has 0 peers");
    }
    Set<Long> ids = new HashSet<>();
    Set<Long> stores = new HashSet<>();
    for (Peer peer : region.getPeersList()) {
      if (peer.getId() <= 0 || peer.getStoreId() <= 0) {
        throw refused(region, "ids of peers and stores are positive");
      }
      if (!ids.add(peer.getId()) || !stores.add(peer.getStoreId())) {
        throw refused(
            region,
            "peer %d on store %d is there twice".formatted(peer.getId(), peer.getStoreId()));
      }
    }
  }

  private static RpcException refused(Region region, String reason) {
    return new RpcException(
        RpcStatus.INVALID_ARGUMENT,
        "region %d cannot be as it is described: %s".formatted(region.getId(), reason));
  }
}
