package io.arrowraft.server.peer;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.runtime.Async;
import io.arrowraft.server.merge.RegionMerges;
import io.arrowraft.server.replica.PeerChanges;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects replicas that missed their own removal or their region's merge. Such a replica is
 * destroyed only after confirmation from the placement driver (correctness rule 24). If the
 * placement driver no longer lists the region, {@link RegionMerges#checkMissed} handles the
 * replica.
 */
final class StaleReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(StaleReplicas.class);

  private final PeerContext context;
  private final RegionMerges merges;

  StaleReplicas(PeerContext context, RegionMerges merges) {
    this.context = context;
    this.merges = merges;
  }

  /**
   * Checks with the placement driver whether a replica is still a member of its region, and
   * destroys it if not. May be called from any thread.
   */
  void check(RegionPeer peer) {
    Async.on(peer.loop(), context.pd().regionById(peer.regionId()))
        .whenComplete(
            (found, failure) -> {
              if (failure != null) {
                logFailure(peer, failure);
              } else if (peer.isClosed()) {
                LOG.debug("Replica closed during the membership check: region={}", peer.regionId());
              } else if (found.isPresent()) {
                destroyIfRemoved(peer, found.get().meta());
              } else if (peer.region() != null) {
                merges.checkMissed(peer);
              }
            });
  }

  private static void logFailure(RegionPeer peer, Throwable failure) {
    LOG.debug(
        "Failed to check a replica's membership with the placement driver: region={}, reason={}",
        peer.regionId(),
        Async.cause(failure).getMessage());
  }

  /**
   * Destroys the replica if the placement driver's membership excludes it and is newer than the
   * replica's own.
   */
  private static void destroyIfRemoved(RegionPeer peer, Region current) {
    OptionalLong known = peer.confVersion();
    boolean newer = known.isPresent() && current.getRegionEpoch().getConfVer() > known.getAsLong();
    if (newer && PeerChanges.byId(current, peer.peerId()).isEmpty()) {
      LOG.atInfo()
          .addKeyValue("region", peer.regionId())
          .addKeyValue("peer", peer.peerId())
          .addKeyValue("confVersion", current.getRegionEpoch().getConfVer())
          .log("Destroying a replica that is no longer a member of its region");
      peer.lifecycle()
          .destroy(peer.lastKnown().toBuilder().setRegionEpoch(current.getRegionEpoch()).build());
    }
  }
}
