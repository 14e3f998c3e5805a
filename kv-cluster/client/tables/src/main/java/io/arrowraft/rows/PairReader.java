package io.arrowraft.rows;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Reads the stored pairs of a table: its rows, or the entries of one index.
 *
 * <p>A key of a unique index can have two entries. Suppose that the snapshot has {@code ann -> row
 * 1}, another transaction then renames row 1, and this transaction inserts {@code ann -> row 2}. A
 * table scan returns both rows, so the index must too. The transaction's own entry comes first.
 */
public final class PairReader {
  private static final Comparator<KeyValue> BY_KEY = Comparator.comparing(KeyValue::key);

  private final TransactionalReader reader;
  private final TableSchema table;

  /** Null for the rows. */
  private final IndexSchema index;

  /**
   * Creates a reader.
   *
   * @param index null to read the rows
   */
  public PairReader(TransactionalReader reader, TableSchema table, IndexSchema index) {
    this.reader = reader;
    this.table = table;
    this.index = index;
  }

  /** Returns the pairs with the given keys, in key order. */
  public CompletableFuture<List<KeyValue>> get(Collection<Bytes> keys) {
    CompletableFuture<List<KeyValue>> visible;
    if (keys.size() == 1) {
      Bytes key = keys.iterator().next();
      visible =
          reader
              .get(key)
              .thenApply(
                  value -> value.isEmpty() ? List.of() : List.of(new KeyValue(key, value.get())));
    } else {
      visible = reader.batchGet(keys).thenApply(PairReader::pairs);
    }
    if (!isUnique()) {
      return visible;
    }
    List<ScanRange> written =
        keys.stream().filter(reader::hasWritten).map(key -> ScanRange.of(key, key.next())).toList();
    return visible.thenCombine(hidden(written), (own, hidden) -> merged(own, hidden, BY_KEY));
  }

  /**
   * Returns the first pairs of a range. A page never ends between the two entries of a key, so it
   * can have two pairs if {@code limit} is 1.
   */
  public CompletableFuture<ScanPage> scan(ScanRange range, int limit) {
    CompletableFuture<ScanPage> visible = reader.scan(range, limit);
    if (!isUnique()) {
      return visible;
    }
    Comparator<KeyValue> order = range.descending() ? BY_KEY.reversed() : BY_KEY;
    return visible.thenCompose(
        page ->
            hidden(List.of(covered(range, page)))
                .thenApply(
                    hidden ->
                        limited(
                            new ScanPage(merged(page.pairs(), hidden, order), page.continuation()),
                            range.descending(),
                            limit)));
  }

  private boolean isUnique() {
    return index != null && index.unique();
  }

  /** A row that the transaction has written is omitted, because it has an entry of its own. */
  private CompletableFuture<List<KeyValue>> hidden(List<ScanRange> ranges) {
    return reader
        .overwritten(ranges)
        .thenApply(
            entries ->
                pairs(entries).stream()
                    .filter(entry -> !reader.hasWritten(IndexHandle.rowKey(table, index, entry)))
                    .toList());
  }

  private static List<KeyValue> merged(
      List<KeyValue> visible, List<KeyValue> hidden, Comparator<KeyValue> order) {
    return hidden.isEmpty()
        ? visible
        : Stream.concat(visible.stream(), hidden.stream()).sorted(order).toList();
  }

  private static ScanRange covered(ScanRange range, ScanPage page) {
    return page.continuation()
        .map(
            key ->
                range.descending()
                    ? ScanRange.of(key, range.end())
                    : ScanRange.of(range.start(), key))
        .orElse(range);
  }

  private static ScanPage limited(ScanPage page, boolean descending, int limit) {
    List<KeyValue> pairs = page.pairs();
    int size = limit;
    if (size < pairs.size() && pairs.get(size).key().equals(pairs.get(size - 1).key())) {
      size = size == 1 ? 2 : size - 1;
    }
    return size >= pairs.size()
        ? page
        : new ScanPage(
            pairs.subList(0, size), Optional.of(pairs.get(descending ? size - 1 : size).key()));
  }

  /** Lists the pairs of a map, in its order. */
  public static List<KeyValue> pairs(Map<Bytes, Bytes> values) {
    List<KeyValue> pairs = new ArrayList<>(values.size());
    values.forEach((key, value) -> pairs.add(new KeyValue(key, value)));
    return pairs;
  }
}
