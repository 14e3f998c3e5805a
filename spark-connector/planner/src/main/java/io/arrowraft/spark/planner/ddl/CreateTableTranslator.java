package io.arrowraft.spark.planner.ddl;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.data.TableDefinition.ColumnDefinition;
import io.arrowraft.client.data.TableDefinition.IndexDefinition;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.collation.Collation;
import io.arrowraft.table.error.SchemaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.connector.catalog.TableInfo;
import org.apache.spark.sql.connector.catalog.constraints.Constraint;

/**
 * Builds table definitions from {@code CREATE TABLE} statements. Rows of a table without a primary
 * key get a hidden row id.
 */
public final class CreateTableTranslator {
  private CreateTableTranslator() {}

  /**
   * Returns the table definition for a statement.
   *
   * @param properties used instead of the properties of {@code info}
   */
  public static TableDefinition definition(
      TableName name, TableInfo info, Map<String, String> properties) {

    return definition(
        name,
        info.columns(),
        List.of(info.constraints()),
        PartitionClauses.addTo(properties, info.partitions()));
  }

  /**
   * Returns the table definition for the given columns, constraints and properties. Callers use
   * this overload to avoid building a {@link TableInfo}, whose builder differs between Spark
   * versions.
   */
  public static TableDefinition definition(
      TableName name, Column[] declared, List<Constraint> all, Map<String, String> properties) {
    List<KeyConstraint> constraints =
        all.stream().filter(each -> !StoredConstraint.covers(each)).map(KeyConstraint::of).toList();
    Map<String, String> storedProperties = storedProperties(properties);
    TableProperties.checkPolicies(properties, Stream.of(declared).map(Column::name).toList());
    Optional<KeyConstraint> primary =
        constraints.stream().filter(KeyConstraint::primary).findFirst();
    primary
        .map(KeyConstraint::name)
        .filter(chosen -> !chosen.equals(KeyConstraint.defaultName(name)))
        .ifPresent(chosen -> storedProperties.put(TableProperties.KEY_NAME, chosen));
    List<String> key = key(primary, properties.getOrDefault(TableProperties.PRIMARY_KEY, ""));
    AutoId autoId =
        Optional.ofNullable(properties.get(TableProperties.IDENTITY))
            .map(TableProperties::identity)
            .orElse(AutoId.NONE);
    Map<String, ColumnGenerator> generators = GeneratedColumns.of(declared, properties);
    if (key.isEmpty() && !properties.containsKey(TableProperties.PRIMARY_KEY)) {
      key =
          Stream.of(declared)
              .map(Column::name)
              .filter(column -> generators.get(column) instanceof ColumnGenerator.Identity)
              .limit(1)
              .toList();
    }
    // An identity key that counts from 1 is what MySQL calls AUTO_INCREMENT.
    if (key.size() == 1
        && generators.get(key.get(0)) instanceof ColumnGenerator.Identity identity
        && GeneratedColumns.isPlain(identity)) {
      generators.remove(key.get(0));
      autoId = autoId instanceof AutoId.Random ? autoId : new AutoId.Increment(identity.always());
    }
    Map<String, Collation> collations = ColumnCollations.declared(declared, properties);
    List<ColumnDefinition> columns = new ArrayList<>();
    for (Column column : declared) {
      ReservedColumns.requireAllowed(name, column.name());
      boolean isKey = key.stream().anyMatch(column.name()::equalsIgnoreCase);
      boolean hasPlaceholderDefault =
          (isKey && !autoId.equals(AutoId.NONE)) || ColumnDefaults.hasPlaceholderDefault(column);
      ColumnDefaults.Translated given =
          ColumnDefaults.translate(
              column.name(),
              column.dataType(),
              hasPlaceholderDefault ? null : column.defaultValue());
      Optional<ColumnGenerator> generator = Optional.ofNullable(generators.get(column.name()));
      if (generator.isPresent() && given.generator().isPresent()) {
        throw unsupported(
            "Column "
                + column.name()
                + " is generated and cannot have a default. Remove one of them.");
      }
      columns.add(
          new ColumnDefinition(
              column.name(),
              ColumnCollations.apply(
                  Optional.ofNullable(collations.get(column.name())),
                  type(column.name(), column.dataType())),
              column.nullable()
                  && !isKey
                  && !(generator.orElse(null) instanceof ColumnGenerator.Identity),
              given.constant(),
              Optional.ofNullable(column.comment()),
              generator.or(given::generator)));
    }
    return new TableDefinition(
        name,
        columns,
        key,
        indexes(constraints, properties),
        autoId,
        storedProperties,
        all.stream()
            .flatMap(each -> StoredConstraint.translate(each, name, declared).stream())
            .toList());
  }

  /**
   * Returns the definition for {@code CREATE TABLE ... LIKE} a connector table. It uses the stored
   * types instead of the types in {@code info}, because generated columns are expressions on them.
   */
  public static TableDefinition copyOf(TableSchema source, TableName name, TableInfo info) {
    Map<String, String> properties = new TreeMap<>(TableProperties.of(source));
    properties.putAll(info.properties());
    source.columns().stream()
        .filter(InheritedKeys::hasHiddenExpression)
        .forEach(column -> properties.remove(GeneratedColumns.PROPERTY + column.name()));
    TableDefinition copy =
        definition(
            name,
            ColumnDefaults.columns(source),
            List.of(info.constraints()),
            PartitionClauses.addTo(properties, info.partitions()));
    return InheritedKeys.addToCopy(copy, source);
  }

  private static List<String> key(Optional<KeyConstraint> constraint, String property) {
    List<String> key =
        constraint.map(KeyConstraint::columns).orElse(TableProperties.names(property));
    if (!property.isBlank() && !TableProperties.isList(property, key)) {
      throw TableProperties.invalid(
          "The PRIMARY KEY constraint "
              + key
              + " conflicts with property '"
              + TableProperties.PRIMARY_KEY
              + "' = '"
              + property
              + "'. Remove one of them.");
    }
    return key;
  }

  private static List<IndexDefinition> indexes(
      List<KeyConstraint> constraints, Map<String, String> properties) {
    List<IndexDefinition> indexes = new ArrayList<>();
    constraints.stream()
        .filter(each -> !each.primary())
        .forEach(unique -> indexes.add(new IndexDefinition(unique.name(), true, unique.columns())));
    new TreeMap<>(properties)
        .forEach(
            (property, columns) -> {
              boolean unique = property.startsWith(TableProperties.UNIQUE);
              if (unique || property.startsWith(TableProperties.INDEX)) {
                indexes.add(
                    new IndexDefinition(
                        property.substring(property.indexOf('.') + 1),
                        unique,
                        TableProperties.names(columns)));
              }
            });
    return indexes;
  }

  private static Map<String, String> storedProperties(Map<String, String> properties) {
    String format = properties.getOrDefault(TableCatalog.PROP_PROVIDER, TikvReadOptions.FORMAT);
    if (!format.equalsIgnoreCase(TikvReadOptions.FORMAT)) {
      throw unsupported(
          "Table format '"
              + format
              + "' is not supported. Specify USING "
              + TikvReadOptions.FORMAT
              + " or omit the USING clause.");
    }
    Map<String, String> storedProperties = new TreeMap<>(properties);
    // Spark always passes the current user as the owner, even if the catalog has no owners. It also
    // passes each option a second time, with a prefix.
    storedProperties.remove(TableCatalog.PROP_OWNER);
    storedProperties
        .keySet()
        .removeIf(
            name ->
                TableProperties.isDerived(
                    name.startsWith(TableCatalog.OPTION_PREFIX)
                        ? name.substring(TableCatalog.OPTION_PREFIX.length())
                        : name));
    storedProperties.keySet().forEach(TableProperties::requireSupported);
    return storedProperties;
  }

  static DataType type(String column, org.apache.spark.sql.types.DataType type) {
    Optional<DataType> found;
    try {
      found = SparkTypes.fromSpark(type);
    } catch (SchemaException invalid) {
      throw TikvException.of(
          TikvException.Code.UNSUPPORTED,
          "Column " + column + " has an unsupported type. " + invalid.getMessage(),
          invalid);
    }
    return found.orElseThrow(
        () ->
            unsupported(
                "Column "
                    + column
                    + " has the unsupported type "
                    + type.sql()
                    + ". "
                    + SparkTypes.alternative(type)));
  }

  static RuntimeException unsupported(String message) {
    return TikvException.of(TikvException.Code.UNSUPPORTED, message);
  }
}
