package io.arrowraft.cli.check;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.check.IndexFinding;
import io.arrowraft.catalog.check.IndexFinding.Kind;
import io.arrowraft.catalog.check.StoredRows;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.IndexEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Makes index entries match the current rows, while other clients write to the table. */
final class IndexRepair {
  /** Findings per transaction. Few, because one concurrent write makes the whole batch retry. */
  private static final int BATCH = 32;

  private final AsyncClient client;
  private final TableSchema checked;

  /**
   * Creates a repair.
   *
   * @param checked the schema with which the findings were made
   */
  IndexRepair(AsyncClient client, TableSchema checked) {
    this.client = client;
    this.checked = checked;
  }

  /** Repairs findings, and returns those that require a change to a row. */
  List<IndexFinding> repair(List<IndexFinding> findings) {
    List<IndexFinding> remaining = new ArrayList<>();
    List<IndexFinding> entries = new ArrayList<>();
    findings.forEach(each -> (each.kind() == Kind.UNREADABLE ? remaining : entries).add(each));
    for (int from = 0; from < entries.size(); from += BATCH) {
      List<IndexFinding> batch = entries.subList(from, Math.min(entries.size(), from + BATCH));
      remaining.addAll(client.transact(transaction -> repair(transaction, batch)));
    }
    return remaining;
  }

  /** Buffers the repair of findings in a transaction, and returns those that remain. */
  List<IndexFinding> repair(OptimisticTransaction transaction, List<IndexFinding> findings) {
    TableSchema schema = lockSchema(transaction, findings);
    Map<Bytes, Bytes> entries =
        new TreeMap<>(
            client.await(
                transaction.batchGet(findings.stream().map(IndexFinding::entryKey).toList())));
    Set<Bytes> rowKeys = new TreeSet<>();
    for (IndexFinding finding : findings) {
      rowKeys.add(finding.rowKey());
      rowKeys.add(owner(schema, finding, entries));
    }
    rowKeys.remove(Bytes.EMPTY);
    rowKeys.forEach(transaction::lock);
    StoredRows rows = StoredRows.read(client, transaction, schema, rowKeys);

    List<IndexFinding> remaining = new ArrayList<>();
    for (IndexFinding finding : findings) {
      IndexSchema index = finding.index();
      Bytes key = finding.entryKey();
      Bytes owner = owner(schema, finding, entries);
      if (rows.isUnreadable(owner)) {
        remaining.add(finding);
        continue;
      }
      Optional<IndexEntry> ofOwner = rows.entryAt(index, owner, key);
      Optional<IndexEntry> ofRow = rows.entryAt(index, finding.rowKey(), key);
      if (ofOwner.isPresent() && ofRow.isPresent() && !owner.equals(finding.rowKey())) {
        remaining.add(new IndexFinding(Kind.DUPLICATE, index, key, finding.rowKey()));
      }
      Optional<Bytes> value = ofOwner.or(() -> ofRow).map(IndexEntry::value);
      if (value.isEmpty()) {
        if (entries.remove(key) != null) {
          transaction.delete(key);
        }
      } else if (!value.get().equals(entries.put(key, value.get()))) {
        transaction.put(key, value.get());
      }
    }
    return remaining;
  }

  /** Returns the current schema, and makes the transaction conflict with a change to it. */
  private TableSchema lockSchema(OptimisticTransaction transaction, List<IndexFinding> findings) {
    TableSchema schema = client.await(client.tables().schema(transaction, checked.tableName()));
    transaction.lock(MetaKeys.table(checked.tableName()));
    boolean unchanged =
        schema.tableId() == checked.tableId()
            && findings.stream().allMatch(finding -> schema.indexes().contains(finding.index()));
    if (!unchanged) {
      throw new IllegalStateException(
          "Table %s or one of its indexes was changed during the check. Run the command again."
              .formatted(checked.tableName()));
    }
    return schema.asWritten();
  }

  /** Returns the key of the row that the finding's entry now points to, or an empty key. */
  private static Bytes owner(TableSchema schema, IndexFinding finding, Map<Bytes, Bytes> entries) {
    Bytes value = entries.get(finding.entryKey());
    return value == null
        ? Bytes.EMPTY
        : StoredRows.rowKeyOf(schema, finding.index(), finding.entryKey(), value);
  }
}
