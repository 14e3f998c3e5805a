package io.arrowraft.sql.execute.write;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.session.StatementReads;
import io.arrowraft.sql.session.TableReads;
import io.arrowraft.table.TableName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Detects that another transaction has changed the source of a writing statement before this
 * transaction changes that source too, as between {@code INSERT INTO archive SELECT * FROM t} and
 * {@code DELETE FROM t}. InnoDB blocks the other transaction with shared next-key locks. There are
 * no such locks here, so the later statement fails instead.
 */
record SourceConflicts(StatementContext context, TableName table) {
  /** Returns whether locked keys have other values than those that a reader sees. */
  boolean differ(TransactionalReader earlier, Collection<Bytes> lockedKeys) {
    return !context
        .await(earlier.batchGet(lockedKeys))
        .equals(context.await(context.transaction().batchGetForUpdate(lockedKeys)));
  }

  /** Fails if a locked row was inserted or updated after an earlier statement read its range. */
  void requireSameRows(Stream<Bytes> rowKeys) {
    TableReads reads = context.reads().ofEarlierStatements();
    if (reads.lastOf(table).isEmpty()) {
      return;
    }
    Map<TransactionalReader, List<Bytes>> byReader = new TreeMap<>(TableReads.BY_TIMESTAMP);
    firstReads(rowKeys.toList())
        .forEach(
            (key, reader) -> byReader.computeIfAbsent(reader, none -> new ArrayList<>()).add(key));
    byReader.forEach(
        (reader, keys) -> {
          if (differ(reader, keys)) {
            throw conflict();
          }
        });
  }

  /**
   * Fails if an {@code UPDATE} or {@code DELETE} would have selected other rows when an earlier
   * statement read them. This finds the rows that were deleted or no longer match, and those that
   * match because another table has changed.
   *
   * @param selection returns the keys of the rows that the statement selects, or empty if that
   *     cannot be repeated
   */
  void requireSameSelection(Set<Bytes> selected, Supplier<Optional<Set<Bytes>>> selection) {
    TableReads reads = context.reads().ofEarlierStatements();
    Optional<TransactionalReader> last = reads.lastOf(table);
    if (last.isEmpty()) {
      return;
    }
    TransactionalReader earlier =
        firstReads(selected).values().stream().min(TableReads.BY_TIMESTAMP).orElse(last.get());
    Set<Bytes> before = context.reads().at(earlier, Map.of(), selection).orElse(selected);
    if (before.equals(selected)) {
      return;
    }
    // A plan without locks may choose other rows for a LIMIT, so it is compared with itself.
    Set<Bytes> now = context.reads().at(context.reader(), Map.of(), selection).orElseThrow();
    Set<Bytes> different = new HashSet<>(before);
    different.addAll(now);
    different.removeIf(key -> before.contains(key) && now.contains(key));
    if (firstReads(different).values().stream()
        .anyMatch(reader -> TableReads.BY_TIMESTAMP.compare(reader, earlier) <= 0)) {
      throw conflict();
    }
  }

  /**
   * Fails if an {@code UPDATE} or {@code DELETE} selects other rows because another table has
   * changed since earlier statements read both. In {@code WHERE id IN (SELECT id FROM done)}, the
   * earlier statement has looked up only the old ids, so its ranges do not include the new rows.
   *
   * @param sources what this statement has read without locks
   */
  void requireSameSources(
      TableReads sources, Set<Bytes> selected, Supplier<Optional<Set<Bytes>>> selection) {
    StatementReads reads = context.reads();
    if (!reads.ofEarlierStatements().includes(table)) {
      return;
    }
    Map<TableName, TransactionalReader> earlier =
        reads.ofEarlierStatements().firstOverlapping(sources);
    earlier.remove(table);
    if (earlier.isEmpty()) {
      return;
    }
    Set<Bytes> before = reads.at(context.reader(), earlier, selection).orElse(selected);
    if (!before.equals(selected)
        && !before.equals(reads.at(context.reader(), Map.of(), selection).orElseThrow())) {
      throw conflict();
    }
  }

  /** Returns the reader of the first earlier read that covers a row, for each row that has one. */
  private Map<Bytes, TransactionalReader> firstReads(Collection<Bytes> rowKeys) {
    List<TableReads.Read> reads = context.reads().ofEarlierStatements().of(table);
    List<Bytes> keys = List.copyOf(rowKeys);
    Map<Bytes, TransactionalReader> first = new HashMap<>();
    for (int from = 0; from < keys.size(); from += StatementWriter.BATCH_ROWS) {
      List<Bytes> batch =
          keys.subList(from, Math.min(keys.size(), from + StatementWriter.BATCH_ROWS));
      Map<String, IndexedRows> indexes = new HashMap<>();
      for (TableReads.Read read : reads) {
        Stream<Bytes> covered =
            read.index() == null
                ? batch.stream().filter(read.keys()::contains)
                : indexes
                    .computeIfAbsent(
                        read.index(), name -> new IndexedRows(context, table, read, batch))
                    .coveredBy(read);
        covered.forEach(key -> first.putIfAbsent(key, read.reader()));
      }
    }
    return first;
  }

  private SqlException conflict() {
    return SqlError.DEADLOCK.exception(
        "Another transaction changed the rows that this statement selects in table %s, after an earlier writing statement had read them. Retry the whole transaction.",
        table);
  }
}
