package io.arrowraft.catalog.stage;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.bulk.RunWriter;
import io.arrowraft.rows.IdentityColumns;
import io.arrowraft.rows.RowCodec;
import io.arrowraft.rows.RowIds;
import io.arrowraft.rows.RowKeys;
import io.arrowraft.rows.TableView;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.IndexEntries;
import io.arrowraft.table.row.IndexEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Writes rows, in any order, and their index entries to a {@link TableStage}. The data is sent in
 * sorted batches (runs), and the next run is buffered while the previous one is being sent. Rows
 * are encoded and sorted on the caller's thread. The caller must wait for each call's future before
 * making the next call.
 */
public final class StageWriter {
  /**
   * Estimated heap overhead of a pair (object and array headers), in addition to its key and value.
   */
  private static final int PAIR_OVERHEAD_BYTES = 96;

  /**
   * Number of hidden row ids reserved at a time. A large block keeps the key ranges of different
   * writers from overlapping, and gaps in hidden ids are not visible to users.
   */
  private static final int HIDDEN_IDS_AT_ONCE = 1 << 30;

  private static final int KEYS_AT_ONCE_MAX = 1 << 20;
  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private final TableView view;
  private final RowCodec codec;
  private final RowKeys keys;
  private final RowIds rowIds;
  private final RunWriter runs;
  private final long bufferBytes;

  /**
   * Buffered pairs by index id, with 0 for rows. Rows and indexes are sent separately, because the
   * key range of a mixed batch would overlap all other batches.
   */
  private final Map<Long, Run> buffered = new TreeMap<>();

  private long bufferedBytes;
  private long bytesWritten;
  private CompletableFuture<Void> sent = DONE;
  private long nextId;
  private int idsLeft;
  private int idsTaken;
  private long maxExplicitId;

  private static final class Run {
    private final List<KeyValue> pairs = new ArrayList<>();
    private long bytes;
  }

  StageWriter(TableView view, RowIds rowIds, RunWriter runs, long bufferBytes, Timestamp start) {
    this.view = view;
    this.codec = view.codec(rowIds.contextAt(start));
    this.keys = new RowKeys(view, codec, rowIds);
    this.rowIds = rowIds;
    this.runs = runs;
    this.bufferBytes = bufferBytes;
  }

  public TableSchema schema() {
    return view.schema();
  }

  /**
   * Adds a row.
   *
   * @param values the values in table column order; null for an identity or generated column, and
   *     {@link io.arrowraft.table.ColumnValue#DEFAULT} for a default
   * @return a future that completes when the buffer has capacity for the next row, usually
   *     immediately
   */
  public CompletableFuture<Void> add(Object... values) {
    if (bufferedBytes >= bufferBytes) {
      sent = sendLargest();
    }
    Object[] draft = codec.draft(view.row(values));
    IdentityColumns identities = view.identities();
    identities.requireAllowed(draft, false);
    maxExplicitId = Math.max(maxExplicitId, identities.numberOf(draft));
    if (!keys.needsNumber(draft)) {
      return buffer(keys.keyed(draft, 0, 0));
    }
    return idsLeft > 0 && (nextId > maxExplicitId || !identities.areMissingIn(draft))
        ? addWithGeneratedId(draft)
        : takeIds().thenCompose(taken -> addWithGeneratedId(draft));
  }

  /**
   * Reserves ids. The batch size for generated keys doubles each time a batch is used up, so that
   * small loads leave small gaps.
   */
  private CompletableFuture<Void> takeIds() {
    idsTaken =
        view.identities().isEmpty()
            ? HIDDEN_IDS_AT_ONCE
            : idsLeft > 0 ? 1 : Math.min(KEYS_AT_ONCE_MAX, Math.max(1, 2 * idsTaken));
    return rowIds
        .skip(maxExplicitId)
        .thenCompose(skipped -> rowIds.take(idsTaken))
        .thenAccept(
            first -> {
              nextId = first;
              idsLeft = idsTaken;
            });
  }

  private CompletableFuture<Void> addWithGeneratedId(Object[] draft) {
    // The end of the reserved id batch seeds the shard bits, so all random ids from one batch get
    // the same shard.
    long batch = nextId + idsLeft--;
    return buffer(keys.keyed(draft, nextId++, batch));
  }

  private CompletableFuture<Void> buffer(RowKeys.Keyed row) {
    Bytes key = row.key();
    Object[] values = row.values();
    buffer(0, key, codec.encode(values));
    for (IndexSchema index : view.written().indexes()) {
      if (index.state().adds()) {
        IndexEntry entry = IndexEntries.of(view.written(), index, values, key.unsafeArray());
        buffer(index.id(), entry.key(), entry.value());
      }
    }
    return bufferedBytes >= bufferBytes ? sent : DONE;
  }

  private void buffer(long index, Bytes key, Bytes value) {
    Run run = buffered.computeIfAbsent(index, absent -> new Run());
    int bytes = key.length() + value.length();
    run.pairs.add(new KeyValue(key, value));
    run.bytes += bytes + PAIR_OVERHEAD_BYTES;
    bufferedBytes += bytes + PAIR_OVERHEAD_BYTES;
    bytesWritten += bytes;
  }

  private CompletableFuture<Void> sendLargest() {
    Run largest = Collections.max(buffered.values(), Comparator.comparingLong(run -> run.bytes));
    buffered.values().remove(largest);
    bufferedBytes -= largest.bytes;
    List<KeyValue> pairs = largest.pairs;
    pairs.sort(Comparator.comparing(KeyValue::key));
    return sent.thenCompose(before -> runs.write(pairs));
  }

  /**
   * Flushes the remaining rows and returns the run ids to pass to {@link TableStage#seal} if this
   * writer's output is accepted.
   */
  public CompletableFuture<List<Long>> finish() {
    while (!buffered.isEmpty()) {
      sent = sendLargest();
    }
    return sent.thenCompose(all -> rowIds.skip(maxExplicitId)).thenApply(skipped -> runs.runs());
  }

  /** Returns the total size of the keys and values added so far. */
  public long bytesWritten() {
    return bytesWritten;
  }
}
