package io.arrowraft.pd.region;

import java.util.List;
import java.util.Optional;

/** The result of applying a region report to the tree. */
public sealed interface ReportOutcome {

  /**
   * The report was applied.
   *
   * @param shapeChanged whether the range or peers changed, so that the persisted record is out of
   *     date
   * @param removed ids of the overlapping regions that were removed
   * @param previous the same region before the report, if it was known
   */
  record Accepted(boolean shapeChanged, List<Long> removed, Optional<RegionInfo> previous)
      implements ReportOutcome {
    public Accepted {
      removed = List.copyOf(removed);
    }
  }

  /** The report was ignored because the tree has newer information. */
  record Stale(String reason) implements ReportOutcome {}
}
