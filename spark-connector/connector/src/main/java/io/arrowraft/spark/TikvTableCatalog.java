package io.arrowraft.spark;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.spark.catalog.KeyValueView;
import io.arrowraft.spark.catalog.NameResolver;
import io.arrowraft.spark.catalog.StagedTikvTable;
import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.catalog.procedure.SystemProcedures;
import io.arrowraft.spark.changelog.TikvChangelog;
import io.arrowraft.spark.cluster.ConnectedCluster;
import io.arrowraft.spark.cluster.RunningQueries;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.extensions.FinalRules;
import io.arrowraft.spark.extensions.cache.Uncache;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.ddl.AlterTableTranslator;
import io.arrowraft.spark.planner.ddl.CreateTableTranslator;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ClusterLocation;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.table.SparkIdentifiers;
import io.arrowraft.spark.planner.table.TimeTravel;
import io.arrowraft.spark.version.SupportedSpark;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.SchemaException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.NoSuchNamespaceException;
import org.apache.spark.sql.catalyst.analysis.NoSuchTableException;
import org.apache.spark.sql.catalyst.analysis.TableAlreadyExistsException;
import org.apache.spark.sql.connector.catalog.Changelog;
import org.apache.spark.sql.connector.catalog.ChangelogContext;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.ProcedureCatalog;
import org.apache.spark.sql.connector.catalog.StagedTable;
import org.apache.spark.sql.connector.catalog.StagingTableCatalog;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCatalogCapability;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.connector.catalog.TableInfo;
import org.apache.spark.sql.connector.catalog.TableWritePrivilege;
import org.apache.spark.sql.connector.catalog.procedures.UnboundProcedure;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The part of {@link TikvCatalog} that does not concern views. Configure this class only on Spark
 * 4.1, in a session that started without the connector's jar.
 */
public class TikvTableCatalog implements NamespaceSupport, StagingTableCatalog, ProcedureCatalog {
  private String name;
  private CaseInsensitiveStringMap options;
  private TikvCluster cluster;
  private boolean inSession;

  @Override
  public final void initialize(String catalogName, CaseInsensitiveStringMap catalogOptions) {
    SupportedSpark.require();
    TikvReadOptions.of(catalogOptions);
    name = catalogName;
    options = catalogOptions;
    cluster = connect(ClusterLocation.of(catalogOptions));
    inSession = true;
    FinalRules.addTo(SparkSession.active());
  }

  /** Initializes the catalog for DDL in a process that has no Spark session. */
  public final void initialize(String catalogName, TikvCluster connected) {
    name = catalogName;
    options = CaseInsensitiveStringMap.empty();
    cluster = connected;
  }

  /** Connects to the cluster. Overridden in tests. */
  TikvCluster connect(ClusterLocation location) {
    TikvCluster connected = ConnectedCluster.ofApplication(location);
    // The listener closes the client when the application ends.
    RunningQueries.of(SparkSession.active().sparkContext());
    return connected;
  }

  final TikvCluster cluster() {
    return cluster;
  }

  final CaseInsensitiveStringMap options() {
    return options;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Set<TableCatalogCapability> capabilities() {
    return Set.of(
        TableCatalogCapability.SUPPORT_COLUMN_DEFAULT_VALUE,
        TableCatalogCapability.SUPPORT_TABLE_CONSTRAINT,
        TableCatalogCapability.SUPPORTS_CREATE_TABLE_WITH_GENERATED_COLUMNS,
        TableCatalogCapability.SUPPORTS_CREATE_TABLE_WITH_IDENTITY_COLUMNS);
  }

  @Override
  public Table loadTable(Identifier identifier) throws NoSuchTableException {
    return tableOrView(identifier, OptionalLong.empty());
  }

  /** Loads the target of a write, for which Spark does not look for a view. */
  @Override
  public Table loadTable(Identifier identifier, Set<TableWritePrivilege> privileges)
      throws NoSuchTableException {
    try {
      return loadTable(identifier);
    } catch (NoSuchTableException missing) {
      rejectView(identifier, "Views cannot be modified; write to the tables of the view instead.");
      throw missing;
    }
  }

  /** Implements {@code VERSION AS OF n}, where {@code n} is a raw cluster timestamp. */
  @Override
  public Table loadTable(Identifier identifier, String version) throws NoSuchTableException {
    return tableOrView(identifier, OptionalLong.of(TimeTravel.parseVersion(version)));
  }

  /**
   * Implements {@code TIMESTAMP AS OF t}, which sees all commits up to and including the
   * millisecond of {@code t}.
   */
  @Override
  public Table loadTable(Identifier identifier, long micros) throws NoSuchTableException {
    long millis = Math.floorDiv(micros, 1_000L);
    if (millis <= 0) {
      throw TikvException.of(
          TikvException.Code.INVALID_TIMESTAMP,
          "Invalid time travel timestamp "
              + millis
              + " ms: it must be after 1970-01-01 00:00:00 UTC.");
    }
    return tableOrView(identifier, OptionalLong.of(cluster.timestampAt(millis)));
  }

  /** Implements {@code CHANGES FROM VERSION a TO VERSION b} (Spark 4.2 and later). */
  @Override
  public Changelog loadChangelog(
      Identifier identifier, ChangelogContext context, CaseInsensitiveStringMap changeOptions)
      throws NoSuchTableException {
    return names()
        .find(identifier, table -> TikvChangelog.of(cluster, table, context, options))
        .orElseThrow(() -> new NoSuchTableException(identifier));
  }

  private Table tableOrView(Identifier identifier, OptionalLong timeTravel)
      throws NoSuchTableException {
    if (inSession) {
      // Another session may have been active during initialization, and an application may have
      // replaced the rules since.
      FinalRules.addTo(CallingSession.activate());
    }
    return KeyValueView.isNamed(identifier)
        ? new KeyValueView(cluster, identifier, options, timeTravel)
        : table(identifier, timeTravel);
  }

  private TikvTable table(Identifier identifier, OptionalLong timeTravel)
      throws NoSuchTableException {
    NameResolver names = timeTravel.isPresent() ? namesAt(timeTravel) : names();
    OptionalLong at = names.timestamp();
    Optional<TableSchema> schema =
        names.find(
            identifier,
            table ->
                at.isPresent() ? cluster.tableAt(table, at.getAsLong()) : cluster.table(table));
    if (schema.isEmpty() && (timeTravel.isPresent() || !SupportedSpark.HAS_VIEWS)) {
      rejectView(
          identifier,
          timeTravel.isPresent()
              ? "Views do not support time travel; apply it to the tables of the view instead."
              : "Views require Spark 4.2 or later; query the tables of the view instead.");
      // Reports that the table did not exist at that time.
      schema =
          names
              .resolve(identifier)
              .filter(table -> timeTravel.isPresent())
              .map(table -> cluster.schemaAt(table, at.getAsLong()));
    }
    return TikvTable.of(
        cluster,
        schema.orElseThrow(() -> new NoSuchTableException(identifier)),
        options,
        timeTravel);
  }

  private boolean isView(Identifier identifier) {
    return names().find(identifier, view -> cluster.view(view, OptionalLong.empty())).isPresent();
  }

  private void rejectView(Identifier identifier, String reason) {
    if (isView(identifier)) {
      throw TikvException.of(TikvException.Code.UNSUPPORTED, identifier + " is a view. " + reason);
    }
  }

  /** Resolves the latest names, or those at the catalog's {@code timestamp} option if it is set. */
  @Override
  public final NameResolver names() {
    return namesAt(TikvReadOptions.of(options).timestamp());
  }

  private NameResolver namesAt(OptionalLong timestamp) {
    return new NameResolver(
        name,
        cluster,
        timestamp.isPresent()
            ? OptionalLong.of(QueryTimestamp.fixed(cluster, timestamp.getAsLong()).value())
            : timestamp);
  }

  /**
   * Lists the tables of a namespace, or all tables if the namespace is empty, as it is after {@code
   * USE tikv}.
   */
  @Override
  public Identifier[] listTables(String[] namespace) throws NoSuchNamespaceException {
    return (namespace.length == 0
            ? cluster.tables()
            : cluster.tables(names().existingNamespace(namespace)))
        .stream().map(SparkIdentifiers::of).toArray(Identifier[]::new);
  }

  @Override
  public Table createTable(Identifier identifier, TableInfo info)
      throws TableAlreadyExistsException {
    return create(identifier, definition(identifier, info, info.properties()));
  }

  /**
   * Implements {@code CREATE TABLE ... LIKE} (Spark 4.2 and later). If the source is a connector
   * table, its indexes and other properties are copied too.
   */
  @Override
  public Table createTableLike(Identifier identifier, TableInfo info, Table source)
      throws TableAlreadyExistsException {
    return create(
        identifier,
        source instanceof TikvTable own
            ? CreateTableTranslator.copyOf(own.tableSchema(), names().newName(identifier), info)
            : definition(identifier, info, info.properties()));
  }

  private TableDefinition definition(
      Identifier identifier, TableInfo info, Map<String, String> properties) {
    return CreateTableTranslator.definition(names().newName(identifier), info, properties);
  }

  private Table create(Identifier identifier, TableDefinition definition)
      throws TableAlreadyExistsException {
    if (!cluster.createTable(definition)) {
      throw new TableAlreadyExistsException(identifier);
    }
    try {
      return loadTable(identifier);
    } catch (NoSuchTableException dropped) {
      throw TikvException.of(
          TikvException.Code.UNSUPPORTED,
          "Table " + identifier + " was created, but another client dropped it immediately.",
          dropped);
    }
  }

  // Staging makes creating and populating a table atomic.

  @Override
  public StagedTable stageCreate(Identifier identifier, TableInfo info)
      throws TableAlreadyExistsException {
    if (isView(identifier)) {
      throw new TableAlreadyExistsException(identifier);
    }
    return new StagedTikvTable(
        cluster, options, names().newName(identifier), info, StagedTikvTable.Mode.CREATE);
  }

  @Override
  public StagedTable stageReplace(Identifier identifier, TableInfo info) {
    invalidateTable(identifier);
    return new StagedTikvTable(
        cluster, options, names().replacedName(identifier), info, StagedTikvTable.Mode.REPLACE);
  }

  @Override
  public StagedTable stageCreateOrReplace(Identifier identifier, TableInfo info) {
    invalidateTable(identifier);
    if (isView(identifier)) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "Cannot replace "
              + identifier
              + " with a table because it is a view. Run DROP VIEW first.");
    }
    return new StagedTikvTable(
        cluster,
        options,
        names().replacedName(identifier),
        info,
        StagedTikvTable.Mode.CREATE_OR_REPLACE);
  }

  @Override
  public Table alterTable(Identifier identifier, TableChange... changes)
      throws NoSuchTableException {
    TikvTable table = table(identifier, OptionalLong.empty());
    AlterTableTranslator.of(table.tableSchema(), changes).forEach(table::change);
    return loadTable(identifier);
  }

  @Override
  public void invalidateTable(Identifier identifier) {
    Uncache.withOtherNativeTypes(name, identifier);
  }

  @Override
  public boolean dropTable(Identifier identifier) {
    invalidateTable(identifier);
    return names()
        .find(identifier, table -> Optional.of(table).filter(cluster::dropTable))
        .isPresent();
  }

  /** Same as {@link #dropTable}: there is no trash to bypass. */
  @Override
  public boolean purgeTable(Identifier identifier) {
    return dropTable(identifier);
  }

  @Override
  public void renameTable(Identifier from, Identifier to)
      throws NoSuchTableException, TableAlreadyExistsException {
    TableName renamed = table(from, OptionalLong.empty()).tableSchema().tableName();
    TableName target = names().newName(to);
    if (names().isTaken(renamed, target)) {
      throw new TableAlreadyExistsException(SparkIdentifiers.of(target));
    }
    cluster.catalog().rename(renamed, target);
  }

  @Override
  public UnboundProcedure loadProcedure(Identifier identifier) {
    return new SystemProcedures(this::named, cluster).named(identifier);
  }

  private TikvTable named(String text) {
    try {
      return table(SparkIdentifiers.of(TableName.parse(text)), OptionalLong.empty());
    } catch (SchemaException | NoSuchTableException none) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "Table '"
              + text
              + "' does not exist in catalog "
              + name
              + ". Specify an existing table as namespace.name.",
          none);
    }
  }

  @Override
  public Identifier[] listProcedures(String[] namespace) {
    return new SystemProcedures(this::named, cluster).list(namespace);
  }
}
