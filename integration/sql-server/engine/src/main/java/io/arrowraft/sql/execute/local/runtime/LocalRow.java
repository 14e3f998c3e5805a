package io.arrowraft.sql.execute.local.runtime;

import java.util.Arrays;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.SpecializedGetters;
import org.apache.spark.sql.catalyst.util.MapData;

/** An immutable row, which also refers to the stored rows that a locking read must lock for it. */
public final class LocalRow extends GenericInternalRow {
  private static final long serialVersionUID = 1L;

  public static final LocalRow EMPTY = new LocalRow(new Object[0], null);

  private final transient RowOrigin origin;

  /**
   * @param origin null if the row is not derived from a table that the query locks
   */
  public LocalRow(Object[] values, RowOrigin origin) {
    super(values);
    this.origin = origin;
  }

  /** Copies a row whose producer may reuse it. */
  public static LocalRow copyOf(InternalRow row, List<Attribute> columns) {
    Object[] values = new Object[columns.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = row.isNullAt(i) ? null : copy(row.get(i, columns.get(i).dataType()));
    }
    return new LocalRow(values, null);
  }

  private static Object copy(Object value) {
    return InternalRow.copyValue(value);
  }

  /** Evaluates an expression. Some expressions reuse the buffer of a nested result. */
  public static Object evaluate(Expression expression, InternalRow input) {
    if (expression instanceof BoundReference column && input instanceof LocalRow row) {
      return row.values()[column.ordinal()];
    }
    Object value = expression.eval(input);
    return value instanceof SpecializedGetters || value instanceof MapData ? copy(value) : value;
  }

  public static Object[] evaluate(Expression[] expressions, InternalRow input) {
    Object[] values = new Object[expressions.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = evaluate(expressions[i], input);
    }
    return values;
  }

  public RowOrigin origin() {
    return origin;
  }

  /** Returns this row with the origin of another row added, which may be null. */
  public LocalRow dependingOn(RowOrigin other) {
    return other == null ? this : new LocalRow(values(), RowOrigin.both(origin, other));
  }

  /** Returns a row with the columns of this row, followed by those of another. */
  public LocalRow concat(LocalRow other) {
    Object[] both = Arrays.copyOf(values(), numFields() + other.numFields());
    System.arraycopy(other.values(), 0, both, numFields(), other.numFields());
    return new LocalRow(both, RowOrigin.both(origin, other.origin));
  }
}
