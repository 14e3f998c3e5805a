package io.arrowraft.client.internal.mapping;

import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.layout.RowColumnLayout;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.ValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Maps a record class to the columns of a table. */
final class RecordRows<T> implements RowMapping<T> {
  private final Class<T> type;
  private final TableSchema schema;
  private final RecordBinding binding;

  /** The column of each component. */
  private final List<Column> columns;

  private final List<String> allNames;

  RecordRows(Class<T> type, TableSchema schema) {
    this.type = type;
    this.schema = schema;
    if (!type.isRecord()) {
      throw new InvalidRequestException(
          ErrorCode.RECORD_MISMATCH,
          "Cannot map the rows of table %s to %s, which is not a record class. Use a record, or Row."
              .formatted(schema.tableName(), type.getName()));
    }
    List<String> problems = new ArrayList<>();
    this.binding =
        new RecordBinding(
            type,
            schema.columns().stream()
                .map(column -> new RecordBinding.Target(column.name(), column.declared()))
                .toList(),
            "",
            problems);
    if (!problems.isEmpty()) {
      throw new InvalidRequestException(
          ErrorCode.RECORD_MISMATCH,
          "Record %s does not match table %s:\n  %s"
              .formatted(type.getSimpleName(), schema.tableName(), String.join("\n  ", problems)));
    }
    this.columns =
        binding.components().stream().map(each -> schema.columns().get(each.target())).toList();
    this.allNames = new RowColumnLayout(schema.tableId(), columns);
  }

  @Override
  public TableSchema schema() {
    return schema;
  }

  @Override
  public T read(Row row) {
    return checked(() -> type.cast(binding.create(component -> row.get(component.name()))));
  }

  @Override
  public Row forInsert(T value) {
    return row(value, true);
  }

  @Override
  public Row forUpdate(T value) {
    return row(value, false);
  }

  private Row row(T record, boolean inserting) {
    Object[] values = checked(() -> binding.values(record));
    List<Column> keptColumns = new ArrayList<>(values.length);
    List<Object> kept = new ArrayList<>(values.length);
    for (int i = 0; i < values.length; i++) {
      if (!isLeftToTable(i, values[i], inserting)) {
        keptColumns.add(columns.get(i));
        kept.add(values[i]);
      }
    }
    return kept.size() == values.length
        ? Row.of(allNames, values)
        : Row.of(new RowColumnLayout(schema.tableId(), keptColumns), kept.toArray());
  }

  /** Returns whether the table produces or keeps the value of a component's column. */
  private boolean isLeftToTable(int component, Object value, boolean inserting) {
    Column column = columns.get(component);
    if (column.isComputed()) {
      return inserting || !isKey(column);
    }
    if (column.generator().orElse(null) instanceof ColumnGenerator.Identity
        || (!(schema.autoId() instanceof AutoId.None) && isKey(column))) {
      boolean unset =
          value == null
              || (binding.components().get(component).isPrimitive()
                  && ((Number) value).longValue() == 0);
      return unset && (inserting || !isKey(column));
    }
    return inserting
        && value == null
        && !column.nullable()
        && (column.defaultValue().isPresent() || column.hasDefaultExpression());
  }

  private boolean isKey(Column column) {
    return schema.primaryKeyColumns().contains(column);
  }

  @Override
  public Row keepingOmittedFields(Row changes, Supplier<Optional<Row>> stored) {
    if (!binding.omitsNestedFields()) {
      return changes;
    }
    Optional<Row> before = stored.get();
    Row merged = changes;
    for (RecordBinding.Component component : binding.components()) {
      String name = component.name();
      if (before.isPresent() && changes.has(name)) {
        merged =
            merged.with(
                name,
                checked(
                    () -> component.converter().merge(before.get().get(name), changes.get(name))));
      }
    }
    return merged;
  }

  private <R> R checked(Supplier<R> conversion) {
    try {
      return conversion.get();
    } catch (ValueException invalid) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_VALUE,
          "Cannot map record %s to table %s: %s"
              .formatted(type.getSimpleName(), schema.tableName(), invalid.getMessage()),
          invalid);
    }
  }
}
