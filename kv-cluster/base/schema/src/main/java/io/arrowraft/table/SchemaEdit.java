package io.arrowraft.table;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A metadata-only schema change, which requires no rewrite of stored rows. Several edits are
 * applied in one step.
 */
public sealed interface SchemaEdit {
  /** Returns a human-readable description of the edit. */
  String describe();

  /** Renames a column. */
  record RenameColumn(String column, String to) implements SchemaEdit {
    @Override
    public String describe() {
      return "rename column " + column + " to " + to;
    }
  }

  /**
   * Changes the position of a column.
   *
   * @param after the column that precedes it afterwards; empty to make it the first column
   */
  record MoveColumn(String column, Optional<String> after) implements SchemaEdit {
    @Override
    public String describe() {
      return "move column "
          + column
          + after.map(before -> " after " + before).orElse(" to the first position");
    }
  }

  /** Sets a column's comment, or removes it if {@code comment} is empty. */
  record CommentColumn(String column, Optional<String> comment) implements SchemaEdit {
    @Override
    public String describe() {
      return "comment on column " + column;
    }
  }

  /**
   * Changes a column's default value for new rows.
   *
   * @param type the column's type
   * @param value the new default; empty to drop the default
   */
  record DefaultValue(String column, DataType type, Optional<Object> value) implements SchemaEdit {
    public DefaultValue {
      Objects.requireNonNull(type, "type");
      value = value.map(given -> ColumnValue.canonical(column, type, given));
    }

    @Override
    public String describe() {
      return value.isPresent()
          ? "set the default of column " + column
          : "drop the default of column " + column;
    }
  }

  /** Sets a default that writers evaluate for each new row, such as the current time. */
  record DefaultExpression(String column, RowExpression expression) implements SchemaEdit {
    @Override
    public String describe() {
      return "set the default of column " + column;
    }
  }

  /** Sets or removes a column's {@code ON UPDATE} clause. */
  record SetOnUpdate(String column, Optional<OnUpdate> clause) implements SchemaEdit {
    @Override
    public String describe() {
      return (clause.isPresent() ? "set" : "drop") + " ON UPDATE of column " + column;
    }
  }

  /** Records the MySQL type with which a column is declared. */
  record SetMySqlType(String column, Optional<MySqlType> type) implements SchemaEdit {
    @Override
    public String describe() {
      return "set the declared type of column " + column;
    }
  }

  /** Drops a CHECK constraint or a foreign key. */
  record DropConstraint(String name) implements SchemaEdit {
    @Override
    public String describe() {
      return "drop constraint " + name;
    }
  }

  /** Changes a column to a wider type that can read all existing values without rewriting them. */
  record WidenColumn(String column, DataType type) implements SchemaEdit {
    @Override
    public String describe() {
      return "widen column " + column + " to " + type.sql();
    }
  }

  /** Makes a column nullable. */
  record DropNotNull(String column) implements SchemaEdit {
    @Override
    public String describe() {
      return "make column " + column + " nullable";
    }
  }

  /** An edit within the type of an ARRAY, MAP or STRUCT column. */
  sealed interface OfField extends SchemaEdit {
    /**
     * Returns the path of the type that holds the field: the column's name, followed by field names
     * and by {@code element}, {@code key} or {@code value} for the parts of arrays and maps.
     */
    List<String> parent();
  }

  /** Appends a nullable field to a struct. It is NULL in existing values. */
  record AddField(List<String> parent, String name, DataType type, Optional<String> comment)
      implements OfField {
    public AddField {
      parent = List.copyOf(parent);
    }

    @Override
    public String describe() {
      return "add field " + String.join(".", parent) + "." + name + " " + type.sql();
    }
  }

  /**
   * Drops a field of a struct. A NOT NULL field must be made nullable by an earlier schema change,
   * because clients with the previous schema read it as NULL from new values.
   */
  record DropField(List<String> parent, String name) implements OfField {
    public DropField {
      parent = List.copyOf(parent);
    }

    @Override
    public String describe() {
      return "drop field " + String.join(".", parent) + "." + name;
    }
  }

  /**
   * Edits a field as {@code edit} would edit a column of that name.
   *
   * @param edit a {@link RenameColumn}, {@link MoveColumn}, {@link CommentColumn}, {@link
   *     WidenColumn} or {@link DropNotNull}
   */
  record EditField(List<String> parent, SchemaEdit edit) implements OfField {
    public EditField {
      parent = List.copyOf(parent);
    }

    @Override
    public String describe() {
      return edit.describe() + " in " + String.join(".", parent);
    }
  }

  /**
   * Sets one of the table's {@link TableSchema#properties}, or removes it if {@code value} is
   * empty.
   */
  record Property(String name, Optional<String> value) implements SchemaEdit {
    @Override
    public String describe() {
      return (value.isPresent() ? "set" : "remove") + " property " + name;
    }
  }
}
