package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.columnar.directory.BuildStep;
import io.arrowraft.coprocessor.columnar.directory.ChunkDirectory;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.stream.ChangeStream;
import io.arrowraft.server.stream.StreamPosition;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.table.TableKeys;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * One replica's chunks, and the stream that keeps them fresh. Guarded by {@link FollowedRegions}.
 */
final class FollowedRegion {
  final long id;
  final ChangeStream stream;
  final ChunkDirectory directory;

  /** The builds that are due, by table, the oldest first. */
  final Map<Long, Demand> demands = new LinkedHashMap<>();

  /** Set while its stream is polled: the two regions of a merge each ask for the other. */
  boolean feeding;

  /** A pass over a table's rows in the region, which builds whatever it finds lacking. */
  static final class Demand {
    final long tableId;

    /** New chunks should serve reads from this timestamp on. */
    long readTs;

    /** What the pass has before it. */
    KeyRange rest;

    /** Whether another pass is to follow, since something may be lacking behind this one. */
    boolean again;

    Demand(long tableId) {
      this.tableId = tableId;
      this.rest = TableKeys.tableRange(tableId);
    }
  }

  FollowedRegion(long id, ChangeStream stream, ChunkDirectory directory) {
    this.id = id;
    this.stream = stream;
    this.directory = directory;
  }

  /** The last entry that the deltas have; -1 while the stream waits for a snapshot. */
  long index() {
    return stream.position().map(StreamPosition::index).orElse(-1L);
  }

  /** Whether the deltas have all of a view, and the region has kept its range since. */
  boolean covers(Region region, long appliedIndex) {
    return stream
        .position()
        .filter(at -> at.index() >= appliedIndex)
        .filter(at -> at.version() == region.getRegionEpoch().getVersion())
        .isPresent();
  }

  void demand(long tableId, long readTs) {
    boolean underWay = demands.containsKey(tableId);
    Demand demand = demands.computeIfAbsent(tableId, Demand::new);
    demand.readTs = Timestamps.max(demand.readTs, readTs);
    demand.again = underWay;
  }

  /** The first thing to be built of some rows of a table, as far as a region has them. */
  Optional<BuildStep> nextStep(long tableId, KeyRange rows, Region region) {
    return ChunkDirectory.plainPart(rows, RegionBounds.of(region).range())
        .flatMap(range -> directory.nextStep(tableId, range));
  }
}
