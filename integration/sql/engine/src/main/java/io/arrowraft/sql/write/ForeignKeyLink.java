package io.arrowraft.sql.write;

import io.arrowraft.client.internal.table.KeyedRow;
import io.arrowraft.client.internal.table.RowQuery;
import io.arrowraft.keys.Bytes;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.ValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * A foreign key, resolved against the schemas of both tables. A <em>reference</em> is the list of a
 * child row's values in the key's columns, none of which is NULL. References are compared with
 * {@code equals}, so they hold binary values as {@link Bytes}.
 */
record ForeignKeyLink(
    ForeignKey key,
    TableSchema child,
    List<Integer> childPositions,
    TableSchema parent,
    List<Integer> parentPositions) {

  static ForeignKeyLink of(ForeignKey key, TableSchema child, TableSchema parent) {
    List<Integer> parentPositions = new ArrayList<>();
    for (String name : key.parentColumns()) {
      Column column =
          parent.column(name).orElseThrow(() -> invalid(key, child, "has no column " + name));
      parentPositions.add(parent.indexOf(column.id()));
    }
    return new ForeignKeyLink(key, child, positions(key, child), parent, parentPositions);
  }

  /** Returns the positions of a foreign key's columns in its own table. */
  static List<Integer> positions(ForeignKey key, TableSchema child) {
    return key.columns().stream()
        .map(column -> child.indexOf(((RowExpression.Reference) column).columnId()))
        .toList();
  }

  /** Returns the reference that a child row holds, or empty if one of its values is NULL. */
  static Optional<List<Object>> reference(List<Integer> positions, IntFunction<Object> row) {
    List<Object> reference = new ArrayList<>(positions.size());
    for (int position : positions) {
      Object value = row.apply(position);
      if (value == null) {
        return Optional.empty();
      }
      reference.add(value instanceof byte[] bytes ? Bytes.wrap(bytes) : value);
    }
    return Optional.of(reference);
  }

  /** Returns the reference that refers to a parent row, or empty if no child row can hold one. */
  Optional<List<Object>> referenceTo(KeyedRow parentRow) {
    return reference(
        childPositions,
        position ->
            converted(
                parentRow.values()[parentPositions.get(childPositions.indexOf(position))],
                child.columns().get(position)));
  }

  /** Returns the parent's unique key for a reference, or empty if no parent row can have it. */
  Optional<Bytes> parentKey(TableWriter parents, List<Object> reference) {
    Optional<IndexSchema> index = parentIndex();
    List<Object> values = new ArrayList<>();
    for (long id : index.map(IndexSchema::columnIds).orElseGet(() -> ids(parent.keyColumns()))) {
      int position = parent.indexOf(id);
      Object value = unwrapped(reference.get(parentPositions.indexOf(position)));
      values.add(converted(value, parent.columns().get(position)));
    }
    return values.contains(null)
        ? Optional.empty()
        : Optional.of(parents.batch().uniqueKey(index, values));
  }

  /** Returns the unique index on the referenced columns, or empty if they are the primary key. */
  private Optional<IndexSchema> parentIndex() {
    Set<Long> referenced =
        parentPositions.stream()
            .map(at -> parent.columns().get(at).id())
            .collect(Collectors.toSet());
    if (referenced.equals(Set.copyOf(ids(parent.primaryKeyColumns())))) {
      return Optional.empty();
    }
    return Optional.of(
        parent.indexes().stream()
            .filter(index -> index.unique() && index.state().reads())
            .filter(index -> referenced.equals(Set.copyOf(index.columnIds())))
            .findFirst()
            .orElseThrow(() -> invalid(key, child, "has no unique key on " + key.parentColumns())));
  }

  /** Returns the narrowest scan of the child table that includes the rows with a reference. */
  RowQuery childrenQuery(List<Object> reference) {
    RowQuery best = RowQuery.all().prefix(prefix(ids(child.keyColumns()), reference));
    for (IndexSchema index : child.indexes()) {
      Object[] prefix = prefix(index.columnIds(), reference);
      if (index.state().reads() && prefix.length > best.equal().size()) {
        best = RowQuery.byIndex(index.name()).prefix(prefix);
      }
    }
    return best;
  }

  private Object[] prefix(List<Long> columnIds, List<Object> reference) {
    return columnIds.stream()
        .map(id -> childPositions.indexOf(child.indexOf(id)))
        .takeWhile(at -> at >= 0)
        .map(at -> unwrapped(reference.get(at)))
        .toArray();
  }

  /** Describes a reference as values of the parent's columns, as in {@code (id) = (7)}. */
  static String describe(ForeignKey key, List<Object> reference) {
    return "(%s) = (%s)"
        .formatted(
            String.join(", ", key.parentColumns()),
            reference.stream()
                .map(value -> WriteErrors.text(unwrapped(value)))
                .collect(Collectors.joining(", ")));
  }

  private static Object unwrapped(Object value) {
    return value instanceof Bytes bytes ? bytes.toByteArray() : value;
  }

  /** Returns a value in the type of the column on the other side, or null if it does not fit. */
  private static Object converted(Object value, Column column) {
    try {
      return value == null ? null : ColumnValue.canonical(column.name(), column.declared(), value);
    } catch (ValueException doesNotFit) {
      return null;
    }
  }

  private static List<Long> ids(List<Column> columns) {
    return columns.stream().map(Column::id).toList();
  }

  private static RuntimeException invalid(ForeignKey key, TableSchema child, String problem) {
    return SqlError.NO_REFERENCED_ROW.exception(
        "Foreign key %s of table %s cannot be checked, because table %s %s. Drop the foreign key, and add it again.",
        key.name(), child.tableName(), key.parent(), problem);
  }
}
