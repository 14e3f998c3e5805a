package io.arrowraft.pd.unsaferecovery;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.ReplayPosition;
import io.arrowraft.proto.store.ReplicaReport;
import java.util.Comparator;
import java.util.List;

/** A replica on a surviving store, as that store reported it. */
record Survivor(long storeId, ReplicaReport report) {
  /** Raft's order of logs: by the term of the last entry, then by its index. */
  private static final Comparator<ReplayPosition> LOG_ORDER =
      Comparator.comparingLong(ReplayPosition::getTerm).thenComparingLong(ReplayPosition::getIndex);

  Region region() {
    return report.getRegion();
  }

  long regionId() {
    return region().getId();
  }

  long version() {
    return region().getRegionEpoch().getVersion();
  }

  /**
   * Returns whether this replica has more of a range's history than {@code other}, by their
   * positions in the logs of the same regions. False if they have no region in common.
   */
  boolean isAheadOf(Survivor other) {
    List<ReplayPosition> own = report.getPositionsList();
    List<ReplayPosition> others = other.report.getPositionsList();
    for (int i = 0; i < own.size(); i++) {
      for (int j = 0; j < others.size(); j++) {
        if (own.get(i).getRegionId() == others.get(j).getRegionId()) {
          return isAhead(own.subList(i, own.size()), others.subList(j, others.size()));
        }
      }
    }
    return false;
  }

  private static boolean isAhead(List<ReplayPosition> own, List<ReplayPosition> others) {
    for (int i = 0; i < Math.min(own.size(), others.size()); i++) {
      int order = LOG_ORDER.compare(own.get(i), others.get(i));
      if (order != 0) {
        return order > 0;
      }
    }
    return own.size() > others.size();
  }
}
