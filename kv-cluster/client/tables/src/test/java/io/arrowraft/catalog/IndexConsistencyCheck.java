package io.arrowraft.catalog;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.IndexEntries;
import io.arrowraft.table.row.IndexEntry;
import io.arrowraft.table.row.RowReader;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Compares the stored index entries of a table with those that its rows require. */
final class IndexConsistencyCheck {
  private final VirtualWorld world;

  IndexConsistencyCheck(VirtualWorld world) {
    this.world = world;
  }

  /** The stored and the expected entries of an index. */
  record Comparison(Map<Bytes, Bytes> stored, Map<Bytes, Bytes> expected) {}

  Comparison compare(TransactionalReader reader, TableSchema schema, String indexName) {
    IndexSchema index = schema.index(indexName).orElseThrow();
    TableSchema written = schema.asWritten();
    Map<Bytes, Bytes> expected = new TreeMap<>();
    RowReader rows = new RowReader(written);
    for (KeyValue pair : all(reader, TableKeys.tableRange(schema.tableId()))) {
      Object[] row = rows.read(pair.key().toByteArray(), pair.value().toByteArray());
      IndexEntry entry = IndexEntries.of(written, index, row, pair.key().toByteArray());
      expected.put(Bytes.wrap(entry.key().toByteArray()), Bytes.wrap(entry.value().toByteArray()));
    }
    Map<Bytes, Bytes> stored = new TreeMap<>();
    all(reader, TableKeys.indexRange(schema.tableId(), index.id()))
        .forEach(pair -> stored.put(pair.key(), pair.value()));
    return new Comparison(stored, expected);
  }

  List<KeyValue> all(TransactionalReader reader, KeyRange range) {
    return world
        .await(
            reader.scan(
                Bytes.wrap(range.start().toByteArray()),
                Bytes.wrap(range.end().toByteArray()),
                100_000))
        .pairs();
  }
}
