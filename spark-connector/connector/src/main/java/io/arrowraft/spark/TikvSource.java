package io.arrowraft.spark;

import io.arrowraft.spark.catalog.ConnectorCatalog;
import io.arrowraft.spark.catalog.ConnectorTable;
import io.arrowraft.spark.catalog.UnloadableTable;
import io.arrowraft.spark.options.ChangelogOptions;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ClusterLocation;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.options.JdbcOptions;
import io.arrowraft.spark.planner.options.NativeTypes;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.version.CatalogLookup;
import io.arrowraft.spark.version.SupportedSpark;
import io.arrowraft.table.TableName;
import io.arrowraft.table.error.SchemaException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.NoSuchTableException;
import org.apache.spark.sql.connector.catalog.CatalogPlugin;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.SessionConfigSupport;
import org.apache.spark.sql.connector.catalog.SupportsCatalogOptions;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.sources.DataSourceRegister;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The data source behind {@code spark.read.format("tikv").load("tpch.lineitem")}. Spark requires a
 * catalog, so the source looks for a matching one in the session, starting with the current
 * catalog, or registers one for the {@code pd.addresses} option. The option can be omitted if the
 * session has exactly one connector catalog.
 */
public final class TikvSource
    implements SupportsCatalogOptions, SessionConfigSupport, DataSourceRegister {
  static final String SHORT_NAME = TikvReadOptions.FORMAT;

  private static final String CATALOG_PREFIX = "spark.sql.catalog.";

  /** Not a class literal, which would load the class before {@link SupportedSpark} has run. */
  private static final String CATALOG_CLASS = "io.arrowraft.spark.TikvCatalog";

  @Override
  public String shortName() {
    return SHORT_NAME;
  }

  @Override
  public String keyPrefix() {
    return SHORT_NAME;
  }

  @Override
  public Identifier extractIdentifier(CaseInsensitiveStringMap options) {
    SupportedSpark.require();
    TikvReadOptions.of(options);
    String table = TikvReadOptions.table(options);
    try {
      TableName name = TableName.parse(table);
      return Identifier.of(new String[] {name.namespace()}, name.name());
    } catch (SchemaException notAName) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "Invalid value for option '" + tableOption(options) + "': " + notAName.getMessage(),
          notAName);
    }
  }

  private static ConnectorOption tableOption(CaseInsensitiveStringMap options) {
    return ConnectorOption.DBTABLE.isSet(options) ? ConnectorOption.DBTABLE : ConnectorOption.TABLE;
  }

  @Override
  public String extractCatalog(CaseInsensitiveStringMap given) {
    SupportedSpark.require();
    CaseInsensitiveStringMap options = JdbcOptions.withAddressesOfUrl(given);
    SparkSession session = CallingSession.activate();
    String catalog = catalogOfCluster(session, options);
    return NativeTypes.isSet(options)
        ? withNativeTypes(session, catalog, NativeTypes.of(options))
        : catalog;
  }

  /**
   * Returns a catalog like the given one whose tables have these native types, and registers it if
   * necessary. Spark loads and reloads a table without the options of a read, so only a catalog can
   * determine its schema.
   */
  private static String withNativeTypes(SparkSession session, String catalog, NativeTypes types) {
    String prefix = CATALOG_PREFIX + catalog + ".";
    Map<String, String> settings = new TreeMap<>();
    CollectionConverters.asJava(session.conf().getAll())
        .forEach(
            (key, value) -> {
              if (key.startsWith(prefix)) {
                settings.put(key.substring(prefix.length()), value);
              }
            });
    CaseInsensitiveStringMap catalogOptions = new CaseInsensitiveStringMap(settings);
    if (NativeTypes.ofCatalog(catalogOptions).equals(types)) {
      return catalog;
    }
    String name = catalog + NativeTypes.CATALOG_INFIX + types.toString().replaceAll("\\W", "_");
    register(
        session, name, session.conf().get(CATALOG_PREFIX + catalog), types.fixedIn(catalogOptions));
    return name;
  }

  private static void register(
      SparkSession session, String name, String catalogClass, Map<String, String> options) {
    options.forEach(
        (option, value) -> session.conf().set(CATALOG_PREFIX + name + "." + option, value));
    session.conf().set(CATALOG_PREFIX + name, catalogClass);
  }

  private static String catalogOfCluster(SparkSession session, CaseInsensitiveStringMap options) {
    String named = ConnectorOption.CATALOG.find(options).orElse(null);
    if (named != null && session.conf().getOption(CATALOG_PREFIX + named).isDefined()) {
      return named;
    }
    SortedMap<String, ClusterLocation> known = knownCatalogs(session);
    if (named == null && known.size() == 1 && !ConnectorOption.PD_ADDRESSES.isSet(options)) {
      return known.firstKey();
    }
    ClusterLocation location = ClusterLocation.of(options);
    // Spark refreshes cached data by table name, so prefer the catalog that SQL statements use.
    Optional<String> serving =
        Stream.concat(Stream.of(session.catalog().currentCatalog()), known.keySet().stream())
            .filter(name -> known.containsKey(name) && location.isServedBy(known.get(name)))
            .findFirst();
    if (named == null && serving.isPresent()) {
      return serving.get();
    }
    String name = named != null ? named : SHORT_NAME + "_" + location.name();
    register(session, name, CATALOG_CLASS, location.options());
    return name;
  }

  /** Returns the session's connector catalogs and their cluster locations, by catalog name. */
  private static SortedMap<String, ClusterLocation> knownCatalogs(SparkSession session) {
    Map<String, String> settings = CollectionConverters.asJava(session.conf().getAll());
    SortedMap<String, ClusterLocation> known = new TreeMap<>();
    settings.forEach(
        (key, value) -> {
          if (key.startsWith(CATALOG_PREFIX)
              && !key.contains(NativeTypes.CATALOG_INFIX)
              && (value.equals(CATALOG_CLASS)
                  || value.equals(TikvTableCatalog.class.getName())
                  || value.equals(ConnectorCatalog.TRANSACTIONAL))) {
            known.put(
                key.substring(CATALOG_PREFIX.length()),
                new ClusterLocation(
                    settings.getOrDefault(key + "." + ConnectorOption.PD_ADDRESSES.key(), ""),
                    settings.getOrDefault(key + "." + ConnectorOption.CA.key(), ""),
                    settings.getOrDefault(key + "." + ConnectorOption.CERT.key(), ""),
                    settings.getOrDefault(key + "." + ConnectorOption.KEY.key(), ""),
                    stallSeconds(settings.get(key + "." + ConnectorOption.STALL_SECONDS.key())),
                    settings.getOrDefault(key + "." + ConnectorOption.ADDRESS_MAPPING.key(), ""),
                    settings.getOrDefault(key + "." + ConnectorOption.ZONE.key(), "")));
          }
        });
    return known;
  }

  private static long stallSeconds(String setting) {
    return ClusterLocation.stallSeconds(
        new CaseInsensitiveStringMap(
            setting == null ? Map.of() : Map.of(ConnectorOption.STALL_SECONDS.key(), setting)));
  }

  @Override
  public Optional<String> extractTimeTravelVersion(CaseInsensitiveStringMap options) {
    return ConnectorOption.VERSION_AS_OF
        .find(options)
        .or(() -> ConnectorOption.TIMESTAMP.find(options));
  }

  @Override
  public Optional<String> extractTimeTravelTimestamp(CaseInsensitiveStringMap options) {
    return ConnectorOption.TIMESTAMP_AS_OF.find(options);
  }

  // The methods below support CREATE TABLE x USING tikv OPTIONS (...), which registers an alias in
  // Spark's session catalog.

  /**
   * Returns true so that Spark loads the table when the alias is created, which detects invalid
   * options early.
   */
  @Override
  public boolean supportsExternalMetadata() {
    return true;
  }

  @Override
  @SuppressWarnings("deprecation") // TableProvider requires a StructType.
  public StructType inferSchema(CaseInsensitiveStringMap properties) {
    return named(properties).schema();
  }

  /**
   * Returns the current table, ignoring the schema that Spark has stored. A load failure is
   * deferred until the table is used, because Spark also loads a table in order to drop its alias.
   */
  @Override
  public Table getTable(
      StructType schema, Transform[] partitioning, Map<String, String> properties) {
    try {
      return named(new CaseInsensitiveStringMap(properties));
    } catch (RuntimeException failure) {
      return new UnloadableTable(failure);
    }
  }

  private ConnectorTable named(CaseInsensitiveStringMap properties) {
    // Spark passes the options of a stream to its scan again.
    CaseInsensitiveStringMap options = ChangelogOptions.removedFrom(optionsOf(properties));
    if (ConnectorOption.TIMESTAMP_AS_OF.isSet(options)) {
      throw TikvException.of(
          TikvException.Code.UNSUPPORTED,
          "A table alias supports time travel only with option '"
              + ConnectorOption.TIMESTAMP
              + "', not with '"
              + ConnectorOption.TIMESTAMP_AS_OF
              + "'.");
    }
    Identifier identifier = extractIdentifier(options);
    CatalogPlugin catalog =
        CatalogLookup.of(
            SparkSession.active(),
            Trees.seq(
                List.of(extractCatalog(options), identifier.namespace()[0], identifier.name())));
    try {
      Optional<String> version = extractTimeTravelVersion(options);
      TableCatalog tables = (TableCatalog) catalog;
      Table table =
          version.isPresent()
              ? tables.loadTable(identifier, version.get())
              : tables.loadTable(identifier);
      return ((ConnectorTable) table).withOptions(options);
    } catch (NoSuchTableException none) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "Invalid value for option '"
              + tableOption(options)
              + "': table "
              + identifier
              + " does not exist.",
          none);
    }
  }

  /**
   * Extracts the options from table properties. Spark's session catalog stores options as prefixed
   * properties, and streaming queries pass them in that form.
   */
  private static CaseInsensitiveStringMap optionsOf(CaseInsensitiveStringMap properties) {
    if (!properties.containsKey(TableCatalog.PROP_PROVIDER)) {
      return properties;
    }
    Map<String, String> options = new TreeMap<>();
    properties.forEach(
        (key, value) -> {
          if (key.startsWith(TableCatalog.OPTION_PREFIX)) {
            options.put(key.substring(TableCatalog.OPTION_PREFIX.length()), value);
          }
        });
    return new CaseInsensitiveStringMap(options);
  }
}
