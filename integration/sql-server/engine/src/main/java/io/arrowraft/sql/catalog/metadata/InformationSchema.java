package io.arrowraft.sql.catalog.metadata;

import static io.arrowraft.sql.catalog.metadata.ColumnDescription.CHARACTER_SET;

import io.arrowraft.spark.planner.ddl.ViewSchema;
import io.arrowraft.sql.catalog.metadata.SystemRelation.Rows;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.catalog.TableCatalog;

/** The rows of the tables of {@code information_schema} about databases, tables and columns. */
public final class InformationSchema {
  public static final String NAME = "information_schema";

  static final String CATALOG = "def";

  /** The engine by which clients recognize that tables are transactional. */
  static final String ENGINE = "InnoDB";

  private static final int CHARACTER_BYTES_MAX = 4;

  /** The version of the format of table definitions, which is a constant in MySQL 8. */
  private static final int DEFINITION_VERSION = 10;

  private InformationSchema() {}

  /** Returns whether a namespace is {@code information_schema}, in any case. */
  public static boolean isNamed(String namespace) {
    return NAME.equalsIgnoreCase(namespace);
  }

  static void schemata(CatalogScope scope, Rows rows) {
    Stream.concat(Stream.of(NAME), scope.namespaces().stream())
        .forEach(
            name -> {
              String collation = scope.catalog().collationOf(name);
              rows.add(
                  CATALOG, name, MySqlCollations.characterSetOf(collation), collation, null, "NO");
            });
  }

  static void tables(CatalogScope scope, Rows rows) {
    scope
        .systemTables()
        .forEach(each -> view(rows, new TableName(NAME, each.name()), "SYSTEM VIEW", ""));
    Map<TableName, Runnable> sorted = new TreeMap<>();
    scope.tables().forEach(table -> sorted.put(table.tableName(), () -> table(scope, rows, table)));
    scope
        .views()
        .forEach(
            (name, view) -> {
              String comment = view.properties().getOrDefault(TableSchema.COMMENT, "VIEW");
              sorted.put(name, () -> view(rows, name, "VIEW", comment));
            });
    sorted.values().forEach(Runnable::run);
  }

  /** The times of creation and change are unknown. */
  private static void table(CatalogScope scope, Rows rows, TableSchema table) {
    TableSize size = new TableSize(scope.context(), table);
    rows.add(
        CATALOG,
        table.namespace(),
        table.name(),
        "BASE TABLE",
        ENGINE,
        DEFINITION_VERSION,
        "Dynamic",
        size.rows(),
        size.rowBytes(),
        size.dataBytes(),
        0,
        size.indexBytes(),
        0,
        (Supplier<Long>) () -> AutoIncrement.next(scope.context(), table).orElse(null),
        null,
        null,
        null,
        MySqlCollations.ofTable(table.properties()),
        null,
        "",
        table.properties().getOrDefault(TableSchema.COMMENT, ""));
  }

  private static void view(Rows rows, TableName name, String type, String comment) {
    Object[] values = {CATALOG, name.namespace(), name.name(), type};
    values =
        Arrays.copyOf(values, SystemTables.find(NAME, "TABLES").orElseThrow().schema().length());
    values[values.length - 1] = comment;
    rows.add(values);
  }

  /** As in MySQL, a table without partitions has one row, which names no partition. */
  static void partitions(CatalogScope scope, Rows rows) {
    scope.relationNames().forEach(name -> rows.add(CATALOG, name.namespace(), name.name()));
  }

  static void columns(CatalogScope scope, Rows rows) {
    scope
        .systemTables()
        .forEach(
            relation ->
                columns(
                    scope,
                    rows,
                    new TableName(NAME, relation.name()),
                    ColumnDescription.of(relation.schema())));
    scope
        .tables()
        .forEach(table -> columns(scope, rows, table.tableName(), columnsOf(scope, table)));
    scope
        .views()
        .forEach(
            (name, view) -> columns(scope, rows, name, ColumnDescription.of(ViewSchema.of(view))));
  }

  /**
   * Dump tools omit the values of generated columns, so they must see those that a snapshot has.
   */
  private static List<ColumnDescription> columnsOf(CatalogScope scope, TableSchema table) {
    List<ColumnDescription> columns = new ArrayList<>(ColumnDescription.of(table));
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).generatedAs().isPresent()) {
        ColumnDescription portable = PortableTable.column(table, table.columns().get(i));
        if (portable.generatedAs().isEmpty() && scope.catalog().isLogged(table.namespace())) {
          columns.set(i, portable);
        }
      }
    }
    return columns;
  }

  private static void columns(
      CatalogScope scope, Rows rows, TableName table, List<ColumnDescription> columns) {
    String privileges = PrivilegeRelations.ofColumns(scope.user(), table);
    int position = 0;
    for (ColumnDescription column : columns) {
      DeclaredType type = column.type();
      Long length = type.length();
      boolean countsCharacters = type.isText() && !type.name().endsWith("text");
      rows.add(
          CATALOG,
          table.namespace(),
          table.name(),
          column.name(),
          ++position,
          column.defaultText(),
          column.nullable() ? "YES" : "NO",
          type.name(),
          length,
          countsCharacters ? Long.valueOf(length * CHARACTER_BYTES_MAX) : length,
          type.precision(),
          type.scale(),
          type.timePrecision(),
          column.collation().map(MySqlCollations::characterSetOf).orElse(null),
          column.collation().orElse(null),
          type.sql(),
          column.key(),
          column.extra(),
          privileges,
          column.comment(),
          column.generatedAs().orElse(""));
    }
  }

  static void views(CatalogScope scope, Rows rows) {
    scope
        .views()
        .forEach(
            (name, view) ->
                rows.add(
                    CATALOG,
                    name.namespace(),
                    name.name(),
                    ViewText.mysql(view).orElse(view.query()),
                    "NONE",
                    "NO",
                    view.properties().getOrDefault(TableCatalog.PROP_OWNER, ""),
                    "INVOKER",
                    CHARACTER_SET,
                    MySqlCollations.BINARY));
  }
}
