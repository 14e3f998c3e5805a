package io.arrowraft.server.split;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.pd.client.SplitIds;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.NewRegion;
import io.arrowraft.proto.store.SplitCommand;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.InvalidCommandException;
import io.arrowraft.server.region.LoadCounts;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.replica.CommandCodec;
import io.arrowraft.server.replica.EntryOutcome;
import io.arrowraft.server.replica.PeerChanges;
import io.arrowraft.server.replica.Replica;
import io.arrowraft.server.replica.ReplicaHost;
import io.arrowraft.server.replica.ReplicaTraffic;
import io.arrowraft.server.state.KeyRanges;
import io.arrowraft.server.state.RegionSizeStats;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.EngineSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes splits of the regions that this store leads, on request from a client or the placement
 * driver, or because of their size or load.
 */
public final class RegionSplitter {
  private static final Logger LOG = LoggerFactory.getLogger(RegionSplitter.class);
  private static final Duration OWN_SPLIT_TIMEOUT = Duration.ofSeconds(20);

  private final ReplicaHost<?> host;
  private final LoadSplits byLoad;

  /** A replica whose region can be split. Methods are called on the region's loop. */
  public interface Splittable extends Replica {
    /**
     * Expires the leader lease because a split was proposed. Must be called before any message is
     * sent.
     */
    void onSplitProposed(long index);

    /** Replaces the region's estimated size statistics with the results of a scan. */
    void correctCounts(RegionSizeStats scanned);
  }

  private interface Scan {
    SplitCheck.Result of(EngineSnapshot data, Region region);
  }

  public RegionSplitter(ReplicaHost<?> host, LoadSplitConfig load) {
    this.host = host;
    this.byLoad = new LoadSplits(load, this);
  }

  /** Splits a region at the given keys. Completes with the regions that now cover its range. */
  public CompletableFuture<List<Region>> split(
      Splittable peer, RegionContext request, List<byte[]> splitKeys) {
    return peer.requests()
        .<List<Region>>admit(
            result -> {
              peer.requests().requireLeader();
              peer.requests().requireAddressed(request);
              Region region = peer.region();
              peer.requests().requireNotMerging();
              List<byte[]> keys = usableKeys(region, splitKeys);
              if (keys.isEmpty()) {
                result.complete(List.of(PeerChanges.leaderFirst(region, Optional.of(peer.self()))));
                return;
              }
              allocateIdsAndPropose(peer, request, region, keys, result);
            });
  }

  private static List<byte[]> usableKeys(Region region, List<byte[]> splitKeys) {
    TreeSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    for (byte[] key : splitKeys) {
      byte[] row = Memcomparable.withoutSuffix(key);
      if (KeyRanges.containsInside(region, row)) {
        keys.add(row);
      }
    }
    return new ArrayList<>(keys);
  }

  private void allocateIdsAndPropose(
      Splittable peer,
      RegionContext request,
      Region region,
      List<byte[]> keys,
      CompletableFuture<List<Region>> result) {
    host.pd()
        .askBatchSplit(region, keys.size())
        .whenComplete(
            (ids, failure) -> {
              if (failure == null) {
                peer.requests()
                    .execute(
                        admitted -> propose(peer, request, region, keys, ids, admitted), result);
              } else {
                result.completeExceptionally(idAllocationError(keys.size(), Async.cause(failure)));
              }
            });
  }

  /**
   * Converts a failure to allocate region and peer ids to the error for the client. The error is
   * retryable unless the placement driver rejected the request as invalid.
   */
  private static RuntimeException idAllocationError(int keys, Throwable failure) {
    if (failure.getCause() instanceof RpcException rpc
        && rpc.status() == RpcStatus.INVALID_ARGUMENT) {
      return new InvalidCommandException(
          "Cannot split a region at %d keys. Use fewer keys per request. Cause: %s"
              .formatted(keys, failure.getMessage()),
          failure);
    }
    return RegionErrors.serverIsBusy(
        BusyCause.DEPENDENCY_UNAVAILABLE,
        "failed to allocate ids for the split: " + failure.getMessage());
  }

  private void propose(
      Splittable peer,
      RegionContext request,
      Region region,
      List<byte[]> keys,
      List<SplitIds> ids,
      CompletableFuture<List<Region>> result) {

    peer.requests().requireLeader();
    peer.requests().requireNotMerging();
    // Require an unchanged epoch, because the new peer ids were allocated for the peers that the
    // region had at that epoch.
    peer.requests().requireEpoch(region.getRegionEpoch());
    if (PeerChanges.isJoint(region)) {
      throw RegionErrors.serverIsBusy(
          BusyCause.OPERATION_IN_PROGRESS, "a membership change is in progress");
    }
    if (ids.size() != keys.size() || !areNew(ids, region)) {
      // Reject invalid ids now, because they cannot be corrected after the split is committed.
      throw RegionErrors.serverIsBusy(
          BusyCause.DEPENDENCY_UNAVAILABLE,
          "the placement driver returned invalid ids for the split: " + ids);
    }
    SplitCommand.Builder command = SplitCommand.newBuilder();
    for (int i = 0; i < keys.size(); i++) {
      command.addParts(
          NewRegion.newBuilder()
              .setSplitKey(ByteString.copyFrom(keys.get(i)))
              .setRegionId(ids.get(i).regionId())
              .addAllPeerIds(ids.get(i).peerIds()));
    }
    CompletableFuture<EntryOutcome> applied = new CompletableFuture<>();
    peer.onSplitProposed(
        peer.requests()
            .propose(
                request, CommandCodec.split(region.getRegionEpoch(), command.build()), 0, applied));
    applied.whenComplete(
        (outcome, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
          } else {
            host.pd().reportBatchSplit(outcome.parts()).exceptionally(this::notReported);
            result.complete(outcome.parts());
          }
        });
  }

  /** Returns whether all ids are positive, distinct and not in use. */
  private boolean areNew(List<SplitIds> ids, Region region) {
    TreeSet<Long> seen = new TreeSet<>();
    for (SplitIds part : ids) {
      if (part.peerIds().size() != region.getPeersCount()
          || host.directory().find(part.regionId()).isPresent()
          || !seen.add(part.regionId())
          || !seen.addAll(part.peerIds())) {
        return false;
      }
    }
    return seen.first() > 0 && seen.size() == ids.size() * (1 + region.getPeersCount());
  }

  private Void notReported(Throwable failure) {
    // A failed report only delays routing updates: the new regions' heartbeats carry the same
    // information.
    LOG.atInfo()
        .addKeyValue("reason", Async.cause(failure).getMessage())
        .log("Failed to report a split to the placement driver");
    return null;
  }

  /**
   * Scans the region if enough has been written to it, corrects its size statistics and splits it
   * if it is too large. Must be called on the region's loop.
   */
  public void checkSize(Splittable peer) {
    if (isScanDue(peer)) {
      long bytes = host.config().splitBytes();
      long keys = host.config().splitKeys();
      startScan(peer, (data, region) -> SplitCheck.run(data, region, bytes, keys));
    }
  }

  /**
   * Splits the region into two halves by size, however small it is. Must be called on the region's
   * loop.
   */
  public void halve(Splittable peer) {
    startScan(peer, SplitCheck::halve);
  }

  private void startScan(Splittable peer, Scan scan) {
    if (!peer.isServing() || !peer.isLeader()) {
      return;
    }
    peer.traffic().onScan();
    Region region = peer.region();
    try {
      host.workers().execute(() -> scan(peer, region, scan));
    } catch (RejectedExecutionException full) {
      LOG.debug("Postponed a size check because the workers are busy: region={}", region.getId());
    }
  }

  private boolean isScanDue(Splittable peer) {
    long bytes = host.config().splitBytes();
    long keys = host.config().splitKeys();
    ReplicaTraffic traffic = peer.traffic();
    return (traffic.bytesSinceScan() >= Math.max(1, bytes / 4) && peer.counts().bytes() >= bytes)
        || (traffic.keysSinceScan() >= Math.max(1, keys / 4) && peer.counts().keys() >= keys);
  }

  private void scan(Splittable peer, Region region, Scan scan) {
    SplitCheck.Result found;
    try (EngineSnapshot data = host.engine().snapshot()) {
      found = scan.of(data, region);
    } catch (CorruptDataException unreadable) {
      peer.lifecycle().reportCorruption("a scan failed: " + unreadable.getMessage());
      return;
    } catch (EngineException closing) {
      if (closing.kind() != EngineException.Kind.CLOSED) {
        throw closing;
      }
      LOG.debug(
          "Size check was aborted: region={}, reason={}", region.getId(), closing.getMessage());
      return;
    }
    peer.loop()
        .execute(
            () -> {
              if (peer.isClosed()
                  || !region.getRegionEpoch().equals(peer.region().getRegionEpoch())) {
                return;
              }
              peer.correctCounts(found.counts());
              if (!found.splitKeys().isEmpty() && peer.isLeader()) {
                splitOwn(peer, found.splitKeys());
              }
            });
  }

  /**
   * Records the region's load over an interval of {@code seconds}, and splits it if it has stayed
   * hot.
   */
  public void checkLoad(Splittable peer, LoadCounts round, double seconds) {
    byLoad.observe(peer, round, seconds);
  }

  /**
   * Starts a new region's first election without waiting for the election timeout. Must be called
   * on the replica's loop.
   */
  public static void electFirstLeader(Replica peer) {
    FirstElection.begin(peer);
  }

  /** Starts a split that no client is waiting for. The result is only logged. */
  public void splitOwn(Splittable peer, List<byte[]> keys) {
    Region region = peer.region();
    RegionContext request =
        new RegionContext(
            region.getId(),
            region.getRegionEpoch(),
            Peer.getDefaultInstance(),
            0,
            false,
            Deadline.after(OWN_SPLIT_TIMEOUT, host.environment().time()));
    split(peer, request, keys)
        .whenComplete(
            (parts, failure) -> {
              if (failure == null) {
                LOG.atInfo()
                    .addKeyValue("region", region.getId())
                    .addKeyValue("parts", parts.size())
                    .log("Split a region");
              } else {
                LOG.atInfo()
                    .addKeyValue("region", region.getId())
                    .addKeyValue("reason", Async.cause(failure).getMessage())
                    .log("Failed to split a region");
              }
            });
  }
}
