package io.arrowraft.server.replica;

import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.EngineReader;
import java.util.List;
import java.util.TreeMap;

/**
 * Ensures that no two log entries ingest the same file, which could otherwise happen when a client
 * retries after a timeout. Ingesting a file deletes it on every replica, so no replica could apply
 * the second entry and all would be marked corrupt. Confined to the region's event loop.
 */
final class PendingIngests {
  private final Replica peer;
  private final EngineReader engine;

  /** Files of the entries proposed in {@link #term} that may not be applied yet, by log index. */
  private final TreeMap<Long, List<StagedFile>> inFlight = new TreeMap<>();

  private long term;
  private long lastIndex;

  PendingIngests(Replica peer, EngineReader engine) {
    this.peer = peer;
    this.engine = engine;
  }

  /** Returns the index of the last ingest entry proposed by this replica. */
  long lastIndex() {
    return lastIndex;
  }

  void proposed(long index, List<StagedFile> files) {
    inFlight.put(index, files);
    lastIndex = index;
  }

  /** Rejects files that are already referenced by a log entry or have already been ingested. */
  void requireUnused(List<StagedFile> files) {
    if (!peer.hasAppliedInTerm()) {
      throw RegionErrors.staleCommand(
          "region "
              + peer.regionId()
              + " may still have to ingest files proposed by its previous leader");
    }
    if (term != peer.group().role().term()) {
      term = peer.group().role().term();
      inFlight.clear();
    }
    inFlight.headMap(peer.appliedIndex(), true).clear();
    for (StagedFile file : files) {
      if (inFlight.values().stream().anyMatch(others -> others.contains(file))) {
        throw RegionErrors.serverIsBusy(
            BusyCause.OPERATION_IN_PROGRESS,
            "file " + file.getName() + " is already being ingested");
      }
      if (RegionRecords.stagedFile(engine, file.getName()).isEmpty()) {
        throw RegionErrors.other(
            "File " + file.getName() + " was already ingested or has expired. Upload it again.");
      }
    }
  }
}
