package io.arrowraft.sql.command.ddl.table;

import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.function.stored.RowRules;
import io.arrowraft.spark.planner.ddl.CreateTableTranslator;
import io.arrowraft.spark.planner.options.TableProperty;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.catalog.metadata.TableKey;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.command.ddl.apply.CopyingChanges;
import io.arrowraft.sql.command.ddl.apply.ElementNames;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.command.ddl.apply.TableChanges;
import io.arrowraft.sql.command.ddl.stored.MySqlExpressions;
import io.arrowraft.sql.command.ddl.stored.StoredValues;
import io.arrowraft.sql.command.ddl.table.ElementSpec.Attributes;
import io.arrowraft.sql.command.ddl.table.ElementSpec.CheckSpec;
import io.arrowraft.sql.command.ddl.table.ElementSpec.ColumnSpec;
import io.arrowraft.sql.command.ddl.table.ElementSpec.ConditionSpec;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.parser.MySqlParser;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ExpressionSql;
import io.arrowraft.table.ExpressionTypes;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.collation.Collation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.connector.catalog.TableChange.ColumnPosition;
import org.apache.spark.sql.types.DecimalType;

/** Translates the actions of MySQL's {@code ALTER TABLE} on columns to schema changes. */
record ColumnAlteration(MySqlAlteration keys, TableChanges changes, SchemaExecutor schemas) {
  void addColumn(ColumnSpec written, Optional<ColumnPosition> position) {
    ColumnSpec column = written.inheriting(inheritedCollation());
    Attributes given = column.attributes();
    if (table().column(column.name()).isPresent()) {
      throw SqlError.DUPLICATE_COLUMN.exception("Duplicate column name '%s'", column.name());
    }

    // Existing rows share one default, unless they are copied.
    boolean differsByRow =
        given
            .defaultValue()
            .filter(
                value ->
                    !MySqlExpressions.isConstant(value) && !MySqlExpressions.isCurrentTime(value))
            .isPresent();
    if (given.autoIncrement() || given.generatedAs().isPresent() || differsByRow) {
      redefine(column);
      position.ifPresent(
          to -> changes.apply(TableChange.updateColumnPosition(path(column.name()), to)));
    } else {
      addInPlace(column, position);
    }
    column.edits(schemas.timeZone()).forEach(changes::edit);
    column.rangeCheck().ifPresent(this::addRangeCheck);
  }

  private void redefine(ColumnSpec column) {
    TableDefinition.ColumnDefinition translated =
        TableDefinition.ColumnDefinition.of(
            column.complete(definitionOf(table(), column).toColumn(1), values()));
    changes.redefine(table -> CopyingChanges.withColumn(table, translated));
  }

  private void addInPlace(ColumnSpec column, Optional<ColumnPosition> position) {
    Attributes given = column.attributes();
    // As in MySQL, existing rows get the type's zero if the column is NOT NULL and has no default.
    boolean needsZero = !given.nullable() && given.defaultValue().isEmpty();
    changes.addColumn(
        added -> {
          Column complete =
              column.complete(
                  column.collated(
                      added.withType(added.declared(), given.nullable()), inheritedCollation()),
                  values());
          if (needsZero) {
            Object zero =
                values().conversion(complete, column.declaredOrClosest()).implicitDefault();
            complete = complete.withDefault(Optional.of(zero));
          }
          // This time is only for validation. The client replaces it when it records the change.
          return RowRules.withValueForExistingRows(
              complete
                  .withOriginDefault(complete.defaultValue())
                  .withMySqlType(column.declared().map(DeclaredType::stored)),
              Instant.EPOCH);
        },
        TableChange.addColumn(
            path(column.name()),
            column.type(),
            /* isNullable= */ true,
            given.comment().orElse(null),
            position.orElse(null),
            null));
    if (needsZero) {
      setDefault(column.name(), Optional.empty());
    }
  }

  private StoredValues values() {
    return new StoredValues(schemas, table());
  }

  /** Gives a column a new definition, and adds its inline constraints. */
  void changeColumn(
      String name,
      ColumnSpec column,
      List<ElementSpec> constraints,
      Optional<ColumnPosition> position) {
    ColumnSpec wanted = column.inheriting(inheritedCollation());
    Attributes given = wanted.attributes();
    renameColumn(name, wanted.name());
    Column old = keys.column(wanted.name());
    boolean inKey = table().primaryKeyColumns().contains(old);
    List<ConditionSpec> checks = dropChecksOfOtherType(old, wanted);
    removePrefixes(old, wanted.declaredOrClosest());

    if (given.autoIncrement() != table().identityOf(old).isPresent()
        || given.generatedAs().isPresent()
        || old.isComputed()
        || !isWidening(old, wanted)
        || wanted.declaredOrClosest().changesValuesOf(DeclaredType.of(old))) {
      changeByCopy(old, wanted);
    } else {
      changeInPlace(old, wanted);
    }
    position.ifPresent(to -> changes.apply(TableChange.updateColumnPosition(path(old.name()), to)));
    wanted.edits(schemas.timeZone()).forEach(changes::edit);
    if (!given.autoIncrement() && given.generatedAs().isEmpty()) {
      setDefault(old.name(), given.defaultValue());
    }
    checks.forEach(keys::add);
    constraints.stream()
        .filter(each -> !(inKey && each instanceof ElementSpec.PrimaryKeySpec))
        .forEach(keys::add);
  }

  /** Indexes the whole column where its new type cannot have the prefix of an index. */
  private void removePrefixes(Column column, DeclaredType type) {
    long length = type.hasMembers() || type.length() == null ? 0 : type.length();
    for (TableKey key : TableKey.of(table())) {
      int position = key.columns().indexOf(column.name());
      Integer prefix = position < 0 ? null : key.prefixLength(position);
      if (prefix != null && prefix > length) {
        List<String> parts = new ArrayList<>(key.parts());
        parts.set(position, column.name());
        changes.add(new SchemaChange.DropIndex(key.name()));
        changes.add(new SchemaChange.AddIndex(key.name(), key.unique(), parts));
      }
    }
  }

  /** Drops and returns the checks whose MySQL text must be translated for a column's new type. */
  private List<ConditionSpec> dropChecksOfOtherType(Column old, ColumnSpec wanted) {
    List<ConditionSpec> dropped = new ArrayList<>();
    if (!storedType(wanted)
        .map(ExpressionTypes::ofDeclared)
        .equals(Optional.of(ExpressionTypes.ofDeclared(old.declared())))) {
      for (TableConstraint check : constraintsOn(old)) {
        ExpressionSql.mysqlText(check.expressions().get(0), table().columns())
            .map(sql -> MySqlParser.parseExpression(SqlText.parse(sql)))
            .ifPresent(
                condition ->
                    dropped.add(
                        new ConditionSpec(
                            Optional.of(check.name()), condition, check.isEnforced())));
      }
    }
    dropped.forEach(check -> keys.dropConstraint(check.name().orElseThrow()));
    return dropped;
  }

  private String inheritedCollation() {
    return MySqlCollations.ofTable(table().properties());
  }

  private Optional<io.arrowraft.table.DataType> storedType(ColumnSpec column) {
    return SparkTypes.fromSpark(column.type())
        .map(type -> column.collated(type, inheritedCollation()));
  }

  /**
   * Returns whether a change of the type would invalidate keys or the results of stored
   * expressions.
   */
  private boolean invalidatesRows(Column old, io.arrowraft.table.DataType type) {
    return !old.collation().equals(TextType.collationOf(type))
        && SchemaStep.dependsOnCollation(table(), old);
  }

  /** Implements {@code CONVERT TO CHARACTER SET}. */
  void convertTo(String collation) {
    if (collation.equals(MySqlCollations.OF_BYTES)) {
      throw SqlError.UNSUPPORTED.exception(
          "CONVERT TO CHARACTER SET binary is not supported. Use MODIFY to give each column a binary type.");
    }
    for (Column column : table().columns()) {
      if (column.type().kind() == io.arrowraft.table.DataType.Kind.STRING) {
        var type =
            TextType.withCollation(
                column.declared(), MySqlCollations.named(collation).map(Collation::name));
        if (invalidatesRows(keys.column(column.name()), type)) {
          changes.redefine(table -> CopyingChanges.withType(table, column.name(), type));
        } else {
          changes.edit(new SchemaEdit.WidenColumn(column.name(), type));
          changes.edit(new SchemaEdit.SetMySqlType(column.name(), column.mysqlType()));
        }
      }
    }
  }

  private boolean isWidening(Column old, ColumnSpec wanted) {
    boolean isKeyed =
        TableKey.of(table()).stream().anyMatch(key -> key.columns().contains(old.name()));
    // The encoding of a decimal in a key depends on its precision.
    return storedType(wanted)
        .map(
            to ->
                to.equals(old.declared())
                    || (SchemaStep.isWider(old.declared(), to)
                        && !invalidatesRows(old, to)
                        && !(isKeyed && wanted.type() instanceof DecimalType)))
        .orElse(false);
  }

  private void changeByCopy(Column old, ColumnSpec wanted) {
    rangeCheckOf(old).ifPresent(check -> changes.edit(new SchemaEdit.DropConstraint(check.name())));
    boolean isUsed =
        !constraintsOn(old).isEmpty()
            || table().columns().stream()
                .flatMap(each -> each.generator().flatMap(ColumnGenerator::formula).stream())
                .anyMatch(formula -> MySqlExpressions.uses(formula, old));
    if (isUsed
        && !SqlTable.valueTypeOf(old)
            .equals(CharVarcharUtils.replaceCharVarcharWithString(wanted.type()))) {
      throw SqlError.INVALID_DEFINITION.exception(
          "The type of column %s cannot be changed, because a constraint or a generated column uses it. Drop that first.",
          old.name());
    }
    redefine(wanted);
    wanted.rangeCheck().ifPresent(this::addRangeCheck);
  }

  private void changeInPlace(Column old, ColumnSpec wanted) {
    Attributes given = wanted.attributes();
    String[] path = path(old.name());
    if (!given.nullable() && old.nullable()) {
      changes.apply(TableChange.updateColumnNullability(path, false));
    }
    widen(old, wanted);
    if (!given.autoIncrement()
        && given.nullable()
        && table().primaryKeyColumns().stream().noneMatch(key -> key.id() == old.id())) {
      changes.apply(TableChange.updateColumnNullability(path, true));
    }
    changes.apply(TableChange.updateColumnComment(path, given.comment().orElse("")));
  }

  private Optional<TableConstraint> rangeCheckOf(Column column) {
    return constraintsOn(column).stream().filter(DeclaredType::isRangeCheck).findFirst();
  }

  private void widen(Column old, ColumnSpec wanted) {
    Optional<TableConstraint> oldCheck = rangeCheckOf(old);
    boolean sameType = storedType(wanted).equals(Optional.of(old.declared()));
    if (sameType && wanted.declared().equals(Optional.of(DeclaredType.of(old)))) {
      return;
    }
    oldCheck.ifPresent(check -> changes.edit(new SchemaEdit.DropConstraint(check.name())));
    if (!sameType) {
      changes.edit(new SchemaEdit.WidenColumn(old.name(), storedType(wanted).orElseThrow()));
    }
    wanted.rangeCheck().ifPresent(this::addRangeCheck);
  }

  private void addRangeCheck(CheckSpec check) {
    keys.add(
        new CheckSpec(
            ElementNames.unique(check.name(), keys.constraintNames()), check.condition()));
  }

  void renameColumn(String from, String to) {
    Column column = keys.column(from);
    if (table().column(to).filter(other -> !other.equals(column)).isPresent()) {
      throw SqlError.DUPLICATE_COLUMN.exception("Duplicate column name '%s'", to);
    }
    if (!column.name().equals(to)) {
      changes.apply(TableChange.renameColumn(path(column.name()), to));
    }
  }

  /** Sets or drops a default. */
  void setDefault(String name, Optional<Expr> value) {
    Column old = keys.column(name);
    Optional<Column> changed =
        value.map(given -> values().withDefault(old, DeclaredType.of(old), given));
    changes.edit(
        changed
            .flatMap(Column::generator)
            .flatMap(ColumnGenerator::formula)
            .<SchemaEdit>map(formula -> new SchemaEdit.DefaultExpression(old.name(), formula))
            .orElseGet(
                () ->
                    new SchemaEdit.DefaultValue(
                        old.name(), old.declared(), changed.flatMap(Column::defaultValue))));
  }

  /** Drops a column and the checks that use only it, and removes it from its indexes. */
  void dropColumn(String name) {
    Column column = table().column(name).orElseThrow(() -> MySqlAlteration.cannotDrop(name));
    for (TableConstraint constraint : constraintsOn(column)) {
      if (constraint instanceof TableConstraint.Check check
          && table().columns().stream()
                  .filter(each -> MySqlExpressions.uses(check.condition(), each))
                  .count()
              > 1) {
        throw SqlError.COLUMN_USED_BY_CHECK.exception(
            "Column %s cannot be dropped, because it is one of several columns of check %s. Drop the check first.",
            name, check.name());
      }
    }
    if (table().primaryKeyColumns().equals(List.of(column))) {
      keys.dropIndex(TableKey.PRIMARY, false);
    }
    for (TableKey key : TableKey.of(table())) {
      if (!key.isPrimary() && key.columns().contains(column.name())) {
        List<String> rest = new ArrayList<>(key.parts());
        rest.remove(key.columns().indexOf(column.name()));
        if (key.unique() && !rest.isEmpty()) {
          throw SqlError.INVALID_DEFINITION.exception(
              "Column %s cannot be dropped, because it is one of several columns of unique key %s. Drop the key first.",
              name, key.name());
        }
        changes.add(new SchemaChange.DropIndex(key.name()));
        if (!rest.isEmpty()) {
          changes.add(new SchemaChange.AddIndex(key.name(), false, rest));
        }
      }
    }
    changes.apply(TableChange.deleteColumn(path(column.name()), false));
  }

  private List<TableConstraint> constraintsOn(Column column) {
    return table().constraints().stream()
        .filter(
            constraint ->
                constraint.expressions().stream()
                    .anyMatch(each -> MySqlExpressions.uses(each, column)))
        .toList();
  }

  private TableSchema table() {
    return changes.schema();
  }

  private static String[] path(String column) {
    return new String[] {column};
  }

  /** Translates a column, without its default or generation expression. */
  private static TableDefinition.ColumnDefinition definitionOf(
      TableSchema table, ColumnSpec column) {
    TableDefinition.ColumnDefinition translated =
        CreateTableTranslator.definition(
                table.tableName(),
                new org.apache.spark.sql.connector.catalog.Column[] {NewTable.column(column)},
                List.of(),
                Map.of(TableProperty.PRIMARY_KEY.key(), ""))
            .columns()
            .get(0);
    return translated.withType(
        column.collated(translated.type(), MySqlCollations.ofTable(table.properties())));
  }
}
