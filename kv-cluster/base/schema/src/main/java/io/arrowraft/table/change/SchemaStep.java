package io.arrowraft.table.change;

import io.arrowraft.table.AutoId;
import io.arrowraft.table.ChangingColumn;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ColumnProperties;
import io.arrowraft.table.ColumnarPolicy;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionSql;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.Partitioning;
import io.arrowraft.table.PrimaryKey;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.SchemaChecks;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.SchemaEvolutionState;
import io.arrowraft.table.SchemaExpressions;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.SchemaException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Changes of a schema. Each takes a schema and returns the result, with its version incremented, or
 * throws {@link SchemaException}. {@link OnlineAlteration} derives the intermediate schemas that
 * make a change safe while the table is in use.
 */
public final class SchemaStep {
  private SchemaStep() {}

  public static TableSchema addIndex(
      TableSchema schema, String name, boolean unique, List<String> columnNames) {
    if (schema.index(name).isPresent()) {
      throw new SchemaException(
          "Table " + schema.tableName() + " already has an index named " + name + ".");
    }
    ToLongFunction<String> resolve =
        columnName -> {
          if (schema.column(columnName).isEmpty()) {
            new SchemaChecks(schema.tableName(), schema.columns()).rejectFieldPath(columnName);
          }
          return requireColumn(schema, columnName).id();
        };
    SchemaDraft draft = new SchemaDraft(schema);
    draft.indexes.add(
        IndexSchema.of(++draft.lastIndexId, name, unique, columnNames, schema.columns(), resolve));
    return draft.build();
  }

  public static TableSchema dropIndex(TableSchema schema, String name) {
    SchemaDraft draft = new SchemaDraft(schema);
    if (!draft.indexes.removeIf(index -> index.name().equalsIgnoreCase(name))) {
      throw new SchemaException("Table " + schema.tableName() + " has no index named " + name);
    }
    return draft.build();
  }

  /** Adds a constraint that refers to columns by name. */
  public static TableSchema addConstraint(TableSchema schema, TableConstraint constraint) {
    SchemaDraft draft = new SchemaDraft(schema);
    draft.constraints.add(
        new SchemaExpressions(schema.tableName(), schema.columns()).bind(constraint));
    return draft.build();
  }

  public static TableSchema setNotNull(TableSchema schema, String name) {
    Column column = requireColumn(schema, name);
    SchemaDraft draft = new SchemaDraft(schema);
    draft.columns.set(schema.indexOf(column.id()), column.withType(column.declared(), false));
    if (column.nullable() && !draft.formerlyNullable.contains(column.id())) {
      draft.formerlyNullable.add(column.id());
    }
    return draft.build();
  }

  /**
   * Adds columns. Rows that lack them will be read with their defaults.
   *
   * @param added the new columns; their IDs are ignored and reassigned
   * @throws SchemaException if a column is not nullable and has no default
   */
  public static TableSchema addColumns(TableSchema schema, List<Column> added) {
    SchemaDraft draft = new SchemaDraft(schema);
    for (Column column : added) {
      Column bound = addable(schema, column.withId(++draft.lastColumnId));
      ChangingColumn.requireOptional(bound);
      draft.columns.add(bound);
    }
    return draft.build();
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

  public static TableSchema dropColumns(TableSchema schema, List<String> names) {
    requireDroppable(schema, names);
    SchemaDraft draft = new SchemaDraft(schema);
    for (String name : names) {
      Column column = requireColumn(schema, name);
      draft.columns.remove(column);
      draft.narrower.removeIf(former -> former.id() == column.id());
      ColumnProperties.move(draft.properties, name, Optional.empty());
      ColumnarPolicy.moveColumn(draft.properties, name, Optional.empty());
    }
    return draft.build();
  }

  /** Checks that the columns can be dropped. */
  private static void requireDroppable(TableSchema schema, List<String> names) {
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
   * <p>Readers must have the schema with a widened column before writers use it. The result
   * therefore keeps the previous definition in {@link SchemaEvolutionState#narrower}.
   */
  public static TableSchema edited(TableSchema schema, List<SchemaEdit> edits) {
    SchemaDraft draft = new SchemaDraft(schema);
    edits.forEach(new SchemaEditor(schema, draft)::apply);
    new SchemaExpressions(schema.tableName(), schema.columns())
        .requireReferencesIntact(draft.constraints, draft.columns);
    return draft.build();
  }

  /** Returns the schema whose later versions, columns and indexes have ids above {@code used}. */
  public static TableSchema skippingIds(TableSchema schema, long used) {
    SchemaDraft draft = new SchemaDraft(schema);
    draft.version = Math.max(draft.version, used + 1);
    draft.lastColumnId = Math.max(draft.lastColumnId, used);
    draft.lastIndexId = Math.max(draft.lastIndexId, used);
    return draft.build();
  }

  /** Renames the table. */
  public static TableSchema renamed(TableSchema schema, TableName name) {
    if (schema.tableName().equals(name)) {
      throw new SchemaException("Table " + name + " already has that name.");
    }
    SchemaDraft draft = new SchemaDraft(schema);
    draft.name = name;
    draft.editKeysTo(schema.tableName(), key -> key.referringTo(name, key.parentColumns()));
    return draft.build();
  }

  /** Replaces the foreign keys to a table, after it or its columns were renamed. */
  public static TableSchema following(
      TableSchema child, TableName parent, UnaryOperator<TableConstraint.ForeignKey> edit) {
    SchemaDraft draft = new SchemaDraft(child);
    draft.editKeysTo(parent, edit);
    return draft.build();
  }

  /** Moves the table itself to another state. Only a public table can be read and written. */
  public static TableSchema table(TableSchema schema, SchemaState state) {
    SchemaDraft draft = new SchemaDraft(schema);
    draft.state = state;
    return draft.build();
  }

  /** Truncates the table by assigning it a new table ID, under which there are no rows. */
  public static TableSchema truncated(TableSchema schema, long newTableId) {
    return replaced(schema, schema, newTableId);
  }

  /**
   * Replaces the table's schema with {@code definition} and assigns a new table ID, keeping the
   * name.
   */
  public static TableSchema replaced(TableSchema schema, TableSchema definition, long newTableId) {
    SchemaDraft draft = new SchemaDraft(definition);
    draft.tableId = newTableId;
    draft.name = schema.tableName();
    draft.version = schema.schemaVersion() + 1;
    draft.state = SchemaState.PUBLIC;
    return draft.build();
  }

  /**
   * Returns the schema as readers see it, without changes in progress, under another ID and name.
   * Allocated column IDs stay reserved, because rows may still hold values for them. Like {@code
   * CREATE TABLE LIKE}, a copy under another name has no enforced foreign keys. No copy is a
   * replica.
   */
  public static TableSchema settled(TableSchema schema, long tableId, TableName name) {
    SchemaDraft draft = new SchemaDraft(schema).withoutHidden();
    draft.tableId = tableId;
    draft.name = name;
    draft.version = schema.schemaVersion();
    draft.state = SchemaState.PUBLIC;
    draft.formerlyNullable.clear();
    draft.properties.remove(TableSchema.REPLICA);
    if (!name.equals(schema.tableName())) {
      draft.constraints.removeAll(schema.enforcedKeys());
    }
    return draft.build();
  }

  /** Returns the schema for an empty table, whose {@link AutoId#FIRST_NUMBER}, if any, is 1. */
  public static TableSchema restarted(TableSchema schema) {
    SchemaDraft draft = new SchemaDraft(schema);
    draft.properties.replace(AutoId.FIRST_NUMBER, "1");
    return draft.build();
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

  /**
   * Returns whether a key, an index or a stored expression uses a column, so that the rows depend
   * on its collation.
   */
  public static boolean dependsOnCollation(TableSchema table, Column column) {
    Stream<Long> inExpressions =
        Stream.concat(
                table.constraints().stream().flatMap(each -> each.expressions().stream()),
                table.columns().stream()
                    .flatMap(each -> each.generator().flatMap(ColumnGenerator::formula).stream()))
            .flatMap(RowExpression::nodes)
            .filter(RowExpression.Reference.class::isInstance)
            .map(node -> ((RowExpression.Reference) node).columnId());
    Stream<Long> inKeys =
        Stream.concat(
            table.keyColumns().stream().map(Column::id),
            table.indexes().stream().flatMap(index -> index.columnIds().stream()));
    return Stream.concat(inExpressions, inKeys).anyMatch(id -> id == column.id());
  }

  /**
   * Returns a column whose new type gives the stored rows other index keys, or other results of a
   * stored expression. An online change cannot do that, because it handles the rows in their old
   * type until it is published.
   */
  public static Optional<Column> reinterpretedColumn(TableSchema before, TableSchema after) {
    return after.columns().stream()
        .filter(
            column ->
                before
                    .columnById(column.id())
                    .filter(
                        old ->
                            Stream.of(before, after)
                                .anyMatch(table -> reinterprets(table, old, column)))
                    .isPresent())
        .findFirst();
  }

  private static boolean reinterprets(TableSchema table, Column old, Column column) {
    // The encoding of a decimal in a key depends on its precision.
    return column.type() instanceof DataType.Decimal
        ? !old.type().equals(column.type())
            && table.indexes().stream().anyMatch(index -> index.columnIds().contains(old.id()))
        : !old.collation().equals(column.collation()) && dependsOnCollation(table, column);
  }
}
