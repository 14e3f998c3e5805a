package io.arrowraft.sql.ddl;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.data.TableDefinition.IndexDefinition;
import io.arrowraft.client.internal.table.change.SchemaChange;
import io.arrowraft.spark.catalog.ddl.AlterTableTranslator;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.metadata.TableKey;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ConstraintSteps;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.SchemaException;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.SchemaStep;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.ValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.catalog.TableChange;

/**
 * The schema changes of one statement. Each is applied to a copy of the schema as it is added, so
 * an invalid statement is rejected before it changes anything.
 */
final class TableChanges {
  private final List<SchemaChange> changes = new ArrayList<>();
  private TableSchema schema;

  /** The original name of each column that the statement did not add, by its current id. */
  private Map<Long, String> originalNames = new TreeMap<>();

  private boolean requiresCopy;

  TableChanges(TableSchema schema) {
    this.schema = schema;
    schema.columns().forEach(column -> originalNames.put(column.id(), column.name()));
  }

  /** Returns the name that a column has after the changes, or empty if they drop it. */
  Optional<String> newNameOf(String original) {
    return schema.columns().stream()
        .filter(column -> original.equalsIgnoreCase(originalNames.get(column.id())))
        .map(Column::name)
        .findFirst();
  }

  /** Returns whether the table must be copied to {@link #schema}, instead of applying the list. */
  boolean requiresCopy() {
    return requiresCopy;
  }

  /** Adds a change that requires a copy. It must not rename columns. */
  void redefine(UnaryOperator<TableDefinition> change) {
    TableSchema next = change.apply(definitionOf(schema)).toSchema(schema.tableId());
    Map<Long, String> names = new TreeMap<>();
    schema
        .columns()
        .forEach(
            old ->
                names.put(next.column(old.name()).orElseThrow().id(), originalNames.get(old.id())));
    originalNames = names;
    schema = next;
    requiresCopy = true;
  }

  static TableDefinition definitionOf(TableSchema table) {
    ExpressionBinder binder = new ExpressionBinder(table.columns());
    boolean isRandom = table.autoId() instanceof AutoId.Random;
    List<TableDefinition.ColumnDefinition> columns = new ArrayList<>();
    for (Column column : table.columns()) {
      Optional<ColumnGenerator> generator =
          column
              .generator()
              .map(given -> given.map(binder::unbind))
              .or(() -> table.identityOf(column).filter(identity -> !isRandom));
      columns.add(
          new TableDefinition.ColumnDefinition(
              column.name(),
              column.declared(),
              column.nullable(),
              column.defaultValue(),
              column.comment(),
              generator));
    }
    return new TableDefinition(
        table.tableName(),
        columns,
        table.primaryKeyColumns().stream().map(Column::name).toList(),
        TableKey.of(table).stream()
            .filter(key -> !key.isPrimary())
            .map(key -> new IndexDefinition(key.name(), key.unique(), key.columns()))
            .toList(),
        isRandom ? table.autoId() : AutoId.NONE,
        table.properties(),
        table.publicConstraints().stream()
            .map(constraint -> constraint.map(binder::unbind))
            .toList());
  }

  /** Returns the schema after the changes so far. */
  TableSchema schema() {
    return schema;
  }

  List<SchemaChange> list() {
    return List.copyOf(changes);
  }

  /** Adds changes in Spark's form, which the connector translates. */
  void apply(TableChange... given) {
    AlterTableTranslator.of(schema, given).forEach(this::add);
  }

  /** Adds an edit, unless it has no effect. */
  void edit(SchemaEdit edit) {
    if (!SchemaStep.hasSameStructure(schema, SchemaStep.edited(schema, List.of(edit)))) {
      add(new SchemaChange.Edit(List.of(edit)));
    }
  }

  void add(SchemaChange change) {
    try {
      schema = after(change);
    } catch (SchemaException | ValueException invalid) {
      throw new SqlException(SqlError.INVALID_DEFINITION, invalid.getMessage(), invalid);
    }
    int last = changes.size() - 1;
    // Consecutive edits become one change, which is atomic and waits for other clients only once.
    if (change instanceof SchemaChange.Edit next
        && last >= 0
        && changes.get(last) instanceof SchemaChange.Edit previous) {
      changes.set(
          last,
          new SchemaChange.Edit(
              Stream.concat(previous.edits().stream(), next.edits().stream()).toList()));
    } else {
      changes.add(change);
    }
  }

  private TableSchema after(SchemaChange change) {
    if (change instanceof SchemaChange.AddIndex add) {
      TableSchema added = SchemaStep.addIndex(schema, add.name(), add.unique(), add.columns());
      return SchemaStep.index(added, added.evolution().lastIndexId(), SchemaState.PUBLIC);
    }
    if (change instanceof SchemaChange.DropIndex drop) {
      return SchemaStep.index(
          schema, schema.index(drop.name()).orElseThrow().id(), SchemaState.ABSENT);
    }
    if (change instanceof SchemaChange.AddColumns add) {
      List<String> names = add.columns().stream().map(Column::name).toList();
      return SchemaStep.columns(
          SchemaStep.addColumns(schema, add.columns()), names, SchemaState.PUBLIC);
    }
    if (change instanceof SchemaChange.DropColumns drop) {
      SchemaStep.requireDroppable(schema, drop.names());
      return SchemaStep.columns(schema, drop.names(), SchemaState.ABSENT);
    }
    if (change instanceof SchemaChange.AddConstraint add) {
      TableSchema added = ConstraintSteps.add(schema, add.constraint());
      return ConstraintSteps.validating(added).isPresent()
          ? ConstraintSteps.validated(added)
          : added;
    }
    if (change instanceof SchemaChange.SetNotNull required) {
      TableSchema added = ConstraintSteps.add(schema, ConstraintSteps.notNull(required.column()));
      return ConstraintSteps.validatedNotNull(added, required.column());
    }
    return SchemaStep.widened(SchemaStep.edited(schema, ((SchemaChange.Edit) change).edits()));
  }

  /** Returns a definition that also has the added indexes, constraints and properties. */
  TableDefinition addedTo(TableDefinition table) {
    List<IndexDefinition> indexes = new ArrayList<>(table.indexes());
    List<TableConstraint> constraints = new ArrayList<>(table.constraints());
    for (SchemaChange change : changes) {
      if (change instanceof SchemaChange.AddIndex add) {
        indexes.add(new IndexDefinition(add.name(), add.unique(), add.columns()));
      } else if (change instanceof SchemaChange.AddConstraint add) {
        constraints.add(add.constraint());
      }
    }
    return new TableDefinition(
        table.name(),
        table.columns(),
        table.primaryKey(),
        indexes,
        table.autoId(),
        schema.properties(),
        constraints);
  }

  /** Returns the change that reverses one that adds something, or empty for any other change. */
  static Optional<SchemaChange> inverse(SchemaChange change) {
    if (change instanceof SchemaChange.AddIndex add) {
      return Optional.of(new SchemaChange.DropIndex(add.name()));
    }
    if (change instanceof SchemaChange.AddColumns add) {
      return Optional.of(
          new SchemaChange.DropColumns(add.columns().stream().map(Column::name).toList()));
    }
    if (change instanceof SchemaChange.AddConstraint add) {
      return Optional.of(
          new SchemaChange.Edit(List.of(new SchemaEdit.DropConstraint(add.constraint().name()))));
    }
    return change instanceof SchemaChange.SetNotNull required
        ? Optional.of(new SchemaChange.Edit(List.of(new SchemaEdit.DropNotNull(required.column()))))
        : ImplicitIndexes.inverse(change);
  }
}
