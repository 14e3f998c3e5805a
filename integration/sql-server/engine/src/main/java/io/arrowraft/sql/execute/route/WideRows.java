package io.arrowraft.sql.execute.route;

import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.number.WideNumbers;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.session.SqlErrors;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;

/** Converts the values of a result's {@linkplain ResultColumn#wide wide} columns. */
public final class WideRows implements RowStream {
  private interface Conversion {
    Decimal apply(InternalRow row, int position, DecimalType type);
  }

  private final List<ResultColumn> columns;
  private final RowStream input;
  private final Conversion conversion;

  private WideRows(List<ResultColumn> columns, RowStream input, Conversion conversion) {
    this.columns = columns;
    this.input = input;
    this.conversion = conversion;
  }

  /** Converts the binary strings that a plan returns to decimals, which can exceed their type. */
  static RowStream decoded(List<ResultColumn> columns, RowStream rows) {
    return of(columns, rows, (row, i, type) -> Decimal.apply(WideNumbers.decode(row.getBinary(i))));
  }

  /**
   * Gives each decimal the type of its column, or fails, for a consumer that relies on the type.
   */
  public static RowStream narrowed(List<ResultColumn> columns, RowStream rows) {
    return of(columns, rows, (row, i, type) -> exact((Decimal) row.get(i, type), type.scale()));
  }

  private static Decimal exact(Decimal value, int scale) {
    try {
      return Decimal.apply(
          WideNumbers.exact(value.toJavaBigDecimal(), scale), DecimalType.MAX_PRECISION(), scale);
    } catch (EvaluationException tooLong) {
      throw SqlErrors.translate(tooLong);
    }
  }

  private static RowStream of(List<ResultColumn> columns, RowStream rows, Conversion conversion) {
    for (ResultColumn column : columns) {
      if (column.wide()) {
        return new WideRows(columns, rows, conversion);
      }
    }
    return rows;
  }

  @Override
  public InternalRow next() {
    InternalRow row = input.next();
    if (row == null) {
      return null;
    }
    Object[] values = new Object[columns.size()];
    for (int i = 0; i < values.length; i++) {
      ResultColumn column = columns.get(i);
      if (!row.isNullAt(i)) {
        values[i] =
            column.wide()
                ? conversion.apply(row, i, (DecimalType) column.type())
                : row.get(i, column.type());
      }
    }
    return new GenericInternalRow(values);
  }

  @Override
  public void close() {
    input.close();
  }
}
