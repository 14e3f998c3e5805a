package io.arrowraft.spark.planner.ddl;

import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.TableProperty;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.ChangeRetention;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnarPolicy;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.Partitioning;
import io.arrowraft.table.PropertyNames;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.SchemaException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Converts between a table's schema and its Spark table properties. In addition to user-defined
 * properties, there are derived properties that represent the keys and indexes:
 *
 * <pre>
 * 'primary-key' = 'id', 'identity' = 'always', 'index.by_place' = 'land,city',
 * 'unique.by_mail' = 'mail'
 * </pre>
 */
public final class TableProperties {
  static final String PRIMARY_KEY = TableProperty.PRIMARY_KEY.key();

  /**
   * Property that stores the name of the primary key constraint, if the statement specified a name.
   */
  static final String KEY_NAME = TableProperty.PRIMARY_KEY_NAME.key();

  static final String IDENTITY = TableProperty.IDENTITY.key();
  static final String INDEX = TableProperty.INDEX.key();
  static final String UNIQUE = TableProperty.UNIQUE.key();

  /** Property that exposes the table id, from which users of a TiKV client can compute row keys. */
  private static final String TABLE_ID = TableProperty.TABLE_ID.key();

  private static final List<String> INTERPRETED =
      Stream.concat(
              Stream.of(TableProperty.values()).map(TableProperty::key),
              PropertyNames.INTERPRETED.stream())
          .toList();

  /** The name in MySQL of the collation that new columns inherit. */
  public static final String MYSQL_COLLATION = "mysql.collation";

  private TableProperties() {}

  /**
   * Returns the properties that Spark displays. Unique indexes are reported as constraints instead.
   */
  public static Map<String, String> of(TableSchema table) {
    Map<String, String> properties = new TreeMap<>(table.properties());
    properties.keySet().removeIf(Partitioning::isProperty);
    properties.put(TableCatalog.PROP_PROVIDER, TikvReadOptions.FORMAT);
    properties.put(PRIMARY_KEY, String.join(",", keyOf(table)));
    properties.put(TABLE_ID, Long.toString(table.tableId()));
    if (table.autoId() instanceof AutoId.Increment counter) {
      properties.put(IDENTITY, counter.always() ? "always" : "by-default");
    } else if (table.autoId() instanceof AutoId.Random) {
      properties.put(IDENTITY, "random");
    }
    for (Column column : table.columns()) {
      GeneratedColumns.clause(table, column)
          .filter(clause -> column.generator().isPresent())
          .ifPresent(clause -> properties.put(GeneratedColumns.PROPERTY + column.name(), clause));
    }
    for (IndexSchema index : table.indexes()) {
      if (index.state().reads() && !index.unique()) {
        properties.put(INDEX + index.name(), String.join(",", columnsOf(table, index)));
      }
    }
    return properties;
  }

  /** Converts the write options that define keys and indexes to table properties. */
  public static Map<String, String> ofOptions(CaseInsensitiveStringMap options) {
    Map<String, String> properties = new TreeMap<>();
    for (String given : options.asCaseSensitiveMap().keySet()) {
      String lower = given.toLowerCase(Locale.ROOT);
      if (TikvReadOptions.definesTable(lower)) {
        // The name of an index keeps its case.
        int dot = given.indexOf('.');
        properties.put(
            dot < 0 ? lower : lower.substring(0, dot) + given.substring(dot), options.get(given));
      }
    }
    return properties;
  }

  /** Returns whether a table has the key and the indexes that the write options specify. */
  public static boolean hasKeys(TableSchema table, CaseInsensitiveStringMap options) {
    return mismatch(table, options).isEmpty();
  }

  /** Rejects write options that specify a key or an index that the table does not have. */
  public static void requireKey(TableSchema table, CaseInsensitiveStringMap options) {
    Optional<String> option = mismatch(table, options);
    if (option.isEmpty()) {
      return;
    }
    String actual =
        option.get().equals(PRIMARY_KEY)
            ? "the primary key " + keyOf(table)
            : option.get() + " = '" + keys(table).getOrDefault(option.get(), "") + "'";
    throw invalid(
        "Table %s has %s, but the write specifies '%s'. Remove option '%s' or replace the table."
            .formatted(table.tableName(), actual, options.get(option.get()), option.get()));
  }

  private static Optional<String> mismatch(TableSchema table, CaseInsensitiveStringMap options) {
    return ofOptions(options).keySet().stream()
        .filter(option -> !hasValue(table, option, options.getOrDefault(option, "")))
        .findFirst();
  }

  /** Returns whether a derived property has the given value. */
  static boolean hasValue(TableSchema table, String property, String value) {
    return isList(value, names(keys(table).getOrDefault(property, "")));
  }

  /** Returns the table's properties and its unique indexes, by case-insensitive name. */
  private static Map<String, String> keys(TableSchema table) {
    Map<String, String> keys = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    keys.putAll(of(table));
    for (IndexSchema index : table.indexes()) {
      if (index.state().reads() && index.unique()) {
        keys.put(UNIQUE + index.name(), String.join(",", index.partsIn(table)));
      }
    }
    return keys;
  }

  static List<String> keyOf(TableSchema table) {
    return table.primaryKeyColumns().stream().map(Column::name).toList();
  }

  static List<String> columnsOf(TableSchema table, IndexSchema index) {
    return index.columnIds().stream().map(id -> table.columnById(id).orElseThrow().name()).toList();
  }

  /** Splits a comma-separated list of names. */
  public static List<String> names(String list) {
    return Arrays.stream(list.split(",", -1))
        .map(String::trim)
        .filter(name -> !name.isEmpty())
        .toList();
  }

  static boolean isList(String list, List<String> names) {
    return String.join(",", names(list)).equalsIgnoreCase(String.join(",", names));
  }

  static AutoId identity(String value) {
    return switch (value) {
      case "always" -> new AutoId.Increment(true);
      case "by-default" -> AutoId.INCREMENT;
      case "random" -> new AutoId.Random(AutoId.Random.SHARD_BITS_DEFAULT);
      default ->
          throw invalid(
              "Table property '"
                  + IDENTITY
                  + "' must be always, by-default or random, not '"
                  + value
                  + "'.");
    };
  }

  /** Returns whether a property is derived from the schema instead of being stored. */
  static boolean isDerived(String name) {
    return List.of(PRIMARY_KEY, IDENTITY, TABLE_ID, TableCatalog.PROP_PROVIDER).contains(name)
        || name.startsWith(GeneratedColumns.PROPERTY)
        || name.startsWith(ColumnCollations.PROPERTY)
        || name.startsWith(INDEX)
        || name.startsWith(UNIQUE);
  }

  /** Rejects a table or namespace property that would be stored but have no effect. */
  public static void requireSupported(String name) {
    if (name.equals(TableCatalog.PROP_LOCATION) || name.equals(TableCatalog.PROP_EXTERNAL)) {
      throw CreateTableTranslator.unsupported(
          "LOCATION and EXTERNAL are not supported, because all tables are stored in the cluster.");
    }
    if (name.startsWith(TableCatalog.OPTION_PREFIX)) {
      throw invalid(
          "Unknown table property '"
              + name.substring(TableCatalog.OPTION_PREFIX.length())
              + "'. Tables do not store OPTIONS. Set the option on the catalog or on the read"
              + " instead.");
    }
    try {
      PropertyNames.requireExactCase(name, INTERPRETED);
    } catch (SchemaException rejected) {
      throw invalid(String.valueOf(rejected.getMessage()));
    }
    if (name.matches("(?i)primary.?keys?")) {
      throw invalid("Unknown table property '" + name + "'. Did you mean '" + PRIMARY_KEY + "'?");
    }
  }

  static void checkPolicies(Map<String, String> properties, List<String> columns) {
    try {
      ChangeRetention.check(properties);
      ColumnarPolicy.check(properties.getOrDefault(ColumnarPolicy.PROPERTY, "auto"), columns);
    } catch (SchemaException rejected) {
      throw invalid(String.valueOf(rejected.getMessage()));
    }
  }

  public static RuntimeException invalid(String message) {
    return TikvException.of(TikvException.Code.INVALID_OPTION, message);
  }

  /** Returns the stored properties that do not depend on the table's columns. */
  public static Map<String, String> withoutKeys(TableSchema table) {
    Map<String, String> properties = new TreeMap<>(table.properties());
    properties.keySet().removeIf(name -> name.equals(KEY_NAME) || Partitioning.isProperty(name));
    return properties;
  }
}
