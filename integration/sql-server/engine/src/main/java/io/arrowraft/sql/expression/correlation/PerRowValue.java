package io.arrowraft.sql.expression.correlation;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.types.DataType;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Seq;

/**
 * Evaluates some arguments on the outer row, and then a body that reads them as {@link
 * OuterValue}s.
 */
public final class PerRowValue extends Placeholder {
  private final Expression body;
  private final List<Long> ids;
  private final List<Expression> arguments;

  /**
   * @param body a scalar subquery, or the expression to which the optimizer has reduced it
   * @param ids the id of each argument
   */
  public PerRowValue(Expression body, List<Long> ids, List<Expression> arguments) {
    this.body = body;
    this.ids = List.copyOf(ids);
    this.arguments = List.copyOf(arguments);
  }

  public Expression body() {
    return body;
  }

  public List<Long> ids() {
    return ids;
  }

  public List<Expression> arguments() {
    return arguments;
  }

  @Override
  protected List<Object> fields() {
    return List.of(ids, children());
  }

  @Override
  public Seq<Expression> children() {
    return seq(Stream.concat(Stream.of(body), arguments.stream()).toList());
  }

  @Override
  public Expression withNewChildrenInternal(IndexedSeq<Expression> children) {
    return new PerRowValue(children.head(), ids, list(children).subList(1, children.size()));
  }

  @Override
  public DataType dataType() {
    return body.dataType();
  }

  @Override
  public boolean nullable() {
    return true;
  }

  @Override
  public String prettyName() {
    return "for_each_row";
  }
}
