package io.arrowraft.catalog.stage;

import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.catalog.change.SchemaChangeException;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.reclaim.DeleteRangeTasks;
import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.bulk.Imports;
import io.arrowraft.kv.bulk.StagedRange;
import io.arrowraft.kv.job.ReportedJob;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.ServiceSafePoint;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.rows.QueryRange;
import io.arrowraft.rows.RangePage;
import io.arrowraft.rows.RowPage;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableView;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.codec.TableSchemaCodec;
import io.arrowraft.table.row.TableKeys;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A staging table that is loaded under a table id that has no name yet. Any process can write to
 * it. The process that created it seals it and publishes it under its name, so that all rows become
 * visible atomically.
 *
 * <pre>{@code
 * TableStage stage = await(tables.stage(definition));
 * // Any number of writers, in any process:
 * StageWriter writer = tables.stageWriter(stage.state(), 32 << 20);
 * await(writer.add(values));
 * // Seal with the runs of all accepted writers:
 * await(stage.seal(await(writer.finish())));
 * await(stage.create());
 * await(stage.release());
 * }</pre>
 *
 * <p>The stage's key range is registered for deletion from the start, and this object holds back
 * garbage collection while it is in use. If the stage is released without being published, or its
 * process dies, its data is reclaimed like that of a dropped table. Not thread-safe.
 */
public final class TableStage {
  private static final int PAGE = 1024;

  private enum Replacement {
    ORDINARY,
    IF_EMPTY,
    ALTERATION
  }

  private final TableStages tables;
  private final Transactions transactions;
  private final TableSchema schema;
  private final long counter;
  private final long reclaim;
  private final ServiceSafePoint hold;
  private final StagedRange range;
  private ReportedJob job;
  private boolean sealing;
  private volatile boolean sealed;

  /**
   * Creates a stage.
   *
   * @param counter id of the table whose counter allocates the row ids
   * @param reclaim id of the delete-range task that covers the stage's keys
   */
  TableStage(
      TableStages tables,
      Transactions transactions,
      TableSchema schema,
      long counter,
      long reclaim,
      ServiceSafePoint hold) {
    this.tables = tables;
    this.transactions = transactions;
    this.schema = schema;
    this.counter = counter;
    this.reclaim = reclaim;
    this.hold = hold;
    this.range = tables.stagedRange(schema);
  }

  CompletableFuture<TableStage> open(Imports imports) {
    return range
        .open(Bytes.wrap(TableSchemaCodec.encode(schema)))
        .thenApply(
            opened -> {
              job =
                  imports
                      .report(schema.tableName().toString(), "bytes")
                      .measuredByTable(schema.tableId());
              return this;
            });
  }

  /** Reads the schemas of open stages, from which the stores build column chunks during a load. */
  static CompletableFuture<List<TableSchema>> schemas(TransactionalReader reader, Set<Long> ids) {
    return reader
        .batchGet(ids.stream().map(id -> Bytes.wrap(TableKeys.importLogPrefix(id))).toList())
        .thenApply(
            found ->
                ids.stream()
                    .flatMap(
                        id ->
                            Optional.ofNullable(
                                found.get(Bytes.wrap(TableKeys.importLogPrefix(id))))
                                .flatMap(TableStage::decode)
                                .filter(schema -> schema.tableId() == id)
                                .stream())
                    .toList());
  }

  private static Optional<TableSchema> decode(Bytes description) {
    try {
      return Optional.of(TableSchemaCodec.decode(description.toByteArray()));
    } catch (RuntimeException notSchema) {
      // The stage's owner can write any value. The chunks are
      // then built once the table is published.
      return Optional.empty();
    }
  }

  public TableSchema schema() {
    return schema;
  }

  /**
   * Returns the serialized state to pass to {@link TableStages#stageWriter}, in this or another
   * process.
   */
  public byte[] state() {
    byte[] definition = TableSchemaCodec.encode(schema);
    return ByteBuffer.allocate(2 * Long.BYTES + definition.length)
        .putLong(counter)
        .putLong(hold.timestamp().value())
        .put(definition)
        .array();
  }

  static StageWriter writer(TableStages tables, byte[] state, long bufferBytes) {
    TableSchema schema =
        TableSchemaCodec.decode(Arrays.copyOfRange(state, 2 * Long.BYTES, state.length));
    return new StageWriter(
        new TableView(schema),
        tables.open().rowIdsOf(ByteBuffer.wrap(state).getLong()).startingAsIn(schema).verified(),
        tables.stagedRange(schema).writer(),
        bufferBytes,
        new Timestamp(ByteBuffer.wrap(state).getLong(Long.BYTES)));
  }

  /**
   * Finishes writing. Afterwards the stage contains the rows of the given runs and no rows from
   * other writers. May be called only once.
   *
   * @return a future that fails with {@link ErrorCode#KEY_EXISTS} if two rows have the same primary
   *     key or unique index key
   */
  public CompletableFuture<Void> seal(Collection<Long> runs) {
    require(!sealing, "is already sealed");
    sealing = true;
    return range
        .seal(hold.timestamp(), Set.copyOf(runs), this::mayRepeat)
        .thenCompose(sound -> transactions.retrying(this::carryCounter))
        .thenCompose(carried -> transactions.lastRecovery(KeyRange.ALL))
        .thenAccept(this::requireNoRecoverySinceStart)
        .thenRun(() -> sealed = true);
  }

  /**
   * Returns whether a key needs a duplicate check: true for rows with a primary key and for unique
   * index entries. Hidden row ids are never duplicated, and entries of non-unique indexes are
   * duplicated only if their rows are.
   */
  private boolean mayRepeat(Bytes key) {
    return TableKeys.isRowKey(schema.tableId(), key.unsafeArray())
        ? !schema.primaryKeyColumns().isEmpty()
        : schema.indexes().stream()
            .anyMatch(
                index ->
                    index.unique()
                        && TableKeys.indexRange(schema.tableId(), index.id()).contains(key));
  }

  /** An unsafe recovery may have lost staged rows, or reverted the counter of their ids. */
  private void requireNoRecoverySinceStart(Timestamp recovery) {
    if (recovery.isAfter(hold.timestamp())) {
      throw new InvalidRequestException(
          ErrorCode.RECOVERY_INCOMPLETE,
          "The staged rows for table %s may be incomplete after the unsafe recovery at %s. Restart the job."
              .formatted(schema.tableName(), Timestamps.describe(recovery.value())));
    }
  }

  private CompletableFuture<Long> carryCounter(OptimisticTransaction transaction) {
    return MetaCounter.skip(transaction, MetaKeys.rowIds(counter), 0)
        .thenCompose(
            last -> MetaCounter.skip(transaction, MetaKeys.rowIds(schema.tableId()), last));
  }

  /**
   * Publishes the stage as a new table. Fails with {@link ErrorCode#TABLE_EXISTS} if the name is in
   * use.
   */
  public CompletableFuture<TableSchema> create() {
    return create(NameMatching.EXACT);
  }

  /** Same as {@link #create()}, with a rule for conflicting names. */
  public CompletableFuture<TableSchema> create(NameMatching matching) {
    requireSealed();
    return tables
        .records()
        .create(
            schema.tableName(),
            matching,
            true,
            transaction ->
                DeleteRangeTasks.withdraw(transaction, reclaim)
                    .thenApply(intact -> ifIntact(intact, schema)));
  }

  /**
   * Replaces the existing table of the same name with this staging table. The table rejects writes
   * during the change.
   *
   * @return a future that fails with {@link ErrorCode#UNKNOWN_TABLE} if there is no such table, or
   *     with {@link ErrorCode#SCHEMA_CHANGED} if the stage copied the schema of a table that has
   *     since been altered, truncated, replaced or re-created
   */
  public CompletableFuture<Void> replace() {
    return swap(Replacement.ORDINARY, sourceTableId(), Optional.empty())
        .thenAccept(TableStage::requireAccepted);
  }

  /** Same as {@link #replace}, for an earlier state of a table whose schema is {@code current}. */
  CompletableFuture<Void> restoreOver(TableSchema current) {
    return swap(new SchemaChange.Swap(
            schema,
            reclaim,
            false,
            false,
            current.tableId(),
            Optional.empty(),
            current.schemaVersion(),
            /* altersTable= */ false))
        .thenAccept(TableStage::requireAccepted);
  }

  /**
   * Keeps the rows without giving them a name, if a transaction commits. The caller must record the
   * schema in that transaction, and later publish or discard it through {@code TableRecords}.
   */
  public CompletableFuture<Void> keep(OptimisticTransaction transaction) {
    requireSealed();
    return DeleteRangeTasks.withdraw(transaction, reclaim)
        .thenAccept(intact -> ifIntact(intact, schema));
  }

  private static void requireAccepted(Optional<String> rejection) {
    if (rejection.isPresent()) {
      throw new TransactionAbortedException(ErrorCode.SCHEMA_CHANGED, rejection.get());
    }
  }

  /**
   * Same as {@link #replace}, but only if the table is empty and its schema is unchanged. Returns
   * whether the table was replaced, which it is not if the user's grants only allow it to insert.
   */
  public CompletableFuture<Boolean> replaceIfEmpty() {
    return swap(Replacement.IF_EMPTY, sourceTableId(), Optional.empty())
        .thenApply(Optional::isEmpty)
        .exceptionallyCompose(
            failure ->
                Async.cause(failure) instanceof InvalidRequestException denied
                        && denied.code() == ErrorCode.PERMISSION_DENIED
                    ? CompletableFuture.completedFuture(false)
                    : CompletableFuture.failedFuture(failure));
  }

  /**
   * Same as {@link #replace}, for rows that were derived from the table itself. Replaces the table
   * only if it still has the id {@code tableId} and none of its rows was written after {@code
   * readAt}. The table rejects writes during this check.
   *
   * @param readAt a past timestamp, which the caller protects from garbage collection
   * @return whether the table was replaced
   */
  public CompletableFuture<Boolean> replaceIfUnchanged(long tableId, Timestamp readAt) {
    return swapIfUnchanged(Replacement.ORDINARY, tableId, readAt);
  }

  /**
   * Same as {@link #replaceIfUnchanged}, for an {@code ALTER TABLE} that copies the rows. A
   * replacement must keep the table's foreign keys, whereas an alteration drops the keys that the
   * staged schema omits.
   */
  public CompletableFuture<Boolean> alterIfUnchanged(long tableId, Timestamp readAt) {
    return swapIfUnchanged(Replacement.ALTERATION, tableId, readAt);
  }

  private CompletableFuture<Boolean> swapIfUnchanged(
      Replacement replacement, long tableId, Timestamp readAt) {
    return transactions
        .timestamp()
        .thenCompose(
            now -> {
              require(
                  !readAt.isAfter(now), "cannot have been read at the future timestamp " + readAt);
              return swap(replacement, tableId, Optional.of(readAt));
            })
        .thenApply(Optional::isEmpty);
  }

  /**
   * Returns whether {@code table}, as read at {@code timestamp}, is the table whose schema this
   * staging table copied, and still has the same columns.
   */
  public CompletableFuture<Boolean> isOf(TableSchema table, Timestamp timestamp) {
    if (!table.columns().equals(schema.columns())) {
      return CompletableFuture.completedFuture(false);
    }
    return table.tableId() == counter
        ? CompletableFuture.completedFuture(true)
        : tables
            .changes()
            .idAfterAppends(transactions.snapshotAt(timestamp), counter)
            .thenApply(id -> id == table.tableId());
  }

  /** Returns the id of the table whose schema this stage copied, or 0 if it copied none. */
  private long sourceTableId() {
    return counter == schema.tableId() ? 0 : counter;
  }

  /**
   * Runs the schema change that replaces the table's rows with the staged rows. Returns the reason
   * if the change was rejected, or empty if it succeeded.
   */
  private CompletableFuture<Optional<String>> swap(
      Replacement replacement, long replacedTableId, Optional<Timestamp> unchangedSince) {
    return swap(
        new SchemaChange.Swap(
            schema,
            reclaim,
            sourceTableId() != 0,
            replacement == Replacement.IF_EMPTY,
            replacedTableId,
            unchangedSince,
            0,
            replacement == Replacement.ALTERATION));
  }

  private CompletableFuture<Optional<String>> swap(SchemaChange.Swap change) {
    requireSealed();
    return tables
        .changes()
        .submit(schema.tableName(), change)
        .thenCompose(
            job ->
                job.done()
                    .exceptionallyCompose(failure -> asUnknownOutcome(job, Async.cause(failure))))
        .thenApply(done -> Optional.<String>empty())
        .exceptionallyCompose(
            failure ->
                isRejection(Async.cause(failure)) && !isViolation(Async.cause(failure))
                    ? CompletableFuture.completedFuture(
                        Optional.of(Async.cause(failure).getMessage()))
                    : CompletableFuture.failedFuture(failure));
  }

  /** A violated foreign key is an error in any case, whereas a retry may overcome other reasons. */
  private static boolean isViolation(Throwable cause) {
    return cause.getCause() instanceof SchemaChangeException reason
        && reason.kind() != SchemaChangeException.Kind.OTHER;
  }

  private static boolean isRejection(Throwable cause) {
    return cause instanceof InvalidRequestException rejected
        && (rejected.code() == ErrorCode.SCHEMA_CHANGE_FAILED
            || rejected.code() == ErrorCode.INVALID_SCHEMA);
  }

  /**
   * Reports any failure other than a rejection as an unknown outcome, because any client may still
   * complete a recorded schema change.
   */
  private CompletableFuture<Void> asUnknownOutcome(SchemaJob job, Throwable cause) {
    return CompletableFuture.failedFuture(
        isRejection(cause)
            ? cause
            : new OutcomeUnknownException(
                ErrorCode.OUTCOME_UNKNOWN,
                "The outcome of schema change "
                    + job.id()
                    + " is unknown, so table "
                    + schema.tableName()
                    + " may still receive the new rows: "
                    + cause.getMessage(),
                cause));
  }

  /**
   * Reads a page of rows from a sealed but unpublished stage, so that they can be copied elsewhere.
   *
   * @param from the continuation key of the previous page; empty for the first page
   */
  public CompletableFuture<RowPage> rows(Optional<Bytes> from) {
    requireSealed();
    TableView view = new TableView(schema);
    return transactions
        .timestamp()
        .thenCompose(
            now ->
                transactions
                    .snapshotAt(now)
                    .scan(QueryRange.ofRows(view, RowQuery.all().continuedAt(from)), PAGE))
        .thenApply(page -> RangePage.ofRows(page).decode(view))
        .thenCompose(
            page ->
                transactions
                    .retrying(after -> DeleteRangeTasks.isIntact(after, reclaim))
                    .thenApply(intact -> ifIntact(intact, page)));
  }

  /** Releases the stage. Its rows are discarded unless it has been published. Idempotent. */
  public CompletableFuture<Void> release() {
    job.end(sealed);
    hold.close();
    if (sealing) {
      return CompletableFuture.completedFuture(null);
    }
    sealing = true;
    return range
        .abandon()
        .thenCompose(
            unused ->
                unused
                    ? transactions
                        .retrying(transaction -> DeleteRangeTasks.withdraw(transaction, reclaim))
                        .thenAccept(withdrawn -> {})
                    : CompletableFuture.completedFuture(null));
  }

  private <T> T ifIntact(boolean intact, T value) {
    if (!intact) {
      throw new InvalidRequestException(
          ErrorCode.TIMESTAMP_TOO_OLD,
          "The staged rows for table "
              + schema.tableName()
              + " have been removed by garbage collection");
    }
    return value;
  }

  private void requireSealed() {
    require(sealed, "is not sealed");
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "The staging table for " + schema.tableName() + " " + otherwise);
    }
  }
}
