package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.columnar.directory.ChunkDirectory;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.stream.ChangeStream;
import io.arrowraft.server.stream.StreamEvent;
import io.arrowraft.server.stream.StreamPosition;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.table.ColumnarPolicy;
import io.arrowraft.table.TableKeys;
import io.arrowraft.table.TableSchema;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The {@link ColumnarPolicy} of each table, and the replicas to apply them to. Applying is
 * idempotent: it requests only the builds that are missing.
 */
record ChunkPolicies(List<TableSchema> tables, List<Region> replicas) {

  /** Requests the builds of eager tables and drops the chunks of disabled tables. */
  void apply(FollowedRegions regions, ColumnarTier.Wiring wiring, boolean mayBuild) {
    Set<Long> disabled = new TreeSet<>();
    Map<Long, List<ScanColumn>> eager = new LinkedHashMap<>();
    for (TableSchema table : tables) {
      ColumnarPolicy policy = ColumnarPolicy.of(table);
      List<ScanColumn> columns =
          policy.columnsOf(table).stream()
              .flatMap(column -> ScanColumn.partsOf(table, column).stream())
              .map(ScanColumn::inChunk)
              .toList();
      if (policy.mode() == ColumnarPolicy.Mode.OFF) {
        disabled.add(table.tableId());
      } else if (mayBuild && policy.mode() == ColumnarPolicy.Mode.EAGER) {
        eager.put(table.tableId(), columns);
      }
    }
    regions.disable(disabled);
    for (Region replica : replicas) {
      KeyRange bounds = RegionBounds.of(replica).range();
      eager.forEach(
          (tableId, columns) -> {
            if (ChunkDirectory.plainPart(TableKeys.tableRange(tableId), bounds).isPresent()) {
              request(regions, wiring, replica, tableId, columns);
            }
          });
    }
  }

  private static void request(
      FollowedRegions regions,
      ColumnarTier.Wiring wiring,
      Region replica,
      long tableId,
      List<ScanColumn> columns) {
    synchronized (regions) {
      Optional<FollowedRegion> found =
          regions.find(replica.getId()).or(() -> position(wiring, replica).map(regions::follow));
      if (found.isEmpty()) {
        return;
      }
      FollowedRegion region = found.get();
      region.directory.requestColumns(tableId, columns, wiring.time().nanos());
      if (region.nextStep(tableId, TableKeys.tableRange(tableId), replica).isPresent()) {
        region.requestBackgroundBuild(tableId);
      }
    }
  }

  /** Returns a replica's current position, or empty if it has been removed. */
  private static Optional<StreamPosition> position(ColumnarTier.Wiring wiring, Region replica) {
    try (ChangeStream stream =
        wiring.streams().subscribe(replica.getId(), ChunkBuilds.SUBSCRIBER)) {
      if (stream.poll().orElse(null) instanceof StreamEvent.Snapshot snapshot) {
        snapshot.data().close();
        return stream.position();
      }
      return Optional.empty();
    }
  }
}
