package io.arrowraft.client.layout;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.NestedTypes;
import java.util.AbstractList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.RandomAccess;

/**
 * The column names and positions of a row. Shared by all rows from the same source.
 *
 * <p>A row that was built or returned by a table also carries its column ids. When it is written to
 * that table, its values are matched by id, even if columns have since been renamed or moved. Other
 * rows are matched by name.
 *
 * <p>The layout is itself the list of column names that a row exposes, so that it needs no place in
 * the row's public API.
 */
public final class RowColumnLayout extends AbstractList<String> implements RandomAccess {
  private static final long NO_TABLE = -1;

  private final List<String> columns;
  private final Map<String, Integer> positions = new LinkedHashMap<>();
  private final long tableId;
  private final List<Long> columnIds;
  private final List<DataType> types;

  /** Returns {@code columns} if it is a layout, or else a layout that is not bound to a table. */
  public static RowColumnLayout of(List<String> columns) {
    return columns instanceof RowColumnLayout layout
        ? layout
        : new RowColumnLayout(columns, NO_TABLE, List.of(), List.of());
  }

  /** Creates the layout of some columns of a table. */
  public RowColumnLayout(long tableId, List<Column> columns) {
    this(
        columns.stream().map(Column::name).toList(),
        tableId,
        columns.stream().map(Column::id).toList(),
        columns.stream().map(Column::declared).toList());
  }

  private RowColumnLayout(
      List<String> columns, long tableId, List<Long> columnIds, List<DataType> types) {
    this.columns = List.copyOf(columns);
    this.tableId = tableId;
    this.columnIds = columnIds;
    this.types = types;
    for (int i = 0; i < columns.size(); i++) {
      if (positions.put(columns.get(i).toLowerCase(Locale.ROOT), i) != null) {
        throw new InvalidRequestException(
            ErrorCode.INVALID_ARGUMENT,
            "Column %s is listed more than once in %s. Column names are case-insensitive."
                .formatted(columns.get(i), columns));
      }
    }
  }

  @Override
  public String get(int position) {
    return columns.get(position);
  }

  @Override
  public int size() {
    return columns.size();
  }

  /**
   * Returns whether {@code names} is this very layout. {@link #equals} compares only the names,
   * which may belong to different columns.
   */
  @SuppressWarnings("ReferenceEquality")
  public boolean isLayoutOf(List<String> names) {
    return this == names;
  }

  public List<String> columns() {
    return columns;
  }

  /**
   * Returns the position of a column by case-insensitive name, or -1 if there is no such column.
   */
  public int position(String column) {
    Integer position = positions.get(column);
    if (position == null) {
      position = positions.get(column.toLowerCase(Locale.ROOT));
    }
    return position == null ? -1 : position;
  }

  /**
   * Returns the position in this layout of the column at {@code index} in {@code other}, or -1 if
   * this layout does not have that column.
   */
  public int position(RowColumnLayout other, int index) {
    if (tableId == NO_TABLE || tableId != other.tableId) {
      return position(other.columns.get(index));
    }
    Long id = other.columnIds.get(index);
    return index < columnIds.size() && columnIds.get(index).equals(id)
        ? index
        : columnIds.indexOf(id);
  }

  /**
   * Returns whether the column at {@code index} in {@code other} has a struct field whose name
   * belongs to another field in this layout. Fields are matched by name, so its value would be
   * written to the wrong field.
   */
  public boolean reusesFieldName(RowColumnLayout other, int index) {
    if (tableId == NO_TABLE || tableId != other.tableId || !other.types.get(index).isNested()) {
      return false;
    }
    DataType before = other.types.get(index);
    DataType now = types.get(position(other, index));
    return !before.equals(now) && NestedTypes.reusesName(before, now);
  }

  /**
   * Returns whether a positional value list written for the layout {@code before} cannot be
   * assigned to the wrong columns in this layout. That holds if no column moved. It also holds if
   * the column count changed and the remaining columns kept their order, because an old value list
   * is then rejected for its length.
   */
  public boolean isUnambiguousAfter(RowColumnLayout before) {
    boolean sameCount = columns.size() == before.columns.size();
    int previous = -1;
    for (int i = 0; i < before.columns.size(); i++) {
      int position = position(before, i);
      if (sameCount ? position != i : position >= 0 && position < previous) {
        return false;
      }
      previous = Math.max(previous, position);
    }
    return true;
  }
}
