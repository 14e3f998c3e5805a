package io.arrowraft.sql.expression.limit;

import static io.arrowraft.spark.planner.catalyst.Trees.everywhere;
import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.ArrayTransform;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.CommonExpressionDef;
import org.apache.spark.sql.catalyst.expressions.CommonExpressionRef;
import org.apache.spark.sql.catalyst.expressions.Concat;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Generator;
import org.apache.spark.sql.catalyst.expressions.GetArrayItem;
import org.apache.spark.sql.catalyst.expressions.HigherOrderFunction;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.LambdaFunction;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Literal$;
import org.apache.spark.sql.catalyst.expressions.MapZipWith;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.Nondeterministic;
import org.apache.spark.sql.catalyst.expressions.ParseUrl;
import org.apache.spark.sql.catalyst.expressions.PlanExpression;
import org.apache.spark.sql.catalyst.expressions.RegExpExtractAll;
import org.apache.spark.sql.catalyst.expressions.RuntimeReplaceable;
import org.apache.spark.sql.catalyst.expressions.TransformKeys;
import org.apache.spark.sql.catalyst.expressions.TransformValues;
import org.apache.spark.sql.catalyst.expressions.TryEval;
import org.apache.spark.sql.catalyst.expressions.TypeOf;
import org.apache.spark.sql.catalyst.expressions.Unevaluable;
import org.apache.spark.sql.catalyst.expressions.WindowFunction;
import org.apache.spark.sql.catalyst.expressions.With;
import org.apache.spark.sql.catalyst.expressions.ZipWith;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateFunction;
import org.apache.spark.sql.catalyst.expressions.objects.Invoke;
import org.apache.spark.sql.catalyst.expressions.objects.StaticInvoke;
import org.apache.spark.sql.catalyst.expressions.url.ParseUrlEvaluator;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Union;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.DataTypes;
import scala.Option;

/**
 * Wraps the expressions of a resolved plan that build strings, arrays or other values of variable
 * size, so that they are charged to a {@link ValueBudget}, and those that match patterns.
 *
 * <p>A wrapper hides its call from the optimizer, so a call stays as it is if its size is known to
 * be harmless. The <em>weight</em> of a value bounds its size, in multiples of the largest stored
 * value or parameter: a column weighs 1, and {@code concat(a, upper(b))} weighs 2. Any other
 * function has an unknown weight, and so has all that is computed from its result. If the known
 * weights of a plan's columns add up to more than {@link #WEIGHT_MAX}, all are wrapped.
 */
public final class ExpressionLimits {
  private static final int WEIGHT_MAX = 32;

  /** The bytes of a literal that weighs 1. */
  private static final double UNIT_BYTES = 1 << 20;

  private static final double UNKNOWN = Double.POSITIVE_INFINITY;

  /** How often an operator may output one value before further copies are charged. */
  private static final int COPIES_MAX = 4;

  private final boolean everywhere;
  private final Map<Expression, Double> weights = new IdentityHashMap<>();

  /** The weights of columns and of the common expressions of {@code With}, by their ids. */
  private final Map<Object, Double> named = new HashMap<>();

  /** The column that each alias renames. */
  private final Map<ExprId, ExprId> origins = new HashMap<>();

  /** The outputs of each column in the current operator. */
  private final Map<ExprId, Integer> copies = new HashMap<>();

  private boolean wrapsAll;
  private double total;
  private double constantBytes;
  private boolean unknownSizes;

  /**
   * A plan with limits.
   *
   * @param weight the total weight of the columns that are computed without a wrapper
   * @param hasLargeValues whether the size of some values is unknown
   */
  public record Limited(LogicalPlan plan, double weight, boolean hasLargeValues) {}

  private ExpressionLimits(boolean everywhere) {
    this.everywhere = everywhere;
    this.wrapsAll = everywhere;
  }

  /** Limits a plan before it is optimized. */
  public static Limited apply(LogicalPlan resolved) {
    ExpressionLimits limits = new ExpressionLimits(false);
    LogicalPlan plan = resolved.transformUpWithSubqueries(everywhere(limits::operator));
    if (limits.total > WEIGHT_MAX) {
      limits = new ExpressionLimits(true);
      plan = resolved.transformUpWithSubqueries(everywhere(limits::operator));
    }
    limits.chargeConstants();
    return new Limited(plan, limits.total, limits.unknownSizes);
  }

  /** Limits all calls of a resolved expression. */
  public static Expression applyEverywhere(Expression resolved) {
    // Each level of nested constant arguments doubles the number of these calls.
    ValueBudget.current().checkCancelled();
    ExpressionLimits limits = new ExpressionLimits(true);
    Expression limited = limits.limit(resolved);
    limits.chargeConstants();
    return limited;
  }

  private void chargeConstants() {
    if (constantBytes > 0) {
      ValueBudget.current().charge(constantBytes, "a function with a constant size");
    }
  }

  /** Returns whether a node computes a value from the values of its children in the same row. */
  static boolean isScalar(Expression node) {
    return !(node.children().isEmpty()
        || node instanceof Unevaluable
        || node instanceof NamedExpression
        || node instanceof Generator
        || node instanceof AggregateFunction
        || node instanceof AggregateExpression
        || node instanceof WindowFunction
        || node instanceof PlanExpression
        || node instanceof LambdaFunction);
  }

  private LogicalPlan operator(LogicalPlan node) {
    copies.clear();
    // A condition keeps no value.
    wrapsAll = everywhere && !(node instanceof Filter || node instanceof Join);
    LogicalPlan limited = nameRepeatedColumns(node).mapExpressions(root -> kept(limit(root)));
    limited = MeteredAggregate.hideSortOrders(limited);
    if (node instanceof Union) {
      List<Attribute> output = list(node.output());
      for (LogicalPlan child : list(node.children())) {
        List<Attribute> input = list(child.output());
        for (int i = 0; i < output.size(); i++) {
          named.merge(output.get(i).exprId(), weight(input.get(i)), Math::max);
        }
      }
    } else if (node.children().isEmpty()) {
      double weight = node instanceof DataSourceV2Relation ? 1 : UNKNOWN;
      list(node.output()).forEach(column -> named.merge(column.exprId(), weight, Math::max));
    }
    return limited;
  }

  /** Gives the further copies of a column in a select list an alias, whose child can be wrapped. */
  private static LogicalPlan nameRepeatedColumns(LogicalPlan node) {
    List<NamedExpression> items =
        node instanceof Project project
            ? list(project.projectList())
            : node instanceof Aggregate groups ? list(groups.aggregateExpressions()) : List.of();
    Map<ExprId, Integer> counts = new HashMap<>();
    List<NamedExpression> renamed = new ArrayList<>();
    for (NamedExpression item : items) {
      renamed.add(
          item instanceof Attribute column
                  && ValueSizes.isVariable(column.dataType())
                  && counts.merge(column.exprId(), 1, Integer::sum) > COPIES_MAX
              ? new Alias(
                  column,
                  column.name(),
                  NamedExpression.newExprId(),
                  seq(List.of()),
                  Option.empty(),
                  seq(List.of()))
              : item);
    }
    return renamed.equals(items)
        ? node
        : Trees.copy(
            node,
            Map.of(
                "projectList", old -> seq(renamed), "aggregateExpressions", old -> seq(renamed)));
  }

  private Expression limit(Expression given) {
    constantBytes += ResultSizes.ofConstants(given);
    if (given instanceof ConstantCall call) {
      return limit(call.inner());
    } else if (given instanceof TypeOf) {
      // It is constant although its argument is not, so a wrapper must not evaluate that.
      return new Literal(given.eval(null), given.dataType());
    } else if (given instanceof Invoke call
        && call.targetObject() instanceof Literal target
        && target.value() instanceof ParseUrlEvaluator url
        && call.arguments().size() == 3) {
      return limit(queryParameter(call, url.failOnError()));
    } else if (given instanceof RuntimeReplaceable shorthand && isScalar(given)) {
      return limit(shorthand.replacement());
    } else if (given.children().isEmpty() || given instanceof PlanExpression) {
      return given;
    }
    List<Expression> children = new ArrayList<>(list(given.children()));
    // The definitions of With follow their uses.
    for (int i = children.size() - 1; i >= 0; i--) {
      Expression child = operand(given, limit(children.get(i)));
      if (given instanceof Generator && ValueSizes.isVariable(child.dataType())) {
        child = generated(child, ResultSizes.copies(given, i));
      }
      children.set(i, isScalar(given) ? child : kept(child));
    }
    Expression node = given.withNewChildren(seq(children));
    if (node instanceof Alias alias) {
      named.merge(alias.exprId(), weight(alias.child()), Math::max);
      if (alias.child() instanceof Attribute column) {
        origins.put(alias.exprId(), origin(column));
      }
    } else if (node instanceof CommonExpressionDef common) {
      named.put(common.id(), weight(common.child()));
    } else if (node instanceof With with && weight(with.child()) < UNKNOWN) {
      weights.put(node, weight(with.child()));
    }
    return isScalar(node) ? call(node, children) : node;
  }

  /** Counts a value that an operator keeps. A call on parameters alone shares nothing. */
  private Expression kept(Expression value) {
    if (weights.containsKey(value) && value.references().nonEmpty()) {
      total += weights.get(value);
    }
    return value;
  }

  /** Wraps the body of a lambda function, and a column that is output many times. */
  private Expression operand(Expression parent, Expression child) {
    if (child instanceof LambdaFunction lambda) {
      boolean collects =
          parent instanceof ArrayTransform
              || parent instanceof ZipWith
              || parent instanceof TransformKeys
              || parent instanceof TransformValues
              || parent instanceof MapZipWith;
      return new LambdaFunction(
          new InterpretedValue(lambda.function(), collects), lambda.arguments(), lambda.hidden());
    }
    return parent instanceof Alias
            && child instanceof Attribute column
            && ValueSizes.isVariable(column.dataType())
            && copies.merge(origin(column), 1, Integer::sum) > COPIES_MAX
        ? new MeteredValue(column, 1)
        : child;
  }

  /** Counts or wraps an argument that a generator copies into its rows. */
  private Expression generated(Expression argument, int times) {
    if (wrapsAll || times > 1 || weight(argument) == UNKNOWN) {
      return argument instanceof LimitedExpression && times == 1
          ? argument
          : new MeteredValue(argument, times);
    }
    total += weights.containsKey(argument) ? 0 : weight(argument);
    return argument;
  }

  private ExprId origin(Attribute column) {
    return origins.getOrDefault(column.exprId(), column.exprId());
  }

  private Expression call(Expression node, List<Expression> children) {
    double weight = children.stream().mapToDouble(this::weight).sum();
    boolean variable = ValueSizes.isVariable(node.dataType());
    if (node instanceof LimitedCall) {
      unknownSizes |= variable;
      return node;
    } else if (node instanceof HigherOrderFunction
        || (node instanceof TryEval && node.exists(part -> part instanceof LimitedExpression))) {
      unknownSizes |= variable;
      return new InterpretedValue(node, false);
    } else if (PatternFunctions.implement(node)) {
      unknownSizes |= variable;
      return weight < UNKNOWN && LikeRules.isHarmless(node) ? node : new BoundedCall(node);
    } else if (CallDurations.mayBeLong(node, i -> UNIT_BYTES * weight(children.get(i)))) {
      unknownSizes |= variable;
      return new BoundedCall(node);
    } else if (!variable) {
      // Such a method may parse a document, although its result is small.
      return node instanceof StaticInvoke && weight == UNKNOWN ? new BoundedCall(node) : node;
    } else if (weight <= WEIGHT_MAX && ResultSizes.isLinear(node) && !wrapsAll) {
      weights.put(node, weight);
      return node;
    }
    unknownSizes = true;
    return ResultSizes.selects(node) || node instanceof Nondeterministic
        ? new MeteredValue(node, 1)
        : new BoundedCall(node);
  }

  private double weight(Expression value) {
    Double known = weights.get(value);
    if (known != null) {
      return known;
    } else if (!ValueSizes.isVariable(value.dataType())) {
      return 0;
    } else if (value instanceof Literal literal) {
      return ValueSizes.of(literal.value()) / UNIT_BYTES;
    } else if (value instanceof CommonExpressionRef common) {
      return named.getOrDefault(common.id(), UNKNOWN);
    } else if (value instanceof NamedExpression column) {
      return named.getOrDefault(column.exprId(), UNKNOWN);
    }
    // The other leaves are parameters and functions without arguments.
    return value.children().isEmpty() && !(value instanceof PlanExpression) ? 1 : UNKNOWN;
  }

  /** Spells out the regular expression that {@code parse_url} builds from its key. */
  private static Expression queryParameter(Invoke call, boolean failOnError) {
    List<Expression> arguments = list(call.arguments());
    Expression query = new ParseUrl(seq(arguments.subList(0, 2)), failOnError);
    Expression regex =
        new Concat(seq(List.of(literal("(&|^)"), plain(arguments.get(2)), literal("=([^&]*)"))));
    Expression values = new RegExpExtractAll(plain(query), regex, literal(2));
    return new If(
        new EqualTo(plain(arguments.get(1)), literal("QUERY")),
        new Cast(new GetArrayItem(values, literal(0), false), call.dataType(), Option.empty()),
        new Literal(null, call.dataType()));
  }

  private static Expression plain(Expression text) {
    return new Cast(text, DataTypes.StringType, Option.empty());
  }

  private static Expression literal(Object value) {
    return Literal$.MODULE$.apply(value);
  }
}
