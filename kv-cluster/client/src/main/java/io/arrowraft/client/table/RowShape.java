package io.arrowraft.client.table;

import io.arrowraft.table.Column;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The columns of a row and their positions. Shared by all rows of one origin.
 *
 * <p>A row that a table built or returned remembers its column ids. When it is written to that
 * table, its values go to those columns, whatever their names and positions are by then. Any other
 * row is matched by name.
 */
final class RowShape {
  private static final long NO_TABLE = -1;

  private final List<String> columns;
  private final Map<String, Integer> positions = new LinkedHashMap<>();
  private final long tableId;
  private final List<Long> columnIds;

  /** The shape of a row that belongs to no table. */
  RowShape(List<String> columns) {
    this(columns, NO_TABLE, List.of());
  }

  RowShape(long tableId, List<Column> columns) {
    this(
        columns.stream().map(Column::name).toList(),
        tableId,
        columns.stream().map(Column::id).toList());
  }

  private RowShape(List<String> columns, long tableId, List<Long> columnIds) {
    this.columns = List.copyOf(columns);
    this.tableId = tableId;
    this.columnIds = columnIds;
    for (int i = 0; i < columns.size(); i++) {
      positions.put(columns.get(i).toLowerCase(Locale.ROOT), i);
    }
  }

  List<String> columns() {
    return columns;
  }

  /**
   * Returns the position of a column by case-insensitive name, or -1 if there is no such column.
   */
  int position(String column) {
    Integer position = positions.get(column);
    if (position == null) {
      position = positions.get(column.toLowerCase(Locale.ROOT));
    }
    return position == null ? -1 : position;
  }

  /**
   * Returns the position in this shape of the column at {@code index} in {@code other}, or -1 if it
   * is absent.
   */
  int position(RowShape other, int index) {
    if (tableId == NO_TABLE || tableId != other.tableId) {
      return position(other.columns.get(index));
    }
    Long id = other.columnIds.get(index);
    return index < columnIds.size() && columnIds.get(index).equals(id)
        ? index
        : columnIds.indexOf(id);
  }

  /**
   * Whether a caller that lists values by position can move from {@code before} to this shape
   * without ambiguity: nothing moved, or the number of columns changed, so that a list written for
   * {@code before} is rejected, and the remaining columns kept their order.
   */
  boolean isUnambiguousAfter(RowShape before) {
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
