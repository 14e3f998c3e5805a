package io.arrowraft.spark.planner.join;

import io.arrowraft.coprocessor.plan.JoinType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/**
 * Orders adjacent inner joins by greedy operator ordering (Fegaras, DEXA 1998): it repeatedly joins
 * the two inputs whose result is smallest, with the smaller one as the build side.
 *
 * <pre>{@code
 * FROM orders o
 *   JOIN customers c ON o.customer_id = c.id
 *   JOIN cities t ON c.city_id = t.id
 * }</pre>
 *
 * <p>Here, {@code customers} and {@code cities} are joined first, and {@code orders} then streams
 * past their result.
 */
final class InnerJoins {
  /** A possible next join of two of the {@link InnerJoins#inputs}, where {@code first < second}. */
  private record Candidate(int first, int second, boolean isCrossProduct, double rows) {}

  /** A cross product is the last resort, however small it is. */
  private static final Comparator<Candidate> BEST_FIRST =
      Comparator.comparing(Candidate::isCrossProduct).thenComparingDouble(Candidate::rows);

  private final JoinGraph graph;

  /** The inputs that remain to be joined. Each join replaces two of them with its result. */
  private final List<PlannedRows> inputs;

  /** The keys by their canonical expression, so that each is computed once. */
  private final Map<Expression, JoinKey> keys = new HashMap<>();

  private final List<EquivalentKeys> equivalences = new ArrayList<>();

  /** The conditions that no join has applied yet. Each runs as soon as its columns are joined. */
  private final List<Expression> pendingResiduals = new ArrayList<>();

  /**
   * The conditions that can fail, such as {@code a.x / b.y > 1}. They run last, on the rows that
   * satisfy all others.
   */
  private final List<Expression> fallibleResiduals = new ArrayList<>();

  private InnerJoins(JoinGraph graph, List<PlannedRows> inputs, PlanScope scope) {
    this.graph = graph;
    this.inputs = new ArrayList<>(inputs);
    for (Expression residual : graph.residuals()) {
      if (scope.isInfallible(residual)) {
        pendingResiduals.add(residual);
      } else {
        fallibleResiduals.add(residual);
      }
    }
  }

  /**
   * Plans a join and the inner joins below it.
   *
   * @param required the columns that the result must include
   */
  static PlannedRows plan(
      Join root,
      AttributeSet required,
      PlanScope scope,
      Function<LogicalPlan, PlannedRows> inputPlanner) {
    JoinGraph graph = JoinGraph.of(root, scope);
    List<PlannedRows> inputs = graph.inputs().stream().map(inputPlanner).toList();
    return new InnerJoins(graph, inputs, scope).joinAll(required);
  }

  private PlannedRows joinAll(AttributeSet required) {
    graph.equalities().forEach(this::addEquality);
    inputs.replaceAll(this::withImpliedEqualities);
    while (inputs.size() > 1) {
      Candidate best = Collections.min(candidates(), BEST_FIRST);
      PlannedRows second = inputs.remove(best.second());
      PlannedRows first = inputs.remove(best.first());
      PlannedRows joined =
          second.estimatedRows() > first.estimatedRows()
              ? join(second, first, required)
              : join(first, second, required);
      inputs.add(best.first(), joined);
    }
    return inputs.get(0).filter(fallibleResiduals);
  }

  private void addEquality(JoinCondition.Equality equality) {
    int left = equivalenceOf(equality.left());
    int right = equivalenceOf(equality.right());
    if (left != right) {
      equivalences.set(left, equivalences.get(left).union(equivalences.get(right)));
      equivalences.remove(right);
    }
  }

  /** Returns the index in {@link #equivalences} for a key, which is added if it is new. */
  private int equivalenceOf(Expression value) {
    JoinKey key = keys.computeIfAbsent(value.canonicalized(), absent -> addKey(value));
    return IntStream.range(0, equivalences.size())
        .filter(i -> equivalences.get(i).contains(key))
        .findFirst()
        .orElseThrow();
  }

  private JoinKey addKey(Expression value) {
    int input = graph.inputOf(value).orElseThrow();
    JoinKey key = JoinKey.of(value, graph.inputs().get(input), inputs.get(input));
    inputs.set(input, inputs.get(input).withComputedColumns(List.of(key.column())));
    equivalences.add(EquivalentKeys.of(key));
    return key;
  }

  /**
   * Compares the equivalent keys within an input, so that a join needs only one of them. {@code ON
   * o.buyer = u.id AND o.seller = u.id} filters {@code o} by {@code buyer = seller}.
   */
  private PlannedRows withImpliedEqualities(PlannedRows input) {
    List<Expression> conditions = new ArrayList<>();
    for (EquivalentKeys equivalent : equivalences) {
      List<JoinKey> inputKeys = equivalent.keysIn(input);
      for (int i = 1; i < inputKeys.size(); i++) {
        conditions.add(new EqualTo(inputKeys.get(0).attribute(), inputKeys.get(i).attribute()));
      }
    }
    return input.filter(conditions);
  }

  private List<Candidate> candidates() {
    List<Candidate> candidates = new ArrayList<>();
    for (int second = 1; second < inputs.size(); second++) {
      for (int first = 0; first < second; first++) {
        List<EquivalentKeys> joinKeys = keysBetween(inputs.get(first), inputs.get(second));
        double rows =
            Cardinalities.ofMatchingPairs(inputs.get(first), inputs.get(second), joinKeys);
        candidates.add(new Candidate(first, second, joinKeys.isEmpty(), rows));
      }
    }
    return candidates;
  }

  private List<EquivalentKeys> keysBetween(PlannedRows left, PlannedRows right) {
    return equivalences.stream()
        .filter(equivalent -> equivalent.hasKeyIn(left) && equivalent.hasKeyIn(right))
        .toList();
  }

  /** Joins two former {@link #inputs}, and drops the columns that are no longer needed. */
  private PlannedRows join(PlannedRows probe, PlannedRows build, AttributeSet required) {
    List<Attribute> columns = HashJoin.pairColumns(probe, build);
    List<Expression> residuals = takeResidualsOver(Columns.usedBy(columns));
    AttributeSet kept = Columns.union(required, columnsForLaterSteps(probe, build));
    return new HashJoin(JoinType.INNER, probe, build, keysBetween(probe, build), residuals)
        .plan(columns.stream().filter(kept::contains).toList());
  }

  private List<Expression> takeResidualsOver(AttributeSet available) {
    List<Expression> applicable =
        pendingResiduals.stream()
            .filter(residual -> residual.references().subsetOf(available))
            .toList();
    pendingResiduals.removeAll(applicable);
    return applicable;
  }

  /**
   * Returns the columns of the remaining conditions, and one key for each equivalence that a later
   * join uses.
   */
  private AttributeSet columnsForLaterSteps(PlannedRows probe, PlannedRows build) {
    List<Expression> used = new ArrayList<>(pendingResiduals);
    used.addAll(fallibleResiduals);
    for (EquivalentKeys equivalent : equivalences) {
      PlannedRows side = equivalent.hasKeyIn(probe) ? probe : build;
      if (equivalent.hasKeyIn(side) && inputs.stream().anyMatch(equivalent::hasKeyIn)) {
        used.add(equivalent.keyIn(side).attribute());
      }
    }
    return Columns.usedBy(used);
  }
}
