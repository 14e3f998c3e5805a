package io.arrowraft.spark.planner.ddl;

import io.arrowraft.table.DataType;
import io.arrowraft.table.NestedTypes;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.connector.catalog.TableChange;

/** Translates a change of a struct field, an array's element, or a map's key or value. */
final class FieldChanges {
  private final TableSchema table;
  private final List<String> path;
  private final List<String> parent;
  private final String name;

  FieldChanges(TableSchema table, TableChange.ColumnChange change) {
    this.table = table;
    this.path = List.of(change.fieldNames());
    this.parent = path.subList(0, path.size() - 1);
    this.name = path.get(path.size() - 1);
  }

  /** Returns the field or column at the change's path, if the table has one. */
  Optional<DataType.Field> field() {
    Optional<DataType.Field> found =
        table.column(path.get(0)).map(column -> DataType.field(column.name(), column.declared()));
    for (String step : path.subList(1, path.size())) {
      found =
          found.stream()
              .flatMap(outer -> NestedTypes.parts(outer.type()).stream())
              .filter(part -> part.name().equalsIgnoreCase(step))
              .findFirst();
    }
    return found;
  }

  /** Returns the edits that must be complete before those of {@link #edits} begin. */
  List<SchemaEdit> preparations(TableChange.ColumnChange change) {
    return change instanceof TableChange.DeleteColumn && isNotNull()
        ? edit(new SchemaEdit.DropNotNull(name))
        : List.of();
  }

  List<SchemaEdit> edits(TableChange.ColumnChange change) {
    if (change instanceof TableChange.AddColumn add) {
      return add(add);
    }
    if (change instanceof TableChange.DeleteColumn delete) {
      return delete.ifExists() && field().isEmpty()
          ? List.of()
          : List.of(new SchemaEdit.DropField(parent, name));
    }
    if (change instanceof TableChange.RenameColumn rename) {
      return edit(new SchemaEdit.RenameColumn(name, rename.newName()));
    }
    if (change instanceof TableChange.UpdateColumnType type) {
      return edit(
          new SchemaEdit.WidenColumn(
              name, CreateTableTranslator.type(dotted(), type.newDataType())));
    }
    if (change instanceof TableChange.UpdateColumnNullability nulls) {
      if (!nulls.nullable() && !isNotNull()) {
        throw unsupported("cannot be made NOT NULL. Add a CHECK constraint instead");
      }
      return nulls.nullable() ? edit(new SchemaEdit.DropNotNull(name)) : List.of();
    }
    if (change instanceof TableChange.UpdateColumnComment comment) {
      return edit(
          new SchemaEdit.CommentColumn(
              name, Optional.ofNullable(comment.newComment()).filter(text -> !text.isEmpty())));
    }
    if (change instanceof TableChange.UpdateColumnPosition position) {
      return move(position.position());
    }
    throw noDefault();
  }

  private List<SchemaEdit> add(TableChange.AddColumn add) {
    if (add.defaultValue() != null) {
      throw noDefault();
    }
    if (!add.isNullable()) {
      throw unsupported(
          "cannot be added as NOT NULL, because it is NULL in existing rows. Remove NOT NULL");
    }
    List<SchemaEdit> edits = new ArrayList<>();
    edits.add(
        new SchemaEdit.AddField(
            parent,
            name,
            CreateTableTranslator.type(dotted(), add.dataType()),
            Optional.ofNullable(add.comment())));
    if (add.position() != null) {
      edits.addAll(move(add.position()));
    }
    return edits;
  }

  private List<SchemaEdit> move(TableChange.ColumnPosition position) {
    return edit(
        new SchemaEdit.MoveColumn(
            name,
            position instanceof TableChange.After after
                ? Optional.of(after.column())
                : Optional.empty()));
  }

  private List<SchemaEdit> edit(SchemaEdit edit) {
    return List.of(new SchemaEdit.EditField(parent, edit));
  }

  private boolean isNotNull() {
    return field().filter(field -> !field.nullable()).isPresent();
  }

  private String dotted() {
    return String.join(".", path);
  }

  private RuntimeException noDefault() {
    return unsupported(
        "cannot have a default value. Set a default for column " + path.get(0) + " instead");
  }

  private RuntimeException unsupported(String reason) {
    return CreateTableTranslator.unsupported(
        "Field " + dotted() + " of table " + table.tableName() + " " + reason + ".");
  }
}
