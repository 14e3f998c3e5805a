package io.arrowraft.spark.planner.join;

import io.arrowraft.coprocessor.plan.JoinType;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.FunctionCallTranslator;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.InnerLike;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;

/**
 * Orders adjacent inner joins by greedy operator ordering (Fegaras, DEXA 1998): it repeatedly joins
 * the two inputs whose result is smallest, with the smaller one as the build side. Dimension tables
 * are thus joined with each other first, and a fact table streams past all of them.
 */
final class InnerJoins {
  private record Equality(Expression left, Expression right) {}

  private final FunctionCallTranslator calls;
  private final List<LogicalPlan> inputs = new ArrayList<>();
  private final List<Equality> equalities = new ArrayList<>();
  private final List<Expression> residuals = new ArrayList<>();
  private final List<KeyClass> classes = new ArrayList<>();

  private InnerJoins(FunctionCallTranslator calls) {
    this.calls = calls;
  }

  /**
   * Plans a join and the inner joins below it.
   *
   * @param needed the columns that the result must include
   */
  static PlannedRows plan(
      Join root,
      AttributeSet needed,
      FunctionCallTranslator calls,
      Function<LogicalPlan, PlannedRows> planner) {
    InnerJoins joins = new InnerJoins(calls);
    boolean infallible = joins.isInfallible(root);
    joins.add(root, infallible);
    if (infallible && !joins.isReorderable()) {
      joins = new InnerJoins(calls);
      joins.add(root, false);
    }
    // A condition that can fail runs last, on the rows that satisfy all others.
    InnerJoins chosen = joins;
    List<Expression> last =
        joins.residuals.stream().filter(each -> !chosen.isInfallible(each)).toList();
    joins.residuals.removeAll(last);
    for (Expression condition : last) {
      needed = needed.$plus$plus(condition.references());
    }
    return joins.ordered(joins.withKeys(planner), needed).filter(last);
  }

  private void add(Join join, boolean flattens) {
    for (LogicalPlan child : Trees.list(join.children())) {
      LogicalPlan below = child;
      while (below instanceof Project project
          && project.projectList().forall(Attribute.class::isInstance)) {
        below = project.child();
      }
      if (flattens
          && below instanceof Join inner
          && inner.joinType() instanceof InnerLike
          && isInfallible(inner)) {
        add(inner, true);
      } else {
        inputs.add(child);
      }
    }
    HashJoins.Condition condition = HashJoins.Condition.of(join);
    for (int i = 0; i < condition.left().size(); i++) {
      equalities.add(new Equality(condition.left().get(i), condition.right().get(i)));
    }
    residuals.addAll(condition.residual());
  }

  private boolean isInfallible(Join join) {
    HashJoins.Condition condition = HashJoins.Condition.of(join);
    return Stream.of(condition.left(), condition.right(), condition.residual())
        .flatMap(List::stream)
        .allMatch(this::isInfallible);
  }

  private boolean isInfallible(Expression value) {
    List<Attribute> columns = Trees.list(value.references().toSeq());
    return NotPushableException.attempt(
            () -> calls.requireInfallible(PlannedRows.translator(columns, calls).translate(value)))
        .isPresent();
  }

  /** Returns whether each key comes from one input, and no two inputs have a column in common. */
  private boolean isReorderable() {
    AttributeSet all =
        AttributeSet.fromAttributeSets(
            Trees.seq(inputs.stream().map(LogicalPlan::outputSet).toList()));
    return all.size() == inputs.stream().mapToInt(input -> input.outputSet().size()).sum()
        && equalities.stream()
            .allMatch(each -> inputOf(each.left()) >= 0 && inputOf(each.right()) >= 0);
  }

  private int inputOf(Expression key) {
    return IntStream.range(0, inputs.size())
        .filter(i -> key.references().subsetOf(inputs.get(i).outputSet()))
        .findFirst()
        .orElse(-1);
  }

  /** Groups the keys into classes, and returns the inputs with a column for each of their keys. */
  private List<PlannedRows> withKeys(Function<LogicalPlan, PlannedRows> planner) {
    List<PlannedRows> parts = new ArrayList<>(inputs.stream().map(planner).toList());
    Map<Expression, KeyClass> classOf = new HashMap<>();
    for (Equality equality : equalities) {
      for (Expression value : List.of(equality.left(), equality.right())) {
        if (!classOf.containsKey(value.canonicalized())) {
          int input = inputOf(value);
          KeyClass own = new KeyClass();
          own.keys.add(KeyClass.Key.of(value, inputs.get(input), parts.get(input)));
          parts.set(input, parts.get(input).adding(List.of(own.keys.get(0).column())));
          classOf.put(value.canonicalized(), own);
          classes.add(own);
        }
      }
      KeyClass kept = classOf.get(equality.left().canonicalized());
      KeyClass merged = classOf.get(equality.right().canonicalized());
      if (!kept.equals(merged)) {
        kept.keys.addAll(merged.keys);
        classOf.replaceAll((value, equal) -> equal.equals(merged) ? kept : equal);
        classes.remove(merged);
      }
    }
    parts.replaceAll(this::withEqualKeys);
    return parts;
  }

  /** Compares the keys of one class within an input, so that a join needs only one of them. */
  private PlannedRows withEqualKeys(PlannedRows input) {
    List<Expression> conditions = new ArrayList<>();
    for (KeyClass equal : classes) {
      List<Attribute> own =
          equal.keys.stream().map(KeyClass.Key::attribute).filter(input::has).toList();
      own.stream().skip(1).forEach(key -> conditions.add(new EqualTo(own.get(0), key)));
    }
    return input.filter(conditions);
  }

  private PlannedRows ordered(List<PlannedRows> parts, AttributeSet needed) {
    while (parts.size() > 1) {
      int[] best = cheapestPair(parts);
      PlannedRows second = parts.remove(best[1]);
      PlannedRows first = parts.remove(best[0]);
      boolean swaps = second.rows() > first.rows();
      parts.add(best[0], join(swaps ? second : first, swaps ? first : second, parts, needed));
    }
    return parts.get(0);
  }

  /** Returns two ascending indexes. A cross product is the last resort. */
  private int[] cheapestPair(List<PlannedRows> parts) {
    int[] best = null;
    double fewest = 0;
    boolean hasKeys = false;
    for (int j = 1; j < parts.size(); j++) {
      for (int i = 0; i < j; i++) {
        List<KeyClass> shared = shared(parts.get(i), parts.get(j));
        double rows = KeyClass.joinRows(parts.get(i), parts.get(j), shared);
        if (best == null || (hasKeys == shared.isEmpty() ? !hasKeys : rows < fewest)) {
          best = new int[] {i, j};
          fewest = rows;
          hasKeys = !shared.isEmpty();
        }
      }
    }
    return best;
  }

  private List<KeyClass> shared(PlannedRows a, PlannedRows b) {
    return classes.stream()
        .filter(equal -> equal.in(a).isPresent() && equal.in(b).isPresent())
        .toList();
  }

  private PlannedRows join(
      PlannedRows probe, PlannedRows build, List<PlannedRows> others, AttributeSet needed) {
    List<Attribute> pair = Stream.concat(probe.output().stream(), build.output().stream()).toList();
    AttributeSet available = AttributeSet.apply(Trees.seq(List.<Expression>copyOf(pair)));
    List<Expression> applicable =
        residuals.stream().filter(each -> each.references().subsetOf(available)).toList();
    residuals.removeAll(applicable);
    List<Expression> later = new ArrayList<>(residuals);
    for (KeyClass equal : classes) {
      if (others.stream().anyMatch(other -> equal.in(other).isPresent())) {
        equal.in(probe).or(() -> equal.in(build)).ifPresent(key -> later.add(key.attribute()));
      }
    }
    AttributeSet kept = needed.$plus$plus(AttributeSet.apply(Trees.seq(later)));
    return HashJoins.step(
        JoinType.INNER,
        probe,
        build,
        shared(probe, build),
        applicable,
        pair.stream().filter(kept::contains).toList());
  }
}
