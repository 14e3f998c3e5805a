package io.arrowraft.sql.execute.local;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.execute.local.access.ScanCost;
import io.arrowraft.sql.execute.local.access.ScanHints;
import io.arrowraft.sql.execute.local.join.JoinCondition;
import io.arrowraft.sql.execute.local.join.JoinKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.BinaryComparison;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.EqualNullSafe;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.In;
import org.apache.spark.sql.catalyst.expressions.InSet;
import org.apache.spark.sql.catalyst.expressions.IsNotNull;
import org.apache.spark.sql.catalyst.expressions.IsNull;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.plans.ExistenceJoin;
import org.apache.spark.sql.catalyst.plans.FullOuter$;
import org.apache.spark.sql.catalyst.plans.InnerLike;
import org.apache.spark.sql.catalyst.plans.JoinType;
import org.apache.spark.sql.catalyst.plans.LeftAnti$;
import org.apache.spark.sql.catalyst.plans.LeftSemi$;
import org.apache.spark.sql.catalyst.plans.LeftSingle$;
import org.apache.spark.sql.catalyst.plans.RightOuter$;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import scala.Option;

/**
 * The order and the strategies of a join, or of a group of adjacent inner joins: a first input, and
 * the inputs that are joined to it one after another.
 */
record JoinOrder(LogicalPlan first, ScanHints firstHints, List<Step> steps, ScanCost cost) {
  /** In a larger group, only this many of the cheapest inputs are tried as the first. */
  private static final int FIRST_INPUTS_MAX = 8;

  /** The cost of a lookup, relative to that of a scanned row. */
  private static final double LOOKUP_WORK = 1.5;

  /** The cost of buffering a row in a hash table. */
  private static final double HASH_WORK = 2;

  /**
   * One join.
   *
   * @param exists the column that {@link JoinKind#EXISTENCE} adds; otherwise null
   * @param indexed whether the input is read by the keys of the outer rows
   */
  record Step(
      LogicalPlan input,
      JoinKind kind,
      JoinCondition condition,
      Attribute exists,
      boolean indexed) {}

  static JoinOrder of(Join join, ScanHints hints, PlanCosts costs) {
    JoinType type = join.joinType();
    List<Expression> conjuncts = conjuncts(join);
    if (type instanceof InnerLike) {
      return ofInner(join, hints, costs);
    } else if (type instanceof RightOuter$) {
      return start(join.right(), hints, costs).then(join.left(), JoinKind.LEFT, conjuncts, costs);
    } else if (type instanceof FullOuter$) {
      return start(join.left(), hints.onlyColumns(), costs)
          .then(join.right(), JoinKind.FULL, conjuncts, costs);
    }
    JoinOrder left = start(join.left(), hints, costs);
    if (type instanceof ExistenceJoin existence) {
      return left.then(
          join.right(),
          JoinKind.EXISTENCE,
          left.condition(join.right(), conjuncts),
          existence.exists(),
          costs);
    } else if (type instanceof LeftSemi$) {
      JoinOrder direct = left.then(join.right(), JoinKind.SEMI, conjuncts, costs);
      return reversed(join, direct.steps.get(0).condition(), hints, costs)
          .filter(other -> other.cost.work() < direct.cost.work())
          .orElse(direct);
    }
    JoinKind kind =
        type instanceof LeftAnti$
            ? JoinKind.ANTI
            : type instanceof LeftSingle$ ? JoinKind.SINGLE : JoinKind.LEFT;
    return left.then(join.right(), kind, conjuncts, costs);
  }

  private static List<Expression> conjuncts(Join join) {
    return join.condition().isEmpty() ? List.of() : Trees.conjuncts(join.condition().get());
  }

  /** Turns {@code key IN (subquery)} into lookups of the subquery's distinct values. */
  private static Optional<JoinOrder> reversed(
      Join join, JoinCondition condition, ScanHints hints, PlanCosts costs) {
    if (condition.keys().isEmpty() || !condition.residual().isEmpty()) {
      return Optional.empty();
    }
    List<NamedExpression> values = new ArrayList<>();
    List<Expression> conjuncts = new ArrayList<>();
    for (JoinCondition.Key key : condition.keys()) {
      Alias value =
          new Alias(
              key.inner(),
              key.inner() instanceof Attribute column ? column.name() : "key",
              NamedExpression.newExprId(),
              Trees.seq(List.of()),
              Option.empty(),
              Trees.seq(List.of()));
      values.add(value);
      conjuncts.add(
          key.nullSafe()
              ? new EqualNullSafe(key.outer(), value.toAttribute())
              : new EqualTo(key.outer(), value.toAttribute()));
    }
    LogicalPlan distinct =
        new Aggregate(
            Trees.seq(condition.innerKeys()), Trees.seq(values), join.right(), Option.empty());
    return Optional.of(
            start(distinct, hints, costs).then(join.left(), JoinKind.INNER, conjuncts, costs))
        .filter(order -> order.steps.get(0).indexed());
  }

  /** Tries each input as the first, and then always joins the input that is cheapest to add. */
  private static JoinOrder ofInner(Join join, ScanHints hints, PlanCosts costs) {
    List<LogicalPlan> inputs = new ArrayList<>();
    List<Expression> conjuncts = new ArrayList<>();
    flatten(join, inputs, conjuncts);
    List<ExprId> columns =
        inputs.stream()
            .flatMap(input -> Trees.list(input.output()).stream().map(Attribute::exprId).distinct())
            .toList();
    if (mayFail(join) || new HashSet<>(columns).size() < columns.size()) {
      // In the second case, a projection hides a column that two inputs have in common.
      inputs = List.of(join.left(), join.right());
      conjuncts = conjuncts(join);
    }
    List<JoinOrder> starts =
        inputs.stream()
            .map(input -> start(input, hints, costs))
            .sorted(Comparator.comparingDouble(order -> order.cost.work()))
            .limit(FIRST_INPUTS_MAX)
            .toList();
    JoinOrder best = null;
    for (JoinOrder start : starts) {
      double workMax = best == null ? Double.POSITIVE_INFINITY : best.cost.work();
      JoinOrder order = start.completed(inputs, conjuncts, workMax, costs);
      best = best == null || order.cost.work() < workMax ? order : best;
    }
    return best;
  }

  private static void flatten(
      LogicalPlan node, List<LogicalPlan> inputs, List<Expression> conjuncts) {
    LogicalPlan below =
        node instanceof Project project && project.projectList().forall(Attribute.class::isInstance)
            ? project.child()
            : node;
    if (below instanceof Join join && join.joinType() instanceof InnerLike && !mayFail(join)) {
      flatten(join.left(), inputs, conjuncts);
      flatten(join.right(), inputs, conjuncts);
      conjuncts.addAll(conjuncts(join));
    } else {
      inputs.add(node);
    }
  }

  /**
   * Returns whether a join's condition can fail for some rows. Such a join keeps its two inputs,
   * because the joins within them may remove those rows.
   */
  private static boolean mayFail(Join join) {
    return join.condition().exists(condition -> condition.exists(JoinOrder::mayFail));
  }

  private static boolean mayFail(Expression node) {
    if (node instanceof Cast cast && Cast.canUpCast(cast.child().dataType(), cast.dataType())) {
      return false;
    }
    return !(node.references().isEmpty()
        || node instanceof Attribute
        || node instanceof BinaryComparison
        || node instanceof And
        || node instanceof Or
        || node instanceof Not
        || node instanceof In
        || node instanceof InSet
        || node instanceof IsNull
        || node instanceof IsNotNull);
  }

  /** Adds the other inputs, but stops as soon as the work exceeds {@code workMax}. */
  private JoinOrder completed(
      List<LogicalPlan> inputs, List<Expression> conjuncts, double workMax, PlanCosts costs) {
    List<LogicalPlan> remaining = new ArrayList<>(inputs);
    remaining.remove(first);
    Map<ExprId, LogicalPlan> owners = new HashMap<>();
    remaining.forEach(
        input -> Trees.list(input.output()).forEach(column -> owners.put(column.exprId(), input)));
    List<Pending> pending = new ArrayList<>();
    conjuncts.forEach(conjunct -> pending.add(Pending.of(conjunct, owners)));
    AttributeSet columns = first.outputSet();
    JoinOrder order = this;
    while (!remaining.isEmpty() && order.cost.work() <= workMax) {
      List<Pending> near = pending.stream().filter(each -> each.missing().size() <= 1).toList();
      JoinOrder best = null;
      for (LogicalPlan input : remaining) {
        List<Expression> applicable = new ArrayList<>();
        for (Pending each : near) {
          if (each.missing().isEmpty() || each.missing().contains(input)) {
            applicable.add(each.conjunct());
          }
        }
        JoinCondition condition = JoinCondition.of(applicable, columns, input.outputSet());
        JoinOrder next = order.then(input, JoinKind.INNER, condition, null, costs);
        best = best == null || next.rank() < best.rank() ? next : best;
      }
      order = best;
      LogicalPlan added = order.steps.get(order.steps.size() - 1).input();
      remaining.remove(added);
      columns = columns.$plus$plus(added.outputSet());
      pending.forEach(each -> each.missing().remove(added));
      pending.removeIf(each -> each.missing().isEmpty());
    }
    return order;
  }

  /** A conjunct, and the inputs that must be joined before it can be evaluated. */
  private record Pending(Expression conjunct, Set<LogicalPlan> missing) {
    static Pending of(Expression conjunct, Map<ExprId, LogicalPlan> owners) {
      Set<LogicalPlan> missing = Collections.newSetFromMap(new IdentityHashMap<>(2));
      conjunct.references().foreach(column -> missing.add(owners.get(column.exprId())));
      missing.remove(null);
      return new Pending(conjunct, missing);
    }
  }

  /** Returns whether the joins are likely to discard many rows of the first input. */
  boolean discardsRows() {
    return steps.stream()
        .anyMatch(
            step ->
                step.kind() == JoinKind.SEMI
                    || step.kind() == JoinKind.ANTI
                    || (step.kind() == JoinKind.INNER
                        && (!step.condition().residual().isEmpty()
                            || step.input().exists(JoinOrder::isSelective))));
  }

  private static boolean isSelective(LogicalPlan node) {
    return node instanceof Filter filter
        && !Trees.conjuncts(filter.condition()).stream().allMatch(IsNotNull.class::isInstance);
  }

  /** Ranks partial orders. The rows count because they are the input of the next join. */
  private double rank() {
    return cost.work() + cost.rows();
  }

  private static JoinOrder start(LogicalPlan input, ScanHints hints, PlanCosts costs) {
    ScanHints own = HintPropagation.forOuter(input, hints);
    return new JoinOrder(input, own, List.of(), costs.of(input, own));
  }

  /** Splits the condition of a join of the first input with a second one. */
  private JoinCondition condition(LogicalPlan second, List<Expression> conjuncts) {
    return JoinCondition.of(conjuncts, first.outputSet(), second.outputSet());
  }

  private JoinOrder then(
      LogicalPlan input, JoinKind kind, List<Expression> conjuncts, PlanCosts costs) {
    return then(input, kind, condition(input, conjuncts), null, costs);
  }

  private JoinOrder then(
      LogicalPlan input,
      JoinKind kind,
      JoinCondition condition,
      Attribute exists,
      PlanCosts costs) {
    ScanCost perKey = null;
    if (!condition.keys().isEmpty() && !condition.nullAware() && kind != JoinKind.FULL) {
      ScanHints.Lookup lookup = new ScanHints.Lookup(condition.innerKeys(), List.of());
      perKey = costs.of(input, ScanHints.NONE.withLookup(lookup));
    }
    boolean indexed = perKey != null && perKey.usesLookup();
    double rows;
    double work;
    if (indexed) {
      rows = cost.rows() * perKey.rows();
      work = cost.rows() * (LOOKUP_WORK + perKey.work());
    } else {
      ScanCost whole = costs.of(input, ScanHints.NONE);
      boolean loops = condition.keys().isEmpty();
      rows = loops ? cost.rows() * whole.rows() : Math.max(cost.rows(), whole.rows() / 2);
      work = whole.work() + (loops ? rows : HASH_WORK * Math.min(cost.rows(), whole.rows()));
    }
    List<Step> longer = new ArrayList<>(steps);
    longer.add(new Step(input, kind, condition, exists, indexed));
    return new JoinOrder(
        first,
        firstHints,
        longer,
        new ScanCost(
            kind.returnsInner() ? rows : cost.rows(),
            cost.work() + work,
            cost.usesLookup(),
            cost.ordered()));
  }
}
