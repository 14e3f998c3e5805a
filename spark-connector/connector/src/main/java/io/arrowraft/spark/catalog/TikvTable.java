package io.arrowraft.spark.catalog;

import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.options.TikvWriteOptions;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.ddl.IndexedTable;
import io.arrowraft.spark.planner.ddl.ReservedColumns;
import io.arrowraft.spark.planner.ddl.TableProperties;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.table.ReadableTable;
import io.arrowraft.spark.version.SupportedSpark;
import io.arrowraft.spark.write.SinkMetrics;
import io.arrowraft.spark.write.StreamTables;
import io.arrowraft.spark.write.TikvRowLevelOperation;
import io.arrowraft.spark.write.TikvWriteBuilder;
import io.arrowraft.spark.write.WriteStatement;
import io.arrowraft.spark.write.WriteTarget;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.spark.sql.catalyst.plans.logical.RowLevelWrite;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.connector.catalog.SupportsRowLevelOperations;
import org.apache.spark.sql.connector.catalog.SupportsWrite;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.read.streaming.ReportsSinkMetrics;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.RowLevelOperationBuilder;
import org.apache.spark.sql.connector.write.RowLevelOperationInfo;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * A table of a Spark application, which adds writes, streams and index DDL to its reads. It reports
 * no {@link #id}, because an overwrite changes the id and Spark would then reject all previously
 * created Datasets.
 */
public class TikvTable extends ReadableTable
    implements ConnectorTable,
        SupportsWrite,
        SupportsRowLevelOperations,
        ReportsSinkMetrics,
        PartitionedTable,
        IndexedTable {
  /** Supported operations. Spark rejects all others before accessing the table. */
  private static final Set<TableCapability> CAPABILITIES =
      Set.of(
          TableCapability.BATCH_READ,
          TableCapability.MICRO_BATCH_READ,
          TableCapability.BATCH_WRITE,
          TableCapability.STREAMING_WRITE,
          TableCapability.OVERWRITE_BY_FILTER,
          TableCapability.OVERWRITE_DYNAMIC,
          TableCapability.AUTOMATIC_SCHEMA_EVOLUTION);

  private final TikvCluster cluster;

  /** The statement that writes to this table, or null if none is known. */
  private final WriteStatement writing;

  /**
   * Creates a table.
   *
   * @param timeTravel the timestamp of the query's time travel clause, or empty if there is none.
   *     It must not be in the future, and {@code schema} must be valid at it
   */
  public static TikvTable of(
      TikvCluster cluster,
      TableSchema schema,
      CaseInsensitiveStringMap catalogOptions,
      OptionalLong timeTravel) {
    return of(cluster, schema, catalogOptions, timeTravel, null);
  }

  private static TikvTable of(
      TikvCluster cluster,
      TableSchema schema,
      CaseInsensitiveStringMap catalogOptions,
      OptionalLong timeTravel,
      WriteStatement writing) {
    return SupportedSpark.HAS_SCHEMA_EVOLUTION
        ? EvolvingTikvTable.create(cluster, schema, catalogOptions, timeTravel, writing)
        : new TikvTable(cluster, schema, catalogOptions, timeTravel, writing);
  }

  TikvTable(
      TikvCluster cluster,
      TableSchema schema,
      CaseInsensitiveStringMap catalogOptions,
      OptionalLong timeTravel,
      WriteStatement writing) {
    super(cluster, schema, catalogOptions, timeTravel);
    this.cluster = cluster;
    this.writing = writing;
  }

  @Override
  public TikvTable withOptions(CaseInsensitiveStringMap options) {
    return of(
        cluster, tableSchema(), TikvReadOptions.merged(catalogOptions(), options), timeTravel());
  }

  /**
   * Returns a copy bound to a write statement and its read timestamp. The copy differs from other
   * instances under {@code equals}, so that Spark replaces the original in the plan.
   */
  public TikvTable within(WriteStatement statement) {
    return of(cluster, tableSchema(), catalogOptions(), timeTravel(), statement);
  }

  /** Returns the statement for which Spark loaded this table, if its transaction is still open. */
  public Optional<WriteStatement> transaction() {
    return Optional.ofNullable(writing).filter(WriteStatement::isOpen);
  }

  /** Returns whether a command writes to one of the connector's tables. */
  public static boolean isTargetOf(V2WriteCommand write) {
    Object target = write instanceof RowLevelWrite rows ? rows.originalTable() : write.table();
    return target instanceof DataSourceV2Relation relation && relation.table() instanceof TikvTable;
  }

  /** Returns a copy with the schema that a write is going to give the table. */
  public TikvTable withSchema(TableSchema planned) {
    return of(cluster, planned, catalogOptions(), timeTravel(), writing);
  }

  @Override
  public Map<String, String> metrics() {
    return SinkMetrics.current();
  }

  @Override
  public TikvTable forRead() {
    return writing == null ? this : of(cluster, tableSchema(), catalogOptions(), timeTravel());
  }

  /** Collects and stores the statistics of some columns, and the row count. */
  public void analyze(List<io.arrowraft.table.Column> columns) {
    cluster
        .statistics()
        .analyze(
            tableSchema(), columns, TikvReadOptions.of(options(CaseInsensitiveStringMap.empty())));
  }

  @Override
  public TikvCluster cluster() {
    return cluster;
  }

  @Override
  public void change(SchemaChange change) {
    requireNoTimeTravel(catalogOptions());
    cluster.catalog().change(tableSchema().tableName(), change);
  }

  @Override
  public Set<TableCapability> capabilities() {
    return CAPABILITIES;
  }

  @Override
  public WriteBuilder newWriteBuilder(LogicalWriteInfo info) {
    TikvTable table =
        TikvWriteBuilder.isStream(info)
            ? of(
                cluster,
                StreamTables.withKeys(cluster, tableSchema(), info.options()),
                catalogOptions(),
                timeTravel())
            : this;
    return new TikvWriteBuilder(
        table.target(writing == null ? newStatement() : writing, info.options()), info);
  }

  @Override
  public RowLevelOperationBuilder newRowLevelOperationBuilder(RowLevelOperationInfo info) {
    ReservedColumns.requireNone(tableSchema());
    WriteStatement statement = transaction().orElseGet(this::newStatement);
    return () ->
        new TikvRowLevelOperation(
            info.command(), this, statement, options -> target(statement, options));
  }

  private WriteStatement newStatement() {
    return WriteStatement.autoCommit(QueryTimestamp.fresh(cluster));
  }

  private void requireNoTimeTravel(CaseInsensitiveStringMap options) {
    if (timeTravel().isPresent() || TikvReadOptions.of(options).timestamp().isPresent()) {
      throw TikvException.of(
          TikvException.Code.UNSUPPORTED,
          "Cannot modify table "
              + name()
              + " because it was loaded with time travel. Remove option '"
              + ConnectorOption.TIMESTAMP
              + "' to write to it.");
    }
  }

  private WriteTarget target(WriteStatement statement, CaseInsensitiveStringMap writeOptions) {
    CaseInsensitiveStringMap options = options(writeOptions);
    requireNoTimeTravel(options);
    TableProperties.requireKey(tableSchema(), writeOptions);
    return new WriteTarget(
        cluster,
        tableSchema(),
        TikvWriteOptions.of(options),
        statement,
        timestamp ->
            of(
                cluster,
                cluster.schemaAt(tableSchema().tableName(), timestamp),
                options,
                OptionalLong.of(timestamp)));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof TikvTable that
        && super.equals(that)
        && Objects.equals(writing, that.writing);
  }

  @Override
  public int hashCode() {
    return tableSchema().hashCode();
  }
}
