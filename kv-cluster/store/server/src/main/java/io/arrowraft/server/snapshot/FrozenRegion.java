package io.arrowraft.server.snapshot;

import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.proto.store.SnapshotChunk;
import io.arrowraft.proto.store.SnapshotManifest;
import io.arrowraft.proto.store.SnapshotSeal;
import io.arrowraft.raft.core.RaftSnapshot;
import io.arrowraft.server.replica.PeerChanges;
import io.arrowraft.server.state.DataFamilies;
import io.arrowraft.server.state.Mutations;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.server.state.VersionedProto;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.EngineSnapshot;
import io.arrowraft.storage.engine.IterateOptions;
import java.util.Iterator;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A point-in-time view of a region at its applied index, which is read chunk by chunk to send a
 * Raft snapshot.
 */
final class FrozenRegion implements AutoCloseable {
  private final EngineSnapshot data;
  private final SnapshotManifest manifest;
  private final long chunkBytes;
  private final Iterator<ColumnFamily> families = DataFamilies.all().iterator();
  private final CRC32C checksum = new CRC32C();
  private ColumnFamily family;
  private EngineIterator pairs;
  private int chunks;
  private boolean sealed;

  private FrozenRegion(EngineSnapshot data, SnapshotManifest manifest, long chunkBytes) {
    this.data = data;
    this.manifest = manifest;
    this.chunkBytes = chunkBytes;
  }

  /**
   * Opens a point-in-time view of a region.
   *
   * @param id distinguishes this snapshot from others at the same index
   * @param chunkBytes target chunk size; a single larger key-value pair is still sent
   * @return empty if the local replica has no data to send
   */
  static Optional<FrozenRegion> open(Engine engine, long regionId, long id, long chunkBytes) {
    EngineSnapshot data = engine.snapshot();
    Optional<RegionState> state;
    Optional<ApplyState> applied;
    try {
      state = RegionRecords.regionState(data, regionId);
      applied = RegionRecords.applyState(data, regionId);
    } catch (EngineException unreadable) {
      data.close();
      throw unreadable;
    }
    if (state.isEmpty() || state.get().getPhase() != RegionPhase.NORMAL || applied.isEmpty()) {
      data.close();
      return Optional.empty();
    }
    SnapshotManifest.Builder manifest =
        SnapshotManifest.newBuilder()
            .setRegion(state.get().getRegion())
            .setIndex(applied.get().getAppliedIndex())
            .setTerm(applied.get().getAppliedTerm())
            .setId(id)
            .setCounts(applied.get().getCounts())
            .addAllMerged(state.get().getMergedList())
            .setSafePoint(RegionRecords.safePoint(data));
    if (state.get().hasRetention()) {
      manifest.setRetention(state.get().getRetention());
    }
    if (applied.get().hasCommits()) {
      manifest.setNewestCommit(applied.get().getCommits().getNewest());
    }
    return Optional.of(new FrozenRegion(data, manifest.build(), chunkBytes));
  }

  SnapshotManifest manifest() {
    return manifest;
  }

  /** Returns the Raft-level descriptor of the snapshot. */
  RaftSnapshot descriptor() {
    return new RaftSnapshot(
        manifest.getIndex(),
        manifest.getTerm(),
        PeerChanges.membership(manifest.getRegion()),
        VersionedProto.encode(manifest));
  }

  /** Decodes the manifest from a snapshot descriptor. */
  static SnapshotManifest manifestOf(RaftSnapshot snapshot) {
    return VersionedProto.decode(snapshot.data(), SnapshotManifest.parser());
  }

  /**
   * Returns the next chunk to send. The last chunk holds the chunk count and checksum; after it,
   * returns empty.
   */
  Optional<byte[]> next() {
    if (sealed) {
      return Optional.empty();
    }
    while (pairs == null || !pairs.valid()) {
      if (!nextFamily()) {
        sealed = true;
        return Optional.of(VersionedProto.encode(seal()));
      }
    }
    byte[] chunk = VersionedProto.encode(fill());
    checksum.update(chunk);
    chunks++;
    return Optional.of(chunk);
  }

  private boolean nextFamily() {
    closePairs();
    if (!families.hasNext()) {
      return false;
    }
    family = families.next();
    Region region = manifest.getRegion();
    IterateOptions range =
        IterateOptions.range(region.getStartKey().toByteArray(), region.getEndKey().toByteArray())
            .withoutFillingCache();
    pairs = data.iterator(family, range);
    pairs.seekToFirst();
    return true;
  }

  private SnapshotChunk fill() {
    SnapshotChunk.Builder chunk = SnapshotChunk.newBuilder().setFamily(Mutations.familyOf(family));
    long bytes = 0;
    while (pairs.valid() && bytes < chunkBytes) {
      byte[] key = pairs.key();
      byte[] value = pairs.value();
      chunk.addKeys(UnsafeByteOperations.unsafeWrap(key));
      chunk.addValues(UnsafeByteOperations.unsafeWrap(value));
      bytes += key.length + value.length;
      pairs.next();
    }
    return chunk.build();
  }

  private SnapshotChunk seal() {
    return SnapshotChunk.newBuilder()
        .setSeal(SnapshotSeal.newBuilder().setChunks(chunks).setChecksum((int) checksum.getValue()))
        .build();
  }

  private void closePairs() {
    if (pairs != null) {
      pairs.close();
      pairs = null;
    }
  }

  /** Releases the engine snapshot. Idempotent. */
  @Override
  public void close() {
    sealed = true;
    closePairs();
    data.close();
  }
}
