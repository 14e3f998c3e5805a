package io.arrowraft.spark.planner.join;

import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.AggregateFunction;
import io.arrowraft.coprocessor.plan.PlanPrinter;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.optimizer.CatalystExpressions;
import io.arrowraft.spark.planner.optimizer.GroupingSets;
import io.arrowraft.spark.planner.optimizer.MergedMoments;
import io.arrowraft.spark.planner.optimizer.PartialAggregate;
import io.arrowraft.spark.planner.pipeline.Pipeline;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.TikvAggregates;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.IsNotNull;
import org.apache.spark.sql.catalyst.expressions.Literal;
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
import org.apache.spark.sql.catalyst.expressions.aggregate.MaxBy;
import org.apache.spark.sql.catalyst.expressions.aggregate.Min;
import org.apache.spark.sql.catalyst.expressions.aggregate.MinBy;
import org.apache.spark.sql.catalyst.expressions.aggregate.Sum;
import org.apache.spark.sql.catalyst.expressions.aggregate.V2Aggregator;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.types.DataTypes;

/**
 * Translates aggregations. {@code SELECT city, SUM(total) / COUNT(id) FROM orders GROUP BY city}
 * becomes groups with a column for the key and for each call, and expressions that compute the
 * select list from these columns.
 *
 * <p>The input of an aggregation is the translation of {@link GroupingSets#inputOf}. A translation
 * throws {@link NotPushableException} if the engine lacks a function.
 */
public final class Aggregations {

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
          MinBy.class,
          AggregateFunction.MIN_BY,
          MaxBy.class,
          AggregateFunction.MAX_BY,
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

  /**
   * A translated aggregate function.
   *
   * @param distinctValues the arguments of a {@code DISTINCT} call; otherwise empty
   */
  record Call(AggregateCall call, List<io.arrowraft.coprocessor.plan.Expression> distinctValues) {
    boolean distinct() {
      return !distinctValues.isEmpty();
    }
  }

  private final PlannedRows input;
  private final Optional<GroupingSets> groupingSets;

  /** The columns that the keys and the functions read: those of the input, or of a grouping set. */
  private final List<Attribute> operands;

  private final CatalystExpressions expressions;
  private final List<Expression> keys;
  private final List<Attribute> columns = new ArrayList<>();
  private final List<Call> calls = new ArrayList<>();

  private Aggregations(Aggregate aggregate, PlannedRows input) {
    this.input = input;
    groupingSets = GroupingSets.of(aggregate);
    operands =
        groupingSets.isPresent() ? Trees.list(aggregate.references().toSeq()) : input.output();
    expressions = Columns.translator(operands, input.calls());
    keys = Trees.list(aggregate.groupingExpressions());
    keys.forEach(key -> columns.add(Columns.named(key).toAttribute()));
  }

  /**
   * Divides an aggregation into a partial and a merging phase, or returns empty if that is
   * impossible.
   */
  public static Optional<PartialAggregate> split(Aggregate aggregate, PlannedRows input) {
    return NotPushableException.attempt(() -> new PartialAggregate(aggregate, input.translator()));
  }

  /** Appends the partial phase of an aggregation to its input. */
  public static PlannedRows partial(PartialAggregate split, PlannedRows input) {

    Pipeline pipeline =
        input
            .pipeline()
            .then(
                split.step(),
                "partial " + describe(split.step(), input.output()),
                Cardinalities.ofGroups(input, split.keys()));
    return input.derive(pipeline, split.output(), split.keys());
  }

  /** Plans an aggregation of rows that have not been aggregated yet. */
  static Groups inOnePhase(Aggregate aggregate, PlannedRows input) {
    Aggregations translation = new Aggregations(aggregate, input);
    return translation.plan(aggregate, step -> describe(step, translation.operands));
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
    String text =
        description.apply(step)
            + groupingSets.map(sets -> " of " + sets.sets().size() + " grouping sets").orElse("");
    double rows =
        groupingSets.map(sets -> sets.keysOf(aggregate)).orElse(List.of(keys)).stream()
            .mapToDouble(set -> Cardinalities.ofGroups(input, set))
            .sum();
    Pipeline.Aggregated groups =
        new Pipeline.Aggregated(input.pipeline(), projectionsOfSets(), step, text, rows);
    if (calls.stream().anyMatch(Call::distinct)) {
      groups = new DistinctAggregation(groupBy, calls).replace(groups);
    }
    return new Groups(input.derive(Pipeline.of(groups), columns, keys), results);
  }

  private List<PlanStep.Projection> projectionsOfSets() {
    return groupingSets.stream()
        .flatMap(sets -> sets.rowsOf(operands).stream())
        .map(
            row ->
                new PlanStep.Projection(row.stream().map(input.translator()::translate).toList()))
        .toList();
  }

  /** Replaces the keys and the aggregate functions in an expression with columns of the groups. */
  private Expression overGroups(Expression node) {
    if (node instanceof MakeDecimal decimal
        && decimal.child() instanceof AggregateExpression call
        && call.aggregateFunction() instanceof Sum sum
        && sum.child() instanceof UnscaledValue unscaled) {
      // The engine sums decimals as longs by itself.
      return addCall(call, List.of(unscaled.child()), node);
    } else if (node instanceof AggregateExpression call) {
      return addCall(call, Trees.list(call.aggregateFunction().children()), node);
    }
    int key = Trees.indexOf(node, keys);
    if (key >= 0) {
      return columns.get(key);
    }
    NotPushableException.unless(!(node instanceof Attribute), "it uses a column that is not a key");
    return node.withNewChildren(
        Trees.seq(Trees.list(node.children()).stream().map(this::overGroups).toList()));
  }

  private Attribute addCall(
      AggregateExpression call, List<Expression> arguments, Expression result) {
    AggregateFunction function = functionOf(call);
    var values = arguments.stream().map(expressions::translate).toList();
    boolean countsTuples = function == AggregateFunction.COUNT && values.size() > 1;
    var value = countsTuples ? expressions.translate(nullIfAnyIs(arguments)) : values.get(0);
    if (function == AggregateFunction.SUM) {
      TikvAggregates.summand(value);
    } else if (function.dependsOnRowOrder()) {
      input.calls().requireInfallible(value); // Spark evaluates only the values that it keeps.
    }
    AggregateCall translated =
        new AggregateCall(
            function,
            Optional.of(value),
            function.hasOrdering() ? Optional.of(values.get(1)) : Optional.empty(),
            Columns.typeOf(result));
    Call added = new Call(translated, call.isDistinct() ? values : List.of());
    if (!calls.contains(added)) {
      calls.add(added);
      columns.add(Trees.attribute(Trees.sql(result), result.dataType(), result.nullable()));
    }
    return columns.get(keys.size() + calls.indexOf(added));
  }

  private static Expression nullIfAnyIs(List<Expression> values) {
    Expression allPresent =
        values.stream().<Expression>map(IsNotNull::new).reduce(And::new).orElseThrow();
    return new If(allPresent, Literal.TrueLiteral(), new Literal(null, DataTypes.BooleanType));
  }

  private static AggregateFunction functionOf(AggregateExpression call) {
    Expression function = call.aggregateFunction();
    AggregateFunction found =
        function instanceof V2Aggregator<?, ?> merge && merge.aggrFunc() instanceof MergedMoments
            ? AggregateFunction.SQUARED_DEVIATIONS
            : FUNCTIONS.get(function.getClass());
    if (found == null || function.children().isEmpty() || hasUnsupportedModifier(call)) {
      throw new NotPushableException("the engine does not support " + function.prettyName());
    }
    return found;
  }

  /**
   * The engine lacks {@code FILTER (WHERE ...)} and {@code try_sum}, and its {@code FIRST} always
   * skips NULL.
   */
  private static boolean hasUnsupportedModifier(AggregateExpression call) {
    Expression function = call.aggregateFunction();
    return call.filter().isDefined()
        || (function instanceof First first && !first.ignoreNulls() && first.child().nullable())
        || (function instanceof Sum sum && sum.evalContext().evalMode().toString().equals("TRY"));
  }

  private static String describe(PlanStep.PartialAggregation step, List<Attribute> input) {
    List<String> names = input.stream().map(Attribute::name).toList();
    return "aggregate "
        + step.aggregates().stream().map(call -> PlanPrinter.print(call, names)).toList()
        + (step.groupBy().isEmpty()
            ? ""
            : " group by "
                + step.groupBy().stream().map(key -> PlanPrinter.print(key, names)).toList());
  }
}
