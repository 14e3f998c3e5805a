package io.arrowraft.sql.session;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.table.TableName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The ranges of rows from which writing statements computed their values, each with the reader that
 * read it. InnoDB would hold shared next-key locks on them.
 */
public final class TableReads {
  public static final Comparator<TransactionalReader> BY_TIMESTAMP =
      Comparator.comparing(TransactionalReader::timestamp);

  /** More ranges of one table are replaced by the whole table, at the earliest timestamp. */
  private static final int RANGES_MAX = 1024;

  /**
   * A scanned range.
   *
   * @param index the index whose entries the range contains, or null if it contains rows
   */
  public record Read(TransactionalReader reader, String index, KeyRange keys) {
    /** Ranges of different indexes may have any rows in common. */
    private boolean overlaps(Read other) {
      return !Objects.equals(index, other.index) || keys.intersection(other.keys).isPresent();
    }
  }

  private final Map<TableName, List<Read>> byTable = new HashMap<>();

  void addTable(TableName table) {
    byTable.computeIfAbsent(table, absent -> new ArrayList<>());
  }

  void add(TableName table, Read read) {
    List<Read> reads = byTable.computeIfAbsent(table, absent -> new ArrayList<>());
    reads.add(read);
    if (reads.size() > RANGES_MAX) {
      Read whole = new Read(readers(reads).min(BY_TIMESTAMP).orElseThrow(), null, KeyRange.ALL);
      reads.clear();
      reads.add(whole);
    }
  }

  void addAll(TableReads other) {
    other.byTable.keySet().forEach(this::addTable);
    other.byTable.forEach((table, reads) -> reads.forEach(read -> add(table, read)));
  }

  void remove(TransactionalReader reader) {
    byTable.values().forEach(reads -> reads.removeIf(read -> read.reader().equals(reader)));
  }

  void clear() {
    byTable.clear();
  }

  /** Returns whether a table was a source, even if none of its rows was read. */
  public boolean includes(TableName table) {
    return byTable.containsKey(table);
  }

  /** Returns the reader of the first read of any table. */
  public Optional<TransactionalReader> first() {
    return byTable.values().stream().flatMap(TableReads::readers).min(BY_TIMESTAMP);
  }

  /** Returns the reads of a table, the earliest first. */
  public List<Read> of(TableName table) {
    return byTable.getOrDefault(table, List.of()).stream()
        .sorted(Comparator.comparing(Read::reader, BY_TIMESTAMP))
        .toList();
  }

  /** Returns for each table the reader of the first read that overlaps one of some later reads. */
  public Map<TableName, TransactionalReader> firstOverlapping(TableReads later) {
    Map<TableName, TransactionalReader> first = new HashMap<>();
    later.byTable.forEach(
        (table, again) ->
            byTable.getOrDefault(table, List.of()).stream()
                .filter(read -> again.stream().anyMatch(read::overlaps))
                .map(Read::reader)
                .min(BY_TIMESTAMP)
                .ifPresent(reader -> first.put(table, reader)));
    return first;
  }

  /** Returns the reader of the last read of a table. */
  public Optional<TransactionalReader> lastOf(TableName table) {
    return readers(byTable.getOrDefault(table, List.of())).max(BY_TIMESTAMP);
  }

  private static Stream<TransactionalReader> readers(List<Read> reads) {
    return reads.stream().map(Read::reader);
  }
}
