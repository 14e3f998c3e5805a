package io.arrowraft.spark.write;

import io.arrowraft.keys.Bytes;
import io.arrowraft.spark.cluster.IdempotentWrite;
import io.arrowraft.spark.write.transaction.RowTransaction;
import io.arrowraft.spark.write.transaction.TableRead;
import io.arrowraft.spark.write.transaction.WrittenPartitions;
import io.arrowraft.table.Partitioning;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.spark.SparkEnv;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.connector.write.DeltaBatchWrite;
import org.apache.spark.sql.connector.write.DeltaWriterFactory;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.types.StructType;

/**
 * Manages the transaction of one write statement on the driver. Each write task has its own write
 * set, as does each task that deletes the rows that an overwrite replaces. Confined to the
 * statement's thread.
 */
final class TikvBatchWrite implements DeltaBatchWrite {
  private WriteTarget target;
  private final WriteKind kind;
  private final StructType rows;
  private final ReplaceWhere replaceWhere;
  private final TargetReads targetReads;
  private final Optional<CollatedUpsertLayout> collatedLayout;

  /**
   * The statement's transaction, or null until the write tasks are created, or if they are skipped.
   */
  private RowTransaction transaction;

  private Optional<ReplacedRows> replaced = Optional.empty();
  private WrittenRows written = WrittenRows.NONE;

  /** Finds the replaced rows once the written partitions are known; null for other writes. */
  private Function<Set<Bytes>, ReplacedRows> replacedPartitions;

  /** The write set in which the driver locks the written partitions, if it does. */
  private OptionalInt partitionLocks = OptionalInt.empty();

  /**
   * @param rows the schema of the input
   */
  TikvBatchWrite(WriteTarget target, WriteKind kind, StructType rows) {
    this(target, kind, rows, Optional.empty());
  }

  TikvBatchWrite(
      WriteTarget target,
      WriteKind kind,
      StructType rows,
      Optional<CollatedUpsertLayout> collatedLayout) {
    this.collatedLayout = collatedLayout;
    this.rows = rows;
    this.replaceWhere =
        kind instanceof WriteKind.Overwrite
            ? ReplaceWhere.of(target.mapping(), target.options())
            : null;
    this.target = target;
    this.kind = kind;
    this.targetReads = TargetReads.of(target);
  }

  TargetReads targetReads() {
    return targetReads;
  }

  Optional<CollatedUpsertLayout> collatedLayout() {
    return collatedLayout;
  }

  @Override
  public DeltaWriterFactory createBatchWriterFactory(PhysicalWriteInfo info) {
    boolean isDelta = kind instanceof WriteKind.Delta;
    target = isDelta ? target : target.merged();
    long timestamp = target.start(isDelta);
    TableSchema table = target.schema();
    int writeSets = planWriteSets(info, timestamp);
    Optional<RowTransaction> begun =
        IdempotentWrite.of(target.cluster(), table.tableName(), target.options())
            .map(once -> once.begin(table, timestamp, writeSets))
            .orElseGet(() -> Optional.of(target.cluster().write(table, timestamp, writeSets)));
    StructType input = supplied() == null ? target.mapping().schema() : rows;
    return begun.isPresent() ? writers(begun.get(), input) : new DiscardingWriters();
  }

  /** Prevents lost updates if the transaction begins later than the statement read its table. */
  private void requireUnchanged(TableRead read, long timestamp) {
    if (read.timestamp() != timestamp
        && target
            .cluster()
            .history()
            .hasChanges(TableKeys.tableRange(read.tableId()), read.timestamp(), timestamp)) {
      throw read.conflict();
    }
  }

  /** Returns null unless the write is a partial upsert. */
  SuppliedColumns supplied() {
    return kind instanceof WriteKind.Upsert
        ? SuppliedColumns.of(target.schema(), rows).orElse(null)
        : null;
  }

  /** Returns the number of write sets that the transaction needs. */
  int planWriteSets(PhysicalWriteInfo info, long timestamp) {
    int tasks = Math.max(1, info.numPartitions());
    if (kind instanceof WriteKind.Upsert) {
      collatedLayout.ifPresent(CollatedUpsertLayout::requireApplied);
      targetReads.pin().ifPresent(read -> requireUnchanged(read, timestamp));
    }
    if (kind instanceof WriteKind.Overwrite overwrite) {
      replaced =
          Optional.of(ReplacedRows.of(target, overwrite, timestamp, tasks, targetReads.pin()));
    }
    int writeSets = tasks + replaced.map(ReplacedRows::writeSets).orElse(0);
    if (kind instanceof WriteKind.DynamicOverwrite) {
      int deleters = SparkSession.active().sparkContext().defaultParallelism();
      Optional<TableRead> source = targetReads.pin();
      replacedPartitions =
          partitions ->
              ReplacedRows.of(
                      target,
                      new WriteKind.Overwrite(PartitionFilter.of(target.mapping(), partitions)),
                      timestamp,
                      tasks,
                      source)
                  .inWriteSets(deleters);
      writeSets += deleters;
    }
    if (replacedPartitions != null
        || (replaced.isPresent()
            && target
                .schema()
                .properties()
                .containsKey(Partitioning.Kind.PARTITIONED.property()))) {
      partitionLocks = OptionalInt.of(writeSets++);
    }
    return writeSets;
  }

  /** Takes ownership of the transaction that was started for the planned write sets. */
  TikvWriterFactory writers(RowTransaction begun, StructType input) {
    transaction = begun;
    boolean distinct =
        (kind instanceof WriteKind.Overwrite || kind instanceof WriteKind.DynamicOverwrite)
            && target.options().upsert()
            && !target.schema().primaryKeyColumns().isEmpty();
    return TikvWriterFactory.of(
            kind instanceof WriteKind.Append
                ? begun.additions()
                : partitionLocks.isPresent() ? begun.replacements() : begun.changes(),
            target.mapping(),
            kind instanceof WriteKind.Upsert)
        .with(RowConverter.of(target.mapping(), input), distinct, supplied(), replaceWhere);
  }

  /**
   * Returns true only with speculative execution, where Spark's commit coordinator keeps a
   * speculative attempt from interfering with an attempt that is finishing. Otherwise it is
   * unnecessary, because write sets already distinguish attempts. It may also deny the retry of a
   * task that failed during its commit, which wastes an attempt and hides the original failure.
   */
  @Override
  public boolean useCommitCoordinator() {
    return SparkEnv.get().conf().getBoolean("spark.speculation", false);
  }

  @Override
  public void commit(WriterCommitMessage[] messages) {
    if (transaction == null) {
      return;
    }
    for (WriterCommitMessage message : messages) {
      written = written.plus((WrittenRows) message);
    }
    if (partitionLocks.isPresent()) {
      lockPartitions(messages);
    }
    if (replaced.isPresent()) {
      TikvWriterFactory deleters =
          TikvWriterFactory.of(transaction.changes(), target.mapping(), false);
      written = written.plus(replaced.get().delete(deleters));
      replaced.get().requireUnchanged();
    }
    target.statement().written(transaction);
  }

  private void lockPartitions(WriterCommitMessage[] messages) {
    Set<Bytes> partitions = new TreeSet<>();
    for (WriterCommitMessage message : messages) {
      partitions.addAll(((WrittenRows) message).partitions());
      WrittenPartitions.requireWithinLimit(target.schema(), partitions);
    }
    transaction.lockPartitions(partitionLocks.getAsInt(), partitions);
    if (replacedPartitions != null) {
      replaced = Optional.of(replacedPartitions.apply(partitions));
    }
  }

  @Override
  public void abort(WriterCommitMessage[] messages) {
    if (transaction != null) {
      transaction.rollback();
    }
  }

  WriteKind kind() {
    return kind;
  }

  WrittenRows written() {
    return written;
  }

  @Override
  public String toString() {
    return target.description();
  }
}
