package io.arrowraft.simulation.workload.table;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.simulation.check.IndexHistory;
import io.arrowraft.simulation.workload.Scans;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.IndexEntries;
import io.arrowraft.table.row.IndexEntry;
import io.arrowraft.table.row.RowReader;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Reads a table's stored rows and index entries at one timestamp and records them in an {@link
 * IndexHistory} for comparison.
 */
final class TableAudit {
  private static final int PAGE = 30;

  private final IndexHistory history;
  private final SnapshotReader snapshot;
  private final TableSchema schema;

  /** A row at the snapshot: its stored key and its values in column order. */
  record StoredRow(Bytes key, Object[] values) {}

  /**
   * Creates an audit.
   *
   * @param schema the table's schema at the snapshot
   */
  TableAudit(IndexHistory history, SnapshotReader snapshot, TableSchema schema) {
    this.history = history;
    this.snapshot = snapshot;
    this.schema = schema;
  }

  /**
   * Compares every index with the rows.
   *
   * @return the rows, decoded with {@link TableSchema#asWritten()}
   */
  CompletableFuture<List<StoredRow>> compare() {
    TableSchema written = schema.asWritten();
    RowReader reader = new RowReader(written);
    return all(TableKeys.tableRange(schema.tableId()))
        .thenApply(
            pairs -> {
              List<StoredRow> rows = new ArrayList<>();
              pairs.forEach(
                  pair ->
                      rows.add(
                          new StoredRow(
                              pair.key(),
                              reader.read(pair.key().toByteArray(), pair.value().toByteArray()))));
              return rows;
            })
        .thenCompose(
            rows -> {
              CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
              for (IndexSchema index : schema.indexes()) {
                done = done.thenCompose(before -> compare(index, written, rows));
              }
              return done.thenApply(compared -> rows);
            });
  }

  private CompletableFuture<Void> compare(
      IndexSchema index, TableSchema written, List<StoredRow> rows) {
    SortedMap<String, SortedSet<String>> expected = new TreeMap<>();
    for (StoredRow row : rows) {
      IndexEntry entry = IndexEntries.of(written, index, row.values(), row.key().toByteArray());
      expected
          .computeIfAbsent(hex(entry.key().toByteArray()), key -> new TreeSet<>())
          .add(hex(entry.value().toByteArray()));
    }
    return entries(index.id())
        .thenAccept(
            stored ->
                history.read(
                    snapshot.timestamp().value(),
                    "%s (%d, %s)".formatted(index.name(), index.id(), index.state()),
                    index.state().reads(),
                    expected,
                    stored));
  }

  /** Checks that dropped indexes have no entries left. No schema change may be in progress. */
  CompletableFuture<Void> checkDroppedIndexesEmpty() {
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (long id = 1; id <= schema.evolution().lastIndexId(); id++) {
      long dropped = id;
      if (schema.indexById(id).isEmpty()) {
        done =
            done.thenCompose(before -> entries(dropped))
                .thenAccept(
                    stored ->
                        history.readDropped(
                            snapshot.timestamp().value(), String.valueOf(dropped), stored));
      }
    }
    return done;
  }

  private CompletableFuture<SortedMap<String, String>> entries(long index) {
    return all(TableKeys.indexRange(schema.tableId(), index))
        .thenApply(
            pairs -> {
              SortedMap<String, String> stored = new TreeMap<>();
              pairs.forEach(
                  pair ->
                      stored.put(hex(pair.key().toByteArray()), hex(pair.value().toByteArray())));
              return stored;
            });
  }

  private CompletableFuture<List<KeyValue>> all(KeyRange range) {
    return Scans.all(
        snapshot,
        Bytes.wrap(range.start().toByteArray()),
        Bytes.wrap(range.end().toByteArray()),
        PAGE);
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}
