package io.arrowraft.sql.execute.write;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.rows.IndexHandle;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.session.TableReads;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Finds the rows that earlier reads of one index cover: the rows whose entry was in the scanned
 * range, and the rows that have entered it since. InnoDB would have locked the former and blocked
 * the latter.
 */
final class IndexedRows {
  private final StatementContext context;
  private final IndexHandle index;
  private final List<Bytes> rowKeys;
  private final Map<Bytes, Bytes> current;

  /** The rows whose entry has changed since the first read. Only these are read repeatedly. */
  private final List<Bytes> moved;

  private TransactionalReader reader;

  /** The entries of the moved rows, as {@link #reader} sees them. */
  private Map<Bytes, Bytes> earlier;

  IndexedRows(
      StatementContext context, TableName table, TableReads.Read first, List<Bytes> rowKeys) {
    this.context = context;
    this.index = context.table(table).index(first.index());
    this.rowKeys = rowKeys;
    // A locked row can be newer than the for-update timestamp.
    current =
        context.await(index.entryKeys(context.await(context.transaction().latest()), rowKeys));
    reader = first.reader();
    earlier = context.await(index.entryKeys(reader, rowKeys));
    moved =
        rowKeys.stream()
            .filter(key -> !Objects.equals(earlier.get(key), current.get(key)))
            .toList();
  }

  Stream<Bytes> coveredBy(TableReads.Read read) {
    if (!moved.isEmpty() && !read.reader().equals(reader)) {
      reader = read.reader();
      earlier = context.await(index.entryKeys(reader, moved));
    }
    return Stream.concat(inRange(rowKeys, current, read), inRange(moved, earlier, read));
  }

  private static Stream<Bytes> inRange(
      List<Bytes> rows, Map<Bytes, Bytes> entries, TableReads.Read read) {
    return rows.stream()
        .filter(key -> entries.containsKey(key) && read.keys().contains(entries.get(key)));
  }
}
