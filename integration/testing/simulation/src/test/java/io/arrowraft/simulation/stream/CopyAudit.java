package io.arrowraft.simulation.stream;

import io.arrowraft.keys.Bytes;
import io.arrowraft.server.changes.CommitIndex;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.storage.mvcc.ChangeScan;
import io.arrowraft.storage.mvcc.MvccChange;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/** Verifies data derived from a change stream against the store's disk. */
final class CopyAudit {
  private static final ChangeScan.Limits ONE_PAGE =
      new ChangeScan.Limits(Long.MAX_VALUE, Long.MAX_VALUE);

  private CopyAudit() {}

  /** Describes the first row in which the copy differs from the region at a timestamp, if any. */
  static Optional<String> differenceOfRows(RowCopy copy, RegionSnapshot view, long timestamp) {
    Map<Bytes, Bytes> rows = copy.rowsAt(timestamp);
    for (MvccChange row :
        scan(view, Optional.empty(), new ChangeScan.ChangeFilter(0, timestamp, false, true))) {
      Optional<Bytes> copied = Optional.ofNullable(rows.remove(row.key()));
      if (!copied.equals(row.value())) {
        return Optional.of(
            "the copy differs at %d: it has %s for %s".formatted(timestamp, copied, row));
      }
    }
    return rows.keySet().stream()
        .findFirst()
        .map(key -> "the copy differs at %d: the region has no %s".formatted(timestamp, key));
  }

  /**
   * Compares the changes that the commit index returns for a timestamp interval with those of a
   * full scan. Returns a description of the difference, or empty if they match.
   */
  static Optional<String> differenceOfChanges(RegionSnapshot view, long after, long upTo) {
    ChangeScan.ChangeFilter wanted = new ChangeScan.ChangeFilter(after, upTo, true, false);
    return new CommitIndex(new SimpleMeterRegistry())
        .changedKeys(view, RegionBounds.of(view.region()).range(), wanted)
        .map(keys -> scan(view, Optional.of(keys), wanted))
        .filter(found -> !found.equals(scan(view, Optional.empty(), wanted)))
        .map(found -> "the index differs from a scan for %s: it finds %s".formatted(wanted, found));
  }

  private static List<MvccChange> scan(
      RegionSnapshot view, Optional<SortedSet<Bytes>> keys, ChangeScan.ChangeFilter wanted) {
    return ChangeScan.run(
            view.data(),
            RegionBounds.of(view.region()).range(),
            keys,
            wanted,
            Optional.empty(),
            ONE_PAGE)
        .changes();
  }
}
