package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.columnar.directory.ChunkDirectory;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** The imported rows for which this store has yet to build chunks. Thread-safe. */
final class RecentImports {
  /** Limits the ranges of all tables. Further imports get their chunks after a scan. */
  private static final int RANGES_MAX = 4096;

  /** An import is forgotten after this many catalog reads, which take about an hour. */
  private static final int READS_MAX = 70;

  /**
   * The imports into one table.
   *
   * @param ranges unencoded row keys, one range for each ingest
   * @param overlapping whether two of the ranges overlap, which means that the input is unsorted
   * @param lastRead the number of catalog reads before the last ingest
   */
  record ImportedRows(List<KeyRange> ranges, boolean overlapping, long lastRead) {
    boolean overlaps(KeyRange plain) {
      return ranges.stream().anyMatch(range -> range.intersection(plain).isPresent());
    }
  }

  private final Map<Long, ImportedRows> tables = new TreeMap<>();
  private long reads;

  /** Records an ingest if it has rows of a table and this replica serves their scans by default. */
  synchronized void add(RegionEvent.Ingested ingest, RegionView replica) {
    OptionalLong tableId =
        TableKeys.tableIdOf(Memcomparable.lowerBound(ingest.keys().start()).unsafeArray());
    if (tableId.isEmpty()
        || !servesScans(replica)
        || tables.values().stream().mapToInt(rows -> rows.ranges.size()).sum() >= RANGES_MAX) {
      return;
    }
    Optional<KeyRange> rows =
        ChunkDirectory.plainPart(TableKeys.tableRange(tableId.getAsLong()), ingest.keys());
    if (rows.isPresent()) {
      ImportedRows before =
          tables.getOrDefault(tableId.getAsLong(), new ImportedRows(List.of(), false, reads));
      List<KeyRange> ranges = new ArrayList<>(before.ranges);
      ranges.add(rows.get());
      tables.put(
          tableId.getAsLong(),
          new ImportedRows(ranges, before.overlapping || before.overlaps(rows.get()), reads));
    }
  }

  /** Scans go to a learner if the region has one, and otherwise to the leader. */
  private static boolean servesScans(RegionView replica) {
    List<Long> learners =
        replica.region().getPeersList().stream()
            .filter(peer -> peer.getRole() == PeerRole.Learner)
            .map(Peer::getId)
            .toList();
    return learners.isEmpty() ? replica.isLeader() : learners.contains(replica.peer().getId());
  }

  /** Returns the pending imports by table id, for one read of the catalog. */
  synchronized Map<Long, ImportedRows> forCatalogRead() {
    reads++;
    tables.values().removeIf(rows -> reads - rows.lastRead > READS_MAX);
    return new TreeMap<>(tables);
  }

  /** Forgets a table's imports, unless there have been more since {@code rows} was returned. */
  synchronized void complete(long tableId, ImportedRows rows) {
    tables.remove(tableId, rows);
  }
}
