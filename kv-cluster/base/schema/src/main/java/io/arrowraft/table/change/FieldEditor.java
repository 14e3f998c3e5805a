package io.arrowraft.table.change;

import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.ArrayType;
import io.arrowraft.table.DataType.Field;
import io.arrowraft.table.DataType.MapType;
import io.arrowraft.table.DataType.StructType;
import io.arrowraft.table.NestedTypeSql;
import io.arrowraft.table.NestedTypes;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.TableName;
import io.arrowraft.table.error.SchemaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Applies a {@link SchemaEdit.OfField} to the type of its column. */
record FieldEditor(TableName table, SchemaEdit.OfField edit) {

  /** Returns whether the edit allows values that the previous type cannot hold. */
  boolean widens() {
    return edit instanceof SchemaEdit.AddField
        || (edit instanceof SchemaEdit.EditField field
            && (field.edit() instanceof SchemaEdit.WidenColumn
                || field.edit() instanceof SchemaEdit.DropNotNull));
  }

  /**
   * Returns the column's new type.
   *
   * @throws SchemaException if the edit is not valid for the type
   */
  DataType apply(DataType columnType) {
    return apply(columnType, 1, false);
  }

  /** Edits the type at the first {@code depth} names of the edit's parent. */
  private DataType apply(DataType type, int depth, boolean inKey) {
    if (!type.isNested()) {
      throw rejected(edit.parent().subList(0, depth), "has type " + type.sql() + " and no fields");
    }
    List<Field> parts = new ArrayList<>(NestedTypes.parts(type));
    if (depth < edit.parent().size()) {
      int at = position(parts, depth, edit.parent().get(depth));
      Field part = parts.get(at);
      boolean isKey = inKey || (type instanceof MapType && at == 0);
      parts.set(at, part.withType(apply(part.type(), depth + 1, isKey), part.nullable()));
    } else if (edit instanceof SchemaEdit.AddField add) {
      int id = requireStruct(type).lastFieldId() + 1;
      parts.add(new Field(id, add.name(), add.type(), true, add.comment()));
      return new StructType(parts, id);
    } else if (edit instanceof SchemaEdit.DropField drop) {
      requireStruct(type);
      drop(parts, drop.name(), inKey);
    } else {
      change(type, parts, ((SchemaEdit.EditField) edit).edit());
    }
    return withParts(type, parts);
  }

  private void drop(List<Field> parts, String name, boolean inKey) {
    Field dropped = parts.remove(position(parts, name));
    if (inKey) {
      throw rejected(
          name, "is part of a map key and cannot be dropped, because keys could become equal");
    }
    if (parts.isEmpty()) {
      throw rejected(name, "is the only field of its struct. Drop the struct instead");
    }
    if (!dropped.nullable()) {
      throw rejected(name, "is NOT NULL. Make it nullable before dropping it");
    }
  }

  /**
   * Rejects dropping a field that the same schema change made nullable.
   *
   * @param former the column's type before the schema change
   * @param current the column's type before this edit
   */
  void requireNullableDrop(DataType former, DataType current) {
    String name = ((SchemaEdit.DropField) edit).name();
    Optional<Field> before = Optional.of(DataType.field(name, former));
    DataType type = current;
    for (int depth = 1; depth <= edit.parent().size(); depth++) {
      List<Field> parts = NestedTypes.parts(type);
      Field part =
          parts.get(
              position(parts, depth < edit.parent().size() ? edit.parent().get(depth) : name));
      before = before.flatMap(outer -> NestedTypes.part(outer.type(), part.id()));
      type = part.type();
    }
    if (before.filter(field -> !field.nullable()).isPresent()) {
      throw rejected(name, "is NOT NULL. Make it nullable in a separate schema change first");
    }
  }

  private void change(DataType type, List<Field> parts, SchemaEdit change) {
    if (change instanceof SchemaEdit.WidenColumn widen) {
      int at = position(parts, widen.column());
      Field part = parts.get(at);
      if (!part.type().equals(widen.type()) && !SchemaEditor.isWider(part.type(), widen.type())) {
        throw rejected(
            part.name(),
            "has type %s and cannot be changed to %s in place. Add a field or column of that type, copy the values, and drop this one"
                .formatted(part.type().sql(), widen.type().sql()));
      }
      parts.set(at, part.withType(widen.type(), part.nullable()));
    } else if (change instanceof SchemaEdit.DropNotNull loosen) {
      int at = position(parts, loosen.column());
      if (type instanceof MapType && at == 0) {
        throw rejected(loosen.column(), "is the key of a map and cannot be nullable");
      }
      parts.set(at, parts.get(at).withType(parts.get(at).type(), true));
    } else {
      requireStruct(type);
      changeField(parts, change);
    }
  }

  private void changeField(List<Field> fields, SchemaEdit change) {
    if (change instanceof SchemaEdit.RenameColumn rename) {
      int at = position(fields, rename.column());
      Field old = fields.get(at);
      fields.set(at, new Field(old.id(), rename.to(), old.type(), old.nullable(), old.comment()));
    } else if (change instanceof SchemaEdit.CommentColumn comment) {
      int at = position(fields, comment.column());
      Field old = fields.get(at);
      fields.set(
          at, new Field(old.id(), old.name(), old.type(), old.nullable(), comment.comment()));
    } else if (change instanceof SchemaEdit.MoveColumn move) {
      Field moved = fields.remove(position(fields, move.column()));
      fields.add(move.after().map(name -> position(fields, name) + 1).orElse(0), moved);
    } else {
      throw rejected(
          edit.parent(), "does not support this change of a field: " + change.describe());
    }
  }

  private static DataType withParts(DataType type, List<Field> parts) {
    if (type instanceof StructType struct) {
      return new StructType(parts, struct.lastFieldId());
    }
    Field last = parts.get(parts.size() - 1);
    return type instanceof ArrayType
        ? new ArrayType(last.type(), last.nullable())
        : new MapType(parts.get(0).type(), last.type(), last.nullable());
  }

  private StructType requireStruct(DataType type) {
    if (type instanceof StructType struct) {
      return struct;
    }
    throw rejected(
        edit.parent(),
        "has type "
            + type.sql()
            + ", but only the fields of a STRUCT can be added, dropped, renamed, moved or commented");
  }

  private int position(List<Field> parts, String name) {
    return position(parts, edit.parent().size(), name);
  }

  private int position(List<Field> parts, int depth, String name) {
    for (int i = 0; i < parts.size(); i++) {
      if (parts.get(i).name().equalsIgnoreCase(name)) {
        return i;
      }
    }
    throw rejected(
        edit.parent().subList(0, depth),
        "has no field named "
            + name
            + ". Its fields are "
            + parts.stream().map(Field::name).toList());
  }

  private SchemaException rejected(String field, String reason) {
    List<String> path = new ArrayList<>(edit.parent());
    path.add(field);
    return rejected(path, reason);
  }

  private SchemaException rejected(List<String> path, String reason) {
    return new SchemaException(
        "Table %s: %s %s %s."
            .formatted(
                table,
                path.size() == 1 ? "column" : "field",
                path.stream().map(NestedTypeSql::name).collect(Collectors.joining(".")),
                reason));
  }
}
