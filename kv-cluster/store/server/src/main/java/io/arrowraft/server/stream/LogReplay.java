package io.arrowraft.server.stream;

import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.log.GroupLogState;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.server.replica.CommandCodec;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineReader;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads applied entries from the Raft log for streams that have fallen behind. Thread-safe. */
final class LogReplay {
  private static final Logger LOG = LoggerFactory.getLogger(LogReplay.class);
  private static final long READ_BYTES_MAX = 1 << 20;

  private final EngineReader engine;
  private final LogStore logs;

  LogReplay(EngineReader engine, LogStore logs) {
    this.engine = engine;
    this.logs = logs;
  }

  /**
   * Returns a batch of the applied entries that follow a position, ending at or before index {@code
   * last}.
   *
   * @return an empty list if the effect of the next entry cannot be determined from the log
   */
  List<StreamEvent.Applied> after(StreamPosition position, long last) {
    List<StreamEvent.Applied> replayed = new ArrayList<>();
    for (Entry entry : entries(position.regionId(), position.index(), last)) {
      Optional<List<WriteBatch.Operation>> mutations =
          CommandCodec.mutationsOf(entry, position.version(), position.merging());
      if (mutations.isEmpty()) {
        break;
      }
      replayed.add(new StreamEvent.Applied(entry.index(), mutations.get()));
    }
    return replayed;
  }

  private List<Entry> entries(long regionId, long after, long last) {
    Optional<ApplyState> applied = RegionRecords.applyState(engine, regionId);
    try {
      return applied.isPresent()
              && applied.get().getAppliedIndex() >= last
              && matches(regionId, after, applied.get())
          ? logs.entries(regionId, after + 1, last + 1, READ_BYTES_MAX)
          : List.of();
    } catch (CorruptDataException missing) {
      // The log was just compacted or destroyed, or is corrupt. Fall back to a snapshot.
      LOG.atInfo()
          .addKeyValue("region", regionId)
          .addKeyValue("reason", missing.getMessage())
          .log("Change stream cannot read the Raft log; falling back to a snapshot");
      return List.of();
    }
  }

  /**
   * Returns whether the Raft log holds the entries that were actually applied. After a snapshot or
   * a merge, the log may instead hold uncommitted entries at those indexes. By Raft's log matching
   * property, comparing the term of the last applied entry detects this.
   */
  private boolean matches(long regionId, long after, ApplyState applied) {
    long index = applied.getAppliedIndex();
    GroupLogState log = logs.load(regionId).orElse(GroupLogState.EMPTY);
    return log.truncatedIndex() <= after
        && log.lastIndex() >= index
        && logs.entries(regionId, index, index + 1, 1).get(0).term() == applied.getAppliedTerm();
  }
}
