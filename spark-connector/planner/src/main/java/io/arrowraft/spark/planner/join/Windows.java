package io.arrowraft.spark.planner.join;

import io.arrowraft.coprocessor.engine.window.AnalyticCall;
import io.arrowraft.coprocessor.engine.window.AnalyticFrame;
import io.arrowraft.coprocessor.engine.window.WindowDefinition;
import io.arrowraft.coprocessor.plan.Expression.ColumnReference;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.optimizer.RankLimits;
import io.arrowraft.spark.planner.pipeline.Pipeline;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.CaseWhen;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.CumeDist;
import org.apache.spark.sql.catalyst.expressions.CurrentRow$;
import org.apache.spark.sql.catalyst.expressions.EvalMode;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.FrameLessOffsetWindowFunction;
import org.apache.spark.sql.catalyst.expressions.FrameType;
import org.apache.spark.sql.catalyst.expressions.IsNotNull;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.MakeDecimal;
import org.apache.spark.sql.catalyst.expressions.NTile;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.NthValue;
import org.apache.spark.sql.catalyst.expressions.PercentRank;
import org.apache.spark.sql.catalyst.expressions.RowFrame$;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.expressions.SpecifiedWindowFrame;
import org.apache.spark.sql.catalyst.expressions.UnboundedFollowing$;
import org.apache.spark.sql.catalyst.expressions.UnboundedPreceding$;
import org.apache.spark.sql.catalyst.expressions.UnscaledValue;
import org.apache.spark.sql.catalyst.expressions.WindowExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.Average;
import org.apache.spark.sql.catalyst.expressions.aggregate.Count;
import org.apache.spark.sql.catalyst.expressions.aggregate.First;
import org.apache.spark.sql.catalyst.expressions.aggregate.Last;
import org.apache.spark.sql.catalyst.expressions.aggregate.Max;
import org.apache.spark.sql.catalyst.expressions.aggregate.MaxBy;
import org.apache.spark.sql.catalyst.expressions.aggregate.MaxMinBy;
import org.apache.spark.sql.catalyst.expressions.aggregate.Min;
import org.apache.spark.sql.catalyst.expressions.aggregate.Sum;
import org.apache.spark.sql.catalyst.plans.logical.Window;
import org.apache.spark.sql.catalyst.plans.logical.WindowGroupLimit;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.NumericType;
import scala.Option;
import scala.Tuple2;

/**
 * Translates a window operator into three parts: a projection that computes its keys and arguments,
 * the engine's window, and a projection that completes the results.
 *
 * <p>A translation throws {@link NotPushableException} if the engine lacks a function or a frame,
 * such as {@code STDDEV} or {@code RANGE 7 PRECEDING}.
 */
final class Windows {
  private final PlannedRows input;

  /** The input columns, followed by the computed keys and arguments. */
  private final List<NamedExpression> operands;

  private final Map<AnalyticCall, Attribute> calls = new LinkedHashMap<>();

  private Windows(PlannedRows input) {
    this.input = input;
    operands = new ArrayList<>(input.output());
  }

  /**
   * Plans a window.
   *
   * @param input the rows of its child, disregarding a {@link WindowGroupLimit}
   */
  static PlannedRows plan(Window window, PlannedRows input) {
    return new Windows(input).translate(window);
  }

  private PlannedRows translate(Window window) {
    List<NamedExpression> results = new ArrayList<>(input.output());
    for (NamedExpression result : Trees.list(window.windowExpressions())) {
      results.add(Trees.alias(overCalls(Columns.valueOf(result)), result.toAttribute()));
    }
    WindowDefinition definition =
        new WindowDefinition(
            List.copyOf(
                RankLimits.partitionKeys(window.partitionSpec()).stream()
                    .map(this::comparedOperand)
                    .toList()),
            Trees.list(window.orderSpec()).stream().map(this::sortKey).toList(),
            List.copyOf(calls.keySet()));
    PlannedRows rows = input.projectWithoutExplain(operands);
    Pipeline candidates = rows.pipeline();
    if (window.child() instanceof WindowGroupLimit limit && !isLimitedByScan(candidates)) {
      candidates = withRankLimit(rows, definition, limit);
    }
    String text = "window " + Columns.sql(Trees.expressions(window, WindowExpression.class), ", ");
    List<Attribute> columns =
        Stream.concat(rows.output().stream(), calls.values().stream()).toList();
    return rows.derive(
            Pipeline.of(new Pipeline.Windowed(candidates, definition, text)), columns, List.of())
        .projectWithoutExplain(results);
  }

  private static boolean isLimitedByScan(Pipeline rows) {
    return rows.source() instanceof Pipeline.Scan source
        && source.scan().rewrite().hasPartitionTopN();
  }

  /** Lets each region or thread of a join reduce its rows. See {@link RankLimits}. */
  private Pipeline withRankLimit(
      PlannedRows rows, WindowDefinition window, WindowGroupLimit limit) {
    PlanStep step =
        new PlanStep.PartitionTopN(
            RankLimits.functionOf(limit.rankLikeFunction()).orElseThrow(),
            window.partitionBy(),
            window.orderBy(),
            limit.limit());
    double partitions = Cardinalities.ofGroups(input, Trees.list(limit.partitionSpec()));
    return rows.pipeline()
        .then(
            step,
            "top " + limit.limit() + " of each partition",
            Math.min(rows.estimatedRows(), partitions * limit.limit()));
  }

  /** Replaces the window functions in an expression with the columns of their results. */
  private Expression overCalls(Expression node) {
    if (node instanceof MakeDecimal decimal
        && decimal.child() instanceof WindowExpression call
        && functionOf(call) instanceof Sum sum
        && sum.child() instanceof UnscaledValue unscaled) {
      // The engine sums decimals as integers by itself.
      return resultOf(
          new AnalyticCall.Sum(operand(unscaled.child()), frameOf(call), Columns.typeOf(node)),
          node);
    }
    if (!(node instanceof WindowExpression call)) {
      return node.mapChildren(this::overCalls);
    }
    Expression function = functionOf(call);
    if (function instanceof FrameLessOffsetWindowFunction shifted) {
      return lagOrLead(shifted, call);
    }
    return resultOf(ranking(function).orElseGet(() -> overFrame(function, frameOf(call))), call);
  }

  private static Expression functionOf(WindowExpression call) {
    Expression function = call.windowFunction();
    if (function instanceof AggregateExpression aggregate) {
      NotPushableException.unless(
          !aggregate.isDistinct() && aggregate.filter().isEmpty(),
          "the engine's windows lack DISTINCT and FILTER");
      function = aggregate.aggregateFunction();
    }
    NotPushableException.unless(
        !Trees.field(function, "ignoreNulls").equals(Optional.of(true)),
        "the engine's windows lack IGNORE NULLS");
    return function;
  }

  /**
   * The default of {@code LAG(x, 1, 0)} applies if the row does not exist, not if its x is NULL.
   */
  private Expression lagOrLead(FrameLessOffsetWindowFunction function, WindowExpression call) {
    AnalyticFrame.Bound offset = new AnalyticFrame.RowOffset(constant(function.offset()));
    AnalyticFrame row = new AnalyticFrame(offset, offset);
    Expression value = resultOf(new AnalyticCall.NthValue(operand(function.input()), 1, row), call);
    Expression otherwise = function.children().last();
    if (otherwise instanceof Literal literal && literal.value() == null) {
      return value;
    }
    Expression marker = Literal.TrueLiteral();
    Expression rowExists =
        new IsNotNull(resultOf(new AnalyticCall.NthValue(operand(marker), 1, row), marker));
    return new CaseWhen(
        Trees.seq(List.of(new Tuple2<>(rowExists, value))), Option.apply(otherwise));
  }

  private static Optional<AnalyticCall> ranking(Expression function) {
    if (function instanceof NTile ntile) {
      return Optional.of(new AnalyticCall.Ntile(constant(ntile.buckets())));
    } else if (function instanceof PercentRank) {
      return Optional.of(AnalyticCall.RelativeRank.PERCENT_RANK);
    } else if (function instanceof CumeDist) {
      return Optional.of(AnalyticCall.RelativeRank.CUME_DIST);
    }
    return RankLimits.functionOf(function).map(AnalyticCall.Rank::new);
  }

  private AnalyticCall overFrame(Expression function, AnalyticFrame frame) {
    if (function instanceof Count && function.children().size() == 1) {
      return new AnalyticCall.Count(operand(function.children().head()), frame);
    } else if (function instanceof Sum sum && failsOnOverflow(sum)) {
      return new AnalyticCall.Sum(operand(sum.child()), frame, Columns.typeOf(sum));
    } else if (function instanceof Average average
        && average.dataType().equals(DataTypes.DoubleType)) {
      return new AnalyticCall.Average(operand(asDouble(average.child())), frame);
    } else if (function instanceof Min || function instanceof Max || function instanceof MaxMinBy) {
      return extreme(function, frame);
    } else if (function instanceof First first) {
      return new AnalyticCall.NthValue(operand(first.child()), 1, frame);
    } else if (function instanceof NthValue nth) {
      return new AnalyticCall.NthValue(operand(nth.input()), constant(nth.offset()), frame);
    } else if (function instanceof Last last) {
      return new AnalyticCall.LastValue(operand(last.child()), frame);
    }
    throw new NotPushableException("the engine has no window function " + function.prettyName());
  }

  private static boolean failsOnOverflow(Sum sum) {
    return sum.dataType() instanceof NumericType
        && sum.evalContext().evalMode().equals(EvalMode.ANSI());
  }

  private static Expression asDouble(Expression number) {
    return number.dataType().equals(DataTypes.DoubleType)
        ? number
        : new Cast(number, DataTypes.DoubleType, Option.empty());
  }

  /** Treats {@code MIN(x)} as {@code MIN_BY(x, x)}. */
  private AnalyticCall extreme(Expression function, AnalyticFrame frame) {
    boolean descending = function instanceof Max || function instanceof MaxBy;
    SortKey order =
        new SortKey(
            comparedOperand(function.children().last()), descending, /* nullsFirst= */ false);
    return new AnalyticCall.Extreme(operand(function.children().head()), order, frame);
  }

  private static AnalyticFrame frameOf(WindowExpression call) {
    SpecifiedWindowFrame frame = (SpecifiedWindowFrame) call.windowSpec().frameSpecification();
    return new AnalyticFrame(
        bound(frame.lower(), frame.frameType()), bound(frame.upper(), frame.frameType()));
  }

  private static AnalyticFrame.Bound bound(Expression bound, FrameType unit) {
    if (bound instanceof UnboundedPreceding$ || bound instanceof UnboundedFollowing$) {
      return AnalyticFrame.Edge.PARTITION;
    }
    if (unit instanceof RowFrame$) {
      return new AnalyticFrame.RowOffset(bound instanceof CurrentRow$ ? 0 : constant(bound));
    }
    NotPushableException.unless(
        bound instanceof CurrentRow$, "the engine lacks RANGE frames with a distance");
    return AnalyticFrame.Edge.PEERS;
  }

  private static int constant(Expression number) {
    if (number.foldable() && number.eval(null) instanceof Integer value) {
      return value;
    }
    throw new NotPushableException("a number of rows is not a constant");
  }

  private Attribute resultOf(AnalyticCall call, Expression original) {
    return calls.computeIfAbsent(
        call,
        absent ->
            Trees.attribute(original.prettyName(), original.dataType(), /* nullable= */ true));
  }

  private SortKey sortKey(SortOrder order) {
    return input.translator().sortKey(order).withExpression(operand(order.child()));
  }

  private ColumnReference comparedOperand(Expression value) {
    NotPushableException.unless(
        !CollationCalls.isCollatedString(value.dataType()), "the engine lacks Spark's collations");
    return operand(value);
  }

  /** Returns the column that has a value, and adds it if necessary. */
  private ColumnReference operand(Expression value) {
    int index = Trees.indexOf(value, operands.stream().map(Columns::valueOf).toList());
    if (index < 0) {
      index = operands.size();
      operands.add(Columns.named(value));
    }
    return new ColumnReference(index, Columns.typeOf(value));
  }
}
