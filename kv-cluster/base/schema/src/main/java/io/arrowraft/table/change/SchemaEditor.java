package io.arrowraft.table.change;

import io.arrowraft.table.ChangeRetention;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ColumnProperties;
import io.arrowraft.table.ColumnarPolicy;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.Partitioning;
import io.arrowraft.table.PropertyNames;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.SchemaExpressions;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import io.arrowraft.table.error.SchemaException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Applies {@link SchemaEdit}s to a draft, in order. */
final class SchemaEditor {
  private final TableSchema before;
  private final SchemaDraft draft;
  private final List<Column> columns;
  private final List<Column> narrower;
  private final Map<String, String> properties;
  private final List<TableConstraint> constraints;

  SchemaEditor(TableSchema before, SchemaDraft draft) {
    this.before = before;
    this.draft = draft;
    this.columns = draft.columns;
    this.narrower = draft.narrower;
    this.properties = draft.properties;
    this.constraints = draft.constraints;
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
      draft.editKeysTo(
          draft.name,
          key ->
              key.referringTo(
                  draft.name,
                  key.parentColumns().stream()
                      .map(name -> name.equalsIgnoreCase(rename.column()) ? rename.to() : name)
                      .toList()));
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
    } else if (edit instanceof SchemaEdit.SetOnUpdate set) {
      int at = position(set.column());
      columns.set(at, columns.get(at).withOnUpdate(set.clause()));
    } else if (edit instanceof SchemaEdit.SetMySqlType set) {
      int at = position(set.column());
      columns.set(at, columns.get(at).withMySqlType(set.type()));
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
      property.value().ifPresent(value -> ChangeRetention.check(Map.of(property.name(), value)));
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
    if (!column.collation().equals(TextType.collationOf(widen.type()))
        && SchemaStep.dependsOnCollation(before, column)) {
      throw rejected(
          column,
          "is used by a key, an index or a stored expression, so its collation cannot be changed in place. Drop these first, or copy the rows to a new table");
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
