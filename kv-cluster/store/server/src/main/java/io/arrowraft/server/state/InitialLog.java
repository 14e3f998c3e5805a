package io.arrowraft.server.state;

import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.raft.core.RaftStorage;

/**
 * The initial log position of a region that is created on all its replicas at once, by bootstrap or
 * split. The log behaves as if all entries up to this index had been applied and compacted. The
 * index is above zero so that an empty replica, which starts at zero, receives a snapshot.
 */
public final class InitialLog {
  public static final long INDEX = RaftStorage.BOOTSTRAP_INDEX;
  public static final long TERM = RaftStorage.BOOTSTRAP_TERM;

  private InitialLog() {}

  public static ApplyState applyState(RegionSizeStats counts) {
    return ApplyState.newBuilder()
        .setAppliedIndex(INDEX)
        .setAppliedTerm(TERM)
        .setCounts(counts.toProto())
        .build();
  }
}
