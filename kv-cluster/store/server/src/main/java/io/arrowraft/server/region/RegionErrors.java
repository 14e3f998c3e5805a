package io.arrowraft.server.region;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.errorpb.DataIsNotReady;
import io.arrowraft.proto.errorpb.DiskFull;
import io.arrowraft.proto.errorpb.EpochNotMatch;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.errorpb.KeyNotInRegion;
import io.arrowraft.proto.errorpb.MaxTimestampNotSynced;
import io.arrowraft.proto.errorpb.MismatchPeerId;
import io.arrowraft.proto.errorpb.NotLeader;
import io.arrowraft.proto.errorpb.ProposalInMergingMode;
import io.arrowraft.proto.errorpb.RaftEntryTooLarge;
import io.arrowraft.proto.errorpb.ReadIndexNotReady;
import io.arrowraft.proto.errorpb.RegionNotFound;
import io.arrowraft.proto.errorpb.RegionNotInitialized;
import io.arrowraft.proto.errorpb.ServerIsBusy;
import io.arrowraft.proto.errorpb.StaleCommand;
import io.arrowraft.proto.errorpb.StoreNotMatch;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.StoreIdent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Factory methods for the protocol's region errors, each with a human-readable message. */
public final class RegionErrors {
  /** Default backoff suggested to clients in a {@code ServerIsBusy} error. */
  private static final Duration BUSY_BACKOFF = Duration.ofMillis(100);

  private RegionErrors() {}

  public static RegionErrorException notLeader(long regionId, Optional<Peer> leader) {
    NotLeader.Builder notLeader = NotLeader.newBuilder().setRegionId(regionId);
    leader.ifPresent(notLeader::setLeader);
    return of(
        "this store is not the leader of region " + regionId,
        Error.newBuilder().setNotLeader(notLeader));
  }

  public static RegionErrorException regionNotFound(long regionId) {
    return of(
        "region " + regionId + " is not on this store",
        Error.newBuilder().setRegionNotFound(RegionNotFound.newBuilder().setRegionId(regionId)));
  }

  public static RegionErrorException regionNotInitialized(long regionId) {
    return of(
        "region " + regionId + " is not initialized on this store yet",
        Error.newBuilder()
            .setRegionNotInitialized(RegionNotInitialized.newBuilder().setRegionId(regionId)));
  }

  /**
   * Returns the error for a request with a stale epoch.
   *
   * @param current the regions that now cover the range, each with its leader as the first peer
   */
  public static RegionErrorException epochNotMatch(long regionId, List<Region> current) {
    return of(
        "the epoch of region " + regionId + " has changed",
        Error.newBuilder()
            .setEpochNotMatch(EpochNotMatch.newBuilder().addAllCurrentRegions(current)));
  }

  public static RegionErrorException keyNotInRegion(byte[] key, Region region) {
    return of(
        "key is outside of region " + region.getId(),
        Error.newBuilder()
            .setKeyNotInRegion(
                KeyNotInRegion.newBuilder()
                    .setKey(ByteString.copyFrom(key))
                    .setRegionId(region.getId())
                    .setStartKey(region.getStartKey())
                    .setEndKey(region.getEndKey())));
  }

  public static RegionErrorException serverIsBusy(BusyCause cause, String reason) {
    return serverIsBusy(cause, reason, BUSY_BACKOFF);
  }

  /**
   * Returns a retryable error. The Rust client passes it to the application, so routine events such
   * as a leader transfer or a merge must use another error for reads and writes.
   *
   * @param cause the temporary condition; see {@link BusyCause} for what must not be reported here
   * @param backoff how long the client should wait before it retries
   */
  public static RegionErrorException serverIsBusy(
      BusyCause cause, String reason, Duration backoff) {
    return of(
        "busy: " + reason + " (" + cause + ")",
        Error.newBuilder()
            .setServerIsBusy(
                ServerIsBusy.newBuilder().setReason(reason).setBackoffMs(backoff.toMillis())));
  }

  /**
   * Returns the error for a write that adds data to a full disk. Writes that free space are still
   * accepted.
   */
  public static RegionErrorException diskFull(long storeId, String reason) {
    return of(
        "disk full: " + reason,
        Error.newBuilder()
            .setDiskFull(DiskFull.newBuilder().addStoreId(storeId).setReason(reason)));
  }

  /** Returns the retryable error for a region that is being merged into its neighbor. */
  public static RegionErrorException merging(long regionId) {
    return of(
        "region " + regionId + " is being merged",
        Error.newBuilder()
            .setProposalInMergingMode(ProposalInMergingMode.newBuilder().setRegionId(regionId)));
  }

  public static RegionErrorException staleCommand(String reason) {
    return of(
        "stale command: " + reason,
        Error.newBuilder().setStaleCommand(StaleCommand.getDefaultInstance()));
  }

  public static RegionErrorException storeNotMatch(long requested, long actual) {
    return of(
        "this is store " + actual + ", not " + requested,
        Error.newBuilder()
            .setStoreNotMatch(
                StoreNotMatch.newBuilder().setRequestStoreId(requested).setActualStoreId(actual)));
  }

  /**
   * Returns the error for a request addressed to a store of another cluster. This happens when this
   * store now has the address that the other store used to have. It is reported as {@code
   * StoreNotMatch}, which makes clients look up the address again.
   *
   * @param requested id of the store that the caller addressed
   */
  public static RegionErrorException otherCluster(
      long requested, long callerClusterId, StoreIdent here) {
    return of(
        "this is store %d of cluster %s, not store %d of cluster %s"
            .formatted(
                here.getStoreId(),
                Long.toUnsignedString(here.getClusterId()),
                requested,
                Long.toUnsignedString(callerClusterId)),
        Error.newBuilder()
            .setStoreNotMatch(
                StoreNotMatch.newBuilder()
                    .setRequestStoreId(requested)
                    .setActualStoreId(here.getStoreId())));
  }

  public static RegionErrorException mismatchPeerId(long requested, long actual) {
    return of(
        "the peer on this store is " + actual + ", not " + requested,
        Error.newBuilder()
            .setMismatchPeerId(
                MismatchPeerId.newBuilder().setRequestPeerId(requested).setStorePeerId(actual)));
  }

  public static RegionErrorException entryTooLarge(long regionId, long bytes, long bytesMax) {
    return of(
        "a write of " + bytes + " bytes exceeds the Raft entry size limit of " + bytesMax,
        Error.newBuilder()
            .setRaftEntryTooLarge(
                RaftEntryTooLarge.newBuilder().setRegionId(regionId).setEntrySize(bytes)));
  }

  public static RegionErrorException readIndexNotReady(long regionId, String reason) {
    return of(
        "the read index is not ready: " + reason,
        Error.newBuilder()
            .setReadIndexNotReady(
                ReadIndexNotReady.newBuilder().setRegionId(regionId).setReason(reason)));
  }

  public static RegionErrorException dataIsNotReady(long regionId, Duration bound) {
    return of(
        "region "
            + regionId
            + " has not caught up with its leader within the freshness bound of "
            + bound.toMillis()
            + " ms",
        Error.newBuilder().setDataIsNotReady(DataIsNotReady.newBuilder().setRegionId(regionId)));
  }

  public static RegionErrorException maxTimestampNotSynced(long regionId) {
    return of(
        "the new leader of region " + regionId + " has not synced its max timestamp yet",
        Error.newBuilder().setMaxTimestampNotSynced(MaxTimestampNotSynced.getDefaultInstance()));
  }

  /** Returns a generic region error that has only a message. */
  public static RegionErrorException other(String message) {
    return of(message, Error.newBuilder());
  }

  private static RegionErrorException of(String message, Error.Builder error) {
    return new RegionErrorException(error.setMessage(message).build());
  }
}
