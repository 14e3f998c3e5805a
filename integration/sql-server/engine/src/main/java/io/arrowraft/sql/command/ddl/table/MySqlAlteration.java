package io.arrowraft.sql.command.ddl.table;

import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.sql.catalog.metadata.AutoIncrement;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.catalog.metadata.TableKey;
import io.arrowraft.sql.command.ddl.apply.CopyingChanges;
import io.arrowraft.sql.command.ddl.apply.ElementNames;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.command.ddl.apply.TableChanges;
import io.arrowraft.sql.command.ddl.apply.TemporaryStatements;
import io.arrowraft.sql.command.ddl.stored.StoredValues;
import io.arrowraft.sql.command.ddl.table.ElementSpec.CheckSpec;
import io.arrowraft.sql.command.ddl.table.ElementSpec.ConditionSpec;
import io.arrowraft.sql.command.ddl.table.ElementSpec.ForeignKeySpec;
import io.arrowraft.sql.command.ddl.table.ElementSpec.IndexSpec;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.table.Column;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.connector.catalog.constraints.Constraint;

/**
 * Translates the actions of MySQL's {@code ALTER TABLE} on keys and constraints to schema changes.
 */
public final class MySqlAlteration {
  private final TableChanges changes;
  private final SchemaExecutor schemas;

  public MySqlAlteration(TableChanges changes, SchemaExecutor schemas) {
    this.changes = changes;
    this.schemas = schemas;
  }

  public void apply(TableChange change) {
    changes.apply(change);
  }

  /** Sets a table property, or removes it if the value is empty. */
  public void setProperty(String name, Optional<String> value) {
    apply(
        value.isPresent()
            ? TableChange.setProperty(name, value.get())
            : TableChange.removeProperty(name));
  }

  /** Sets the collation that new columns inherit. */
  void setCollation(String name) {
    changes.edit(
        new SchemaEdit.Property(
            MySqlCollations.PROPERTY,
            Optional.of(name).filter(given -> !given.equals(MySqlCollations.BINARY))));
  }

  /**
   * Sets the next {@code AUTO_INCREMENT} value. It never falls below the value of an existing row.
   */
  void setAutoIncrement(long wanted) {
    if (AutoIncrement.column(table()).isEmpty()) {
      return;
    }
    long next = AutoIncrement.next(schemas.context(), changes.original()).orElse(1L);
    if (wanted >= next || greatestValue() < next - 1) {
      changes.setCounter(wanted, wanted < next);
    }
  }

  private long greatestValue() {
    TableSchema table = changes.original();
    String query =
        "SELECT max(%s) FROM %s"
            .formatted(
                SqlQuoting.identifier(AutoIncrement.column(table).orElseThrow().name()),
                SqlQuoting.table(table.tableName()));
    BoundStatement bound = schemas.plan(SqlText.parse(query));
    try (RowStream rows = schemas.execute(bound)) {
      InternalRow row = rows.next();
      return row.isNullAt(0)
          ? 0
          : ((Number) row.get(0, ((QueryPlan) bound.plan()).columns().get(0).type())).longValue();
    }
  }

  /** Adds an index or a constraint. */
  public void add(ElementSpec element) {
    if (element instanceof IndexSpec index) {
      addIndex(index);
      // As in MySQL, a descending column does not replace an ascending one.
      List<String> ascending =
          index.columns().stream().takeWhile(part -> !index.descending().contains(part)).toList();
      ImplicitIndexes.supersededBy(changes, ascending).forEach(name -> dropIndex(name, false));
    } else if (element instanceof ConditionSpec check) {
      String name =
          check
              .name()
              .orElseGet(() -> ElementNames.numbered(table().name() + "_chk_", constraintNames()));
      addCheck(
          name,
          new StoredValues(schemas, table()).check(name, check.condition()),
          check.enforced());
    } else if (element instanceof CheckSpec check) {
      apply(
          TableChange.addConstraint(
              Constraint.check(check.name()).predicateSql(check.condition()).enforced(true).build(),
              null));
    } else if (element instanceof ForeignKeySpec key) {
      addForeignKey(key);
    } else if (table().primaryKeyColumns().isEmpty()) {
      List<String> key =
          ((ElementSpec.PrimaryKeySpec) element).columns().stream().map(this::keyColumn).toList();
      changes.redefine(table -> CopyingChanges.withPrimaryKey(table, key));
    } else {
      throw SqlError.MULTIPLE_PRIMARY_KEYS.exception(
          "Table %s already has a primary key. Drop it first.", table().tableName());
    }
  }

  void addCheck(String name, RowExpression condition, boolean enforced) {
    changes.add(
        new SchemaChange.AddConstraint(
            new TableConstraint.Check(
                name,
                condition,
                enforced
                    ? TableConstraint.Enforcement.ENFORCED
                    : TableConstraint.Enforcement.NOT_ENFORCED)));
  }

  /** Implements {@code ALTER CHECK}. */
  void enforce(String name, boolean enforced) {
    TableConstraint check = constraint(name, TableConstraint.Check.class);
    if (check.isEnforced() != enforced) {
      dropConstraint(name);
      addCheck(
          check.name(),
          new ExpressionBinder(table().columns()).unbind(check.expressions().get(0)),
          enforced);
    }
  }

  /** Adds an index, and returns its name. */
  private String addIndex(IndexSpec index) {
    // A part of a key may end with the length of its prefix.
    List<String> columns =
        index.columns().stream()
            .map(
                part ->
                    table().column(part).isPresent() ? part : part.replaceFirst("\\(\\d+\\)$", ""))
            .map(this::keyColumn)
            .toList();
    List<String> taken = new ArrayList<>(List.of(TableKey.PRIMARY));
    table().indexes().forEach(each -> taken.add(each.name()));
    String name = index.name().orElseGet(() -> ElementNames.unique(columns.get(0), taken));
    if (ElementNames.contains(taken, name)) {
      throw SqlError.DUPLICATE_INDEX.exception("Duplicate key name '%s'", name);
    }
    changes.add(new SchemaChange.AddIndex(name, index.unique(), index.columns()));
    setDescending(name, index.descending());
    return name;
  }

  private void setDescending(String index, List<String> descending) {
    for (Column column : table().columns()) {
      String property = TableKey.descendingProperty(index, column.name());
      boolean wanted = ElementNames.contains(descending, column.name());
      if (wanted != table().properties().containsKey(property)) {
        changes.edit(new SchemaEdit.Property(property, Optional.of("true").filter(any -> wanted)));
      }
    }
  }

  private void addForeignKey(ForeignKeySpec given) {
    if (table().tableName().isTemporary()) {
      throw TemporaryStatements.foreignKey();
    }
    List<String> columns = given.columns().stream().map(this::keyColumn).toList();
    if (TableKey.of(table()).stream()
        .noneMatch(key -> ElementNames.startsWith(key.parts(), columns))) {
      String index = addIndex(new IndexSpec(given.name().or(given::indexName), false, columns));
      ImplicitIndexes.mark(changes, index, columns);
    }
    String name =
        given
            .name()
            .orElseGet(() -> ElementNames.numbered(table().name() + "_ibfk_", constraintNames()));
    TableName parent =
        schemas
            .catalog()
            .resolvePermanent(
                given.parent().size() == 1
                    ? List.of(table().namespace(), given.parent().get(0))
                    : given.parent());
    boolean isSelf = parent.toString().equalsIgnoreCase(table().tableName().toString());
    if (!isSelf) {
      // The key reveals which rows the parent has.
      schemas
          .context()
          .session()
          .user()
          .require(Privilege.SELECT, parent.namespace(), parent.name());
    }
    Optional<TableSchema> stored = isSelf ? Optional.of(table()) : schemas.catalog().table(parent);
    List<String> parentColumns =
        given.parentColumns().stream()
            .map(
                column ->
                    stored.flatMap(found -> found.column(column)).map(Column::name).orElse(column))
            .toList();
    changes.add(
        new SchemaChange.AddConstraint(
            TableConstraint.foreignKey(
                    name, columns, isSelf ? table().tableName() : parent, parentColumns)
                .enforced(given.actions().onDelete(), given.actions().onUpdate())));
  }

  /** Returns the actions that concern columns. */
  public ColumnAlteration columns() {
    return new ColumnAlteration(this, changes, schemas);
  }

  public void dropIndex(String name, boolean ifExists) {
    if (table().index(name).isPresent()) {
      ImplicitIndexes.unmark(changes, name);
      setDescending(table().index(name).orElseThrow().name(), List.of());
      changes.add(new SchemaChange.DropIndex(name));
    } else if (name.equalsIgnoreCase(TableKey.PRIMARY) && !table().primaryKeyColumns().isEmpty()) {
      changes.redefine(table -> CopyingChanges.withPrimaryKey(table, List.of()));
    } else if (!ifExists) {
      throw cannotDrop(name);
    }
  }

  /** Builds the index again under the new name, because a name cannot be edited. */
  void renameIndex(String from, String to) {
    TableKey key = key(from);
    if (key.isPrimary()) {
      throw SqlError.INVALID_INDEX_NAME.exception("The primary key cannot be renamed.");
    }
    addIndex(new IndexSpec(Optional.of(to), key.unique(), key.parts(), key.descendingIn(table())));
    dropIndex(from, false);
  }

  TableKey key(String name) {
    return TableKey.of(table()).stream()
        .filter(each -> each.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(
            () ->
                SqlError.UNKNOWN_KEY.exception(
                    "Key '%s' doesn't exist in table '%s'", name, table().name()));
  }

  /** Drops a unique key, a check or a foreign key. */
  void dropConstraint(String name) {
    if (!ElementNames.contains(constraintNames(), name)
        && table().index(name).filter(IndexSchema::unique).isPresent()) {
      dropIndex(name, false);
    } else {
      dropConstraint(name, TableConstraint.class);
    }
  }

  void dropConstraint(String name, Class<? extends TableConstraint> kind) {
    changes.edit(new SchemaEdit.DropConstraint(constraint(name, kind).name()));
  }

  private TableConstraint constraint(String name, Class<? extends TableConstraint> kind) {
    return table().constraints().stream()
        .filter(each -> kind.isInstance(each) && each.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(() -> cannotDrop(name));
  }

  List<String> constraintNames() {
    return table().constraints().stream().map(TableConstraint::name).toList();
  }

  private TableSchema table() {
    return changes.schema();
  }

  Column column(String name) {
    return table()
        .column(name)
        .orElseThrow(
            () ->
                SqlError.UNKNOWN_COLUMN.exception(
                    "Unknown column '%s' in '%s'", name, table().name()));
  }

  private String keyColumn(String name) {
    return table().column(name).orElseThrow(() -> unknownKeyColumn(name)).name();
  }

  static SqlException unknownKeyColumn(String name) {
    return SqlError.UNKNOWN_KEY_COLUMN.exception("Key column '%s' doesn't exist in table", name);
  }

  static SqlException cannotDrop(String name) {
    return SqlError.CANNOT_DROP.exception("Can't DROP '%s'; check that column/key exists", name);
  }
}
