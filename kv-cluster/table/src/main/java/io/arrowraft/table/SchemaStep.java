package io.arrowraft.table;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One step of a schema's change: the schema before it in, the one after it out, its version one
 * higher. What does not follow from the schema before is refused.
 */
public final class SchemaStep {
  private SchemaStep() {}

  private static TableSchema next(
      TableSchema schema,
      List<Column> columns,
      List<IndexSchema> indexes,
      Evolution evolution,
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
        schema.properties());
  }

  /** With a new index, which nobody but deleters cares for yet. */
  public static TableSchema addIndex(
      TableSchema schema, String name, boolean unique, List<String> columnNames) {
    if (schema.index(name).isPresent()) {
      throw new SchemaException(
          "table " + schema.tableName() + " has an index named " + name + " already");
    }
    List<Long> ids = new ArrayList<>();
    for (String columnName : columnNames) {
      ids.add(requireColumn(schema, columnName).id());
    }
    Evolution before = schema.evolution();
    long id = before.lastIndexId() + 1;
    List<IndexSchema> indexes = new ArrayList<>(schema.indexes());
    indexes.add(new IndexSchema(id, name, ids, unique, SchemaState.DELETE_ONLY));
    return next(
        schema,
        schema.columns(),
        indexes,
        new Evolution(before.lastColumnId(), id, before.columns(), before.narrower()),
        schema.state());
  }

  /** With an index in another state; {@link SchemaState#ABSENT} removes it. */
  public static TableSchema index(TableSchema schema, long indexId, SchemaState state) {
    List<IndexSchema> indexes = new ArrayList<>();
    for (IndexSchema index : schema.indexes()) {
      if (index.id() != indexId) {
        indexes.add(index);
      } else if (state != SchemaState.ABSENT) {
        indexes.add(index.in(state));
      }
    }
    return next(schema, schema.columns(), indexes, schema.evolution(), schema.state());
  }

  /**
   * With new columns that nobody writes yet. Rows that lack them will read as their defaults.
   *
   * @param added whose ids do not count
   * @throws SchemaException if one must not be NULL and has no default
   */
  public static TableSchema addColumns(TableSchema schema, List<Column> added) {
    Evolution before = schema.evolution();
    long id = before.lastColumnId();
    List<ChangingColumn> changing = new ArrayList<>(before.columns());
    for (Column column : added) {
      changing.add(new ChangingColumn(column.numbered(++id), SchemaState.DELETE_ONLY));
    }
    return next(
        schema,
        schema.columns(),
        schema.indexes(),
        new Evolution(id, before.lastIndexId(), changing, before.narrower()),
        schema.state());
  }

  /**
   * With some columns in another state: {@link SchemaState#PUBLIC} puts those under change behind
   * the others, {@link SchemaState#ABSENT} forgets them, any other takes them out of sight.
   */
  public static TableSchema columns(TableSchema schema, List<String> names, SchemaState state) {
    List<Column> columns = new ArrayList<>(schema.columns());
    List<ChangingColumn> changing = new ArrayList<>(schema.evolution().columns());
    for (String name : names) {
      Column moved = taken(schema, name, columns, changing);
      if (state == SchemaState.PUBLIC) {
        columns.add(moved);
      } else if (state != SchemaState.ABSENT) {
        changing.add(new ChangingColumn(leaving(moved), state));
      }
    }
    return next(
        schema,
        columns,
        schema.indexes(),
        schema.evolution().withColumns(changing),
        schema.state());
  }

  /** Takes a column out of whichever list has it. */
  private static Column taken(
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

  /** Writers that do not see a column any more must still give it a value for those who do. */
  private static Column leaving(Column column) {
    return column.nullable() || column.defaultValue().isPresent()
        ? column
        : column.withDefault(Optional.of(ColumnValue.zero(column.type())));
  }

  /** Checks that columns may be removed. */
  public static void requireDroppable(TableSchema schema, List<String> names) {
    Set<Column> dropped = new LinkedHashSet<>();
    for (String name : names) {
      if (!dropped.add(requireDroppable(schema, name))) {
        throw new SchemaException(
            "table " + schema.tableName() + ": column " + name + " is named twice");
      }
    }
    if (dropped.size() == schema.columns().size()) {
      throw new SchemaException(
          "table " + schema.tableName() + " must keep a column, and has only " + names);
    }
  }

  private static Column requireDroppable(TableSchema schema, String name) {
    Column column = requireColumn(schema, name);
    for (IndexSchema index : schema.indexes()) {
      if (index.columnIds().contains(column.id())) {
        throw new SchemaException(
            "table "
                + schema.tableName()
                + ": column "
                + name
                + " is part of index "
                + index.name()
                + "; drop the index first");
      }
    }
    if (schema.primaryKeyColumns().contains(column)) {
      throw new SchemaException(
          "table " + schema.tableName() + ": column " + name + " is part of the primary key");
    }
    return column;
  }

  /**
   * With some edits, all in the order given. Rows know columns by id, so they stay as they are.
   *
   * <p>Where a column is to hold more than before, readers have to know that first: until {@link
   * #widened} writers add only what the column has always taken.
   */
  public static TableSchema edited(TableSchema schema, List<DefinitionEdit> edits) {
    DefinitionEditor editor = new DefinitionEditor(schema);
    edits.forEach(editor::apply);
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
        editor.properties());
  }

  /** With columns that writers fill with all that they may hold. */
  public static TableSchema widened(TableSchema schema) {
    return next(
        schema,
        schema.columns(),
        schema.indexes(),
        schema.evolution().withNarrower(List.of()),
        schema.state());
  }

  /** The same table under another name. */
  public static TableSchema renamed(TableSchema schema, TableName name) {
    if (schema.tableName().equals(name)) {
      throw new SchemaException("table " + name + " has that name already");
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
        schema.properties());
  }

  /** With the table itself in another state; only a public one is open to readers and writers. */
  public static TableSchema table(TableSchema schema, SchemaState state) {
    return next(schema, schema.columns(), schema.indexes(), schema.evolution(), state);
  }

  /** The same table over rows of another id, that is, without any. */
  public static TableSchema emptied(TableSchema schema, long newTableId) {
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
        schema.properties());
  }

  /** A table of another definition under the same name, over rows of another id. */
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
        definition.properties());
  }

  /** Whether {@link DefinitionEdit.WidenColumn} can change one type into the other. */
  public static boolean isWider(DataType from, DataType to) {
    return !from.equals(to) && DefinitionEditor.isWider(from, to);
  }

  /** Whether two tables differ in nothing but name, id, version and state. */
  public static boolean isDefinedAlike(TableSchema one, TableSchema other) {
    return emptied(one, one.tableId()).equals(replaced(one, other, one.tableId()));
  }

  private static Column requireColumn(TableSchema schema, String name) {
    return schema.column(name).orElseThrow(() -> noColumn(schema, name));
  }

  private static SchemaException noColumn(TableSchema schema, String name) {
    return new SchemaException("table " + schema.tableName() + " has no column named " + name);
  }
}
