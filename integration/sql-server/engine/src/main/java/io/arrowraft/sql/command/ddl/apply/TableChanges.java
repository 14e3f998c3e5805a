package io.arrowraft.sql.command.ddl.apply;

import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.data.TableDefinition.IndexDefinition;
import io.arrowraft.spark.planner.ddl.AlterTableTranslator;
import io.arrowraft.sql.catalog.metadata.TableKey;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.OnlineAlteration;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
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
public final class TableChanges {
  private final List<SchemaChange.Action> changes = new ArrayList<>();

  /** The changes that must have completed before the others begin. */
  private final List<SchemaChange> preparations = new ArrayList<>();

  private final TableSchema original;
  private TableSchema schema;

  /** The original name of each column that the statement did not add, by its current id. */
  private Map<Long, String> originalNames = new TreeMap<>();

  private boolean requiresCopy;
  private boolean setsCounter;

  public TableChanges(TableSchema schema) {
    this.original = schema;
    this.schema = schema;
    schema.columns().forEach(column -> originalNames.put(column.id(), column.name()));
  }

  /** Returns the name that a column has after the changes, or empty if they drop it. */
  public Optional<String> newNameOf(String former) {
    return schema.columns().stream()
        .filter(column -> former.equalsIgnoreCase(originalNames.get(column.id())))
        .map(Column::name)
        .findFirst();
  }

  /** Returns whether the table must be copied to {@link #schema}, instead of applying the list. */
  boolean requiresCopy() {
    return requiresCopy || SchemaStep.reinterpretedColumn(original, schema).isPresent();
  }

  /** Adds a change that requires a copy. It must not rename columns. */
  public void redefine(UnaryOperator<TableDefinition> change) {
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
      columns.add(TableDefinition.ColumnDefinition.of(column.withGenerator(generator)));
    }
    return new TableDefinition(
        table.tableName(),
        columns,
        table.primaryKeyColumns().stream().map(Column::name).toList(),
        TableKey.of(table).stream()
            .filter(key -> !key.isPrimary())
            .map(key -> new IndexDefinition(key.name(), key.unique(), key.parts()))
            .toList(),
        isRandom ? table.autoId() : AutoId.NONE,
        table.properties(),
        table.publicConstraints().stream()
            .map(constraint -> constraint.map(binder::unbind))
            .toList());
  }

  public TableSchema original() {
    return original;
  }

  /**
   * Sets the next {@code AUTO_INCREMENT} value. Only a copy has a new counter, which can be lower.
   */
  public void setCounter(long next, boolean lower) {
    edit(new SchemaEdit.Property(AutoId.FIRST_NUMBER, Optional.of(Long.toString(next))));
    setsCounter = true;
    requiresCopy |= lower;
  }

  boolean setsCounter() {
    return setsCounter;
  }

  /** Returns the schema after the changes so far. */
  public TableSchema schema() {
    return schema;
  }

  /** Returns the jobs to run. The last one has all actions that can fail. */
  public List<SchemaChange> list() {
    return Stream.concat(
            preparations.stream(),
            changes.isEmpty() ? Stream.empty() : Stream.of(new SchemaChange.Alter(changes)))
        .toList();
  }

  /** Adds changes in Spark's form, which the connector translates. */
  public void apply(TableChange... given) {
    List<SchemaChange.Alter> translated = AlterTableTranslator.of(schema, given);
    if (translated.size() > 1) {
      preparations.add(translated.get(0));
      schema = OnlineAlteration.retired(translated.get(0).applyTo(schema));
    }
    translated.stream()
        .skip(translated.size() > 1 ? 1 : 0)
        .flatMap(last -> last.actions().stream())
        .forEach(this::add);
  }

  /** Adds a column in Spark's form, and completes it with what that form cannot express. */
  public void addColumn(UnaryOperator<Column> completion, TableChange given) {
    for (SchemaChange.Alter translated : AlterTableTranslator.of(schema, given)) {
      for (SchemaChange.Action action : translated.actions()) {
        add(
            action instanceof SchemaChange.AddColumns added
                ? new SchemaChange.AddColumns(added.columns().stream().map(completion).toList())
                : action);
      }
    }
  }

  /** Adds an edit, unless it has no effect. */
  public void edit(SchemaEdit edit) {
    SchemaChange.Edit change = new SchemaChange.Edit(List.of(edit));
    if (!SchemaStep.hasSameStructure(schema, after(change))) {
      add(change);
    }
  }

  public void add(SchemaChange.Action change) {
    schema = after(change);
    changes.add(change);
  }

  private TableSchema after(SchemaChange.Action change) {
    try {
      return OnlineAlteration.retired(change.applyTo(schema));
    } catch (SchemaException | ValueException invalid) {
      throw new SqlException(SqlError.INVALID_DEFINITION, invalid.getMessage(), invalid);
    }
  }

  /** Returns a definition that also has the added indexes, constraints, properties and clauses. */
  public TableDefinition addedTo(TableDefinition table) {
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
        table.columns().stream()
            .map(
                given -> {
                  Column edited = schema.column(given.name()).orElseThrow();
                  return TableDefinition.ColumnDefinition.of(
                      given
                          .toColumn(1)
                          .withOnUpdate(edited.onUpdate())
                          .withMySqlType(edited.mysqlType()));
                })
            .toList(),
        table.primaryKey(),
        indexes,
        table.autoId(),
        schema.properties(),
        constraints);
  }
}
