package io.arrowraft.table;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The individual steps of a schema change. Each step takes a schema and returns the next one, with
 * its version incremented. Steps that are invalid for the given schema are rejected.
 */
public final class SchemaStep {
  private SchemaStep() {}

  private static TableSchema next(
      TableSchema schema,
      List<Column> columns,
      List<IndexSchema> indexes,
      SchemaEvolutionState evolution,
      SchemaState state) {
    return new TableSchema(
        schema.tableId(),
        schema.tableName(),
        schema.schemaVersion() + 1,
        columns,
        schema.primaryKey(),
        indexes,
        state,
        schema.autoId(),
        evolution,
        schema.properties(),
        schema.constraints());
  }

  /** Adds an index in the delete-only state. */
  public static TableSchema addIndex(
      TableSchema schema, String name, boolean unique, List<String> columnNames) {
    if (schema.index(name).isPresent()) {
      throw new SchemaException(
          "Table " + schema.tableName() + " already has an index named " + name + ".");
    }
    List<Long> ids = new ArrayList<>();
    for (String columnName : columnNames) {
      if (schema.column(columnName).isEmpty()) {
        new SchemaChecks(schema.tableName(), schema.columns()).rejectFieldPath(columnName);
      }
      ids.add(requireColumn(schema, columnName).id());
    }
    SchemaEvolutionState before = schema.evolution();
    long id = before.lastIndexId() + 1;
    List<IndexSchema> indexes = new ArrayList<>(schema.indexes());
    indexes.add(new IndexSchema(id, name, ids, unique, SchemaState.DELETE_ONLY));
    return next(
        schema,
        schema.columns(),
        indexes,
        new SchemaEvolutionState(
            before.lastColumnId(),
            id,
            before.columns(),
            before.narrower(),
            before.formerlyNullable()),
        schema.state());
  }

  /** Moves an index to another state. {@link SchemaState#ABSENT} removes it. */
  public static TableSchema index(TableSchema schema, long indexId, SchemaState state) {
    List<IndexSchema> indexes = new ArrayList<>();
    for (IndexSchema index : schema.indexes()) {
      if (index.id() != indexId) {
        indexes.add(index);
      } else if (state != SchemaState.ABSENT) {
        indexes.add(index.withState(state));
      }
    }
    return next(schema, schema.columns(), indexes, schema.evolution(), schema.state());
  }

  /**
   * Adds columns in the delete-only state. Rows that lack them will be read with their defaults.
   *
   * @param added the new columns; their IDs are ignored and reassigned
   * @throws SchemaException if a column is not nullable and has no default
   */
  public static TableSchema addColumns(TableSchema schema, List<Column> added) {
    SchemaEvolutionState before = schema.evolution();
    long id = before.lastColumnId();
    List<ChangingColumn> changing = new ArrayList<>(before.columns());
    for (Column column : added) {
      changing.add(
          new ChangingColumn(addable(schema, column.withId(++id)), SchemaState.DELETE_ONLY));
    }
    return next(
        schema,
        schema.columns(),
        schema.indexes(),
        new SchemaEvolutionState(
            id, before.lastIndexId(), changing, before.narrower(), before.formerlyNullable()),
        schema.state());
  }

  /**
   * Binds the default of a new column. Existing rows are not rewritten, so all of them get one
   * value, which the column must have as its constant default.
   */
  private static Column addable(TableSchema schema, Column column) {
    if (column.generator().isPresent() && !column.hasDefaultExpression()) {
      throw new SchemaException(
          "Table %s: generated or identity column %s cannot be added to an existing table. Create a table with the column and copy the rows into it."
              .formatted(schema.tableName(), column.name()));
    }
    SchemaExpressions expressions = new SchemaExpressions(schema.tableName(), List.of(column));
    Column bound = expressions.bind(column);
    new SchemaExpressions(schema.tableName(), List.of(bound)).check(List.of(), List.of());
    if (bound.hasDefaultExpression() && bound.originDefault().isEmpty()) {
      throw new SchemaException(
          "Table %s: column %s cannot be added with the default %s, because each existing row would need a value of its own. Add the column without a default, set the default, and then update the existing rows."
              .formatted(
                  schema.tableName(),
                  column.name(),
                  ExpressionSql.of(
                      bound.generator().flatMap(ColumnGenerator::formula).orElseThrow(),
                      List.of())));
    }
    return bound;
  }

  /**
   * Moves columns to another state. {@link SchemaState#PUBLIC} appends them to the visible columns,
   * {@link SchemaState#ABSENT} removes them, and any other state hides them from readers.
   */
  public static TableSchema columns(TableSchema schema, List<String> names, SchemaState state) {
    List<Column> columns = new ArrayList<>(schema.columns());
    List<ChangingColumn> changing = new ArrayList<>(schema.evolution().columns());
    for (String name : names) {
      Column moved = removeColumn(schema, name, columns, changing);
      if (state == SchemaState.PUBLIC) {
        columns.add(moved);
      } else if (state != SchemaState.ABSENT) {
        changing.add(new ChangingColumn(withFallbackDefault(moved), state));
      }
    }
    Map<String, String> properties = new TreeMap<>(schema.properties());
    if (state == SchemaState.ABSENT) {
      names.forEach(name -> ColumnProperties.move(properties, name, Optional.empty()));
      names.forEach(name -> ColumnarPolicy.moveColumn(properties, name, Optional.empty()));
    }
    return new TableSchema(
        schema.tableId(),
        schema.tableName(),
        schema.schemaVersion() + 1,
        columns,
        schema.primaryKey(),
        schema.indexes(),
        schema.state(),
        schema.autoId(),
        schema.evolution().withColumns(changing),
        properties,
        schema.constraints());
  }

  /**
   * Removes the named column from the visible columns or from the columns being added or dropped,
   * and returns it.
   */
  private static Column removeColumn(
      TableSchema schema, String name, List<Column> columns, List<ChangingColumn> changing) {
    for (Column column : columns) {
      if (column.name().equalsIgnoreCase(name)) {
        columns.remove(column);
        return column;
      }
    }
    for (ChangingColumn each : changing) {
      if (each.column().name().equalsIgnoreCase(name)) {
        changing.remove(each);
        return each.column();
      }
    }
    throw noColumn(schema, name);
  }

  /**
   * Gives a non-nullable column a default if it has none. Writers that no longer see the column
   * must still write a value for readers on the older schema.
   */
  private static Column withFallbackDefault(Column column) {
    return column.nullable() || column.defaultValue().isPresent()
        ? column
        : column.withDefault(Optional.of(ColumnValue.zero(column.type())));
  }

  /** Checks that the columns can be dropped. */
  public static void requireDroppable(TableSchema schema, List<String> names) {
    Set<Column> dropped = new LinkedHashSet<>();
    for (String name : names) {
      if (!dropped.add(requireDroppable(schema, name))) {
        throw new SchemaException(
            "Table " + schema.tableName() + ": column " + name + " is listed twice.");
      }
    }
    new SchemaExpressions(schema.tableName(), schema.columns())
        .requireReferencesIntact(
            schema.constraints(),
            schema.columns().stream().filter(column -> !dropped.contains(column)).toList());
    if (dropped.size() == schema.columns().size()) {
      throw new SchemaException(
          "Table "
              + schema.tableName()
              + " must keep at least one column, so "
              + names
              + " cannot be dropped.");
    }
  }

  private static Column requireDroppable(TableSchema schema, String name) {
    Column column = requireColumn(schema, name);
    if (Partitioning.columnsOf(schema).contains(column)
        || (schema.primaryKey() instanceof PrimaryKey.HiddenRowId
            && schema.keyColumns().contains(column))) {
      throw new SchemaException(
          "Table "
              + schema.tableName()
              + ": column "
              + name
              + " is a partitioning or clustering column and cannot be dropped. Copy the rows to a new table instead.");
    }
    for (IndexSchema index : schema.indexes()) {
      if (index.columnIds().contains(column.id())) {
        throw new SchemaException(
            "Table "
                + schema.tableName()
                + ": column "
                + name
                + " is part of index "
                + index.name()
                + ". Drop the index first.");
      }
    }
    if (schema.primaryKeyColumns().contains(column)) {
      throw new SchemaException(
          "Table "
              + schema.tableName()
              + ": column "
              + name
              + " is part of the primary key and cannot be dropped.");
    }
    return column;
  }

  /**
   * Applies the edits in order. Stored rows are unaffected, because they identify columns by ID.
   *
   * <p>Readers must have the schema with a widened column before writers use it. Until {@link
   * #widened} is applied, writers may write only values that fit the previous definition.
   */
  public static TableSchema edited(TableSchema schema, List<SchemaEdit> edits) {
    SchemaEditor editor = new SchemaEditor(schema);
    edits.forEach(editor::apply);
    new SchemaExpressions(schema.tableName(), schema.columns())
        .requireReferencesIntact(editor.constraints(), editor.columns());
    return new TableSchema(
        schema.tableId(),
        schema.tableName(),
        schema.schemaVersion() + 1,
        editor.columns(),
        schema.primaryKey(),
        schema.indexes(),
        schema.state(),
        schema.autoId(),
        schema.evolution().withNarrower(editor.narrower()),
        editor.properties(),
        editor.constraints());
  }

  /** Completes the widening of columns, allowing writers to use their full range. */
  public static TableSchema widened(TableSchema schema) {
    return next(
        schema,
        schema.columns(),
        schema.indexes(),
        schema.evolution().withNarrower(List.of()),
        schema.state());
  }

  /** Returns the schema whose later versions, columns and indexes have ids above {@code used}. */
  public static TableSchema skippingIds(TableSchema schema, long used) {
    SchemaEvolutionState before = schema.evolution();
    return new TableSchema(
        schema.tableId(),
        schema.tableName(),
        Math.max(schema.schemaVersion(), used) + 1,
        schema.columns(),
        schema.primaryKey(),
        schema.indexes(),
        schema.state(),
        schema.autoId(),
        new SchemaEvolutionState(
            Math.max(before.lastColumnId(), used),
            Math.max(before.lastIndexId(), used),
            before.columns(),
            before.narrower(),
            before.formerlyNullable()),
        schema.properties(),
        schema.constraints());
  }

  /** Renames the table. */
  public static TableSchema renamed(TableSchema schema, TableName name) {
    if (schema.tableName().equals(name)) {
      throw new SchemaException("Table " + name + " already has that name.");
    }
    return new TableSchema(
        schema.tableId(),
        name,
        schema.schemaVersion() + 1,
        schema.columns(),
        schema.primaryKey(),
        schema.indexes(),
        schema.state(),
        schema.autoId(),
        schema.evolution(),
        schema.properties(),
        schema.constraints());
  }

  /** Moves the table itself to another state. Only a public table can be read and written. */
  public static TableSchema table(TableSchema schema, SchemaState state) {
    return next(schema, schema.columns(), schema.indexes(), schema.evolution(), state);
  }

  /** Truncates the table by assigning it a new table ID, under which there are no rows. */
  public static TableSchema truncated(TableSchema schema, long newTableId) {
    return new TableSchema(
        newTableId,
        schema.tableName(),
        schema.schemaVersion() + 1,
        schema.columns(),
        schema.primaryKey(),
        schema.indexes(),
        SchemaState.PUBLIC,
        schema.autoId(),
        schema.evolution(),
        schema.properties(),
        schema.constraints());
  }

  /**
   * Replaces the table's schema with {@code definition} and assigns a new table ID, keeping the
   * name.
   */
  public static TableSchema replaced(TableSchema schema, TableSchema definition, long newTableId) {
    return new TableSchema(
        newTableId,
        schema.tableName(),
        schema.schemaVersion() + 1,
        definition.columns(),
        definition.primaryKey(),
        definition.indexes(),
        SchemaState.PUBLIC,
        definition.autoId(),
        definition.evolution(),
        definition.properties(),
        definition.constraints());
  }

  /**
   * Returns the schema as readers see it, without changes in progress, under another ID and name.
   * Allocated column IDs stay reserved, because rows may still hold values for them.
   */
  public static TableSchema settled(TableSchema schema, long tableId, TableName name) {
    SchemaEvolutionState evolution = schema.evolution();
    return new TableSchema(
        tableId,
        name,
        schema.schemaVersion(),
        schema.columns(),
        schema.primaryKey(),
        schema.indexes().stream().filter(index -> index.state().reads()).toList(),
        SchemaState.PUBLIC,
        schema.autoId(),
        new SchemaEvolutionState(
            evolution.lastColumnId(), evolution.lastIndexId(), List.of(), List.of(), List.of()),
        schema.properties(),
        schema.publicConstraints());
  }

  /** Returns whether {@link SchemaEdit.WidenColumn} can change {@code from} to {@code to}. */
  public static boolean isWider(DataType from, DataType to) {
    return !from.equals(to) && SchemaEditor.isWider(from, to);
  }

  /** Returns whether two schemas are equal except for name, ID, version and state. */
  public static boolean hasSameStructure(TableSchema one, TableSchema other) {
    return truncated(one, one.tableId()).equals(replaced(one, other, one.tableId()));
  }

  private static Column requireColumn(TableSchema schema, String name) {
    return schema.column(name).orElseThrow(() -> noColumn(schema, name));
  }

  private static SchemaException noColumn(TableSchema schema, String name) {
    return new SchemaException(
        "Table " + schema.tableName() + " has no column named " + name + ".");
  }
}
