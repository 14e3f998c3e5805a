package io.arrowraft.sql.write;

import io.arrowraft.spark.shared.types.SparkValues;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.plan.WritePlan.ColumnInput;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.TableSchema;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;

/** Converts the values in a row of a query to those of the client. */
final class QueryValues {
  private QueryValues() {}

  static Object get(QueryPlan query, InternalRow row, int ordinal, String column) {
    return SparkValues.value(row, ordinal, query.columns().get(ordinal).type(), column);
  }

  /** Returns one value for each input, which may be {@link ColumnValue#DEFAULT}. */
  static Object[] of(
      TableSchema table, List<ColumnInput> inputs, QueryPlan query, InternalRow row) {
    Object[] values = new Object[inputs.size()];
    for (int i = 0; i < values.length; i++) {
      ColumnInput input = inputs.get(i);
      values[i] =
          input.ordinal() == ColumnInput.DEFAULT
              ? ColumnValue.DEFAULT
              : get(query, row, input.ordinal(), table.columns().get(input.column()).name());
    }
    return values;
  }
}
