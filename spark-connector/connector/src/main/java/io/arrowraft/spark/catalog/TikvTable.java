package io.arrowraft.spark.catalog;

import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.options.TikvWriteOptions;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.ddl.ColumnDefaults;
import io.arrowraft.spark.planner.ddl.IndexedTable;
import io.arrowraft.spark.planner.ddl.ReservedColumns;
import io.arrowraft.spark.planner.ddl.StoredConstraint;
import io.arrowraft.spark.planner.ddl.TableProperties;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.options.NativeTypes;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.pushdown.HiddenColumn;
import io.arrowraft.spark.planner.pushdown.NativeColumn;
import io.arrowraft.spark.planner.scan.StampedOptions;
import io.arrowraft.spark.planner.scan.TikvScanBuilder;
import io.arrowraft.spark.planner.types.TableMapping;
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
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.plans.logical.RowLevelWrite;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.MetadataColumn;
import org.apache.spark.sql.connector.catalog.SupportsMetadataColumns;
import org.apache.spark.sql.connector.catalog.SupportsRowLevelOperations;
import org.apache.spark.sql.connector.catalog.SupportsWrite;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.catalog.constraints.Constraint;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.connector.read.streaming.ReportsSinkMetrics;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.RowLevelOperationBuilder;
import org.apache.spark.sql.connector.write.RowLevelOperationInfo;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * A Spark table backed by one schema version of a cluster table. It reports no {@link #id}, because
 * an overwrite changes the id and Spark would then reject all previously created Datasets.
 */
public class TikvTable
    implements ClusterTable,
        SupportsWrite,
        SupportsRowLevelOperations,
        SupportsMetadataColumns,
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
  private final TableSchema schema;
  private final CaseInsensitiveStringMap catalogOptions;
  private final NativeTypes nativeTypes;
  private final OptionalLong timeTravel;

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
    this.cluster = cluster;
    this.schema = schema;
    this.nativeTypes = NativeTypes.ofCatalog(catalogOptions);
    this.catalogOptions = nativeTypes.fixedIn(catalogOptions);
    this.timeTravel = timeTravel;
    this.writing = writing;
  }

  @Override
  public TikvTable withOptions(CaseInsensitiveStringMap options) {
    return of(cluster, schema, TikvReadOptions.merged(catalogOptions, options), timeTravel);
  }

  /**
   * Returns a copy bound to a write statement and its read timestamp. The copy differs from other
   * instances under {@code equals}, so that Spark replaces the original in the plan.
   */
  public TikvTable within(WriteStatement statement) {
    return of(cluster, schema, catalogOptions, timeTravel, statement);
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
    return of(cluster, planned, catalogOptions, timeTravel, writing);
  }

  @Override
  public Map<String, String> metrics() {
    return SinkMetrics.current();
  }

  public boolean usesTimeTravel() {
    return timeTravel.isPresent();
  }

  @Override
  public TikvTable forRead() {
    return writing == null ? this : of(cluster, schema, catalogOptions, timeTravel);
  }

  /** Collects and stores the statistics of some columns, and the row count. */
  public void analyze(List<io.arrowraft.table.Column> columns) {
    cluster
        .statistics()
        .analyze(schema, columns, TikvReadOptions.of(options(CaseInsensitiveStringMap.empty())));
  }

  @Override
  public TikvCluster cluster() {
    return cluster;
  }

  @Override
  public TableSchema tableSchema() {
    return schema;
  }

  @Override
  public TableMapping mapping() {
    return TableMapping.of(schema, nativeTypes);
  }

  @Override
  public String name() {
    return schema.tableName().toString();
  }

  /**
   * Returns the schema version. A timestamp cannot serve as the version, because Spark reloads
   * tables that report a version.
   */
  @Override
  public String version() {
    return Long.toString(schema.schemaVersion());
  }

  @Override
  @SuppressWarnings("deprecation") // Spark derives column types and nullability from schema()
  public StructType schema() {
    return mapping().schema();
  }

  @Override
  public Column[] columns() {
    return ColumnDefaults.columns(mapping());
  }

  @Override
  public Map<String, String> properties() {
    return TableProperties.of(schema);
  }

  @Override
  public Constraint[] constraints() {
    return StoredConstraint.all(schema);
  }

  @Override
  public void change(SchemaChange change) {
    requireNoTimeTravel(catalogOptions);
    cluster.catalog().change(schema.tableName(), change);
  }

  @Override
  public Set<TableCapability> capabilities() {
    return CAPABILITIES;
  }

  @Override
  public ScanBuilder newScanBuilder(CaseInsensitiveStringMap relationOptions) {
    TikvReadOptions options = TikvReadOptions.of(options(relationOptions));
    QueryTimestamp timestamp =
        timeTravel.isPresent()
            ? QueryTimestamp.past(cluster, timeTravel.getAsLong())
            : timestamp(cluster, timeTravel, options, relationOptions);
    TikvScanBuilder builder =
        new TikvScanBuilder(
            cluster,
            timeTravel.isPresent() ? schema : schemaAt(timestamp.value()),
            options,
            timestamp);
    return cluster.host().acceptsSparkAggregates() ? builder : builder.decliningAggregations();
  }

  public CaseInsensitiveStringMap options(CaseInsensitiveStringMap relationOptions) {
    nativeTypes.requireSameIn(relationOptions);
    return nativeTypes.fixedIn(options(catalogOptions, relationOptions));
  }

  /**
   * Merges options. Read or write options override session options, which override catalog options.
   */
  public static CaseInsensitiveStringMap options(
      CaseInsensitiveStringMap catalogOptions, CaseInsensitiveStringMap relationOptions) {
    return TikvReadOptions.merged(
        TikvReadOptions.merged(catalogOptions, TikvReadOptions.ofCurrentSession()),
        relationOptions);
  }

  @Override
  public MetadataColumn[] metadataColumns() {
    return Stream.concat(HiddenColumn.of(schema).stream(), NativeColumn.all(schema).stream())
        .toArray(MetadataColumn[]::new);
  }

  @Override
  public WriteBuilder newWriteBuilder(LogicalWriteInfo info) {
    TikvTable table =
        TikvWriteBuilder.isStream(info)
            ? of(
                cluster,
                StreamTables.withKeys(cluster, schema, info.options()),
                catalogOptions,
                timeTravel)
            : this;
    return new TikvWriteBuilder(
        table.target(writing == null ? newStatement() : writing, info.options()), info);
  }

  @Override
  public RowLevelOperationBuilder newRowLevelOperationBuilder(RowLevelOperationInfo info) {
    ReservedColumns.requireNone(schema);
    WriteStatement statement = transaction().orElseGet(this::newStatement);
    return () ->
        new TikvRowLevelOperation(
            info.command(), this, statement, options -> target(statement, options));
  }

  private WriteStatement newStatement() {
    return WriteStatement.autoCommit(QueryTimestamp.fresh(cluster));
  }

  private void requireNoTimeTravel(CaseInsensitiveStringMap options) {
    if (timeTravel.isPresent() || TikvReadOptions.of(options).timestamp().isPresent()) {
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
    TableProperties.requireKey(schema, writeOptions);
    return new WriteTarget(
        cluster,
        schema,
        TikvWriteOptions.of(options),
        statement,
        timestamp ->
            of(
                cluster,
                cluster.schemaAt(schema.tableName(), timestamp),
                options,
                OptionalLong.of(timestamp)));
  }

  /**
   * Returns the schema at a scan's read timestamp. Spark loaded this table at a different time, and
   * truncating or re-creating a table moves its rows to another key range.
   */
  private TableSchema schemaAt(long timestamp) {
    TableSchema then = cluster.schemaAt(schema.tableName(), timestamp);
    List<StructField> columns = List.of(TableMapping.of(then, nativeTypes).schema().fields());
    for (StructField resolved : mapping().schema().fields()) {
      if (!columns.contains(resolved)) {
        throw TikvException.of(
            TikvException.Code.INVALID_TIMESTAMP,
            "Table "
                + name()
                + " has no column "
                + resolved.toDDL()
                + " at the query's read timestamp "
                + Timestamps.describe(timestamp)
                + ". Use VERSION AS OF "
                + timestamp
                + " to read the table with the schema that it had at that time.");
      }
    }
    return then;
  }

  /**
   * Returns the read timestamp. A time travel clause takes precedence over the {@code timestamp}
   * option. If neither is given, the query's own timestamp is used.
   */
  public static QueryTimestamp timestamp(
      TikvCluster cluster,
      OptionalLong timeTravel,
      TikvReadOptions options,
      CaseInsensitiveStringMap relationOptions) {
    OptionalLong fixed = timeTravel.isPresent() ? timeTravel : options.timestamp();
    if (fixed.isPresent()) {
      return QueryTimestamp.fixed(cluster, fixed.getAsLong());
    }
    return relationOptions instanceof StampedOptions stamped
        ? stamped.timestamp()
        : QueryTimestamp.fresh(cluster);
  }

  /** Parses the operand of {@code VERSION AS OF}, which is a cluster timestamp. */
  public static long parseVersion(String text) {
    try {
      long timestamp = Long.parseLong(text.trim());
      if (timestamp > 0) {
        return timestamp;
      }
      throw invalidVersion(text, null);
    } catch (NumberFormatException notANumber) {
      throw invalidVersion(text, notANumber);
    }
  }

  private static RuntimeException invalidVersion(String version, Throwable cause) {
    return TikvException.of(
        TikvException.Code.INVALID_TIMESTAMP,
        "Invalid version '"
            + version
            + "': a version must be a cluster timestamp, which is a positive integer.",
        cause);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof TikvTable that
        && cluster.address().equals(that.cluster.address())
        && schema.equals(that.schema)
        && catalogOptions.equals(that.catalogOptions)
        && timeTravel.equals(that.timeTravel)
        && cluster.host().uncommitted().equals(that.cluster.host().uncommitted())
        && Objects.equals(writing, that.writing);
  }

  @Override
  public int hashCode() {
    return schema.hashCode();
  }

  @Override
  public String toString() {
    return name();
  }
}
