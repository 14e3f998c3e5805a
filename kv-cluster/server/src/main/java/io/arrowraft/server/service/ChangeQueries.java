package io.arrowraft.server.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.history.Change;
import io.arrowraft.proto.history.Continuation;
import io.arrowraft.proto.history.RegionChanges;
import io.arrowraft.proto.history.RegionVersion;
import io.arrowraft.proto.history.ScanChangesResponse;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.server.changes.CommitIndex;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/** Reads the changes of one region or of many, once the end timestamp is sealed. Thread-safe. */
final class ChangeQueries {
  /** The number of regions that are read concurrently for one request. */
  private static final int REGIONS_AT_ONCE = 128;

  /** Keeps a region that has lost its quorum from delaying the others. */
  private static final Duration REGIONS_TIMEOUT = Duration.ofSeconds(2);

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
   * Reads the regions that are cheap to read. The response omits a region that fails, is locked,
   * needs a scan or does not fit. The client learns the reason when it reads that region.
   */
  CompletionStage<ScanChangesResponse> regions(
      Query query, List<RegionVersion> wanted, long bytesMax) {
    memoryLocks.observeRead(query.view().readTs());
    Deadline deadline = query.region().deadline().min(Deadline.after(REGIONS_TIMEOUT, time));
    Query limited =
        new Query(query.region().until(deadline), query.call(), query.wanted(), query.view());
    AtomicLong bytesLeft = new AtomicLong(bytesMax / PAGE_SHARES);
    ScanChangesResponse.Builder response = ScanChangesResponse.newBuilder();
    List<List<RegionVersion>> groups = new ArrayList<>();
    for (int from = 0; from < wanted.size(); from += REGIONS_AT_ONCE) {
      groups.add(wanted.subList(from, Math.min(wanted.size(), from + REGIONS_AT_ONCE)));
    }
    return Async.forEach(
            groups,
            group -> {
              List<CompletableFuture<Optional<RegionChanges>>> parts =
                  group.stream().map(region -> region(limited, region, bytesLeft)).toList();
              return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                  .thenRun(
                      () ->
                          parts.forEach(
                              part ->
                                  part.getNow(Optional.empty()).ifPresent(response::addRegions)));
            })
        .thenApply(done -> response.build());
  }

  private CompletableFuture<Optional<RegionChanges>> region(
      Query query, RegionVersion wanted, AtomicLong bytesLeft) {
    RegionView known = regions.region(wanted.getId()).orElse(null);
    if (known == null
        || known.region().getRegionEpoch().getVersion() != wanted.getEpoch().getVersion()
        || bytesLeft.get() <= 0) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    KeyRange stored = RegionBounds.of(known.region()).range();
    KeyRange keys =
        new KeyRange(
                Memcomparable.lowerBound(stored.start()), Memcomparable.lowerBound(stored.end()))
            .within(query.keys());
    if (keys.isEmpty() || memoryLocks.blockingSealed(keys, query.view()).isPresent()) {
      return CompletableFuture.completedFuture(Optional.empty());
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
    ChangeReads.Request request =
        new ChangeReads.Request(
            keys.start(), keys.end(), query.wanted().wanted(), Optional.empty());
    return reads
        .read(
            context, query.call(), snapshot -> indexed(snapshot, request, query.view(), bytesLeft))
        .exceptionally(reportedByOwnRequest -> Optional.empty());
  }

  private Optional<RegionChanges> indexed(
      RegionSnapshot snapshot, ChangeReads.Request request, ReadView view, AtomicLong bytesLeft) {
    long bytesMax = bytesLeft.get();
    Optional<SortedSet<Bytes>> keys =
        bytesMax <= 0
            ? Optional.empty()
            : index.changedKeys(snapshot, ChangeReads.rangeOf(snapshot, request), request.wanted());
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    ChangeReads.Result page = ChangeReads.read(snapshot, request, view, bytesMax, range -> keys);
    long bytes = page.changes().stream().mapToLong(MvccChange::byteSize).sum();
    if (bytesLeft.addAndGet(-bytes) < 0 || page.rest().isPresent() || !page.locks().isEmpty()) {
      return Optional.empty();
    }
    RegionChanges.Builder changes =
        RegionChanges.newBuilder().setRegionId(snapshot.region().getId());
    page.changes().forEach(change -> changes.addChanges(message(change)));
    return Optional.of(changes.build());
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
