package io.arrowraft.server.apply;

import io.arrowraft.proto.store.CommitMergeCommand;
import java.util.List;

/** A condition that must be met elsewhere on this store before an entry can be applied. */
public sealed interface ApplyDependency {
  /** The local replica of the merge's source region must apply the rest of its log and stop. */
  record Source(CommitMergeCommand merge) implements ApplyDependency {}

  /**
   * The new regions of a split must be reserved, so that no other code path creates, changes or
   * removes their replicas. Otherwise two event loops could write their records concurrently.
   */
  record Children(List<Long> regionIds) implements ApplyDependency {
    public Children {
      regionIds = List.copyOf(regionIds);
    }
  }

  /**
   * The entry needs data that this replica does not have and will never receive. The replica stops
   * applying and must be replaced by a new one that copies its data from another replica.
   */
  record Replacement(String reason) implements ApplyDependency {}
}
