package io.arrowraft.server.snapshot;

import io.arrowraft.proto.store.SnapshotChunk;
import io.arrowraft.proto.store.SnapshotManifest;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.server.state.VersionedProto;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.zip.CRC32C;

/** Receives the chunks of one snapshot and stores them until it is installed. */
final class SnapshotStaging {
  /** The state of the staging process. */
  enum Progress {
    WANTS_MORE,
    COMPLETE,
    /** The checksum, chunk count or order is wrong, so the staged data is unusable. */
    DAMAGED
  }

  private final Engine engine;
  private final SnapshotManifest manifest;
  private final CRC32C checksum = new CRC32C();
  private int chunks;
  private Progress progress = Progress.WANTS_MORE;

  /** Starts staging, after removing any chunks left by an earlier attempt. */
  SnapshotStaging(Engine engine, SnapshotManifest manifest) {
    this.engine = engine;
    this.manifest = manifest;
    discard();
  }

  SnapshotManifest manifest() {
    return manifest;
  }

  /** Returns the number of chunks received. */
  int chunks() {
    return chunks;
  }

  Progress progress() {
    return progress;
  }

  Progress add(byte[] bytes) {
    if (progress != Progress.WANTS_MORE) {
      progress = Progress.DAMAGED;
      return progress;
    }
    SnapshotChunk chunk;
    try {
      chunk = VersionedProto.decode(bytes, SnapshotChunk.parser());
    } catch (io.arrowraft.runtime.InvariantViolation malformed) {
      // Malformed bytes from the network do not indicate a fault in this store.
      progress = Progress.DAMAGED;
      return progress;
    }
    if (chunk.hasSeal()) {
      boolean whole =
          chunk.getSeal().getChunks() == chunks
              && chunk.getSeal().getChecksum() == (int) checksum.getValue();
      progress = whole ? Progress.COMPLETE : Progress.DAMAGED;
    } else if (chunk.getKeysCount() != chunk.getValuesCount()) {
      progress = Progress.DAMAGED;
    } else {
      WriteBatch batch = new WriteBatch();
      RegionRecords.putChunk(batch, manifest.getRegion().getId(), chunks, chunk);
      engine.write(batch, false);
      checksum.update(bytes);
      chunks++;
    }
    return progress;
  }

  /** Removes the staged chunks. */
  void discard() {
    WriteBatch batch = new WriteBatch();
    RegionRecords.deleteChunks(batch, manifest.getRegion().getId());
    engine.write(batch, false);
  }
}
