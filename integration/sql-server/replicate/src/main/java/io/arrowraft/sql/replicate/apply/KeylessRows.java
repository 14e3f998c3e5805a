package io.arrowraft.sql.replicate.apply;

import io.arrowraft.keys.Bytes;
import io.arrowraft.table.IndexSchema;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

/**
 * Finds the rows of a table without a primary key by their values. Equal rows are interchangeable.
 * Without an index, one scan finds the rows of many changes.
 */
final class KeylessRows {
  private final ReplicaRows rows;
  private final Optional<IndexSchema> index;

  /** For a table without an index: the keys of rows with each digest that is searched. */
  private final Map<ByteBuffer, Deque<Bytes>> found = new HashMap<>();

  /**
   * @param wanted the arguments of the following calls of {@link #take}
   */
  KeylessRows(ReplicaRows rows, List<Object[]> wanted) {
    this.rows = rows;
    this.index =
        rows.schema().indexes().stream()
            .filter(IndexSchema::isSearchable)
            .max(
                Comparator.comparing(IndexSchema::unique)
                    .thenComparing(each -> each.columnIds().size()));
    if (index.isEmpty() && !wanted.isEmpty()) {
      Map<ByteBuffer, Integer> missing = new HashMap<>();
      wanted.forEach(row -> missing.merge(rows.digest(row), 1, Integer::sum));
      missing.keySet().forEach(digest -> found.put(digest, new ArrayDeque<>()));
      rows.scan(
          (key, row) -> {
            missing.computeIfPresent(
                rows.digest(row),
                (digest, count) -> {
                  found.get(digest).add(key);
                  return count == 1 ? null : count - 1;
                });
            return !missing.isEmpty();
          });
    }
  }

  /** Returns the key of a row that the caller is about to change, or null if there is none. */
  Bytes take(Object[] row) {
    ByteBuffer digest = rows.digest(row);
    if (index.isEmpty()) {
      return found.get(digest).poll();
    }
    List<Long> columns = index.get().columnIds();
    Queue<Bytes> match = new ArrayDeque<>();
    rows.find(
        columns,
        columns.stream().map(id -> row[rows.schema().indexOf(id)]).toList(),
        (key, candidate) -> !(rows.digest(candidate).equals(digest) && match.add(key)));
    return match.poll();
  }

  /** Records a row that a later change may refer to. Both arguments are null after a delete. */
  void written(Bytes key, Object[] row) {
    if (row != null && !found.isEmpty()) {
      found.getOrDefault(rows.digest(row), new ArrayDeque<>()).add(key);
    }
  }
}
