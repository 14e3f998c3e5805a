package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.columnar.directory.ChunkDirectory;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.columnar.RecentImports.ImportedRows;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.table.ColumnarPolicy;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * The {@link ColumnarPolicy} of each table, and the replicas to apply them to. Applying is
 * idempotent: it requests only the builds that are missing. An import stays pending until none is
 * missing, so a build that a split has interrupted is requested again.
 *
 * @param imported the imports that were pending when the catalog was read, by table id
 * @param completed receives the imports that need no more builds
 */
record ChunkPolicies(
    TableCatalog.Schemas tables,
    List<Region> replicas,
    Map<Long, ImportedRows> imported,
    BiConsumer<Long, ImportedRows> completed) {

  /** Requests the builds of eager and imported tables and drops the chunks of disabled tables. */
  void apply(FollowedRegions regions, long now) {
    boolean mayBuild = !regions.isDiskFull();
    Set<Long> disabled = new TreeSet<>();
    for (TableSchema table : tables.published()) {
      ColumnarPolicy.Mode mode = ColumnarPolicy.of(table).mode();
      if (mode == ColumnarPolicy.Mode.OFF) {
        disabled.add(table.tableId());
      }
      boolean pending = mayBuild && request(regions, now, table, mode == ColumnarPolicy.Mode.EAGER);
      if (!pending && imported.containsKey(table.tableId())) {
        completed.accept(table.tableId(), imported.get(table.tableId()));
      }
    }
    regions.disable(disabled);
    for (TableSchema table : tables.staged()) {
      // Each run of unsorted input invalidates the chunks of earlier runs, so wait for the last.
      if (mayBuild && !imported.get(table.tableId()).overlapping()) {
        request(regions, now, table, false);
      }
    }
  }

  /** Requests a table's missing builds, and returns whether there may be any. */
  private boolean request(
      FollowedRegions regions, long now, TableSchema table, boolean everywhere) {
    ColumnarPolicy policy = ColumnarPolicy.of(table);
    ImportedRows rows = imported.get(table.tableId());
    if (policy.mode() == ColumnarPolicy.Mode.OFF || (!everywhere && rows == null)) {
      return false;
    }
    List<ScanColumn> columns =
        policy.columnsOf(table).stream()
            .flatMap(column -> ScanColumn.partsOf(table, column).stream())
            .map(ScanColumn::inChunk)
            .toList();
    KeyRange all = TableKeys.tableRange(table.tableId());
    boolean pending = false;
    for (Region replica : replicas) {
      if (ChunkDirectory.plainPart(all, RegionBounds.of(replica).range())
          .filter(part -> everywhere || rows.overlaps(part))
          .isPresent()) {
        pending |= regions.requestBackgroundBuild(replica, table.tableId(), columns, now);
      }
    }
    return pending;
  }
}
