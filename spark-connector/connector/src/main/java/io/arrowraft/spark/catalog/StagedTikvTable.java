package io.arrowraft.spark.catalog;

import io.arrowraft.catalog.change.ReplacedForeignKeys;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.spark.cluster.IdempotentWrite;
import io.arrowraft.spark.cluster.StagedRows;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.options.TikvWriteOptions;
import io.arrowraft.spark.planner.ddl.ColumnDefaults;
import io.arrowraft.spark.planner.ddl.CreateTableTranslator;
import io.arrowraft.spark.planner.ddl.InheritedKeys;
import io.arrowraft.spark.planner.ddl.TableProperties;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.table.ReadableTable;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.spark.write.ImportWrite;
import io.arrowraft.table.Partitioning;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.StagedTable;
import org.apache.spark.sql.connector.catalog.SupportsV1OverwriteWithSaveAsTable;
import org.apache.spark.sql.connector.catalog.SupportsWrite;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.connector.catalog.TableInfo;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.SupportsTruncate;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * A table that a single statement creates and optionally populates: {@code REPLACE TABLE}, {@code
 * CREATE TABLE ... AS SELECT} or {@code saveAsTable}. It is invisible until Spark commits it, and
 * the table that it replaces remains in place until then. Confined to the statement's thread.
 */
public final class StagedTikvTable implements StagedTable, SupportsWrite {
  public enum Mode {
    CREATE,
    REPLACE,
    CREATE_OR_REPLACE
  }

  private final TikvCluster cluster;
  private final CaseInsensitiveStringMap catalogOptions;
  private final TableName name;
  private final TableInfo info;
  private final Map<String, String> properties;
  private final Mode mode;

  /**
   * The table as the statement declares it, before it inherits anything from the one that it
   * replaces.
   */
  private final TableSchema declared;

  private TableDefinition definition;
  private Optional<IdempotentWrite> once = Optional.empty();

  /** The staged rows of the new table, or null until write tasks have been created. */
  private StagedRows rows;

  public StagedTikvTable(
      TikvCluster cluster,
      CaseInsensitiveStringMap catalogOptions,
      TableName name,
      TableInfo info,
      Mode mode) {
    this.cluster = cluster;
    this.catalogOptions = catalogOptions;
    this.name = name;
    this.info = info;
    this.mode = mode;
    this.properties = new TreeMap<>(info.properties());
    // save("shop.orders") also passes the table name as the location.
    if (properties.getOrDefault(TableCatalog.PROP_LOCATION, "").endsWith("/" + name)) {
      properties.remove(TableCatalog.PROP_LOCATION);
    }
    this.declared = define(Optional.empty());
  }

  private TableSchema define(Optional<TableSchema> keysFrom) {
    TableDefinition own = CreateTableTranslator.definition(name, info, properties);
    definition = keysFrom.map(old -> InheritedKeys.addTo(own, properties, old)).orElse(own);
    return ClusterFailures.translated(() -> definition.toSchema(1));
  }

  public TikvCluster cluster() {
    return cluster;
  }

  public TableName tableName() {
    return name;
  }

  @Override
  public String name() {
    return name.toString();
  }

  @Override
  public Column[] columns() {
    return ColumnDefaults.columns(declared);
  }

  @Override
  public Set<TableCapability> capabilities() {
    return Set.of(TableCapability.BATCH_WRITE, TableCapability.TRUNCATE);
  }

  @Override
  public WriteBuilder newWriteBuilder(LogicalWriteInfo write) {
    TikvWriteOptions options =
        TikvWriteOptions.of(ReadableTable.options(catalogOptions, write.options()));
    if (options.replaceWhere().isPresent()
        && mode != Mode.CREATE
        && cluster.table(name).isPresent()) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "Cannot write to table %s: option '%s' does not apply to a statement that replaces the table. Use writeTo(...).overwrite(lit(true)) with the option."
              .formatted(name, ConnectorOption.REPLACE_WHERE));
    }
    if (TikvWriteOptions.overwritesPartitions(write.options())
        && mode != Mode.CREATE
        && cluster.table(name).flatMap(old -> Partitioning.of(old.properties())).isPresent()) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "Cannot write to table %s: option '%s' does not apply to a statement that replaces the table. Use writeTo(...).overwritePartitions()."
              .formatted(name, ConnectorOption.PARTITION_OVERWRITE_MODE));
    }
    once = IdempotentWrite.of(cluster, name, options);
    // Write options are the only way to specify a key with DataFrameWriter.
    TableProperties.ofOptions(write.options()).forEach(properties::putIfAbsent);
    boolean keepsKeys = write.options().containsKey(SupportsV1OverwriteWithSaveAsTable.OPTION_NAME);
    TableSchema schema = define(keepsKeys ? cluster.table(name) : Optional.empty());
    TableProperties.requireKey(schema, write.options());
    return new SupportsTruncate() {
      /** Does nothing, because the new table is empty. */
      @Override
      public WriteBuilder truncate() {
        return this;
      }

      @Override
      public Write build() {
        return ImportWrite.ofNewTable(
            cluster, schema, SparkTypes.schema(declared), options, StagedTikvTable.this::stage);
      }
    };
  }

  private StagedRows stage() {
    if (mode != Mode.CREATE) {
      cluster.table(name).ifPresent(this::requireKeptForeignKeys);
    }
    rows = cluster.catalog().stage(definition);
    return rows;
  }

  /** The catalog checks this only after the load, and not for rows that derive from the table. */
  private void requireKeptForeignKeys(TableSchema replaced) {
    try {
      ReplacedForeignKeys.requireKept(replaced, definition.toSchema(1));
    } catch (ArrowraftException rejected) {
      throw ClusterFailures.translate(rejected);
    }
  }

  @Override
  public void commitStagedChanges() {
    once.ifPresentOrElse(write -> write.publish(rows, this::publish), this::publish);
    release();
  }

  private void publish() {
    boolean done =
        switch (mode) {
          case CREATE -> create();
          case REPLACE -> replace();
          case CREATE_OR_REPLACE -> replace() || create() || replace();
        };
    if (!done) {
      throw TikvException.of(
          TikvException.Code.CONFLICT,
          "Table "
              + name
              + " was "
              + (mode == Mode.CREATE ? "created" : "dropped")
              + " concurrently by another client. The statement made no changes.");
    }
  }

  private boolean create() {
    return rows == null ? cluster.createTable(definition) : rows.create();
  }

  private boolean replace() {
    return rows == null ? cluster.replaceTable(definition) : rows.replace();
  }

  @Override
  public void abortStagedChanges() {
    release();
  }

  private void release() {
    if (rows != null) {
      rows.close();
    }
  }
}
