package io.arrowraft.spark.write.transaction;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TaskWriteSet;
import io.arrowraft.rows.RowEdit;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.NestedValues;
import io.arrowraft.table.Struct;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.Variant;
import io.arrowraft.table.row.TableKeyFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.spark.TaskContext;

/**
 * Writes a task's write set of a distributed transaction in batches. The next batch is buffered
 * while the stores prewrite the previous one.
 *
 * <p>The write set is opened with its first batch. A task with few rows therefore opens it only
 * after it has received all rows and, with speculative execution, after Spark has authorized its
 * commit. Another attempt of the same task then cannot conflict with it.
 */
final class TaskWriteSetWriter implements TaskWriter {
  /** Approximate size of a batch. */
  private static final long PART_BYTES = 4L << 20;

  /** Bytes counted toward the batch size for each edit whose old row must be read. */
  private static final int ROW_READ_BYTES = 512;

  /** Bytes counted toward the batch size for each edit, in addition to its values. */
  private static final int EDIT_BYTES = 64;

  private static final int VALUE_BYTES = 16;
  private static final Object[] NONE = {};

  private final AsyncClient client;
  private final TableSchema schema;
  private final TableHandle table;
  private final int[] keyPositions;
  private final boolean insertOnly;
  private final byte[] state;
  private final int task;
  private final long attempt;

  private final List<RowEdit> edits = new ArrayList<>();
  private final InputDigest input = new InputDigest();
  private long editBytes;

  /** The latest upserted row and its key; null before the first. */
  private Object[] lastUpserted;

  private Bytes lastUpsertedKey;

  /** Builds the rows of a partial upsert; null before the first. */
  private Function<Object[], Row> partialRows;

  private TaskWriteSet writeSet;
  private CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);
  private long bytesWritten;
  private Optional<WrittenPartitions> partitions = Optional.empty();

  /**
   * Creates a writer for one task attempt.
   *
   * @param table pinned to the schema that the statement was planned with
   * @param insertOnly whether the statement only inserts rows
   * @param state serialized state of the transaction
   */
  TaskWriteSetWriter(
      AsyncClient client,
      TableHandle table,
      boolean insertOnly,
      byte[] state,
      int task,
      long attempt) {
    this.client = client;
    this.schema = table.schema();
    this.table = table;
    this.keyPositions =
        schema.primaryKeyColumns().stream().mapToInt(key -> schema.indexOf(key.id())).toArray();
    this.insertOnly = insertOnly;
    this.state = state;
    this.task = task;
    this.attempt = attempt;
  }

  TaskWriteSetWriter reportingPartitions() {
    partitions = Optional.of(new WrittenPartitions(schema));
    return this;
  }

  @Override
  public Set<Bytes> partitions() {
    return partitions.map(WrittenPartitions::keys).orElse(Set.of());
  }

  @Override
  public void insert(Object[] values) {
    input.add(InputDigest.Action.INSERT, NONE, values);
    translated(() -> add(new RowEdit.Insert(table.row(values)), values));
  }

  @Override
  public void upsert(Object[] values) {
    upsertOnce(values, () -> new RowEdit.Upsert(table.row(values)));
  }

  @Override
  public void upsert(Object[] values, List<Integer> columns) {
    if (partialRows == null) {
      partialRows =
          table.rowsOf(columns.stream().map(at -> schema.columns().get(at).name()).toList());
    }
    Object[] supplied = new Object[columns.size()];
    Arrays.setAll(supplied, i -> values[columns.get(i)]);
    RowEdit edit = new RowEdit.PartialUpsert(partialRows.apply(supplied));
    if (Arrays.stream(keyPositions)
        .anyMatch(at -> values[at] == null || ColumnValue.DEFAULT.equals(values[at]))) {
      input.add(InputDigest.Action.INSERT, NONE, values);
      translated(() -> add(edit, values));
    } else {
      upsertOnce(values, () -> edit);
    }
  }

  private void upsertOnce(Object[] values, Supplier<RowEdit> edit) {
    input.add(InputDigest.Action.UPSERT, NONE, values);
    translated(
        () -> {
          Bytes key =
              table.rowKey(Arrays.stream(keyPositions).mapToObj(at -> values[at]).toArray());
          if (!key.equals(lastUpsertedKey)) {
            add(edit.get(), values);
            lastUpsertedKey = key;
            lastUpserted = values;
          } else if (!NestedValues.equal(Arrays.asList(values), Arrays.asList(lastUpserted))) {
            throw TikvException.of(
                TikvException.Code.KEY_EXISTS,
                "The upsert into table %s has different rows with %s, and their order is unknown. Nothing was changed. Reduce the input to one row for each key, for example with row_number() or max_by()."
                        .formatted(
                            schema.tableName(), TableKeyFormatter.of(schema, key.toByteArray()))
                    + ClusterFailures.collationNotes(schema.primaryKeyColumns()));
          }
        });
  }

  @Override
  public void update(Object[] rowId, Object[] values) {
    input.add(InputDigest.Action.UPDATE, rowId, values);
    translated(() -> add(new RowEdit.Update(table.rowKey(rowId), table.row(values)), values));
  }

  @Override
  public void delete(Object[] rowId) {
    input.add(InputDigest.Action.DELETE, rowId, NONE);
    translated(() -> add(new RowEdit.Delete(table.rowKey(rowId)), rowId));
  }

  private void add(RowEdit edit, Object[] values) {
    sendIfLarge();
    edits.add(edit);
    editBytes += bytesOf(values);
  }

  private long bytesOf(Object[] values) {
    boolean readsRow = partialRows != null || !(insertOnly || schema.indexes().isEmpty());
    long bytes = readsRow ? ROW_READ_BYTES : EDIT_BYTES;
    for (Object value : values) {
      bytes += valueBytes(value);
    }
    return bytes;
  }

  private static long valueBytes(Object value) {
    long bytes = VALUE_BYTES;
    if (value instanceof String text) {
      bytes += text.length();
    } else if (value instanceof byte[] array) {
      bytes += array.length;
    } else if (value instanceof Variant variant) {
      bytes += variant.metadata().length + variant.value().length;
    } else if (value instanceof Struct struct) {
      bytes += valueBytes(struct.values());
    } else if (value instanceof Map<?, ?> map) {
      bytes += valueBytes(map.keySet()) + valueBytes(map.values());
    } else if (value instanceof Collection<?> elements) {
      for (Object element : elements) {
        bytes += valueBytes(element);
      }
    }
    return bytes;
  }

  private void sendIfLarge() {
    if (editBytes >= PART_BYTES) {
      send();
    }
  }

  private void send() {
    if (writeSet == null) {
      writeSet = client.await(client.await(client.joinDistributed(state)).writeSet(task, attempt));
    }
    // If an earlier attempt has finished the write set, its partitions must still be reported.
    if (!edits.isEmpty() && (!writeSet.isFinished() || partitions.isPresent())) {
      OptimisticTransaction part = writeSet.part();
      try {
        client.await(insertOnly ? table.insertAll(part, addedRows()) : table.edit(part, edits));
        partitions.ifPresent(written -> written.addRowsOf(part));
        if (!writeSet.isFinished()) {
          client.await(sent);
          bytesWritten += part.bufferedBytes();
          sent = writeSet.prewrite(part);
        }
      } finally {
        // Releases the schema lease of a part that was not sent; has no effect otherwise.
        part.rollback();
      }
    }
    edits.clear();
    editBytes = 0;
  }

  private List<Row> addedRows() {
    return edits.stream().map(edit -> ((RowEdit.Insert) edit).row()).toList();
  }

  @Override
  public void finish() {
    translated(
        () -> {
          send();
          client.await(sent);
          client.await(writeSet.finish(input.value()));
        });
  }

  /**
   * Abandons the write set unless the task was killed. A task is killed when its statement or a
   * competing attempt has ended, and then nothing needs to be undone.
   */
  @Override
  public void abort() {
    TaskContext context = TaskContext.get();
    if (writeSet != null && (context == null || !context.isInterrupted())) {
      translated(() -> client.await(writeSet.abandon()));
    }
  }

  private void translated(Runnable work) {
    try {
      work.run();
    } catch (ArrowraftException failure) {
      throw ClusterFailures.ofWrite(schema, failure);
    }
  }

  @Override
  public long bytesWritten() {
    return bytesWritten;
  }
}
