package io.arrowraft.sql.expression.limit;

import static io.arrowraft.spark.planner.catalyst.Trees.everywhere;
import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.Collect;
import org.apache.spark.sql.catalyst.expressions.aggregate.ImperativeAggregate;
import org.apache.spark.sql.catalyst.expressions.aggregate.ListAgg;
import org.apache.spark.sql.catalyst.expressions.aggregate.TypedAggregateWithHashMapAsBuffer;
import org.apache.spark.sql.catalyst.expressions.aggregate.TypedImperativeAggregate;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.types.DataType;
import scala.Option;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Seq;

/**
 * Charges the buffers of an aggregate function that keeps its input, such as {@code collect_list},
 * in a Spark task. Spark neither counts nor spills the buffer of one group. The local executor does
 * not need this class, because it accounts for all buffers.
 */
public final class MeteredAggregate extends TypedImperativeAggregate<MeteredAggregate.Buffer>
    implements Serializable {
  private static final long serialVersionUID = 1;

  @SuppressWarnings("serial") // Spark's functions are serializable.
  private final TypedImperativeAggregate<Object> function;

  /** The function's children, with each sort order replaced by its key. */
  @SuppressWarnings("serial") // Spark's sequences are serializable.
  private final Seq<Expression> arguments;

  /** The state of one group. Spark serializes or evaluates it before it discards it. */
  public static final class Buffer {
    private Object values;
    private long bytes;
    private long charged;

    private int size() {
      return ((scala.collection.Iterable<?>) values).size();
    }
  }

  @SuppressWarnings("unchecked") // The buffer is only passed back to the function.
  private MeteredAggregate(Expression function) {
    this.function = (TypedImperativeAggregate<Object>) function;
    this.arguments =
        seq(
            list(function.children()).stream()
                .map(child -> child instanceof SortOrder order ? order.child() : child)
                .toList());
  }

  /** Returns a rule that wraps the functions of an optimized plan. */
  public static Rule<LogicalPlan> rule() {
    return LikeRules.rule(
        node ->
            node instanceof Collect || node instanceof TypedAggregateWithHashMapAsBuffer
                ? new MeteredAggregate(node)
                : node);
  }

  /**
   * Wraps the ordered functions of an aggregation with {@code DISTINCT}, before it is optimized.
   * Catalyst's rewrite of such an aggregation would take a sort order for a value.
   */
  static LogicalPlan hideSortOrders(LogicalPlan node) {
    boolean distinct =
        node instanceof Aggregate
            && node.expressions()
                .exists(
                    item ->
                        item.exists(
                            part -> part instanceof AggregateExpression call && call.isDistinct()));
    return distinct
        ? node.transformExpressionsUp(
            everywhere(
                part ->
                    part instanceof ListAgg list && list.orderingFilled()
                        ? new MeteredAggregate(list)
                        : part))
        : node;
  }

  @Override
  public Buffer createAggregationBuffer() {
    Buffer buffer = new Buffer();
    buffer.values = function.createAggregationBuffer();
    return buffer;
  }

  @Override
  public Buffer update(Buffer buffer, InternalRow input) {
    int before = buffer.size();
    buffer.values = function.update(buffer.values, input);
    if (buffer.size() > before) {
      var arguments = children().iterator();
      while (arguments.hasNext()) {
        buffer.bytes += Long.BYTES + ValueSizes.of(arguments.next().eval(input));
      }
    }
    return charge(buffer, buffer.bytes);
  }

  @Override
  public Buffer merge(Buffer buffer, Buffer input) {
    int before = buffer.size();
    double bytesEach = (double) input.bytes / Math.max(1, input.size());
    buffer.values = function.merge(buffer.values, input.values);
    buffer.bytes += (long) (bytesEach * (buffer.size() - before));
    charge(input, 0);
    return charge(buffer, buffer.bytes);
  }

  @Override
  public Object eval(Buffer buffer) {
    return function.eval(charge(buffer, 0).values);
  }

  @Override
  public byte[] serialize(Buffer buffer) {
    return function.serialize(charge(buffer, 0).values);
  }

  @Override
  public Buffer deserialize(byte[] bytes) {
    Buffer buffer = new Buffer();
    buffer.values = function.deserialize(bytes);
    buffer.bytes = bytes.length + ValueSizes.ELEMENT_BYTES * buffer.size();
    return buffer;
  }

  private Buffer charge(Buffer buffer, long bytes) {
    ValueBudget.current().charge((double) (bytes - buffer.charged), prettyName());
    buffer.charged = bytes;
    return buffer;
  }

  @Override
  public int mutableAggBufferOffset() {
    return function.mutableAggBufferOffset();
  }

  @Override
  public int inputAggBufferOffset() {
    return function.inputAggBufferOffset();
  }

  @Override
  public ImperativeAggregate withNewMutableAggBufferOffset(int offset) {
    return new MeteredAggregate(function.withNewMutableAggBufferOffset(offset));
  }

  @Override
  public ImperativeAggregate withNewInputAggBufferOffset(int offset) {
    return new MeteredAggregate(function.withNewInputAggBufferOffset(offset));
  }

  @Override
  public Option<Literal> defaultResult() {
    return function.defaultResult();
  }

  @Override
  public DataType dataType() {
    return function.dataType();
  }

  @Override
  public boolean nullable() {
    return function.nullable();
  }

  @Override
  public Seq<Expression> children() {
    return arguments;
  }

  @Override
  public Expression withNewChildrenInternal(IndexedSeq<Expression> children) {
    List<Expression> replaced = new ArrayList<>(list(children));
    for (int i = 0; i < replaced.size(); i++) {
      if (function.children().apply(i) instanceof SortOrder order) {
        replaced.set(
            i,
            new SortOrder(
                replaced.get(i), order.direction(), order.nullOrdering(), seq(List.of())));
      }
    }
    return new MeteredAggregate(function.withNewChildrenInternal(seq(replaced).toIndexedSeq()));
  }

  @Override
  public int productArity() {
    return 1;
  }

  @Override
  public Object productElement(int index) {
    return function;
  }

  @Override
  public boolean canEqual(Object other) {
    return other instanceof MeteredAggregate;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof MeteredAggregate that && function.equals(that.function);
  }

  @Override
  public int hashCode() {
    return function.hashCode();
  }

  @Override
  public String prettyName() {
    return function.prettyName();
  }
}
