package io.arrowraft.spark.planner.table;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.cluster.ReadableCluster;
import io.arrowraft.spark.planner.ddl.ColumnDefaults;
import io.arrowraft.spark.planner.ddl.PartitionClauses;
import io.arrowraft.spark.planner.ddl.StoredConstraint;
import io.arrowraft.spark.planner.ddl.TableProperties;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.NativeTypes;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.pushdown.HiddenColumn;
import io.arrowraft.spark.planner.pushdown.NativeColumn;
import io.arrowraft.spark.planner.scan.TikvScanBuilder;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.MetadataColumn;
import org.apache.spark.sql.connector.catalog.SupportsMetadataColumns;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.catalog.constraints.Constraint;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * One schema version of a stored table, as a Spark table that can be described and scanned. The SQL
 * server uses it directly, and the connector extends it with writes.
 */
public class ReadableTable implements ClusterTable, SupportsMetadataColumns {
  private final ReadableCluster cluster;
  private final TableSchema schema;
  private final CaseInsensitiveStringMap catalogOptions;
  private final NativeTypes nativeTypes;
  private final OptionalLong timeTravel;

  /**
   * Creates a table.
   *
   * @param timeTravel the timestamp of all scans, or empty for that of their query. It must not be
   *     in the future, and {@code schema} must be valid at it
   */
  public ReadableTable(
      ReadableCluster cluster,
      TableSchema schema,
      CaseInsensitiveStringMap catalogOptions,
      OptionalLong timeTravel) {
    this.cluster = cluster;
    this.schema = schema;
    this.nativeTypes = NativeTypes.ofCatalog(catalogOptions);
    this.catalogOptions = nativeTypes.fixedIn(catalogOptions);
    this.timeTravel = timeTravel;
  }

  @Override
  public ReadableCluster cluster() {
    return cluster;
  }

  protected final CaseInsensitiveStringMap catalogOptions() {
    return catalogOptions;
  }

  protected final OptionalLong timeTravel() {
    return timeTravel;
  }

  @Override
  public Set<TableCapability> capabilities() {
    return Set.of(TableCapability.BATCH_READ);
  }

  @Override
  public Transform[] partitioning() {
    return PartitionClauses.of(schema);
  }

  public boolean usesTimeTravel() {
    return timeTravel.isPresent();
  }

  public TableSchema tableSchema() {
    return schema;
  }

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
  public MetadataColumn[] metadataColumns() {
    return Stream.concat(HiddenColumn.of(schema).stream(), NativeColumn.all(schema).stream())
        .toArray(MetadataColumn[]::new);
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
  public ScanBuilder newScanBuilder(CaseInsensitiveStringMap relationOptions) {
    TikvReadOptions options = TikvReadOptions.of(options(relationOptions));
    QueryTimestamp timestamp =
        timeTravel.isPresent()
            ? QueryTimestamp.past(cluster, timeTravel.getAsLong())
            : TimeTravel.timestamp(cluster, timeTravel, options, relationOptions);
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

  @Override
  public String toString() {
    return name();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ReadableTable that
        && getClass() == that.getClass()
        && cluster.address().equals(that.cluster.address())
        && schema.equals(that.schema)
        && catalogOptions.equals(that.catalogOptions)
        && timeTravel.equals(that.timeTravel)
        && cluster.host().uncommitted().equals(that.cluster.host().uncommitted());
  }

  @Override
  public int hashCode() {
    return schema.hashCode();
  }
}
