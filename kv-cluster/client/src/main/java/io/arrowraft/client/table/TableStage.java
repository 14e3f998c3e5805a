package io.arrowraft.client.table;

import io.arrowraft.client.bulk.StagedRange;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.client.table.change.DeleteRangeTasks;
import io.arrowraft.client.table.change.SchemaChange;
import io.arrowraft.client.table.change.SchemaJob;
import io.arrowraft.client.table.schema.MetaCounter;
import io.arrowraft.client.table.schema.MetaKeys;
import io.arrowraft.client.txn.GcBarrier;
import io.arrowraft.client.txn.Transaction;
import io.arrowraft.client.txn.Transactions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.TableKeys;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TableSchemaCodec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Table that is being filled under an id which no name leads to yet. Any process writes to it; the
 * one that began it seals it and gives it its name, so that readers see all rows at one moment.
 *
 * <pre>{@code
 * TableStage stage = await(tables.stage(definition));
 * StageWriter writer = tables.stageWriter(stage.state(), 32 << 20);   // anywhere, any number
 * await(writer.add(values));
 * await(stage.seal(await(writer.finish())));                          // the runs of all that count
 * await(stage.create());
 * await(stage.release());
 * }</pre>
 *
 * <p>Its keys are noted as dropped from the start, and garbage collection is held back while this
 * object is in use: what is released without a name, or whose process dies, goes as a dropped table
 * does. For one thread at a time.
 */
public final class TableStage {
  private static final int PAGE = 1024;

  private final Tables tables;
  private final Transactions transactions;
  private final TableSchema schema;
  private final long counter;
  private final long reclaim;
  private final GcBarrier hold;
  private final StagedRange range;
  private boolean sealing;
  private volatile boolean sealed;

  /**
   * @param counter id of the table whose counter gives out row ids
   * @param reclaim number of the record that notes its keys as dropped
   */
  TableStage(
      Tables tables,
      Transactions transactions,
      TableSchema schema,
      long counter,
      long reclaim,
      GcBarrier hold) {
    this.tables = tables;
    this.transactions = transactions;
    this.schema = schema;
    this.counter = counter;
    this.reclaim = reclaim;
    this.hold = hold;
    this.range = tables.stagedRange(schema);
  }

  CompletableFuture<TableStage> open() {
    return range.open().thenApply(opened -> this);
  }

  public TableSchema schema() {
    return schema;
  }

  /** What {@link Tables#stageWriter} needs, in another process too. */
  public byte[] state() {
    byte[] definition = TableSchemaCodec.encode(schema);
    return ByteBuffer.allocate(Long.BYTES + definition.length)
        .putLong(counter)
        .put(definition)
        .array();
  }

  static StageWriter writer(Tables tables, byte[] state, long bufferBytes) {
    TableSchema schema =
        TableSchemaCodec.decode(Arrays.copyOfRange(state, Long.BYTES, state.length));
    return new StageWriter(
        new TableView(schema),
        tables.rowIdsOf(ByteBuffer.wrap(state).getLong()),
        tables.stagedRange(schema).writer(),
        bufferBytes);
  }

  /**
   * Ends the writing; once. The stage then has the rows of these runs, and none of other writers.
   *
   * @return fails with {@link ErrorCode#KEY_EXISTS} if two rows have one key, in the table or in a
   *     unique index
   */
  public CompletableFuture<Void> seal(Collection<Long> runs) {
    require(!sealing, "is sealed already");
    sealing = true;
    return range
        .seal(hold.timestamp(), Set.copyOf(runs), this::mayRepeat)
        .thenCompose(sound -> transactions.retrying(this::carryCounter))
        .thenRun(() -> sealed = true);
  }

  /** Hidden ids never repeat, and other entries than unique ones only together with their rows. */
  private boolean mayRepeat(Bytes key) {
    return TableKeys.isRowKey(schema.tableId(), key.unsafeArray())
        ? !schema.primaryKeyColumns().isEmpty()
        : schema.indexes().stream()
            .anyMatch(
                index ->
                    index.unique()
                        && TableKeys.indexRange(schema.tableId(), index.id()).contains(key));
  }

  private CompletableFuture<Long> carryCounter(Transaction transaction) {
    return MetaCounter.skip(transaction, MetaKeys.rowIds(counter), 0)
        .thenCompose(
            last -> MetaCounter.skip(transaction, MetaKeys.rowIds(schema.tableId()), last));
  }

  /** Makes it a new table; fails with {@link ErrorCode#TABLE_EXISTS} if the name is taken. */
  public CompletableFuture<TableSchema> create() {
    requireSealed();
    return tables.create(
        schema.tableName(),
        transaction ->
            DeleteRangeTasks.withdraw(transaction, reclaim)
                .thenApply(whole -> ifWhole(whole, schema)));
  }

  /**
   * Puts it in the place of the table that has its name, which takes no writes for a lease.
   *
   * @return fails with {@link ErrorCode#UNKNOWN_TABLE} if there is none, and with {@link
   *     ErrorCode#SCHEMA_CHANGED} if the stage was made like a table that has been altered,
   *     truncated, replaced or re-created since
   */
  public CompletableFuture<Void> replace() {
    return swap(false, modelId(), Optional.empty())
        .thenAccept(
            refusal -> {
              if (refusal.isPresent()) {
                throw new TransactionAbortedException(ErrorCode.SCHEMA_CHANGED, refusal.get());
              }
            });
  }

  /** As {@link #replace}, if that table has no rows and is defined as it was; whether it did. */
  public CompletableFuture<Boolean> replaceIfEmpty() {
    return swap(true, modelId(), Optional.empty()).thenApply(Optional::isEmpty);
  }

  /**
   * As {@link #replace}, for rows that were derived from the table itself: replaces it only if it
   * still has the id {@code tableId} and none of its rows was written after {@code readAt}. The
   * table accepts no writes while its versions are checked.
   *
   * @param readAt a timestamp of the past, which the caller protects from garbage collection
   * @return whether the table was replaced
   */
  public CompletableFuture<Boolean> replaceIfUnchanged(long tableId, Timestamp readAt) {
    return transactions
        .timestamp()
        .thenCompose(
            now -> {
              require(
                  !readAt.isAfter(now), "cannot have been read at the future timestamp " + readAt);
              return swap(false, tableId, Optional.of(readAt));
            })
        .thenApply(Optional::isEmpty);
  }

  /**
   * Whether {@code table}, as read at {@code timestamp}, is still the table that this stage was
   * made like, with the same columns.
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

  /** The id of the table whose schema this stage has copied; 0 if it has copied none. */
  private long modelId() {
    return counter == schema.tableId() ? 0 : counter;
  }

  /** Why it was not made, if it was not. */
  private CompletableFuture<Optional<String>> swap(
      boolean onlyIfEmpty, long replacedTableId, Optional<Timestamp> unchangedSince) {
    requireSealed();
    return tables
        .changes()
        .submit(
            schema.tableName(),
            new SchemaChange.Swap(
                schema, reclaim, modelId() != 0, onlyIfEmpty, replacedTableId, unchangedSince))
        .thenCompose(
            job -> job.done().exceptionallyCompose(failure -> undecided(job, Async.cause(failure))))
        .thenApply(done -> Optional.<String>empty())
        .exceptionallyCompose(
            failure ->
                isRefusal(Async.cause(failure))
                    ? CompletableFuture.completedFuture(
                        Optional.of(Async.cause(failure).getMessage()))
                    : CompletableFuture.failedFuture(failure));
  }

  private static boolean isRefusal(Throwable cause) {
    return cause instanceof InvalidRequestException refused
        && (refused.code() == ErrorCode.SCHEMA_CHANGE_FAILED
            || refused.code() == ErrorCode.INVALID_SCHEMA);
  }

  /** A change that is recorded may be carried out by any client. */
  private CompletableFuture<Void> undecided(SchemaJob job, Throwable cause) {
    return CompletableFuture.failedFuture(
        isRefusal(cause)
            ? cause
            : new OutcomeUnknownException(
                ErrorCode.OUTCOME_UNKNOWN,
                "table "
                    + schema.tableName()
                    + " may still get its new rows, by schema change "
                    + job.id()
                    + ": "
                    + cause.getMessage(),
                cause));
  }

  /**
   * Some rows of a stage that has got no name, to be put elsewhere.
   *
   * @param from the continuation of an earlier page; empty for the first
   */
  public CompletableFuture<RowPage> rows(Optional<Bytes> from) {
    requireSealed();
    TableView view = new TableView(schema);
    return transactions
        .timestamp()
        .thenCompose(
            now ->
                view.scan(
                    transactions.snapshotAt(now),
                    from.orElseGet(view::start),
                    PAGE,
                    Projection.ALL))
        .thenCompose(
            page ->
                transactions
                    .retrying(after -> DeleteRangeTasks.isWhole(after, reclaim))
                    .thenApply(whole -> ifWhole(whole, page)));
  }

  /** Lets go of it, and of its rows unless they have got a name. Idempotent. */
  public CompletableFuture<Void> release() {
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

  private <T> T ifWhole(boolean whole, T value) {
    if (!whole) {
      throw new InvalidRequestException(
          ErrorCode.TIMESTAMP_TOO_OLD,
          "garbage collection has taken the rows that were staged for table " + schema.tableName());
    }
    return value;
  }

  private void requireSealed() {
    require(sealed, "is not sealed");
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT, "the stage of table " + schema.tableName() + " " + otherwise);
    }
  }
}
