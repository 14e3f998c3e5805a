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
import io.arrowraft.spark.planner.scan.ScanRelations;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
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
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/**
 * Translates aggregations. {@code SELECT city, SUM(total) / COUNT(id) FROM orders GROUP BY city}
 * becomes groups with a column for the key and for each call, and expressions that compute the
 * select list from these columns.
 *
 * <p>A translation throws {@link NotPushableException} if the engine lacks a function.
 */
public final class Aggregations {

  private static final Map<Class<?>, AggregateFunction> FUNCTIONS =
      Map.of(
          Sum.class, AggregateFunction.SUM,
          Count.class, AggregateFunction.COUNT,
          Min.class, AggregateFunction.MIN,
          Max.class, AggregateFunction.MAX,
          First.class, AggregateFunction.FIRST,
          BitAndAgg.class, AggregateFunction.BIT_AND,
          BitOrAgg.class, AggregateFunction.BIT_OR,
          BitXorAgg.class, AggregateFunction.BIT_XOR);

  /** The groups of an aggregation, and the expressions that compute its output from them. */
  record Groups(PlannedRows rows, List<NamedExpression> results) {}

  /** A translated aggregate function, and whether its argument is {@code DISTINCT}. */
  record Call(AggregateCall call, boolean distinct) {}

  private final PlannedRows input;
  private final boolean floatingSum;
  private final CatalystExpressions expressions;
  private final List<Expression> keys;
  private final List<Attribute> columns = new ArrayList<>();
  private final List<Call> calls = new ArrayList<>();

  private Aggregations(Aggregate aggregate, PlannedRows input) {
    this.input = input;
    this.floatingSum = allowsFloatingSum(aggregate);
    expressions = input.translator();
    keys = Trees.list(aggregate.groupingExpressions());
    keys.forEach(key -> columns.add(Columns.named(key).toAttribute()));
  }

  /**
   * Divides an aggregation into a partial and a merging phase, or returns empty if that is
   * impossible.
   */
  public static Optional<PartialAggregate> split(Aggregate aggregate, PlannedRows input) {
    return NotPushableException.attempt(
        () -> new PartialAggregate(aggregate, input.translator(), allowsFloatingSum(aggregate)));
  }

  /** Appends the partial phase of an aggregation to its input. */
  public static PlannedRows partial(PartialAggregate split, PlannedRows input) {

    Pipeline pipeline =
        input
            .pipeline()
            .then(
                split.step(),
                "partial " + describe(split.step(), input),
                Cardinalities.ofGroups(input, split.keys()));
    return input.derive(pipeline, split.output(), split.keys());
  }

  /** Plans an aggregation of rows that have not been aggregated yet. */
  static Groups inOnePhase(Aggregate aggregate, PlannedRows input) {
    return new Aggregations(aggregate, input).plan(aggregate, step -> describe(step, input));
  }

  /**
   * Plans an aggregation of partial results, whose functions {@code EXPLAIN} has already listed.
   */
  static Groups merge(Aggregate aggregate, PlannedRows partial) {
    return new Aggregations(aggregate, partial).plan(aggregate, step -> "final aggregate");
  }

  private Groups plan(
      Aggregate aggregate, Function<PlanStep.PartialAggregation, String> description) {
    List<NamedExpression> results = new ArrayList<>();
    for (NamedExpression result : Trees.list(aggregate.aggregateExpressions())) {
      Expression value = overGroups(Columns.valueOf(result));
      results.add(value.equals(result) ? result : Trees.alias(value, result.toAttribute()));
    }
    NotPushableException.unless(!columns.isEmpty(), "it has no keys and no aggregates");

    var groupBy = keys.stream().map(expressions::translate).map(TikvAggregates::groupKey).toList();
    var step = new PlanStep.PartialAggregation(groupBy, calls.stream().map(Call::call).toList());
    String text = description.apply(step);
    double rows = Cardinalities.ofGroups(input, keys);
    Pipeline.Aggregated groups =
        calls.stream().anyMatch(Call::distinct)
            ? new DistinctAggregation(groupBy, calls).plan(input.pipeline(), text, rows)
            : new Pipeline.Aggregated(input.pipeline(), step, text, rows);
    return new Groups(input.derive(Pipeline.of(groups), columns, keys), results);
  }

  /** Replaces the keys and the aggregate functions in an expression with columns of the groups. */
  private Expression overGroups(Expression node) {
    if (node instanceof MakeDecimal decimal
        && decimal.child() instanceof AggregateExpression call
        && call.aggregateFunction() instanceof Sum sum
        && sum.child() instanceof UnscaledValue unscaled) {
      return addCall(call, unscaled.child(), node); // The engine sums decimals as longs by itself.
    } else if (node instanceof AggregateExpression call) {
      Expression function = call.aggregateFunction();
      NotPushableException.unless(function.children().size() == 1, "it has several arguments");
      return addCall(call, function.children().head(), node);
    }
    int key = Trees.indexOf(node, keys);
    if (key >= 0) {
      return columns.get(key);
    }
    NotPushableException.unless(!(node instanceof Attribute), "it uses a column that is not a key");
    return node.withNewChildren(
        Trees.seq(Trees.list(node.children()).stream().map(this::overGroups).toList()));
  }

  private Attribute addCall(AggregateExpression call, Expression argument, Expression result) {
    Expression function = call.aggregateFunction();
    AggregateFunction engineFunction = FUNCTIONS.get(function.getClass());
    if (engineFunction == null || hasUnsupportedModifier(call, argument)) {
      throw new NotPushableException("the engine does not support " + function.prettyName());
    }
    var value = expressions.translate(argument);
    if (engineFunction == AggregateFunction.SUM) {
      TikvAggregates.summand(value, floatingSum);
    } else if (engineFunction == AggregateFunction.FIRST) {
      input.calls().requireInfallible(value); // Spark stops evaluating it once it has a value.
    }
    Call added =
        new Call(
            new AggregateCall(engineFunction, Optional.of(value), Columns.typeOf(result)),
            call.isDistinct());
    if (!calls.contains(added)) {
      calls.add(added);
      columns.add(Trees.attribute(Trees.sql(result), result.dataType(), result.nullable()));
    }
    return columns.get(keys.size() + calls.indexOf(added));
  }

  /**
   * The engine lacks {@code FILTER (WHERE ...)} and {@code try_sum}, and its {@code FIRST} always
   * skips NULL.
   */
  private static boolean hasUnsupportedModifier(AggregateExpression call, Expression argument) {
    Expression function = call.aggregateFunction();
    return call.filter().isDefined()
        || (function instanceof First first && !first.ignoreNulls() && argument.nullable())
        || (function instanceof Sum sum && sum.evalContext().evalMode().toString().equals("TRY"));
  }

  private static boolean allowsFloatingSum(LogicalPlan node) {
    return ScanRelations.scansOf(node).stream()
        .allMatch(scan -> scan.pipelineInput().options().floatingSum());
  }

  private static String describe(PlanStep.PartialAggregation step, PlannedRows input) {
    List<String> names = input.output().stream().map(Attribute::name).toList();
    return "aggregate "
        + step.aggregates().stream().map(call -> PlanPrinter.print(call, names)).toList()
        + (step.groupBy().isEmpty()
            ? ""
            : " group by "
                + step.groupBy().stream().map(key -> PlanPrinter.print(key, names)).toList());
  }
}
