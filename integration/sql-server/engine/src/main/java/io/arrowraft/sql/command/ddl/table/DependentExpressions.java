package io.arrowraft.sql.command.ddl.table;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.command.ddl.apply.CopyingChanges;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.command.ddl.apply.TableChanges;
import io.arrowraft.sql.command.ddl.stored.StoredValues;
import io.arrowraft.sql.parser.MySqlParser;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.ExpressionSql;
import io.arrowraft.table.ExpressionTypes;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableSchema;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Translates stored expressions again after {@code ALTER TABLE} has changed the meaning of their
 * columns. For example, {@code name = 'a'} contains the collation of {@code name}, and {@code size
 * + 0} the members of an {@code ENUM}.
 */
record DependentExpressions(MySqlAlteration keys, TableChanges changes, SchemaExecutor schemas) {
  /** Runs after the last action, because two columns may have compatible collations only then. */
  void retranslate() {
    for (String name : table().columns().stream().map(Column::name).toList()) {
      // A redefinition gives all columns new IDs.
      Column column = table().column(name).orElseThrow();
      column
          .generator()
          .flatMap(ColumnGenerator::formula)
          .flatMap(
              formula ->
                  updated(
                      formula,
                      (values, text) -> values.valueOf(column, DeclaredType.of(column), text)))
          .ifPresent(formula -> replaceFormula(column, formula));
    }
    for (TableConstraint constraint : table().publicConstraints()) {
      if (constraint instanceof TableConstraint.Check check) {
        updated(check.condition(), (values, text) -> values.check(check.name(), text))
            .ifPresent(
                condition -> {
                  keys.dropConstraint(check.name());
                  keys.addCheck(check.name(), condition, check.isEnforced());
                });
      }
    }
  }

  private void replaceFormula(Column column, RowExpression formula) {
    if (column.isComputed()) {
      Column redefined = column.withGenerator(Optional.of(new ColumnGenerator.Computed(formula)));
      changes.redefine(
          table ->
              CopyingChanges.withColumn(table, TableDefinition.ColumnDefinition.of(redefined)));
    } else {
      changes.edit(new SchemaEdit.DefaultExpression(column.name(), formula));
    }
  }

  /** Returns the new translation of an expression, or empty if the stored one is still correct. */
  private Optional<RowExpression> updated(
      RowExpression stored, BiFunction<StoredValues, Expr, RowExpression> translation) {
    if (!stored.isOfMySql() || !stored.readsAny(reinterpretedColumns())) {
      return Optional.empty();
    }
    Expr text =
        MySqlParser.parseExpression(SqlText.parse(ExpressionSql.of(stored, table().columns())));
    ZoneId zone = stored instanceof RowExpression.InTimeZone zoned ? zoned.zone() : ZoneOffset.UTC;
    RowExpression translated = translation.apply(new StoredValues(schemas, table(), zone), text);
    RowExpression bound =
        new ExpressionBinder(table().columns()).bind(translated, ExpressionTypes.of(stored));
    return bound.equals(stored) ? Optional.empty() : Optional.of(translated);
  }

  private List<Long> reinterpretedColumns() {
    return changes.original().columns().stream()
        .flatMap(
            old ->
                changes
                    .newNameOf(old.name())
                    .flatMap(table()::column)
                    .filter(
                        now ->
                            !now.collation().equals(old.collation())
                                || !DeclaredType.of(now).equals(DeclaredType.of(old)))
                    .stream())
        .map(Column::id)
        .toList();
  }

  private TableSchema table() {
    return changes.schema();
  }
}
