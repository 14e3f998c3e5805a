package io.arrowraft.spark.planner.join;

import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.AggregateFunction;
import io.arrowraft.coprocessor.plan.PlanPrinter;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.optimizer.CatalystExpressions;
import io.arrowraft.spark.planner.optimizer.PartialAggregate;
import io.arrowraft.spark.planner.pipeline.Pipeline;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.TikvAggregates;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.MakeDecimal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.UnscaledValue;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.BitAndAgg;
import org.apache.spark.sql.catalyst.expressions.aggregate.BitOrAgg;
import org.apache.spark.sql.catalyst.expressions.aggregate.BitXorAgg;
import org.apache.spark.sql.catalyst.expressions.aggregate.Count;
import org.apache.spark.sql.catalyst.expressions.aggregate.First;
import org.apache.spark.sql.catalyst.expressions.aggregate.Max;
import org.apache.spark.sql.catalyst.expressions.aggregate.Min;
import org.apache.spark.sql.catalyst.expressions.aggregate.Sum;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;

/** Translates aggregations. Its methods throw {@link NotPushableException}. */
public final class Aggregations {
  /** The assumed number of rows per group if a key has no statistics. */
  static final int ROWS_PER_GROUP = 10;

  private static final Map<Class<?>, AggregateFunction> FUNCTIONS =
      Map.of(
          Sum.class,
          AggregateFunction.SUM,
          Count.class,
          AggregateFunction.COUNT,
          Min.class,
          AggregateFunction.MIN,
          Max.class,
          AggregateFunction.MAX,
          First.class,
          AggregateFunction.FIRST,
          BitAndAgg.class,
          AggregateFunction.BIT_AND,
          BitOrAgg.class,
          AggregateFunction.BIT_OR,
          BitXorAgg.class,
          AggregateFunction.BIT_XOR);

  /** The groups of an aggregation, and the expressions that compute its output from them. */
  record Groups(PlannedRows rows, List<NamedExpression> results) {}

  private record Call(AggregateCall call, boolean distinct) {}

  private final PlannedRows input;
  private final boolean floatingSum;
  private final CatalystExpressions expressions;
  private final List<Expression> keys;
  private final List<Attribute> columns = new ArrayList<>();
  private final List<Call> calls = new ArrayList<>();

  private Aggregations(Aggregate aggregate, PlannedRows input, boolean floatingSum) {
    this.input = input;
    this.floatingSum = floatingSum;
    expressions = input.translator();
    keys = Trees.list(aggregate.groupingExpressions());
    keys.forEach(key -> columns.add(PlannedRows.named(key).toAttribute()));
  }

  /** Appends the partial half of an aggregation to its input. */
  public static PlannedRows partial(PartialAggregate split, PlannedRows input) {
    List<String> names = input.output().stream().map(Attribute::name).toList();
    Pipeline pipeline =
        input.then(
            split.step(), "partial " + describe(split.step(), names), groups(input, split.keys()));
    return input.with(pipeline, split.output(), split.keys());
  }

  /**
   * Plans an aggregation in one step.
   *
   * @param isMerge whether its input has partial results, which {@code EXPLAIN} has described
   */
  static Groups complete(
      Aggregate aggregate, PlannedRows input, boolean floatingSum, boolean isMerge) {
    Aggregations plan = new Aggregations(aggregate, input, floatingSum);
    List<NamedExpression> results = new ArrayList<>();
    for (NamedExpression result : Trees.list(aggregate.aggregateExpressions())) {
      Expression value =
          plan.overGroups(result instanceof Alias alias ? alias.child() : (Expression) result);
      results.add(value.equals(result) ? result : Trees.alias(value, result.toAttribute()));
    }
    NotPushableException.unless(!plan.columns.isEmpty(), "it has no keys and no aggregates");
    return new Groups(input.with(plan.pipeline(isMerge), plan.columns, plan.keys), results);
  }

  /** Replaces the keys and the aggregate functions in an expression with columns of the groups. */
  private Expression overGroups(Expression node) {
    if (node instanceof MakeDecimal decimal
        && decimal.child() instanceof AggregateExpression call
        && call.aggregateFunction() instanceof Sum sum
        && sum.child() instanceof UnscaledValue unscaled) {
      return add(call, unscaled.child(), node); // The engine sums decimals as longs by itself.
    } else if (node instanceof AggregateExpression call) {
      Expression function = call.aggregateFunction();
      NotPushableException.unless(function.children().size() == 1, "it has several arguments");
      return add(call, function.children().head(), node);
    }
    int key = Trees.indexOf(node, keys);
    if (key >= 0) {
      return columns.get(key);
    }
    NotPushableException.unless(!(node instanceof Attribute), "it uses a column that is not a key");
    return node.withNewChildren(
        Trees.seq(Trees.list(node.children()).stream().map(this::overGroups).toList()));
  }

  private Attribute add(AggregateExpression call, Expression argument, Expression result) {
    Expression function = call.aggregateFunction();
    AggregateFunction own = FUNCTIONS.get(function.getClass());
    NotPushableException.unless(
        own != null
            && call.filter().isEmpty()
            && !(function instanceof First first && !first.ignoreNulls() && argument.nullable())
            && !(function instanceof Sum sum
                && sum.evalContext().evalMode().toString().equals("TRY")),
        "the engine does not support " + function.prettyName());
    var value = expressions.translate(argument);
    if (own == AggregateFunction.SUM) {
      TikvAggregates.summand(value, floatingSum);
    } else if (own == AggregateFunction.FIRST) {
      input.calls().requireInfallible(value); // Spark stops evaluating it once it has a value.
    }
    Call added =
        new Call(
            new AggregateCall(own, Optional.of(value), PlannedRows.typeOf(result)),
            call.isDistinct());
    if (!calls.contains(added)) {
      calls.add(added);
      columns.add(Trees.attribute(Trees.sql(result), result.dataType(), result.nullable()));
    }
    return columns.get(keys.size() + calls.indexOf(added));
  }

  private Pipeline pipeline(boolean isMerge) {
    var groupBy = keys.stream().map(expressions::translate).map(TikvAggregates::groupKey).toList();
    List<String> names = input.output().stream().map(Attribute::name).toList();
    var step = new PlanStep.PartialAggregation(groupBy, calls.stream().map(Call::call).toList());
    var distinct =
        calls.stream()
            .filter(Call::distinct)
            .map(each -> each.call().argument().orElseThrow())
            .distinct()
            .toList();
    double groups = groups(input, keys);
    String text = isMerge ? "final aggregate" : describe(step, names);
    if (distinct.isEmpty()) {
      return Pipeline.of(new Pipeline.Aggregated(input.pipeline(), step, text, groups));
    }
    NotPushableException.unless(
        distinct.size() == 1, "it has DISTINCT aggregates of several values");
    // Group by the DISTINCT value as well, and then aggregate these groups.
    var inner =
        new PlanStep.PartialAggregation(
            Stream.concat(groupBy.stream(), Stream.of(TikvAggregates.groupKey(distinct.get(0))))
                .toList(),
            calls.stream().filter(each -> !each.distinct()).map(Call::call).toList());
    Pipeline deduplicated =
        Pipeline.of(new Pipeline.Aggregated(input.pipeline(), inner, "distinct", input.rows()));
    List<DataType> types = deduplicated.types();
    var references =
        IntStream.range(0, types.size())
            .<io.arrowraft.coprocessor.plan.Expression>mapToObj(
                i -> io.arrowraft.coprocessor.plan.Expression.column(i, types.get(i)))
            .toList();
    List<AggregateCall> merges = new ArrayList<>();
    int partial = keys.size();
    for (Call each : calls) {
      NotPushableException.unless(
          each.distinct() || each.call().function() != AggregateFunction.COUNT,
          "a count cannot merge its own results");
      merges.add(
          new AggregateCall(
              each.call().function(),
              Optional.of(references.get(each.distinct() ? keys.size() : ++partial)),
              each.call().type()));
    }
    var outer = new PlanStep.PartialAggregation(references.subList(0, keys.size()), merges);
    return Pipeline.of(new Pipeline.Aggregated(deduplicated, outer, text, groups));
  }

  private static double groups(PlannedRows input, List<Expression> keys) {
    double groups = 1;
    for (Expression key : keys) {
      groups *= input.domainOf(key).distinct().orElse(input.rows() / ROWS_PER_GROUP);
    }
    boolean known = keys.stream().anyMatch(key -> input.domainOf(key).distinct().isPresent());
    return Math.max(1, Math.min(groups, known ? input.rows() : input.rows() / ROWS_PER_GROUP));
  }

  private static String describe(PlanStep.PartialAggregation step, List<String> names) {
    return "aggregate "
        + step.aggregates().stream().map(call -> PlanPrinter.print(call, names)).toList()
        + (step.groupBy().isEmpty()
            ? ""
            : " group by "
                + step.groupBy().stream().map(key -> PlanPrinter.print(key, names)).toList());
  }
}
