package io.arrowraft.spark.planner.join;

import io.arrowraft.coprocessor.plan.BuildSide;
import io.arrowraft.coprocessor.plan.JoinType;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pipeline.Pipeline;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;

/**
 * A join whose inputs and keys have been chosen. The rows of the build side are buffered in a hash
 * table, and the rows of the probe side stream past it.
 *
 * @param keys each has a key on both sides; empty for a cross product
 * @param residuals conditions that must be unable to fail, because the engine evaluates them for
 *     pairs that Spark may skip
 */
record HashJoin(
    JoinType type,
    PlannedRows probe,
    PlannedRows build,
    List<EquivalentKeys> keys,
    List<Expression> residuals) {
  /** An execution assigns the ids of the build sides that it sends to the stores. */
  private static final UUID UNASSIGNED_ID = new UUID(0, 0);

  /**
   * Returns the columns of a pair of rows, by whose positions the residuals and the output refer to
   * them.
   */
  static List<Attribute> pairColumns(PlannedRows probe, PlannedRows build) {
    return Stream.concat(probe.output().stream(), build.output().stream()).toList();
  }

  /** Appends the join to the pipeline of its probe side. */
  PlannedRows plan(List<Attribute> output) {
    NotPushableException.unless(
        keys.stream().allMatch(this::haveSameType), "the keys have different types");
    Pipeline.Build buildSide =
        new Pipeline.Build(
            build.pipeline(),
            canFilterByBuildKeys() ? filtersFrom(build) : List.of(),
            canFilterByProbeKeys() ? filtersFrom(probe) : List.of());
    Pipeline.Step step =
        new Pipeline.Step(
            operator(output), describe(), Cardinalities.ofJoin(this), Optional.of(buildSide));
    return probe.join(build, step, output);
  }

  /**
   * Scans may drop the probe rows without a match if the join drops them too. {@code orders o JOIN
   * customers c ON o.customer_id = c.id WHERE c.city = 'Oslo'} needs only the orders of those
   * customers.
   */
  private boolean canFilterByBuildKeys() {
    return type == JoinType.INNER || type == JoinType.SEMI;
  }

  /**
   * Scans may drop the build rows without a match. {@code customers c LEFT JOIN orders o ON
   * o.customer_id = c.id WHERE c.city = 'Oslo'} needs only the orders of those customers in its
   * hash table.
   */
  private boolean canFilterByProbeKeys() {
    return switch (type) {
      case LEFT, SEMI, ANTI -> true;
      // The build side of an inner join is already the smaller input.
      case INNER -> false;
      // A NULL in the subquery of NOT IN matches no key, but changes the result.
      case NULL_AWARE_ANTI -> false;
    };
  }

  private List<Pipeline.KeyFilter> filtersFrom(PlannedRows side) {
    return keys.stream().flatMap(equivalent -> equivalent.filterFrom(side).stream()).toList();
  }

  private boolean haveSameType(EquivalentKeys equivalent) {
    return Columns.typeOf(equivalent.keyIn(probe).attribute())
        .equals(Columns.typeOf(equivalent.keyIn(build).attribute()));
  }

  private PlanStep operator(List<Attribute> output) {
    List<Attribute> pair = pairColumns(probe, build);
    var residual =
        residuals.stream()
            .reduce(And::new)
            .map(Columns.translator(pair, probe.calls())::translate)
            .map(probe.calls()::requireInfallible);
    return new PlanStep.HashJoin(
        type,
        keyPositions(probe),
        new BuildSide(
            UNASSIGNED_ID, build.pipeline().types(), keyPositions(build), Optional.empty()),
        residual,
        output.stream().map(column -> Columns.indexOf(column, pair)).toList());
  }

  private List<Integer> keyPositions(PlannedRows side) {
    return keys.stream().map(equivalent -> equivalent.keyIn(side).positionIn(side)).toList();
  }

  /** Returns the line for {@code EXPLAIN}, such as {@code left join on id = customer_id}. */
  private String describe() {
    String name =
        switch (type) {
          case INNER -> "inner join";
          case LEFT -> "left join";
          case SEMI -> "semi join";
          case ANTI -> "anti join";
          case NULL_AWARE_ANTI -> "null-aware anti join";
        };
    List<String> conditions = new ArrayList<>();
    for (EquivalentKeys equivalent : keys) {
      conditions.add(
          equivalent.keyIn(probe).column().name()
              + " = "
              + equivalent.keyIn(build).column().name());
    }
    residuals.forEach(residual -> conditions.add(Trees.sql(residual)));
    return conditions.isEmpty() ? name : name + " on " + String.join(" AND ", conditions);
  }
}
