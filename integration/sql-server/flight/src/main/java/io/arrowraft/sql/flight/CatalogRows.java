package io.arrowraft.sql.flight;

import io.arrowraft.spark.planner.ddl.ViewSchema;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.sql.catalog.metadata.CatalogReader;
import io.arrowraft.sql.catalog.metadata.TableKey;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableConstraint.ReferentialAction;
import io.arrowraft.table.TableConstraint.ReferentialActions;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.arrow.flight.sql.FlightSqlColumnMetadata;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetCrossReference;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetDbSchemas;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetExportedKeys;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetImportedKeys;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetPrimaryKeys;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetTables;
import org.apache.arrow.flight.sql.impl.FlightSql.UpdateDeleteRules;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.FieldType;
import org.apache.arrow.vector.types.pojo.Schema;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * The rows of the metadata commands that read the catalog, limited to what the user can see. A
 * namespace is a Flight SQL schema, and there are no catalogs, so the first column is always null.
 */
final class CatalogRows {
  private static final String TABLE = "TABLE";
  private static final String VIEW = "VIEW";

  private final StatementContext context;
  private final CatalogReader catalog;

  CatalogRows(StatementContext context) {
    this.context = context;
    this.catalog = new CatalogReader(context);
  }

  static List<List<Object>> tableTypes() {
    return List.of(List.of(TABLE), List.of(VIEW));
  }

  List<List<Object>> schemas(CommandGetDbSchemas request) {
    Predicate<String> filter =
        like(request.hasDbSchemaFilterPattern(), request.getDbSchemaFilterPattern());
    return namespaces(request.getCatalog(), filter).map(name -> row(null, name)).toList();
  }

  List<List<Object>> tables(CommandGetTables request) {
    Predicate<String> namespaceFilter =
        like(request.hasDbSchemaFilterPattern(), request.getDbSchemaFilterPattern());
    Predicate<String> nameFilter =
        like(request.hasTableNameFilterPattern(), request.getTableNameFilterPattern());
    Map<TableName, String> types = new TreeMap<>();
    for (String namespace : namespaces(request.getCatalog(), namespaceFilter).toList()) {
      catalog.tables(namespace).forEach(name -> types.put(name, TABLE));
      catalog.views(namespace).forEach(name -> types.put(name, VIEW));
    }
    List<List<Object>> rows = new ArrayList<>();
    types.forEach(
        (name, type) -> {
          if (nameFilter.test(name.name())
              && (request.getTableTypesCount() == 0
                  || request.getTableTypesList().contains(type))) {
            byte[] schema = request.getIncludeSchema() ? schema(name, type) : null;
            rows.add(row(null, name.namespace(), name.name(), type, schema));
          }
        });
    return rows;
  }

  private byte[] schema(TableName name, String type) {
    StructType columns =
        type.equals(TABLE)
            ? SparkTypes.schema(catalog.existingTable(name))
            : ViewSchema.of(catalog.view(name).orElseThrow());
    List<Field> fields = Stream.of(columns.fields()).map(column -> field(name, column)).toList();
    byte[] serialized = new Schema(fields).serializeAsMessage();
    context.reserve(serialized.length);
    return serialized;
  }

  private Field field(TableName table, StructField column) {
    FlightSqlColumnMetadata.Builder metadata =
        new FlightSqlColumnMetadata.Builder()
            .schemaName(table.namespace())
            .tableName(table.name())
            .typeName(column.dataType().sql());
    if (column.dataType() instanceof DecimalType decimal) {
      metadata.typeName("DECIMAL").precision(decimal.precision()).scale(decimal.scale());
    }
    Field plain =
        ArrowSchemas.field(
            column.name(), column.dataType(), column.nullable(), context.session().timeZone());
    FieldType type =
        new FieldType(column.nullable(), plain.getType(), null, metadata.build().getMetadataMap());
    return new Field(column.name(), type, plain.getChildren());
  }

  List<List<Object>> primaryKey(CommandGetPrimaryKeys request) {
    List<List<Object>> rows = new ArrayList<>();
    for (TableSchema table :
        find(request.getCatalog(), request.getDbSchema(), request.getTable())) {
      int sequence = 1;
      for (Column column : table.primaryKeyColumns()) {
        rows.add(
            row(
                null,
                table.namespace(),
                table.name(),
                column.name(),
                sequence++,
                TableKey.PRIMARY));
      }
    }
    return rows;
  }

  List<List<Object>> importedKeys(CommandGetImportedKeys request) {
    return foreignKeys(
        find(request.getCatalog(), request.getDbSchema(), request.getTable()), parent -> true);
  }

  List<List<Object>> exportedKeys(CommandGetExportedKeys request) {
    List<TableSchema> all =
        catalog.namespaces().stream()
            .flatMap(namespace -> catalog.tables(namespace).stream())
            .map(catalog::existingTable)
            .toList();
    return foreignKeys(
        all, isOneOf(request.getCatalog(), request.getDbSchema(), request.getTable()));
  }

  List<List<Object>> crossReference(CommandGetCrossReference request) {
    return foreignKeys(
        find(request.getFkCatalog(), request.getFkDbSchema(), request.getFkTable()),
        isOneOf(request.getPkCatalog(), request.getPkDbSchema(), request.getPkTable()));
  }

  private Predicate<TableName> isOneOf(String catalogName, String namespace, String table) {
    return find(catalogName, namespace, table).stream().map(TableSchema::tableName).toList()
        ::contains;
  }

  private static List<List<Object>> foreignKeys(
      List<TableSchema> children, Predicate<TableName> parents) {
    List<List<Object>> rows = new ArrayList<>();
    for (TableSchema child : children) {
      TableKey.foreignKeys(child).stream()
          .filter(key -> parents.test(key.parent()))
          .sorted(Comparator.comparing(ForeignKey::parent).thenComparing(ForeignKey::name))
          .forEach(key -> addRows(child, key, rows));
    }
    return rows;
  }

  private static void addRows(TableSchema child, ForeignKey key, List<List<Object>> rows) {
    List<String> columns = TableKey.columnsOf(child, key);
    for (int i = 0; i < columns.size(); i++) {
      rows.add(
          row(
              null,
              key.parent().namespace(),
              key.parent().name(),
              key.parentColumns().get(i),
              null,
              child.namespace(),
              child.name(),
              columns.get(i),
              i + 1,
              key.name(),
              null,
              rule(key.actions().map(ReferentialActions::onUpdate)),
              rule(key.actions().map(ReferentialActions::onDelete))));
    }
  }

  private static int rule(Optional<ReferentialAction> action) {
    return switch (action.orElse(ReferentialAction.NO_ACTION)) {
      case NO_ACTION -> UpdateDeleteRules.NO_ACTION_VALUE;
      case RESTRICT -> UpdateDeleteRules.RESTRICT_VALUE;
      case CASCADE -> UpdateDeleteRules.CASCADE_VALUE;
      case SET_NULL -> UpdateDeleteRules.SET_NULL_VALUE;
    };
  }

  /** Returns the tables with a name in one namespace, or in all if {@code namespace} is empty. */
  private List<TableSchema> find(String catalogName, String namespace, String table) {
    return namespaces(catalogName, name -> namespace.isEmpty() || name.equalsIgnoreCase(namespace))
        .flatMap(name -> catalog.tables(name).stream())
        .filter(name -> name.name().equalsIgnoreCase(table))
        .map(catalog::existingTable)
        .toList();
  }

  private Stream<String> namespaces(String catalogName, Predicate<String> filter) {
    // Some drivers pass a pattern as the catalog.
    boolean anyCatalog = catalogName.isEmpty() || catalogName.equals("%");
    return anyCatalog ? catalog.namespaces().stream().filter(filter) : Stream.empty();
  }

  private static Predicate<String> like(boolean present, String pattern) {
    return name -> !present || NamePattern.matches(pattern, name);
  }

  private static List<Object> row(Object... values) {
    return Arrays.asList(values);
  }
}
