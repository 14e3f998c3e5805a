package io.arrowraft.server.split;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.proto.store.SplitCommand;
import io.arrowraft.raft.core.Entry;
import io.arrowraft.runtime.InvariantViolation;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.replica.ApplyContext;
import io.arrowraft.server.replica.PeerChanges;
import io.arrowraft.server.state.DataFamilies;
import io.arrowraft.server.state.InitialLog;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.server.state.RegionSizeStats;
import io.arrowraft.server.state.Retentions;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Applies the splits of one replica and decides for each new region whether to create its local
 * replica. The package documentation describes crash recovery. Confined to the replica's apply
 * loop.
 */
public final class SplitApply {
  /** Below this region size, the engine's estimates are too coarse to find empty parts. */
  private static final long ESTIMATED_BYTES_MIN = 1 << 20;

  /** A part counts as empty if the largest part stores this many times as much. */
  private static final int NEGLIGIBLE_RATIO = 100;

  private final Engine engine;
  private final long storeId;
  private final ApplyContext context;
  private boolean childrenReserved;

  /**
   * A new region whose data and state are in the engine but whose peer has not been started yet.
   */
  public record NewReplica(Region region, long peerId) {}

  public SplitApply(Engine engine, long storeId, ApplyContext context) {
    this.engine = engine;
    this.storeId = storeId;
    this.context = context;
  }

  /** Returns whether the next split must wait for {@link SplitChildReservations}. */
  public boolean awaitsChildren() {
    return !childrenReserved;
  }

  /** Records that the next split has exclusive access to the regions it creates. */
  public void childrenAreReserved() {
    childrenReserved = true;
  }

  /**
   * Durably applies a split, or rejects it if its epoch is stale. Returns the replicas to start.
   */
  public List<NewReplica> apply(Entry entry, RegionEpoch epoch, SplitCommand command) {
    if (!context.hasEpoch(epoch)) {
      context.reject(entry);
      return List.of();
    }
    childrenReserved = false;

    SplitParts parts = SplitParts.of(context.region(), command);
    // These calls read from the engine and may fail, so shrink the replica's range only afterwards.
    Function<Region, RegionSizeStats> counts = divideCounts(parts.all());
    List<NewReplica> created = write(context.batch(), parts, counts);
    context.setRegion(parts.remainder());
    context.setCounts(counts.apply(parts.remainder()));
    context.setRetention(Retentions.part(context.retention(), parts.remainder()));
    context.putRegionState();
    context.changed(entry, parts.all());
    context.announce(new RegionEvent.Split(context.region().getId(), entry.index(), parts.all()));
    for (NewReplica child : created) {
      PeerChanges.byId(child.region(), child.peerId())
          .ifPresent(
              peer ->
                  context.announce(
                      new RegionEvent.Created(child.region(), peer, InitialLog.INDEX)));
    }
    context.flush(true);
    return created;
  }

  /**
   * Divides the region's statistics evenly among the parts that contain data. An import splits off
   * an empty part after each full region, which must keep its whole size. The engine's estimates
   * are not used as weights, because they mix compressed and uncompressed bytes.
   */
  private Function<Region, RegionSizeStats> divideCounts(List<Region> parts) {
    RegionSizeStats whole = context.counts();
    RegionSizeStats even = whole.dividedBy(parts.size());
    if (whole.bytes() < ESTIMATED_BYTES_MIN) {
      return part -> even;
    }
    Map<Long, Long> stored = new TreeMap<>();
    parts.forEach(part -> stored.put(part.getId(), storedBytes(part)));
    long largest = Collections.max(stored.values());
    stored.values().removeIf(bytes -> bytes < largest / NEGLIGIBLE_RATIO);
    // Every part keeps a share of the garbage, so that garbage collection still visits it.
    return part ->
        (stored.containsKey(part.getId()) ? whole.dividedBy(stored.size()) : RegionSizeStats.ZERO)
            .withGarbage(even.garbage());
  }

  private long storedBytes(Region part) {
    byte[] start = part.getStartKey().toByteArray();
    byte[] end = part.getEndKey().toByteArray();
    return DataFamilies.all().stream()
        .mapToLong(family -> engine.approximateSize(family, start, end))
        .sum();
  }

  /** Adds the new regions' records to {@code batch} and returns the replicas to start. */
  private List<NewReplica> write(
      WriteBatch batch, SplitParts parts, Function<Region, RegionSizeStats> counts) {
    List<NewReplica> created = new ArrayList<>();
    for (Region child : parts.children()) {
      Peer peer =
          PeerChanges.onStore(child, storeId)
              .orElseThrow(
                  () ->
                      new InvariantViolation(
                          "the split creates no replica on this store",
                          "region",
                          child.getId(),
                          "store",
                          storeId));
      Optional<RegionState> known = RegionRecords.regionState(engine, child.getId());
      if (known.isPresent() && known.get().getPhase() != RegionPhase.TOMBSTONE) {
        // A snapshot already created this replica with newer data.
        continue;
      }
      if (known.isPresent() && known.get().getPeerId() >= peer.getId()) {
        // The replica was already created and removed, so no local replica owns its range.
        DataFamilies.deleteRange(batch, child);
        continue;
      }
      RegionRecords.putRegionState(
          batch,
          RegionState.newBuilder()
              .setPhase(RegionPhase.NORMAL)
              .setRegion(child)
              .setPeerId(peer.getId())
              .setRetention(Retentions.part(context.retention(), child))
              .build());
      RegionRecords.putApplyState(
          batch,
          child.getId(),
          InitialLog.applyState(counts.apply(child)).toBuilder()
              .setCommits(context.commits().toProto())
              .build());
      created.add(new NewReplica(child, peer.getId()));
    }
    return created;
  }
}
