package io.arrowraft.sql.ddl;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.internal.table.change.SchemaChange;
import io.arrowraft.spark.types.SparkTypes;
import io.arrowraft.sql.ddl.TableElement.Attributes;
import io.arrowraft.sql.ddl.TableElement.CheckSpec;
import io.arrowraft.sql.ddl.TableElement.ColumnSpec;
import io.arrowraft.sql.dialect.MysqlCollations;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.metadata.DeclaredType;
import io.arrowraft.sql.metadata.TableKey;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.SchemaStep;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.connector.catalog.ColumnDefaultValue;
import org.apache.spark.sql.connector.catalog.DefaultValue;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.connector.catalog.TableChange.ColumnPosition;
import org.apache.spark.sql.connector.expressions.LiteralValue;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.VarcharType;
import org.apache.spark.sql.types.VariantType;

/** Translates the actions of MySQL's {@code ALTER TABLE} on columns to schema changes. */
record ColumnAlteration(MySqlAlteration keys, TableChanges changes, SchemaExecutor schemas) {
  /** Adds columns, each of which is followed by its inline constraints. */
  void addColumns(List<TableElement> elements, Optional<ColumnPosition> position) {
    for (TableElement element : elements) {
      if (element instanceof ColumnSpec column) {
        addColumn(
            column, position, elements.stream().anyMatch(each -> !(each instanceof ColumnSpec)));
      } else {
        keys.add(element);
      }
    }
  }

  private void addColumn(
      ColumnSpec column, Optional<ColumnPosition> position, boolean constrained) {
    Attributes given = column.attributes();
    if (table().column(column.name()).isPresent()) {
      throw SqlError.DUPLICATE_COLUMN.exception("Duplicate column name '%s'", column.name());
    }
    DataType type = collated(column, constrained, schemas);
    if (given.autoIncrement() || given.generatedAs().isPresent()) {
      redefine(column, type);
      position.ifPresent(
          to -> changes.apply(TableChange.updateColumnPosition(path(column.name()), to)));
    } else {
      addInPlace(column, type, position);
    }
    column
        .properties()
        .forEach((name, value) -> changes.edit(new SchemaEdit.Property(name, value)));
    column.rangeCheck().ifPresent(this::addRangeCheck);
  }

  private void redefine(ColumnSpec column, DataType type) {
    TableDefinition.ColumnDefinition translated = CopyingChanges.column(table(), column, type);
    changes.redefine(table -> CopyingChanges.withColumn(table, translated));
  }

  private void addInPlace(ColumnSpec column, DataType type, Optional<ColumnPosition> position) {
    Attributes given = column.attributes();
    // As in MySQL, existing rows get the type's zero if the column is NOT NULL and has no default.
    Optional<String> initial =
        given.nullable()
            ? given.defaultValue()
            : given.defaultValue().or(() -> Optional.of(zero(column)));
    changes.apply(
        TableChange.addColumn(
            path(column.name()),
            type,
            given.nullable(),
            given.comment().orElse(null),
            position.orElse(null),
            initial.map(ColumnAlteration::sparkDefault).orElse(null)));
    if (!initial.equals(given.defaultValue())) {
      setDefault(column.name(), any -> Optional.empty());
    }
  }

  private static String zero(ColumnSpec column) {
    DataType type = column.type();
    if (column.declared().filter(declared -> declared.name().equals("enum")).isPresent()) {
      return column.declared().get().arguments().get(0);
    }
    if (type instanceof StringType) {
      return "''";
    }
    if (type instanceof NumericType || type instanceof BooleanType) {
      return "CAST(0 AS " + type.sql() + ")";
    }
    if (type instanceof BinaryType || type instanceof VariantType) {
      return type instanceof BinaryType ? "X''" : "parse_json('null')";
    }
    throw SqlError.NO_DEFAULT.exception(
        "Column %s is NOT NULL, so it needs a DEFAULT for the existing rows.", column.name());
  }

  /** Gives a column a new definition, which is followed by its inline constraints. */
  void changeColumn(String name, List<TableElement> elements, Optional<ColumnPosition> position) {
    ColumnSpec wanted = (ColumnSpec) elements.get(0);
    Attributes given = wanted.attributes();
    renameColumn(name, wanted.name());
    Column old = keys.column(wanted.name());
    boolean inKey = table().primaryKeyColumns().contains(old);
    DataType type = collated(wanted, elements.size() > 1 || isConstrained(old), schemas);
    if (given.autoIncrement() != table().identityOf(old).isPresent()
        || given.generatedAs().isPresent()
        || old.isComputed()
        || !isWidening(old, type)
        || losesFractionalDigits(old, wanted)) {
      changeByCopy(old, wanted, type);
    } else {
      changeInPlace(old, wanted, type);
    }
    position.ifPresent(to -> changes.apply(TableChange.updateColumnPosition(path(old.name()), to)));
    wanted.properties().forEach((key, value) -> changes.edit(new SchemaEdit.Property(key, value)));
    elements.stream()
        .skip(1)
        .filter(each -> !(inKey && each instanceof TableElement.PrimaryKeySpec))
        .forEach(keys::add);
  }

  private boolean losesFractionalDigits(Column old, ColumnSpec wanted) {
    Integer before = DeclaredType.of(table(), old).timePrecision();
    return before != null
        && wanted.declared().map(DeclaredType::timePrecision).orElse(before) < before;
  }

  private boolean isWidening(Column old, DataType type) {
    boolean isKeyed =
        TableKey.of(table()).stream().anyMatch(key -> key.columns().contains(old.name()));
    // The encoding of a decimal in a key depends on its precision.
    return SparkTypes.fromSpark(type)
        .map(
            to ->
                to.equals(old.declared())
                    || (SchemaStep.isWider(old.declared(), to)
                        && !(isKeyed && type instanceof DecimalType)))
        .orElse(false);
  }

  private void changeByCopy(Column old, ColumnSpec wanted, DataType type) {
    rangeCheckOf(old).ifPresent(check -> changes.edit(new SchemaEdit.DropConstraint(check.name())));
    boolean isUsed =
        !constraintsOn(old).isEmpty()
            || table().columns().stream()
                .flatMap(each -> each.generator().flatMap(ColumnGenerator::formula).stream())
                .anyMatch(formula -> uses(formula, old));
    if (isUsed
        && !SparkTypes.toSpark(old.type())
            .equals(CharVarcharUtils.replaceCharVarcharWithString(type))) {
      throw SqlError.INVALID_DEFINITION.exception(
          "The type of column %s cannot be changed, because a constraint or a generated column uses it. Drop that first.",
          old.name());
    }
    redefine(wanted, type);
    wanted.rangeCheck().ifPresent(this::addRangeCheck);
  }

  private void changeInPlace(Column old, ColumnSpec wanted, DataType type) {
    Attributes given = wanted.attributes();
    String[] path = path(old.name());
    if (!given.nullable() && old.nullable()) {
      changes.apply(TableChange.updateColumnNullability(path, false));
    }
    widen(old, wanted, type);
    if (!given.autoIncrement()) {
      if (given.nullable()
          && table().primaryKeyColumns().stream().noneMatch(key -> key.id() == old.id())) {
        changes.apply(TableChange.updateColumnNullability(path, true));
      }
      setDefault(old.name(), any -> given.defaultValue());
    }
    changes.apply(TableChange.updateColumnComment(path, given.comment().orElse("")));
  }

  private Optional<TableConstraint> rangeCheckOf(Column column) {
    return constraintsOn(column).stream().filter(DeclaredType::isRangeCheck).findFirst();
  }

  private void widen(Column old, ColumnSpec wanted, DataType type) {
    Optional<TableConstraint> oldCheck = rangeCheckOf(old);
    boolean sameType = SparkTypes.fromSpark(type).equals(Optional.of(old.declared()));
    if (sameType && wanted.declared().equals(Optional.of(DeclaredType.of(table(), old)))) {
      return;
    }
    // The new check comes first if it can, so that a violation leaves the old one in place.
    if (sameType) {
      wanted.rangeCheck().ifPresent(this::addRangeCheck);
    }
    oldCheck.ifPresent(check -> changes.edit(new SchemaEdit.DropConstraint(check.name())));
    if (!sameType) {
      changes.apply(TableChange.updateColumnType(path(old.name()), type));
      wanted.rangeCheck().ifPresent(this::addRangeCheck);
    }
  }

  private void addRangeCheck(CheckSpec check) {
    keys.add(
        new CheckSpec(
            check.name().map(name -> ElementNames.unique(name, keys.constraintNames())),
            check.condition(),
            true));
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

  /** Sets or drops a default, which is given as Spark SQL for the column's type. */
  void setDefault(String name, Function<DataType, Optional<String>> sql) {
    Column column = keys.column(name);
    DefaultValue value =
        sql.apply(SparkTypes.toSpark(column.type())).map(DefaultValue::new).orElse(null);
    changes.apply(TableChange.updateColumnDefaultValue(path(column.name()), value));
  }

  /** Drops a column and its checks, and removes it from its indexes. */
  void dropColumn(String name) {
    Column column = table().column(name).orElseThrow(() -> MySqlAlteration.cannotDrop(name));
    if (table().primaryKeyColumns().equals(List.of(column))) {
      keys.dropIndex(TableKey.PRIMARY, false);
    }
    for (TableKey key : TableKey.of(table())) {
      if (!key.isPrimary() && key.columns().contains(column.name())) {
        List<String> rest =
            key.columns().stream().filter(each -> !each.equals(column.name())).toList();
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

  /**
   * Returns the type of a column with its collation. The stores compare bytes, so a column that is
   * {@code constrained} by a key or a stored expression gets a warning instead.
   */
  static DataType collated(ColumnSpec column, boolean constrained, SchemaExecutor schemas) {
    Optional<String> collation = column.attributes().collation();
    Optional<String> spark = collation.flatMap(MysqlCollations::sparkCollation);
    if (spark.isEmpty()
        || constrained
        || column.rangeCheck().isPresent()
        || !(column.type() instanceof StringType)) {
      collation
          .flatMap(MySqlTypes::collationWarning)
          .ifPresent(text -> schemas.warn("Column " + column.name() + ": " + text));
      return column.type();
    }
    return column.type() instanceof VarcharType varying
        ? VarcharType.apply(varying.length(), spark.get())
        : StringType.apply(spark.get());
  }

  /** Returns a default in Spark's form. The connector uses only its SQL text. */
  static ColumnDefaultValue sparkDefault(String sql) {
    return new ColumnDefaultValue(sql, new LiteralValue<>(null, DataTypes.NullType));
  }

  private boolean isConstrained(Column column) {
    return TableKey.of(table()).stream().anyMatch(key -> key.columns().contains(column.name()))
        || constraintsOn(column).stream().anyMatch(each -> !DeclaredType.isRangeCheck(each));
  }

  private List<TableConstraint> constraintsOn(Column column) {
    return table().constraints().stream()
        .filter(
            constraint -> constraint.expressions().stream().anyMatch(each -> uses(each, column)))
        .toList();
  }

  private static boolean uses(RowExpression expression, Column column) {
    return expression
        .nodes()
        .anyMatch(
            node -> node instanceof RowExpression.Reference used && used.columnId() == column.id());
  }

  private TableSchema table() {
    return changes.schema();
  }

  private static String[] path(String column) {
    return new String[] {column};
  }
}
