package io.arrowraft.sql.catalog.metadata;

import static io.arrowraft.sql.catalog.metadata.InformationSchema.CATALOG;

import io.arrowraft.sql.catalog.metadata.SystemRelation.Rows;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableConstraint.Check;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableConstraint.ReferentialAction;
import io.arrowraft.table.TableConstraint.ReferentialActions;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.function.Function;

/** The rows of the {@link InformationSchema} tables about indexes and constraints. */
final class KeyRelations {
  private KeyRelations() {}

  static void statistics(CatalogScope scope, Rows rows) {
    for (TableSchema table : scope.tables()) {
      for (TableKey key : TableKey.of(table)) {
        int position = 0;
        for (String column : key.columns()) {
          String nullable = table.column(column).orElseThrow().nullable() ? "YES" : "";
          rows.add(
              CATALOG,
              table.namespace(),
              table.name(),
              key.unique() ? 0 : 1,
              table.namespace(),
              key.name(),
              ++position,
              column,
              key.descendingIn(table).contains(column) ? "D" : "A",
              null,
              key.prefixLength(position - 1),
              null,
              nullable,
              "BTREE",
              "",
              "",
              "YES");
        }
      }
    }
  }

  static void tableConstraints(CatalogScope scope, Rows rows) {
    for (TableSchema table : scope.tables()) {
      uniqueKeys(table)
          .forEach(
              key ->
                  constraint(
                      rows, table, key.name(), key.isPrimary() ? "PRIMARY KEY" : "UNIQUE", true));
      TableKey.foreignKeys(table)
          .forEach(
              key -> constraint(rows, table, key.name(), "FOREIGN KEY", key.actions().isPresent()));
      checks(table)
          .forEach(
              check ->
                  constraint(
                      rows,
                      table,
                      check.name(),
                      "CHECK",
                      check.enforcement() == TableConstraint.Enforcement.ENFORCED));
    }
  }

  private static void constraint(
      Rows rows, TableSchema table, String name, String type, boolean enforced) {
    rows.add(
        CATALOG,
        table.namespace(),
        name,
        table.namespace(),
        table.name(),
        type,
        enforced ? "YES" : "NO");
  }

  static void keyColumnUsage(CatalogScope scope, Rows rows) {
    for (TableSchema table : scope.tables()) {
      String namespace = table.namespace();
      for (TableKey key : uniqueKeys(table)) {
        for (int i = 0; i < key.columns().size(); i++) {
          rows.add(
              CATALOG,
              namespace,
              key.name(),
              CATALOG,
              namespace,
              table.name(),
              key.columns().get(i),
              i + 1);
        }
      }
      for (ForeignKey key : TableKey.foreignKeys(table)) {
        List<String> columns = TableKey.columnsOf(table, key);
        for (int i = 0; i < columns.size(); i++) {
          rows.add(
              CATALOG,
              namespace,
              key.name(),
              CATALOG,
              namespace,
              table.name(),
              columns.get(i),
              i + 1,
              i + 1,
              key.parent().namespace(),
              key.parent().name(),
              key.parentColumns().get(i));
        }
      }
    }
  }

  static void referentialConstraints(CatalogScope scope, Rows rows) {
    for (TableSchema table : scope.tables()) {
      for (ForeignKey key : TableKey.foreignKeys(table)) {
        String parentKey =
            scope.catalog().table(key.parent()).stream()
                .flatMap(parent -> uniqueKeys(parent).stream())
                .filter(each -> each.columns().equals(key.parentColumns()))
                .map(TableKey::name)
                .findFirst()
                .orElse(null);
        rows.add(
            CATALOG,
            table.namespace(),
            key.name(),
            CATALOG,
            key.parent().namespace(),
            parentKey,
            "NONE",
            action(key, ReferentialActions::onUpdate),
            action(key, ReferentialActions::onDelete),
            table.name(),
            key.parent().name());
      }
    }
  }

  static void checkConstraints(CatalogScope scope, Rows rows) {
    for (TableSchema table : scope.tables()) {
      checks(table)
          .forEach(
              check ->
                  rows.add(
                      CATALOG,
                      table.namespace(),
                      check.name(),
                      ColumnDescription.sql(check.condition(), table)));
    }
  }

  /** Returns an action of a foreign key as SQL. */
  static String action(ForeignKey key, Function<ReferentialActions, ReferentialAction> event) {
    return key.actions().map(event).orElse(ReferentialAction.NO_ACTION).name().replace('_', ' ');
  }

  /** Returns the checks that were declared as such. */
  static List<Check> checks(TableSchema table) {
    return table.publicConstraints().stream()
        .filter(each -> each instanceof Check && !DeclaredType.isRangeCheck(each))
        .map(Check.class::cast)
        .toList();
  }

  private static List<TableKey> uniqueKeys(TableSchema table) {
    return TableKey.of(table).stream().filter(TableKey::unique).toList();
  }
}
