package io.arrowraft.catalog.check;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.check.IndexFinding.Kind;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.IndexEntry;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Compares a table's readable indexes with its rows at one snapshot. */
public final class IndexCheck {
  private static final int PAGE = 512;

  private final AsyncClient client;
  private final TransactionalReader snapshot;
  private final TableSchema schema;

  /** Receives the result of each page. */
  public interface Listener {
    void onPage(int keys, List<IndexFinding> findings);
  }

  public IndexCheck(AsyncClient client, TransactionalReader snapshot, TableSchema schema) {
    this.client = client;
    this.snapshot = snapshot;
    this.schema = schema.asWritten();
  }

  /** Returns the indexes that are checked. The others are incomplete by design. */
  public List<IndexSchema> indexes() {
    return schema.indexes().stream().filter(index -> index.state().reads()).toList();
  }

  /** Checks that every row has its entries, and returns the number of rows. */
  public long checkRows(Listener listener) {
    return scan(TableKeys.tableRange(schema.tableId()), this::checkRowPage, listener);
  }

  /** Checks that every entry of an index belongs to a row, and returns the number of entries. */
  public long checkEntries(IndexSchema index, Listener listener) {
    return scan(
        TableKeys.indexRange(schema.tableId(), index.id()),
        page -> checkEntryPage(index, page),
        listener);
  }

  private long scan(
      KeyRange range, Function<Map<Bytes, Bytes>, List<IndexFinding>> check, Listener listener) {
    long keys = 0;
    Optional<Bytes> next = Optional.of(range.start());
    while (next.isPresent()) {
      ScanPage page = client.await(snapshot.scan(next.get(), range.end(), PAGE));
      Map<Bytes, Bytes> pairs = new TreeMap<>();
      page.pairs().forEach(pair -> pairs.put(pair.key(), pair.value()));
      listener.onPage(pairs.size(), check.apply(pairs));
      keys += pairs.size();
      next = page.continuation();
    }
    return keys;
  }

  private List<IndexFinding> checkRowPage(Map<Bytes, Bytes> page) {
    StoredRows rows = new StoredRows(schema, page);
    List<IndexFinding> findings = new ArrayList<>();
    page.keySet().stream()
        .filter(rows::isUnreadable)
        .forEach(key -> findings.add(new IndexFinding(Kind.UNREADABLE, null, Bytes.EMPTY, key)));
    for (IndexSchema index : indexes()) {
      Map<Bytes, IndexEntry> required = new TreeMap<>();
      page.keySet().forEach(key -> rows.entry(index, key).ifPresent(e -> required.put(key, e)));
      if (!required.isEmpty()) {
        findings.addAll(findMissing(index, required));
      }
    }
    return findings;
  }

  /**
   * Returns the rows that their entry does not point to.
   *
   * @param required the entry of each row, by row key
   */
  private List<IndexFinding> findMissing(IndexSchema index, Map<Bytes, IndexEntry> required) {
    Map<Bytes, Bytes> stored =
        client.await(snapshot.batchGet(required.values().stream().map(IndexEntry::key).toList()));
    Map<Bytes, Bytes> ownerByRow = new TreeMap<>();
    required.forEach(
        (rowKey, entry) -> {
          Bytes value = stored.get(entry.key());
          Bytes owner =
              value == null ? Bytes.EMPTY : StoredRows.rowKeyOf(schema, index, entry.key(), value);
          if (!owner.equals(rowKey)) {
            ownerByRow.put(rowKey, owner);
          }
        });
    StoredRows owners = StoredRows.read(client, snapshot, schema, ownerByRow.values());
    List<IndexFinding> findings = new ArrayList<>();
    ownerByRow.forEach(
        (rowKey, owner) -> {
          Bytes key = required.get(rowKey).key();
          Kind kind = owners.entryAt(index, owner, key).isPresent() ? Kind.DUPLICATE : Kind.MISSING;
          findings.add(new IndexFinding(kind, index, key, rowKey));
        });
    return findings;
  }

  private List<IndexFinding> checkEntryPage(IndexSchema index, Map<Bytes, Bytes> page) {
    Map<Bytes, Bytes> rowByEntry = new TreeMap<>();
    page.forEach(
        (key, value) -> rowByEntry.put(key, StoredRows.rowKeyOf(schema, index, key, value)));
    StoredRows rows = StoredRows.read(client, snapshot, schema, rowByEntry.values());
    List<IndexFinding> findings = new ArrayList<>();
    rowByEntry.forEach(
        (key, rowKey) -> {
          Optional<IndexEntry> required = rows.entry(index, rowKey);
          if (required.isEmpty()) {
            if (!rows.isUnreadable(rowKey)) {
              findings.add(new IndexFinding(Kind.DANGLING, index, key, rowKey));
            }
          } else if (!required.get().key().equals(key)
              || !required.get().value().equals(page.get(key))) {
            findings.add(new IndexFinding(Kind.WRONG, index, key, rowKey));
          }
        });
    return findings;
  }
}
