package io.arrowraft.server.fakes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.server.region.ClosedTimestamp;
import io.arrowraft.server.region.CollectStep;
import io.arrowraft.server.region.LeaderSnapshot;
import io.arrowraft.server.region.Leadership;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionHash;
import io.arrowraft.server.region.RegionLoad;
import io.arrowraft.server.region.RegionObservers;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.region.UndeterminedResultException;
import io.arrowraft.server.state.LocalSafePoint;
import io.arrowraft.server.state.Mutations;
import io.arrowraft.storage.engine.SortedFiles;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.memory.MemoryEngine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A fake {@link RegionStore} with single-replica regions on an in-memory engine. Tests can delay
 * its writes.
 */
public final class InMemoryRegions implements RegionStore {
  private final RegionLoad load = new RegionLoad();
  private final List<Long> damaged = new java.util.concurrent.CopyOnWriteArrayList<>();
  private final MemoryEngine engine = new MemoryEngine();
  private final TreeMap<Long, Region> regions = new TreeMap<>();
  private final RegionObservers observers = new RegionObservers();
  private final Deque<Runnable> heldWrites = new ArrayDeque<>();
  private volatile boolean undetermined;
  private final LocalSafePoint safePoint = LocalSafePoint.of(engine);
  private final List<CollectStep> collected = new java.util.concurrent.CopyOnWriteArrayList<>();
  private long term = 1;
  private long applied = 1;
  private boolean leading = true;
  private boolean isolated;
  private boolean running = true;
  private Runnable afterLookUp = () -> {};
  private boolean holdWrites;
  private int openSnapshots;
  private long largestWrite;

  public InMemoryRegions() {
    addRegion(1, "", "");
  }

  public synchronized void addRegion(long id, String start, String end) {
    addRegion(id, start.getBytes(UTF_8), end.getBytes(UTF_8));
  }

  public synchronized void addRegion(long id, byte[] start, byte[] end) {
    regions.put(
        id,
        Region.newBuilder()
            .setId(id)
            .setStartKey(ByteString.copyFrom(start))
            .setEndKey(ByteString.copyFrom(end))
            .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(1))
            .addPeers(peer())
            .build());
  }

  public static Peer peer() {
    return Peer.newBuilder().setId(11).setStoreId(1).build();
  }

  /** Queues subsequent writes until {@link #applyHeld} is called. */
  public synchronized void holdWrites() {
    holdWrites = true;
  }

  public void applyHeld() {
    List<Runnable> writes;
    synchronized (this) {
      holdWrites = false;
      writes = new ArrayList<>(heldWrites);
      heldWrites.clear();
    }
    writes.forEach(Runnable::run);
  }

  public synchronized int heldWrites() {
    return heldWrites.size();
  }

  public synchronized void loseLeadership() {
    leading = false;
  }

  /** Applies later writes, but reports that their outcome is unknown. */
  public void loseOutcomes() {
    undetermined = true;
  }

  /** Sets whether replica reads fail too, as they do when no leader is reachable. */
  public synchronized void setIsolated(boolean on) {
    isolated = on;
  }

  public synchronized void regainLeadership() {
    leading = true;
    term++;
  }

  /** Returns the size of the largest write so far, in bytes of keys and values. */
  public synchronized long largestWrite() {
    return largestWrite;
  }

  public synchronized int openSnapshots() {
    return openSnapshots;
  }

  public MemoryEngine engine() {
    return engine;
  }

  @Override
  public long storeId() {
    return 1;
  }

  @Override
  public synchronized Optional<RegionErrorException> outdated(RegionContext request) {
    Region region = regions.get(request.regionId());
    return region == null
            || !leading
            || request.epoch().getVersion() >= region.getRegionEpoch().getVersion()
        ? Optional.empty()
        : Optional.of(RegionErrors.epochNotMatch(region.getId(), List.of(region)));
  }

  @Override
  public synchronized CompletionStage<RegionSnapshot> snapshot(RegionContext request) {
    try {
      Region region = check(request);
      long index = applied;
      openSnapshots++;
      return CompletableFuture.completedFuture(
          new RegionSnapshot(
              region,
              term,
              () -> index,
              new CountedSnapshot(engine.snapshot(), this::closed),
              load,
              safePoint.timestamp()));
    } catch (RuntimeException rejected) {
      return CompletableFuture.failedFuture(rejected);
    }
  }

  @Override
  public CompletionStage<RegionSnapshot> snapshot(RegionContext request, byte[] payload) {
    return snapshot(request);
  }

  @Override
  public synchronized Optional<LeaderSnapshot> leaderSnapshot(RegionContext request) {
    return leading && !isolated
        ? Optional.of(new LeaderSnapshot(snapshot(request).toCompletableFuture().join(), true))
        : Optional.empty();
  }

  @Override
  public Optional<Leadership> leadership(long regionId) {
    return Optional.empty();
  }

  @Override
  public void setClosed(long regionId, ClosedTimestamp closed) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void reportCorrupt(long regionId, String reason) {
    damaged.add(regionId);
  }

  /** Returns the ids of the regions reported as corrupt, in order. */
  public List<Long> damaged() {
    return damaged;
  }

  private synchronized void closed() {
    openSnapshots--;
  }

  private Region check(RegionContext request) {
    Region region = regions.get(request.regionId());
    if (region == null) {
      throw RegionErrors.regionNotFound(request.regionId());
    }
    if (isolated || (!leading && !request.replicaRead())) {
      throw RegionErrors.notLeader(request.regionId(), Optional.empty());
    }
    if (request.epoch().getVersion() != region.getRegionEpoch().getVersion()) {
      throw RegionErrors.epochNotMatch(request.regionId(), List.of(region));
    }
    return region;
  }

  @Override
  public CompletionStage<Void> write(
      RegionContext request, long inTerm, List<WriteBatch.Operation> mutations) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Runnable apply = () -> apply(request, inTerm, mutations, done);
    synchronized (this) {
      largestWrite = Math.max(largestWrite, batch(mutations).byteSize());
      if (holdWrites) {
        heldWrites.add(apply);
        return done;
      }
    }
    apply.run();
    return undetermined
        ? CompletableFuture.failedFuture(
            new UndeterminedResultException(request.regionId(), "lost"))
        : done;
  }

  private void apply(
      RegionContext request,
      long inTerm,
      List<WriteBatch.Operation> mutations,
      CompletableFuture<Void> done) {
    try {
      synchronized (this) {
        check(request);
        if (inTerm != 0 && inTerm != term) {
          throw RegionErrors.staleCommand("the term has changed");
        }
        engine.write(batch(mutations), false);
        applied++;
      }
      done.complete(null);
    } catch (RuntimeException rejected) {
      done.completeExceptionally(rejected);
    }
  }

  private static WriteBatch batch(List<WriteBatch.Operation> mutations) {
    WriteBatch batch = new WriteBatch();
    for (WriteBatch.Operation mutation : mutations) {
      if (mutation instanceof WriteBatch.Put put) {
        batch.put(put.family(), put.key(), put.value());
      } else if (mutation instanceof WriteBatch.Delete delete) {
        batch.delete(delete.family(), delete.key());
      } else if (mutation instanceof WriteBatch.DeleteRange range) {
        batch.deleteRange(range.family(), range.start(), range.end());
      }
    }
    return batch;
  }

  @Override
  public CompletionStage<Void> collect(RegionContext request, long inTerm, CollectStep step) {
    safePoint.raise(step.safePoint());
    collected.add(step);
    return write(request, inTerm, step.removals());
  }

  /** Returns the proposed garbage collection steps, in order. */
  public List<CollectStep> collected() {
    return collected;
  }

  @Override
  public void raiseSafePoint(long timestamp) {
    safePoint.raise(timestamp, engine);
  }

  @Override
  public long safePoint() {
    return safePoint.timestamp();
  }

  @Override
  public synchronized CompletionStage<Void> ingest(RegionContext request, List<StagedFile> files) {
    try {
      check(request);
      engine.ingest(
          files.stream()
              .map(
                  file ->
                      new SortedFiles.Name(file.getName(), Mutations.familyOf(file.getFamily())))
              .toList());
      applied++;
      return CompletableFuture.completedFuture(null);
    } catch (RuntimeException rejected) {
      return CompletableFuture.failedFuture(rejected);
    }
  }

  @Override
  public synchronized CompletionStage<Long> readIndex(RegionContext request) {
    try {
      check(request);
      return CompletableFuture.completedFuture(applied);
    } catch (RuntimeException rejected) {
      return CompletableFuture.failedFuture(rejected);
    }
  }

  @Override
  public synchronized CompletionStage<List<Region>> split(
      RegionContext request, List<byte[]> splitKeys) {
    try {
      Region whole = check(request);
      List<byte[]> keys = new ArrayList<>(splitKeys);
      keys.sort(Arrays::compareUnsigned);
      RegionEpoch epoch = whole.getRegionEpoch().toBuilder().setVersion(1L + keys.size()).build();
      List<Region> parts = new ArrayList<>();
      ByteString start = whole.getStartKey();
      for (int i = 0; i <= keys.size(); i++) {
        ByteString end = i < keys.size() ? ByteString.copyFrom(keys.get(i)) : whole.getEndKey();
        long id = i == keys.size() ? whole.getId() : 100 + i;
        Region part =
            whole.toBuilder()
                .setId(id)
                .setStartKey(start)
                .setEndKey(end)
                .setRegionEpoch(epoch)
                .build();
        regions.put(id, part);
        parts.add(part);
        start = end;
      }
      return CompletableFuture.completedFuture(parts);
    } catch (RuntimeException rejected) {
      return CompletableFuture.failedFuture(rejected);
    }
  }

  @Override
  public CompletionStage<RegionHash> regionHash(long regionId) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("not supported by this fake"));
  }

  /** Sets an action to run right after {@link #storedRegions} has listed the regions. */
  public synchronized void afterLookUp(Runnable next) {
    afterLookUp = next;
  }

  @Override
  public synchronized CompletionStage<List<Region>> storedRegions() {
    List<Region> held = List.copyOf(regions.values());
    afterLookUp.run();
    return CompletableFuture.completedFuture(held);
  }

  /**
   * Sets whether {@code region} and {@code regions} report the replicas as running. Stopped
   * replicas keep their data.
   */
  public synchronized void setRunning(boolean on) {
    running = on;
  }

  @Override
  public synchronized Optional<RegionView> region(long regionId) {
    return Optional.ofNullable(running ? regions.get(regionId) : null)
        .map(
            region ->
                new RegionView(
                    region,
                    peer(),
                    leading ? Optional.of(peer()) : Optional.empty(),
                    term,
                    applied,
                    0,
                    0));
  }

  @Override
  public synchronized List<RegionView> regions() {
    return regions.keySet().stream().flatMap(id -> region(id).stream()).toList();
  }

  @Override
  public RegionLoad load(long regionId) {
    return load;
  }

  @Override
  public RegionObservers observers() {
    return observers;
  }
}
