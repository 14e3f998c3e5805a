package io.arrowraft.spark.write.transaction;

import io.arrowraft.keys.Bytes;
import java.util.List;
import java.util.Set;

/**
 * Writes the changes of one task. They become part of the transaction when {@link #finish} returns.
 *
 * <p>Row values are in table column order and use the client's Java types. A row id consists of the
 * primary key values, or of the hidden id if the table has no primary key. The changes of a
 * statement are unordered, and each refers to a different row. However, a row may take a primary or
 * unique key that another change of the same statement frees, even in another task.
 */
public interface TaskWriter {
  void insert(Object[] values);

  /**
   * Inserts a row or replaces the one with the same primary key. All rows with the same key must
   * reach the same task consecutively. Identical rows are written once, and different rows are an
   * error.
   */
  void upsert(Object[] values);

  /**
   * Like {@link #upsert(Object[])}, but ignores the values outside {@code columns}. There, an
   * existing row keeps its values and a new row gets the defaults. A null key is generated.
   *
   * @param columns positions in the table, the same for all rows of the task
   */
  void upsert(Object[] values, List<Integer> columns);

  /**
   * Replaces an existing row.
   *
   * @param values the new values, which may change a key
   */
  void update(Object[] rowId, Object[] values);

  /** Deletes an existing row. */
  void delete(Object[] rowId);

  /** Flushes the remaining changes and marks the write set as complete. */
  void finish();

  /** Lets a failed attempt undo its writes early; the next attempt would undo them in any case. */
  default void abort() {}

  /** Returns the size of the keys and values written so far. */
  long bytesWritten();

  /**
   * Returns the keys of the partitions of all written rows, after {@link #finish}. Empty unless the
   * writer belongs to {@link RowTransaction#replacements}.
   */
  default Set<Bytes> partitions() {
    return Set.of();
  }
}
