package io.arrowraft.server.replica;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.raft.ProposalResult;
import io.arrowraft.raft.core.ProposeResult;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.state.KeyRanges;
import java.util.List;
import java.util.Optional;

/** Request checks that throw the protocol's region errors on failure. */
final class RequestChecks {
  private RequestChecks() {}

  /** Checks that the request is addressed to peer {@code peerId} on store {@code storeId}. */
  static void address(RegionContext request, long storeId, long peerId) {
    long requestedStore = request.peer().getStoreId();
    if (requestedStore != 0 && requestedStore != storeId) {
      throw RegionErrors.storeNotMatch(requestedStore, storeId);
    }
    long requestedPeer = request.peer().getId();
    if (requestedPeer != 0 && requestedPeer != peerId) {
      throw RegionErrors.mismatchPeerId(requestedPeer, peerId);
    }
  }

  /**
   * Checks the epoch version. The configuration version is ignored, because membership does not
   * affect data.
   */
  static void version(RegionContext request, Region region, ReplicaHost.Directory<?> directory) {
    if (request.epoch().getVersion() != region.getRegionEpoch().getVersion()) {
      throw RegionErrors.epochNotMatch(region.getId(), directory.withNeighbours(region));
    }
  }

  /** Checks both parts of the epoch. */
  static void epoch(RegionEpoch epoch, Region region, ReplicaHost.Directory<?> directory) {
    if (!epoch.equals(region.getRegionEpoch())) {
      throw RegionErrors.epochNotMatch(region.getId(), directory.withNeighbours(region));
    }
  }

  /**
   * Checks that the files were staged for this region at its current epoch, and are within its
   * range.
   */
  static void files(List<StagedFile> files, Region region, ReplicaHost.Directory<?> directory) {
    for (StagedFile file : files) {
      if (file.getRegionId() != region.getId()) {
        throw RegionErrors.other(
            "File "
                + file.getName()
                + " was staged for region "
                + file.getRegionId()
                + ", not for region "
                + region.getId()
                + ".");
      }
      epoch(file.getEpoch(), region, directory);
      inside(file.getFirstKey(), region);
      inside(file.getLastKey(), region);
    }
  }

  private static void inside(ByteString key, Region region) {
    if (!KeyRanges.contains(region, key.toByteArray())) {
      throw RegionErrors.keyNotInRegion(key.toByteArray(), region);
    }
  }

  static RegionErrorException errorOf(Replica peer, ProposalResult.Rejection result) {
    if (result instanceof ProposalResult.NotLeader notLeader) {
      return RegionErrors.notLeader(peer.regionId(), peer.peerById(notLeader.leaderPeer()));
    }
    if (result instanceof ProposalResult.StaleTerm stale) {
      return RegionErrors.staleCommand(
          "the request is for term "
              + stale.requiredTerm()
              + ", but the current term is "
              + stale.currentTerm());
    }
    if (result instanceof ProposalResult.TooLarge large) {
      return RegionErrors.entryTooLarge(peer.regionId(), large.bytes(), large.bytesMax());
    }
    if (result instanceof ProposalResult.Overloaded) {
      return RegionErrors.serverIsBusy(
          BusyCause.BUDGET_IN_USE, "too many writes are waiting to be committed");
    }
    if (result instanceof ProposalResult.Rejected rejected) {
      return rejection(peer.regionId(), rejected.reason());
    }
    return RegionErrors.other("the proposal was rejected: " + result);
  }

  private static RegionErrorException rejection(long regionId, ProposeResult.Rejection reason) {
    if (reason instanceof ProposeResult.Transferring) {
      // As in TiKV, without a hint, because the transfer may fail.
      return RegionErrors.notLeader(regionId, Optional.empty());
    }
    if (reason instanceof ProposeResult.MembershipChangePending) {
      return RegionErrors.serverIsBusy(
          BusyCause.OPERATION_IN_PROGRESS, "another membership change is in progress");
    }
    if (reason instanceof ProposeResult.MembershipChangeInvalid invalid) {
      return RegionErrors.other(invalid.problem());
    }
    return RegionErrors.other("the change would leave no quorum of live replicas: " + reason);
  }
}
