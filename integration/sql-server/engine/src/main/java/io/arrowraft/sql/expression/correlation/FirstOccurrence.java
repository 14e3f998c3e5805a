package io.arrowraft.sql.expression.correlation;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Seq;

/**
 * A condition that is true for a row that a recursive {@code UNION} has not returned yet. Only the
 * local executor evaluates it.
 */
public final class FirstOccurrence extends Placeholder {
  private final long loopId;
  private final List<Expression> columns;

  /**
   * @param columns as {@code SortOrder}, for which the rule for collations substitutes sort keys
   */
  public FirstOccurrence(long loopId, List<Expression> columns) {
    this.loopId = loopId;
    this.columns = List.copyOf(columns);
  }

  public long loopId() {
    return loopId;
  }

  /** Returns the values by which rows are compared. */
  public List<Expression> keys() {
    return columns.stream().map(column -> column.children().head()).toList();
  }

  @Override
  protected List<Object> fields() {
    return List.of(loopId, columns);
  }

  @Override
  public Seq<Expression> children() {
    return seq(columns);
  }

  @Override
  public Expression withNewChildrenInternal(IndexedSeq<Expression> children) {
    return new FirstOccurrence(loopId, list(children));
  }

  /** The result depends on earlier rows, so the optimizer must not move the condition. */
  @Override
  public boolean deterministic() {
    return false;
  }

  @Override
  public DataType dataType() {
    return DataTypes.BooleanType;
  }

  @Override
  public boolean nullable() {
    return false;
  }

  @Override
  public String sql() {
    return "first occurrence";
  }
}
