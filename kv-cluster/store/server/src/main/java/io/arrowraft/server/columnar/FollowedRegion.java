package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.columnar.directory.BuildStep;
import io.arrowraft.coprocessor.columnar.directory.Chunk;
import io.arrowraft.coprocessor.columnar.directory.ChunkDirectory;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.stream.ChangeStream;
import io.arrowraft.server.stream.StreamPosition;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.table.row.TableKeys;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A replica's chunks and the change stream that keeps them up to date. Guarded by {@link
 * FollowedRegions}.
 */
final class FollowedRegion {
  final long id;
  final ChangeStream stream;
  final ChunkDirectory directory;

  /** Pending builds by table id, oldest first. */
  final Map<Long, BuildRequest> buildRequests = new LinkedHashMap<>();

  /**
   * True while the stream is being polled. Prevents mutual recursion between the two regions of a
   * merge.
   */
  boolean feeding;

  /** A pass over a table's rows in the region that builds any missing chunks and columns. */
  static final class BuildRequest {
    final long tableId;

    /** The earliest read timestamp that newly built chunks should serve. */
    long readTs;

    /** Whether a query needs the build. Only such a build may evict other chunks. */
    boolean forQuery;

    /** The key range that the pass has yet to process. */
    KeyRange rest;

    /**
     * Whether another pass must follow, because the range already processed may need new builds.
     */
    boolean needsAnotherPass;

    BuildRequest(long tableId) {
      this.tableId = tableId;
      this.rest = TableKeys.tableRange(tableId);
    }
  }

  FollowedRegion(long id, ChangeStream stream, ChunkDirectory directory) {
    this.id = id;
    this.stream = stream;
    this.directory = directory;
  }

  /**
   * Returns the index of the last entry applied to the deltas, or -1 while the stream waits for a
   * snapshot.
   */
  long index() {
    return stream.position().map(StreamPosition::index).orElse(-1L);
  }

  /**
   * Returns whether the deltas have reached {@code appliedIndex} and are at the epoch version of
   * {@code region}.
   */
  boolean covers(Region region, long appliedIndex) {
    return stream
        .position()
        .filter(at -> at.index() >= appliedIndex)
        .filter(at -> at.version() == region.getRegionEpoch().getVersion())
        .isPresent();
  }

  void requestBuild(long tableId, long readTs) {
    boolean inProgress = buildRequests.containsKey(tableId);
    BuildRequest requestBuild = buildRequests.computeIfAbsent(tableId, BuildRequest::new);
    requestBuild.readTs = Timestamps.max(requestBuild.readTs, readTs);
    requestBuild.needsAnotherPass = inProgress;
    requestBuild.forQuery = true;
  }

  /** Requests a build that no query has triggered. */
  void requestBackgroundBuild(long tableId) {
    boolean inProgress = buildRequests.containsKey(tableId);
    buildRequests.computeIfAbsent(tableId, BuildRequest::new).needsAnotherPass = inProgress;
  }

  /** Requests a build of the keys of a dropped chunk that are in this region. */
  void requestReplacement(Chunk dropped) {
    long tableId = dropped.header().tableId();
    directory.requestColumns(tableId, dropped.columns().keySet(), dropped.usedAt());
    requestBackgroundBuild(tableId);
  }

  /** Continues the pending builds of a region that was split into or merged into this one. */
  void inheritBuilds(FollowedRegion predecessor, long now) {
    for (TableScan table : predecessor.directory.requestedScans()) {
      if (predecessor.buildRequests.containsKey(table.tableId())) {
        directory.requestColumns(table.tableId(), table.columns(), now);
        requestBackgroundBuild(table.tableId());
      }
    }
  }

  /** Returns the next build step for the part of a table's row range that is in the region. */
  Optional<BuildStep> nextStep(long tableId, KeyRange rows, Region region) {
    return ChunkDirectory.plainPart(rows, RegionBounds.of(region).range())
        .flatMap(range -> directory.nextStep(tableId, range));
  }
}
