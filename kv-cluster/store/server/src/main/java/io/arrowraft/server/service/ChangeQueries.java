package io.arrowraft.server.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.history.Change;
import io.arrowraft.proto.history.Continuation;
import io.arrowraft.proto.history.RegionChanges;
import io.arrowraft.proto.history.RegionVersion;
import io.arrowraft.proto.history.ScanChangesResponse;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.server.changes.CommitIndex;
import io.arrowraft.server.region.LeaderSnapshot;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.txn.ChangeReads;
import io.arrowraft.server.txn.LockInfos;
import io.arrowraft.server.txn.MemoryLocks;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.server.txn.ReplicaReads;
import io.arrowraft.server.txn.SnapshotReads;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.MvccChange;
import io.arrowraft.storage.mvcc.ReadView;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the changes of one region or of many, once the end timestamp is sealed. Thread-safe. */
final class ChangeQueries {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeQueries.class);

  /** A request for many regions gets this fraction of a page, because each store returns one. */
  private static final int PAGE_SHARES = 4;

  private final RegionStore regions;
  private final SnapshotReads reads;
  private final MemoryLocks memoryLocks;
  private final CommitIndex index;
  private final TimeSource time;

  /** An admitted request. */
  record Query(RegionContext region, RpcCall call, ChangeReads.Request wanted, ReadView view) {
    KeyRange keys() {
      return new KeyRange(wanted.start(), wanted.end());
    }
  }

  ChangeQueries(
      RegionStore regions,
      SnapshotReads reads,
      MemoryLocks memoryLocks,
      CommitIndex index,
      TimeSource time) {
    this.regions = regions;
    this.reads = reads;
    this.memoryLocks = memoryLocks;
    this.index = index;
    this.time = time;
  }

  /** Reads one page of the query's region. */
  CompletionStage<ScanChangesResponse> page(Query query, long bytesMax) {
    ReadView view = query.view();
    memoryLocks.observeRead(view.readTs());
    Optional<LockedKey> blocking = memoryLocks.blockingSealed(query.keys(), view);
    if (blocking.isPresent()) {
      return CompletableFuture.completedFuture(locked(List.of(blocking.get())));
    }
    return reads.read(
        query.region(),
        query.call(),
        /* rows= */ Integer.MAX_VALUE,
        () -> ReplicaReads.describeSealed(query.keys(), view),
        snapshot ->
            response(
                ChangeReads.read(
                    snapshot,
                    query.wanted(),
                    view,
                    bytesMax,
                    range -> index.changedKeys(snapshot, range, query.wanted().wanted()))));
  }

  /**
   * Reads the regions that are cheap to read, without waking them. The response omits a region that
   * fails, is locked, needs a scan or does not fit. The client learns the reason when it reads that
   * region.
   */
  CompletionStage<ScanChangesResponse> regions(
      Query query, List<RegionVersion> wanted, long bytesMax) {
    memoryLocks.observeRead(query.view().readTs());
    return reads.onWorker(
        query.region(),
        () -> {
          ScanChangesResponse.Builder response = ScanChangesResponse.newBuilder();
          long bytesLeft = bytesMax / PAGE_SHARES;
          for (RegionVersion region : wanted) {
            if (bytesLeft <= 0 || query.region().deadline().isExpired(time)) {
              break;
            }
            try {
              bytesLeft -= add(query, region, bytesLeft, response);
            } catch (RuntimeException reportedByOwnRequest) {
              LOG.debug("A change query omits region {}", region.getId(), reportedByOwnRequest);
            }
          }
          return response.build();
        });
  }

  /** Adds a region's changes, or the term of a replica that cannot read. Returns the bytes read. */
  private long add(
      Query query, RegionVersion wanted, long bytesMax, ScanChangesResponse.Builder response) {
    RegionView known = regions.region(wanted.getId()).orElse(null);
    if (known == null
        || known.region().getRegionEpoch().getVersion() != wanted.getEpoch().getVersion()) {
      return 0;
    }
    KeyRange keys = RegionBounds.of(known.region()).userKeys().within(query.keys());
    if (keys.isEmpty() || memoryLocks.blockingSealed(keys, query.view()).isPresent()) {
      return 0;
    }
    RegionContext context =
        new RegionContext(
            wanted.getId(),
            wanted.getEpoch(),
            known.peer(),
            0,
            false,
            false,
            query.region().caller());
    LeaderSnapshot leader = regions.leaderSnapshot(context).orElse(null);
    if (leader == null) {
      response.addReplicasBuilder().setPeerId(known.peer().getId()).setTerm(known.term());
      return 0;
    }
    try (RegionSnapshot snapshot = leader.snapshot()) {
      ChangeReads.Request request =
          new ChangeReads.Request(
              keys.start(), keys.end(), query.wanted().wanted(), Optional.empty());
      Optional<SortedSet<Bytes>> changed =
          index.changedKeys(snapshot, ChangeReads.rangeOf(snapshot, request), request.wanted());
      if (changed.isEmpty()) {
        return 0;
      }
      ChangeReads.Result page =
          ChangeReads.read(snapshot, request, query.view(), bytesMax, range -> changed);
      long bytes = page.changes().stream().mapToLong(MvccChange::byteSize).sum();
      if (bytes <= bytesMax && page.rest().isEmpty() && page.locks().isEmpty()) {
        RegionChanges.Builder added =
            response.addRegionsBuilder().setRegionId(wanted.getId()).setTerm(snapshot.term());
        page.changes().forEach(change -> added.addChanges(message(change)));
        snapshot.region().getPeersList().stream()
            .filter(peer -> !leader.isLeased() && peer.getId() != known.peer().getId())
            .forEach(added::addMustConfirm);
      }
      return bytes;
    }
  }

  private static ScanChangesResponse response(ChangeReads.Result page) {
    if (!page.locks().isEmpty()) {
      return locked(page.locks());
    }
    ScanChangesResponse.Builder response = ScanChangesResponse.newBuilder();
    page.changes().forEach(change -> response.addChanges(message(change)));
    page.rest()
        .ifPresent(
            rest ->
                response.setRest(
                    Continuation.newBuilder()
                        .setStartKey(wrap(rest.key()))
                        .setFromVersion(rest.upTo())));
    return response.build();
  }

  private static Change message(MvccChange change) {
    Change.Builder message =
        Change.newBuilder()
            .setKey(wrap(change.key()))
            .setStartVersion(change.startTs())
            .setCommitVersion(change.commitTs())
            .setTxnSource(change.txnSource());
    change.value().ifPresent(value -> message.setValue(wrap(value)));
    change.previous().ifPresent(value -> message.setPreviousValue(wrap(value)));
    return message.build();
  }

  private static ScanChangesResponse locked(List<LockedKey> locks) {
    ScanChangesResponse.Builder response = ScanChangesResponse.newBuilder();
    locks.forEach(
        locked -> response.addErrors(KeyError.newBuilder().setLocked(LockInfos.of(locked))));
    return response.build();
  }

  private static ByteString wrap(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.unsafeArray());
  }
}
