package io.arrowraft.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A mutable draft of a schema, to which {@link SchemaEdit}s are applied in order. */
final class SchemaEditor {
  private final TableSchema before;
  private final List<Column> columns;
  private final List<Column> narrower;
  private final Map<String, String> properties;
  private final List<TableConstraint> constraints;

  SchemaEditor(TableSchema before) {
    this.before = before;
    this.columns = new ArrayList<>(before.columns());
    this.narrower = new ArrayList<>(before.evolution().narrower());
    this.properties = new TreeMap<>(before.properties());
    this.constraints = new ArrayList<>(before.constraints());
  }

  List<Column> columns() {
    return columns;
  }

  /** Returns the previous definitions of the columns that were widened or made nullable. */
  List<Column> narrower() {
    return narrower;
  }

  List<TableConstraint> constraints() {
    return constraints;
  }

  Map<String, String> properties() {
    return properties;
  }

  /**
   * Applies one edit.
   *
   * @throws SchemaException if the edit is not valid for the schema as edited so far
   */
  void apply(SchemaEdit edit) {
    if (edit instanceof SchemaEdit.RenameColumn rename) {
      int at = position(rename.column());
      columns.set(at, columns.get(at).renamed(rename.to()));
      ColumnProperties.move(properties, rename.column(), Optional.of(rename.to()));
      ColumnarPolicy.moveColumn(properties, rename.column(), Optional.of(rename.to()));
      Partitioning.of(properties)
          .map(clause -> clause.withColumnRenamed(rename.column(), rename.to()))
          .ifPresent(clause -> properties.put(clause.kind().property(), clause.value()));
    } else if (edit instanceof SchemaEdit.MoveColumn move) {
      move(move);
    } else if (edit instanceof SchemaEdit.CommentColumn comment) {
      int at = position(comment.column());
      columns.set(at, columns.get(at).withComment(comment.comment()));
    } else if (edit instanceof SchemaEdit.DefaultValue given) {
      setDefault(given.column(), given.value(), Optional.empty());
    } else if (edit instanceof SchemaEdit.DefaultExpression given) {
      setDefault(
          given.column(),
          Optional.empty(),
          Optional.of(new ColumnGenerator.Default(given.expression())));
    } else if (edit instanceof SchemaEdit.DropConstraint drop) {
      if (!constraints.removeIf(each -> each.name().equalsIgnoreCase(drop.name()))) {
        throw new SchemaException(
            "Table " + before.tableName() + " has no constraint named " + drop.name() + ".");
      }
    } else if (edit instanceof SchemaEdit.WidenColumn widen) {
      widen(widen);
    } else if (edit instanceof SchemaEdit.DropNotNull loosen) {
      dropNotNull(loosen.column());
    } else if (edit instanceof SchemaEdit.OfField field) {
      editField(field);
    } else if (edit instanceof SchemaEdit.Property property) {
      PropertyNames.requireExactCase(property.name(), PropertyNames.INTERPRETED);
      if (property.name().equals(ColumnarPolicy.PROPERTY)) {
        List<String> names = columns.stream().map(Column::name).toList();
        property.value().ifPresent(value -> ColumnarPolicy.check(value, names));
      }
      property
          .value()
          .ifPresentOrElse(
              value -> properties.put(property.name(), value),
              () -> properties.remove(property.name()));
    }
  }

  private int position(String name) {
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).name().equalsIgnoreCase(name)) {
        return i;
      }
    }
    throw new SchemaException("Table " + before.tableName() + " has no column named " + name + ".");
  }

  private void move(SchemaEdit.MoveColumn move) {
    Column moved = columns.remove(position(move.column()));
    Optional<Integer> previous = move.after().map(this::position);
    columns.add(previous.map(at -> at + 1).orElse(0), moved);
  }

  private void setDefault(
      String name, Optional<Object> value, Optional<ColumnGenerator> generator) {
    int at = position(name);
    Column column = columns.get(at);
    if (column.isComputed() || before.identityOf(column).isPresent()) {
      throw rejected(column, "is generated automatically and cannot have a default");
    }
    columns.set(
        at,
        new SchemaExpressions(before.tableName(), columns)
            .bind(column.withDefault(value).withGenerator(generator)));
  }

  private void widen(SchemaEdit.WidenColumn widen) {
    int at = position(widen.column());
    Column column = columns.get(at);
    if (column.declared().equals(widen.type())) {
      return;
    }
    if (column.declared() instanceof DataType.Decimal) {
      requireNotInKey(column);
    }
    if (!isWider(column.declared(), widen.type())) {
      throw rejected(
          column,
          "has type "
              + column.declared().sql()
              + " and cannot be changed to "
              + widen.type().sql()
              + " in place. Add a column of that type, copy the values, and drop this one");
    }
    changeType(at, widen.type(), column.nullable());
    if (column.isComputed()) {
      widenResult(at, column.type());
    }
  }

  /** Converts the result of a generated column's expression to the column's wider type. */
  private void widenResult(int at, DataType former) {
    Column column = columns.get(at);
    boolean roundsDifferently =
        former.isFloating()
            || (former instanceof DataType.Decimal narrow
                && narrow.scale() != ((DataType.Decimal) column.type()).scale());
    if (roundsDifferently) {
      throw rejected(
          column,
          "is generated, and its stored values are rounded to type "
              + former.sql()
              + ". Only its digits before the decimal point can be increased");
    }
    Column unconverted =
        column.withGenerator(
            column
                .generator()
                .map(generator -> generator.map(ExpressionBinder::withoutResultConversion)));
    columns.set(at, new SchemaExpressions(before.tableName(), columns).bind(unconverted));
  }

  /**
   * Rejects changing a decimal column that is part of a key. Its encoding starts with the
   * precision, so values with different precisions would not sort correctly.
   */
  private void requireNotInKey(Column decimal) {
    if (before.keyColumns().stream().anyMatch(key -> key.id() == decimal.id())) {
      throw rejected(
          decimal,
          "is a decimal in the "
              + (isKey(decimal) ? "primary" : "row")
              + " key, so its type cannot be changed. Copy the rows to a new"
              + " table instead");
    }
    for (IndexSchema index : before.indexes()) {
      if (index.columnIds().contains(decimal.id())) {
        throw rejected(
            decimal,
            "is a decimal in index "
                + index.name()
                + ". Drop the index, change the type, and re-create the index");
      }
    }
  }

  private void dropNotNull(String name) {
    int at = position(name);
    Column column = columns.get(at);
    if (isKey(column)) {
      throw rejected(column, "is part of the primary key and cannot be nullable");
    }
    if (!column.nullable()) {
      changeType(at, column.declared(), true);
    }
  }

  private void editField(SchemaEdit.OfField edit) {
    int at = position(edit.parent().isEmpty() ? "" : edit.parent().get(0));
    Column column = columns.get(at);
    FieldEditor editor = new FieldEditor(before.tableName(), edit);
    DataType type = editor.apply(column.declared());
    if (editor.widens() && !type.equals(column.declared())) {
      changeType(at, type, column.nullable());
    } else {
      columns.set(at, column.withType(type, column.nullable()));
    }
    if (edit instanceof SchemaEdit.DropField) {
      narrower.stream()
          .filter(former -> former.id() == column.id())
          .forEach(former -> editor.requireNullableDrop(former.declared(), column.declared()));
    }
  }

  private void changeType(int at, DataType type, boolean nullable) {
    Column column = columns.get(at);
    if (narrower.stream().noneMatch(former -> former.id() == column.id())) {
      narrower.add(column);
    }
    columns.set(at, column.withType(type, nullable));
  }

  /** Returns whether every stored value of {@code from} can be read unchanged as {@code to}. */
  static boolean isWider(DataType from, DataType to) {
    if (from.equals(DataType.VOID)) {
      return true;
    }
    if (from.kind() == DataType.Kind.STRING && to.kind() == DataType.Kind.STRING) {
      return TextType.holds(to, from);
    }
    if (from instanceof DataType.Unsigned || to instanceof DataType.Unsigned) {
      return false;
    }
    if (from instanceof DataType.Decimal narrow && to instanceof DataType.Decimal wide) {
      return wide.scale() >= narrow.scale()
          && wide.precision() - wide.scale() >= narrow.precision() - narrow.scale();
    }
    return ((from.isInteger() && to.isInteger()) || (from.isFloating() && to.isFloating()))
        && from.kind().compareTo(to.kind()) < 0;
  }

  private boolean isKey(Column column) {
    return before.primaryKeyColumns().stream().anyMatch(key -> key.id() == column.id());
  }

  private SchemaException rejected(Column column, String reason) {
    return new SchemaException(
        "Table " + before.tableName() + ": column " + column.name() + " " + reason + ".");
  }
}
