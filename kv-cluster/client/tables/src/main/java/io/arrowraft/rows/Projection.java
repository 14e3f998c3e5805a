package io.arrowraft.rows;

import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.layout.RowColumnLayout;
import java.util.List;

/** Projects rows onto the columns that a reader requested. */
final class Projection {
  static final Projection ALL = new Projection(null, null);

  private final RowColumnLayout shape;
  private final int[] positions;

  private Projection(RowColumnLayout shape, int[] positions) {
    this.shape = shape;
    this.positions = positions;
  }

  static Projection of(TableView view, RowQuery query) {
    return query.columns().map(names -> of(view, names)).orElse(ALL);
  }

  static Projection of(TableView view, List<String> columns) {
    int[] positions = new int[columns.size()];
    for (int i = 0; i < positions.length; i++) {
      positions[i] = view.shape().position(columns.get(i));
      if (positions[i] < 0) {
        throw new InvalidRequestException(
            ErrorCode.UNKNOWN_COLUMN,
            "Table "
                + view.schema().tableName()
                + " has no column "
                + columns.get(i)
                + ". Available columns: "
                + view.shape().columns());
      }
    }
    return new Projection(
        new RowColumnLayout(
            view.schema().tableId(),
            java.util.Arrays.stream(positions).mapToObj(view.schema().columns()::get).toList()),
        positions);
  }

  /** Creates a row from the values of the projected columns. The array is not copied. */
  Row row(Object[] values) {
    return Row.of(shape, values);
  }

  RowPage of(RowPage page) {
    return shape == null
        ? page
        : new RowPage(page.rows().stream().map(this::of).toList(), page.continuation());
  }

  private StoredRow of(StoredRow stored) {
    Object[] values = new Object[positions.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = stored.row().get(positions[i]);
    }
    return new StoredRow(stored.rowKey(), Row.of(shape, values));
  }
}
