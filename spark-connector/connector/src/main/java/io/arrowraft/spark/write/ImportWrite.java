package io.arrowraft.spark.write;

import io.arrowraft.spark.cluster.IdempotentWrite;
import io.arrowraft.spark.cluster.StagedRows;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.options.TikvWriteOptions;
import io.arrowraft.spark.planner.ddl.GeneratedValues;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.spark.write.transaction.TableRead;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.connector.distributions.Distribution;
import org.apache.spark.sql.connector.expressions.SortOrder;
import org.apache.spark.sql.connector.metric.CustomMetric;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.DeltaWriterFactory;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.PhysicalWriteInfoImpl;
import org.apache.spark.sql.connector.write.RequiresDistributionAndOrdering;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.types.StructType;

/**
 * A write whose rows will be the table's only rows. They are imported under a new table id, which
 * replaces the old one on commit. Confined to the statement's thread.
 *
 * <p>That swap blocks the table's writers for up to a schema lease, which is not worthwhile for a
 * small append. The size is not known in advance, so a task with few rows returns them to the
 * driver. If all tasks do so, the driver writes the rows in an ordinary transaction.
 */
public final class ImportWrite
    implements RequiresDistributionAndOrdering, BatchWrite, TargetReads.Holder {
  /** Maximum total size of the rows that all tasks together return to the driver. */
  private static final long HELD_BYTES_MAX = 8L << 20;

  private final TableSchema table;
  private final RowConverter converter;
  private final WriteLayout layout;
  private final Supplier<StagedRows> stage;
  private final Consumer<StagedRows> publish;
  private final Optional<TikvBatchWrite> forFewRows;
  private final TargetReads targetReads;
  private final ReplaceWhere replaceWhere;
  private final TikvReadOptions readOptions;

  /** Whether identical rows are written once, as an upsert does. */
  private final boolean distinct;

  /** The staged rows of the import, or null until the write tasks are created. */
  private StagedRows staged;

  private boolean inTransaction;
  private long bytes;

  private ImportWrite(
      TikvCluster cluster,
      TableSchema table,
      StructType input,
      TikvWriteOptions options,
      Supplier<StagedRows> stage,
      Consumer<StagedRows> publish,
      Optional<TikvBatchWrite> forFewRows) {
    TableMapping mapping = TableMapping.of(table, options.read().nativeTypes());
    this.table = table;
    this.converter = RowConverter.of(mapping, input);
    this.distinct = options.upsert() && !table.primaryKeyColumns().isEmpty();
    this.layout =
        distinct
            ? WriteLayout.ofUpsertingImport(table, options.distribution())
            : WriteLayout.ofImport(table, options.distribution());
    this.stage = stage;
    this.readOptions = options.read();
    this.publish = publish;
    this.forFewRows = forFewRows;
    this.replaceWhere = ReplaceWhere.of(mapping, options);
    this.targetReads =
        new TargetReads(cluster, table.tableName(), options.hold(), Optional.empty());
  }

  /**
   * Creates the write for a new table. After the write commits, the caller publishes and closes the
   * {@code StagedRows}.
   *
   * @param input the schema of the written rows
   */
  public static Write ofNewTable(
      TikvCluster cluster,
      TableSchema table,
      StructType input,
      TikvWriteOptions options,
      Supplier<StagedRows> stage) {
    return new ImportWrite(cluster, table, input, options, stage, rows -> {}, Optional.empty());
  }

  static Write overwrite(WriteTarget target) {
    return of(
        target,
        Optional.empty(),
        rows ->
            IdempotentWrite.of(target.cluster(), target.schema().tableName(), target.options())
                .ifPresentOrElse(
                    once -> once.publish(rows, () -> replace(rows)), () -> replace(rows)));
  }

  private static void replace(StagedRows rows) {
    if (!rows.replace()) {
      throw TikvException.of(
          TikvException.Code.CONFLICT,
          "Table " + rows.schema().tableName() + " was dropped while the statement was running.");
    }
  }

  /** Creates the write for an append to an empty table. */
  static Write append(WriteTarget target) {
    return of(
        target,
        Optional.of(new TikvBatchWrite(target, new WriteKind.Append(), target.mapping().schema())),
        rows -> rows.append(target.cluster()));
  }

  private static Write of(
      WriteTarget target, Optional<TikvBatchWrite> forFewRows, Consumer<StagedRows> publish) {
    return new ImportWrite(
        target.cluster(),
        target.schema(),
        target.mapping().schema(),
        target.options(),
        () -> {
          target.hold();
          return target.cluster().catalog().stageLike(target.merged().schema());
        },
        publish.andThen(StagedRows::close),
        forFewRows);
  }

  @Override
  public TargetReads targetReads() {
    return targetReads;
  }

  @Override
  public BatchWrite toBatch() {
    return this;
  }

  @Override
  public DataWriterFactory createBatchWriterFactory(PhysicalWriteInfo info) {
    // An append replaces no rows, so it cannot lose a concurrent write.
    Optional<TableRead> source = forFewRows.isPresent() ? Optional.empty() : targetReads.pin();
    staged = stage.get();
    source.ifPresent(staged::derivedFrom);
    return writers(HELD_BYTES_MAX / Math.max(1, info.numPartitions()));
  }

  private ImportDataWriter.Factory writers(long heldBytesMax) {
    return new ImportDataWriter.Factory(
        staged.target(),
        converter,
        GeneratedValues.of(table).orElse(null),
        replaceWhere,
        distinct,
        heldBytesMax);
  }

  /**
   * Returns false. Any task attempt may finish or be retried, because only the imported runs listed
   * in accepted commit messages are published.
   */
  @Override
  public boolean useCommitCoordinator() {
    return false;
  }

  @Override
  public void commit(WriterCommitMessage[] messages) {
    List<ImportDataWriter.ImportCommitMessage> commitMessages =
        Arrays.stream(messages)
            .map(ImportDataWriter.ImportCommitMessage.class::cast)
            .collect(Collectors.toCollection(ArrayList::new));
    List<UnsafeRow> held =
        commitMessages.stream().flatMap(each -> Arrays.stream(each.held)).toList();
    if (forFewRows.isPresent() && commitMessages.stream().allMatch(each -> each.runs.length == 0)) {
      staged.close();
      commitInTransaction(forFewRows.get(), held);
      return;
    }
    try (ImportDataWriter own = writers(0).createWriter(0, 0)) {
      held.forEach(own::write);
      commitMessages.add(own.commit());
    }
    bytes = commitMessages.stream().mapToLong(each -> each.bytes).sum();
    staged.seal(commitMessages.stream().flatMap(each -> Arrays.stream(each.runs)).toList());
    staged.analyzeOnClose(commitMessages.stream().mapToLong(each -> each.rows).sum(), readOptions);
    publish.accept(staged);
  }

  private void commitInTransaction(TikvBatchWrite transaction, List<UnsafeRow> rows) {
    DeltaWriterFactory writers = transaction.createBatchWriterFactory(new PhysicalWriteInfoImpl(1));
    inTransaction = true;
    try (TikvDataWriter writer = (TikvDataWriter) writers.createWriter(0, 0)) {
      rows.forEach(writer::insert);
      transaction.commit(new WriterCommitMessage[] {writer.commit()});
    }
    bytes = transaction.written().bytes();
  }

  @Override
  public void abort(WriterCommitMessage[] messages) {
    staged.close();
    if (inTransaction) {
      forFewRows.orElseThrow().abort(messages);
    }
  }

  @Override
  public Distribution requiredDistribution() {
    return layout.distribution();
  }

  /**
   * Returns the sort order requested for the input. Writers sort each imported run themselves, but
   * with range distribution, sorted input keeps the runs from overlapping.
   */
  @Override
  public SortOrder[] requiredOrdering() {
    return layout.ordering();
  }

  @Override
  public CustomMetric[] supportedCustomMetrics() {
    return WriteMetrics.all();
  }

  @Override
  public CustomTaskMetric[] reportDriverMetrics() {
    return WriteMetrics.ofDriver(new WrittenRows(0, 0, 0, bytes), supportedCustomMetrics());
  }

  @Override
  public String description() {
    return "tikv " + table.tableName() + " by import";
  }

  @Override
  public String toString() {
    return description();
  }
}
