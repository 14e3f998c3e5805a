package io.arrowraft.kv.region;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.errorpb.ServerIsBusy;
import io.arrowraft.proto.metapb.Peer;
import java.time.Duration;
import java.util.Optional;

/** Determines how the client handles each type of region error. */
final class RegionErrorHandler {
  /** The next step after a region error. */
  sealed interface Reaction {
    /** Returns the error's label in metrics. */
    String kind();

    /** Retry immediately on {@code peer}, which the responding replica reported as the leader. */
    record Follow(Peer peer) implements Reaction {
      @Override
      public String kind() {
        return "not_leader";
      }
    }

    /** Back off, then retry on the next replica. */
    record NextReplica(String kind) implements Reaction {}

    /** Back off, then retry on the same replica. */
    record Wait(String kind, BackoffKind backoff, Duration minDelay) implements Reaction {}

    /** Look up the region again. */
    record Refresh(String kind) implements Reaction {}

    /** Fail the request without retrying. */
    record Reject(InvalidRequestException failure) implements Reaction {
      @Override
      public String kind() {
        return "raft_entry_too_large";
      }
    }
  }

  private final RegionCache cache;
  private final StoreAddressCache stores;

  RegionErrorHandler(RegionCache cache, StoreAddressCache stores) {
    this.cache = cache;
    this.stores = stores;
  }

  /** Updates the caches based on {@code error} and returns the next step. */
  Reaction react(Region region, Peer target, Error error, Backoff backoff) {
    if (error.hasNotLeader()) {
      return notLeader(region, error);
    }
    if (error.hasEpochNotMatch()) {
      return epochNotMatch(region, error);
    }
    if (error.hasServerIsBusy()) {
      ServerIsBusy busy = error.getServerIsBusy();
      return new Reaction.Wait(
          "server_is_busy", BackoffKind.SERVER_BUSY, Duration.ofMillis(busy.getBackoffMs()));
    }
    if (error.hasStoreNotMatch()) {
      stores.invalidate(target.getStoreId());
      return refresh(region, "store_not_match");
    }
    if (error.hasRaftEntryTooLarge()) {
      return new Reaction.Reject(
          new InvalidRequestException(
              ErrorCode.VALUE_TOO_LARGE,
              "The store rejected a write of "
                  + error.getRaftEntryTooLarge().getEntrySize()
                  + " bytes, which exceeds the maximum Raft entry size"));
    }
    if (error.hasUndeterminedResult()) {
      backoff.noteLostRequest("a store reported an undetermined result");
      return waiting("undetermined_result");
    }
    return byReadiness(region, error);
  }

  private Reaction byReadiness(Region region, Error error) {
    if (error.hasRegionNotFound()) {
      return refresh(region, "region_not_found");
    }
    if (error.hasKeyNotInRegion()) {
      return refresh(region, "key_not_in_region");
    }
    if (error.hasMismatchPeerId()) {
      return refresh(region, "mismatch_peer_id");
    }
    if (error.hasRegionNotInitialized()) {
      return new Reaction.NextReplica("region_not_initialized");
    }
    if (error.hasStaleCommand()) {
      return waiting("stale_command");
    }
    if (error.hasMaxTimestampNotSynced()) {
      return waiting("max_timestamp_not_synced");
    }
    if (error.hasReadIndexNotReady()) {
      return waiting("read_index_not_ready");
    }
    if (error.hasProposalInMergingMode()) {
      return waiting("proposal_in_merging_mode");
    }
    if (error.hasDataIsNotReady()) {
      return waiting("data_is_not_ready");
    }
    if (error.hasDiskFull()) {
      return waiting("disk_full");
    }
    return refresh(region, "other");
  }

  private Reaction notLeader(Region region, Error error) {
    if (!error.getNotLeader().hasLeader() || error.getNotLeader().getLeader().getId() == 0) {
      return new Reaction.NextReplica("not_leader");
    }
    Optional<Peer> leader = region.peer(error.getNotLeader().getLeader().getId());
    if (leader.isEmpty()) {
      // The leader is a peer that was added after the region was cached.
      return refresh(region, "not_leader");
    }
    cache.updateLeader(region, leader.get());
    return new Reaction.Follow(leader.get());
  }

  private Reaction epochNotMatch(Region region, Error error) {
    for (io.arrowraft.proto.metapb.Region now : error.getEpochNotMatch().getCurrentRegionsList()) {
      if (now.getId() == region.id() && region.isNewerThan(now.getRegionEpoch())) {
        // The replica's epoch is older than the cached one: keep the cache and wait for the replica
        // to catch up.
        return waiting("epoch_not_match");
      }
    }
    cache.replace(region, error.getEpochNotMatch().getCurrentRegionsList());
    return new Reaction.Refresh("epoch_not_match");
  }

  private Reaction refresh(Region region, String kind) {
    cache.invalidate(region);
    return new Reaction.Refresh(kind);
  }

  private static Reaction waiting(String kind) {
    return new Reaction.Wait(kind, BackoffKind.NOT_READY, Duration.ZERO);
  }
}
