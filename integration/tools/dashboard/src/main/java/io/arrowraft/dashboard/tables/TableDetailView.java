package io.arrowraft.dashboard.tables;

import io.arrowraft.catalog.label.KeyLabel;
import io.arrowraft.dashboard.page.Paged;
import io.arrowraft.dashboard.source.Observed;
import java.util.List;
import java.util.Map;

/**
 * The view of one table's page.
 *
 * @param regions hot regions first, then in key order
 * @param catalog null if the catalog is readable
 */
public record TableDetailView(
    TablesView.TableRow table,
    List<ColumnRow> columns,
    List<IndexRow> indexes,
    Paged<RegionRow> regions,
    Observed.Staleness catalog,
    Map<Long, Observed.Staleness> staleStores) {
  /**
   * A column.
   *
   * @param chunkRows the rows of the chunks that contain the column, summed over all replicas
   */
  public record ColumnRow(String name, String type, boolean primaryKey, long chunkRows) {}

  /** A secondary index. */
  public record IndexRow(
      String name, List<String> columns, boolean unique, String state, TablesView.Usage usage) {}

  /**
   * A region that contains rows or index entries of the table.
   *
   * @param leaderStore 0 if the region has no leader
   */
  public record RegionRow(
      long id,
      KeyLabel range,
      long leaderStore,
      boolean hot,
      long bytes,
      double readsPerSecond,
      double writesPerSecond,
      List<ReplicaChunks> replicas) {}

  /**
   * The column chunks of one replica.
   *
   * @param staleness null if the store has responded
   */
  public record ReplicaChunks(
      long storeId, List<String> columns, TablesView.Chunks chunks, Observed.Staleness staleness) {}
}
