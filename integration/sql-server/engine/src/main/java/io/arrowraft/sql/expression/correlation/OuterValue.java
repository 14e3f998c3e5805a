package io.arrowraft.sql.expression.correlation;

import java.util.List;
import org.apache.spark.sql.catalyst.expressions.OuterReference;
import org.apache.spark.sql.types.DataType;

/** A value of the outer row, which is constant during one execution of a {@link PerRowValue}. */
public final class OuterValue extends Placeholder {
  private final OuterReference column;

  public OuterValue(OuterReference column) {
    this.column = column;
  }

  /** Returns its entry in {@link PerRowValue#ids}. */
  public long id() {
    return column.exprId().id();
  }

  @Override
  protected List<Object> fields() {
    return List.of(id(), dataType());
  }

  @Override
  public DataType dataType() {
    return column.dataType();
  }

  @Override
  public boolean nullable() {
    return true;
  }

  @Override
  public String sql() {
    return "outer(" + column.name() + ")";
  }

  @Override
  public String toString() {
    return sql();
  }
}
