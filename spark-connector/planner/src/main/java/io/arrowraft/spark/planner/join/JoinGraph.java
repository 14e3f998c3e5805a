package io.arrowraft.spark.planner.join;

import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.InnerLike;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;

/**
 * Adjacent inner joins as a list of inputs and conditions, without their order. {@code (a JOIN b ON
 * a.x = b.x) JOIN c ON b.y = c.y} has three inputs and two equalities.
 */
record JoinGraph(
    List<LogicalPlan> inputs, List<JoinCondition.Equality> equalities, List<Expression> residuals) {
  /**
   * Returns the graph of a join and of those below it that can be reordered with it. A join whose
   * condition can fail keeps its inputs: in another order, {@code ON a.x / b.y > 1} could see a
   * zero that an earlier join removes.
   */
  static JoinGraph of(Join root, PlanScope scope) {
    Predicate<Join> isMovable =
        join ->
            join.joinType() instanceof InnerLike
                && JoinCondition.of(join).expressions().allMatch(scope::isInfallible);
    if (isMovable.test(root)) {
      JoinGraph graph = flatten(root, isMovable);
      if (graph.inputsHaveDistinctColumns() && graph.eachKeyUsesOneInput()) {
        return graph;
      }
    }
    return flatten(root, join -> false);
  }

  /** Returns the index of the input that has all columns of a key. */
  OptionalInt inputOf(Expression key) {
    return IntStream.range(0, inputs.size())
        .filter(i -> key.references().subsetOf(inputs.get(i).outputSet()))
        .findFirst();
  }

  private static JoinGraph flatten(Join root, Predicate<Join> isMovable) {
    JoinGraph graph = new JoinGraph(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    graph.add(root, isMovable);
    return graph;
  }

  private void add(Join join, Predicate<Join> isMovable) {
    for (LogicalPlan child : Trees.list(join.children())) {
      if (withoutColumnPruning(child) instanceof Join nested && isMovable.test(nested)) {
        add(nested, isMovable);
      } else {
        inputs.add(child);
      }
    }
    JoinCondition condition = JoinCondition.of(join);
    equalities.addAll(condition.equalities());
    residuals.addAll(condition.residuals());
  }

  private static LogicalPlan withoutColumnPruning(LogicalPlan node) {
    return node instanceof Project project
            && project.projectList().forall(Attribute.class::isInstance)
        ? withoutColumnPruning(project.child())
        : node;
  }

  private boolean inputsHaveDistinctColumns() {
    List<AttributeSet> outputs = inputs.stream().map(LogicalPlan::outputSet).toList();
    return AttributeSet.fromAttributeSets(Trees.seq(outputs)).size()
        == outputs.stream().mapToInt(AttributeSet::size).sum();
  }

  /**
   * A key such as that of {@code ON a.x + b.y = c.z} exists only if {@code a} and {@code b} are
   * joined first.
   */
  private boolean eachKeyUsesOneInput() {
    return equalities.stream()
        .allMatch(
            equality ->
                inputOf(equality.left()).isPresent() && inputOf(equality.right()).isPresent());
  }
}
