package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.columnar.directory.Chunk;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.proto.store.ChunkSummary;
import io.arrowraft.proto.store.ListChunksRequest;
import io.arrowraft.proto.store.ListChunksResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Summarizes a store's column chunks by table and by region. */
final class ChunkListing {
  private ChunkListing() {}

  static ListChunksResponse of(
      FollowedRegions regions, ListChunksRequest request, Map<Long, Long> appliedIndexes) {
    Set<Long> listed = Set.copyOf(request.getRegionIdsList());
    Map<Long, ChunkSummary.Builder> tables = new TreeMap<>();
    ListChunksResponse.Builder response = ListChunksResponse.newBuilder();
    List<FollowedRegion> summarized =
        request.getListedOnly()
            ? new TreeSet<>(listed).stream().flatMap(id -> regions.find(id).stream()).toList()
            : regions.all();
    for (FollowedRegion region : summarized) {
      ChunkSummary.Builder inRegion = ChunkSummary.newBuilder();
      // Lock for one region at a time, because reads need the same monitor.
      synchronized (regions) {
        long lag = Math.max(0, appliedIndexes.getOrDefault(region.id, 0L) - region.index());
        for (Chunk chunk : region.directory.chunks()) {
          long tableId = chunk.header().tableId();
          if (request.getTableId() == 0 || request.getTableId() == tableId) {
            add(tables.computeIfAbsent(tableId, id -> ChunkSummary.newBuilder()), chunk, lag);
            add(inRegion, chunk, lag);
          }
        }
      }
      if (listed.contains(region.id) && inRegion.getChunks() > 0) {
        response.putRegions(region.id, inRegion.build());
      }
    }
    tables.forEach(
        (id, summary) ->
            response.putTables(
                id, (request.getTableId() == 0 ? summary.clearColumnRows() : summary).build()));
    return response.build();
  }

  private static void add(ChunkSummary.Builder summary, Chunk chunk, long lag) {
    int rows = chunk.header().rows();
    summary
        .setChunks(summary.getChunks() + 1)
        .setRows(summary.getRows() + rows)
        .setBytes(summary.getBytes() + chunk.storedBytes())
        .setChangedRows(summary.getChangedRows() + chunk.delta().size())
        .setLagEntries(Math.max(summary.getLagEntries(), lag));
    chunk.columns().keySet().stream()
        .map(ScanColumn::columnId)
        .distinct()
        .forEach(id -> summary.putColumnRows(id, summary.getColumnRowsOrDefault(id, 0) + rows));
  }
}
