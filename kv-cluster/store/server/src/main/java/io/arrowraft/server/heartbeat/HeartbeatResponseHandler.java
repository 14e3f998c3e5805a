package io.arrowraft.server.heartbeat;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pdpb.CheckPolicy;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.proto.pdpb.SplitRegion;
import io.arrowraft.proto.pdpb.TransferLeader;
import io.arrowraft.server.heartbeat.RegionHeartbeater.Reporter;
import io.arrowraft.server.merge.RegionMerges;
import io.arrowraft.server.split.RegionSplitter;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the placement driver's operator steps for regions led by this store. Execution is
 * best-effort: a step that is stale or cannot run now is dropped, and the placement driver resends
 * it for as long as it is needed.
 */
final class HeartbeatResponseHandler {
  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatResponseHandler.class);

  private final RegionSplitter splits;
  private final RegionMerges merges;

  HeartbeatResponseHandler(RegionSplitter splits, RegionMerges merges) {
    this.splits = splits;
    this.merges = merges;
  }

  /** Executes an operator step. Must be called on the region's event loop. */
  void execute(Reporter peer, RegionHeartbeatResponse step) {
    if (!peer.isServing() || !peer.isLeader()) {
      return;
    }
    Region region = peer.region();
    if (step.hasRegionEpoch() && !step.getRegionEpoch().equals(region.getRegionEpoch())) {
      LOG.debug("Ignored an operator step with a stale epoch: region={}", region.getId());
      return;
    }
    if (peer.isMerging() && !step.hasTransferLeader()) {
      LOG.atInfo()
          .addKeyValue("region", region.getId())
          .addKeyValue("reason", "the region is merging")
          .log("Rejected an operator step");
    } else if (step.hasChangePeer()) {
      peer.changePeers(List.of(step.getChangePeer()));
    } else if (step.hasChangePeerV2()) {
      peer.changePeers(step.getChangePeerV2().getChangesList());
    } else if (step.hasTransferLeader()) {
      transferLeader(peer, step.getTransferLeader());
    } else if (step.hasSplitRegion()) {
      split(peer, step.getSplitRegion());
    } else if (step.hasMerge()) {
      merges.begin(peer, step.getMerge().getTarget());
    }
  }

  /**
   * Transfers leadership unless the target peer is unresponsive. A transfer to an unresponsive peer
   * would make the region reject writes until the transfer completed or was aborted.
   */
  private void transferLeader(Reporter peer, TransferLeader step) {
    long successor = step.getPeer().getId();
    boolean begun = peer.transferLeadership(id -> id == successor) != 0;
    LOG.atInfo()
        .addKeyValue("region", peer.regionId())
        .addKeyValue("peer", successor)
        .addKeyValue("begun", begun)
        .log("Leader transfer requested");
  }

  private void split(Reporter peer, SplitRegion step) {
    if (step.getPolicy() == CheckPolicy.USEKEY) {
      splits.splitOwn(peer, step.getKeysList().stream().map(key -> key.toByteArray()).toList());
    } else {
      splits.halve(peer);
    }
  }
}
