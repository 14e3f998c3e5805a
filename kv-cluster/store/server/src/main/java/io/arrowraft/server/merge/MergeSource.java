package io.arrowraft.server.merge;

import io.arrowraft.proto.store.RegionState;
import io.arrowraft.server.changes.IndexedCommits;
import io.arrowraft.server.state.RegionSizeStats;
import java.util.Objects;

/**
 * A source replica that has applied its log up to the entry that prepared its merge, and has
 * stopped applying.
 *
 * @param state the region state as stored in the engine
 */
public record MergeSource(
    RegionState state, long appliedIndex, RegionSizeStats counts, IndexedCommits commits) {
  public MergeSource {
    Objects.requireNonNull(state, "state");
    Objects.requireNonNull(counts, "counts");
  }
}
