package io.arrowraft.sql.command.ddl.apply;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.data.TableDefinition.ColumnDefinition;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.TableConstraint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The changes of a definition that cannot be applied in place, so that the rows must be copied. */
public final class CopyingChanges {
  private CopyingChanges() {}

  /** Sets the primary key, or drops it if there are no columns. */
  public static TableDefinition withPrimaryKey(TableDefinition table, List<String> key) {
    List<ColumnDefinition> columns =
        table.columns().stream()
            .map(each -> ElementNames.contains(key, each.name()) ? each.required() : each)
            .toList();
    return with(table, columns, key);
  }

  /** Replaces the column of the same name, or else appends the column. */
  public static TableDefinition withColumn(TableDefinition table, ColumnDefinition column) {
    List<ColumnDefinition> columns = new ArrayList<>(table.columns());
    columns.replaceAll(each -> each.name().equalsIgnoreCase(column.name()) ? column : each);
    if (!columns.contains(column)) {
      columns.add(column);
    }
    return withPrimaryKey(with(table, columns, table.primaryKey()), table.primaryKey());
  }

  /** Gives a column the default of another one. As in MySQL, {@code AUTO_INCREMENT} becomes 0. */
  public static TableDefinition withDefaultOf(
      TableDefinition table, String name, ResultColumn.Source source) {
    Column original = source.table().column(source.column()).orElseThrow();
    Column column =
        table.columns().stream()
            .filter(each -> each.name().equals(name))
            .findFirst()
            .orElseThrow()
            .toColumn(1);
    ExpressionBinder binder = new ExpressionBinder(source.table().columns());
    return withColumn(
        table,
        ColumnDefinition.of(
            original.hasDefaultExpression()
                    && original
                        .generator()
                        .flatMap(ColumnGenerator::formula)
                        .filter(RowExpression::readsColumns)
                        .isEmpty()
                ? column.withGenerator(original.generator().map(given -> given.map(binder::unbind)))
                : column.withDefault(
                    source.table().identityOf(original).isPresent()
                        ? Optional.of(0L)
                        : original.defaultValue())));
  }

  /** Gives a column another type that has the same values. */
  public static TableDefinition withType(TableDefinition table, String column, DataType type) {
    return with(
        table,
        table.columns().stream()
            .map(each -> each.name().equals(column) ? each.withType(type) : each)
            .toList(),
        table.primaryKey());
  }

  /** Names the checks after their table, because MySQL allows a name only once in a database. */
  static TableDefinition withOwnCheckNames(TableDefinition table) {
    List<TableConstraint> constraints = new ArrayList<>();
    int number = 0;
    for (TableConstraint each : table.constraints()) {
      constraints.add(
          each instanceof TableConstraint.Check check && !DeclaredType.isRangeCheck(check)
              ? new TableConstraint.Check(
                  table.name().name() + "_chk_" + ++number, check.condition(), check.enforcement())
              : each);
    }
    return new TableDefinition(
        table.name(),
        table.columns(),
        table.primaryKey(),
        table.indexes(),
        table.autoId(),
        table.properties(),
        constraints);
  }

  private static TableDefinition with(
      TableDefinition table, List<ColumnDefinition> columns, List<String> key) {
    return new TableDefinition(
        table.name(),
        columns,
        key,
        table.indexes(),
        table.autoId(),
        table.properties(),
        table.constraints());
  }
}
