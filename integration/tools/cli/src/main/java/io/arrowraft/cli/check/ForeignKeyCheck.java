package io.arrowraft.cli.check;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.row.ForeignKeyLink;
import io.arrowraft.table.row.RowReader;
import io.arrowraft.table.row.TableKeyFormatter;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Finds the rows of a table whose parent does not exist, at one snapshot. */
record ForeignKeyCheck(AsyncClient client, SnapshotReader snapshot, TableSchema table) {
  private static final int PAGE = 512;

  /** Returns the keys that are checked. One that is being added may still be violated. */
  List<ForeignKey> keys() {
    return table.enforcedKeys().stream().filter(ForeignKey::isPublic).toList();
  }

  /** Describes each orphan to a consumer, and returns the number of rows that refer to a parent. */
  long check(ForeignKey key, Consumer<String> orphans) {
    Optional<ForeignKeyLink> link =
        client
            .await(SchemaRecords.find(snapshot, key.parent()))
            .map(parent -> new ForeignKeyLink(key, table, parent));
    int[] positions = ForeignKeyLink.positions(key, table.asWritten());
    KeyRange range = TableKeys.tableRange(table.tableId());
    long count = 0;
    for (Optional<Bytes> next = Optional.of(range.start()); next.isPresent(); ) {
      ScanPage page = client.await(snapshot.scan(next.get(), range.end(), PAGE));
      Map<Bytes, List<Object>> references = new TreeMap<>();
      page.pairs()
          .forEach(
              pair ->
                  ForeignKeyLink.reference(positions, decode(pair))
                      .ifPresent(found -> references.put(pair.key(), found)));
      Function<List<Object>, Optional<Bytes>> parentKey =
          reference -> link.flatMap(to -> to.parentKey(reference));
      Map<Bytes, Bytes> parents =
          client.await(
              snapshot.batchGet(
                  references.values().stream().map(parentKey).flatMap(Optional::stream).toList()));
      references.forEach(
          (row, reference) -> {
            if (parentKey.apply(reference).filter(parents::containsKey).isEmpty()) {
              orphans.accept(
                  "orphan: the row with %s refers to %s, which table %s does not have (foreign key %s)"
                      .formatted(
                          TableKeyFormatter.of(table, row.unsafeArray()),
                          ForeignKeyLink.describe(key, reference),
                          key.parent(),
                          key.name()));
            }
          });
      count += references.size();
      next = page.continuation();
    }
    return count;
  }

  /** Returns null for a corrupt row, which the check of the indexes reports. */
  private Object[] decode(KeyValue pair) {
    try {
      return new RowReader(table.asWritten())
          .read(pair.key().unsafeArray(), pair.value().unsafeArray());
    } catch (CorruptRowException unreadable) {
      return null;
    }
  }
}
