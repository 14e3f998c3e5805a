package io.arrowraft.spark.planner.join;

import io.arrowraft.coprocessor.plan.BuildSide;
import io.arrowraft.coprocessor.plan.JoinType;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pipeline.Pipeline;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.IsNull;
import org.apache.spark.sql.catalyst.expressions.KnownFloatingPointNormalized;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.optimizer.NormalizeNaNAndZero;
import org.apache.spark.sql.catalyst.planning.ExtractEquiJoinKeys;
import org.apache.spark.sql.catalyst.plans.LeftAnti$;
import org.apache.spark.sql.catalyst.plans.LeftOuter$;
import org.apache.spark.sql.catalyst.plans.LeftSemi$;
import org.apache.spark.sql.catalyst.plans.RightOuter$;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import scala.Option;
import scala.collection.immutable.Seq;

/** Creates the step for one join. */
final class HashJoins {
  /** An execution assigns the ids of the build sides that it sends to the stores. */
  private static final UUID NO_ID = new UUID(0, 0);

  private HashJoins() {}

  /** A join's condition: the keys of both sides, pairwise equal, and the other conjuncts. */
  record Condition(List<Expression> left, List<Expression> right, List<Expression> residual) {
    static Condition of(Join join) {
      var keys = ExtractEquiJoinKeys.unapply(join);
      return keys.isEmpty()
          ? new Condition(List.of(), List.of(), conjuncts(join.condition()))
          : new Condition(
              plain(keys.get()._2()), plain(keys.get()._3()), conjuncts(keys.get()._4()));
    }

    private static List<Expression> conjuncts(Option<Expression> condition) {
      return condition.isEmpty() ? List.of() : Trees.conjuncts(condition.get());
    }

    /** The engine treats NaN and -0.0 as Spark does after its normalization. */
    private static List<Expression> plain(Seq<Expression> keys) {
      return Trees.list(keys).stream()
          .map(
              key ->
                  key instanceof KnownFloatingPointNormalized known
                          && known.child() instanceof NormalizeNaNAndZero normalized
                      ? normalized.child()
                      : key)
          .toList();
    }

    /** Recognizes {@code a = b OR (a = b) IS NULL}, Spark's condition for {@code NOT IN}. */
    Optional<Condition> nullAware(Join join) {
      if (!left.isEmpty()
          || residual.size() != 1
          || !(residual.get(0) instanceof Or or)
          || !(or.left() instanceof EqualTo equal)
          || !new IsNull(equal).semanticEquals(or.right())) {
        return Optional.empty();
      }
      return Optional.of(
              of(
                  (Join)
                      Trees.copy(
                          (LogicalPlan) join, Map.of("condition", old -> Option.apply(equal)))))
          .filter(keys -> keys.left.size() == 1);
    }
  }

  /** Plans a join that returns rows of one side whether or not they match, or only those. */
  static PlannedRows of(Join join, Function<LogicalPlan, PlannedRows> planner) {
    Condition condition = Condition.of(join);
    if (join.joinType() instanceof RightOuter$) {
      Condition mirrored = new Condition(condition.right(), condition.left(), condition.residual());
      return of(JoinType.LEFT, join, join.right(), join.left(), mirrored, planner);
    }
    JoinType type =
        join.joinType() instanceof LeftOuter$
            ? JoinType.LEFT
            : join.joinType() instanceof LeftSemi$ ? JoinType.SEMI : JoinType.ANTI;
    NotPushableException.unless(
        type != JoinType.ANTI || join.joinType() instanceof LeftAnti$,
        "the engine has no join of type " + join.joinType());
    Optional<Condition> notIn =
        type == JoinType.ANTI ? condition.nullAware(join) : Optional.empty();
    return of(
        notIn.isPresent() ? JoinType.NULL_AWARE_ANTI : type,
        join,
        join.left(),
        join.right(),
        notIn.orElse(condition),
        planner);
  }

  private static PlannedRows of(
      JoinType type,
      Join join,
      LogicalPlan left,
      LogicalPlan right,
      Condition condition,
      Function<LogicalPlan, PlannedRows> planner) {
    PlannedRows probe = planner.apply(left);
    PlannedRows build = planner.apply(right);
    List<KeyClass> classes = new ArrayList<>();
    for (int i = 0; i < condition.left().size(); i++) {
      KeyClass equal = new KeyClass();
      equal.keys.add(KeyClass.Key.of(condition.left().get(i), left, probe));
      equal.keys.add(KeyClass.Key.of(condition.right().get(i), right, build));
      classes.add(equal);
    }
    probe = probe.adding(classes.stream().map(equal -> equal.keys.get(0).column()).toList());
    build = build.adding(classes.stream().map(equal -> equal.keys.get(1).column()).toList());
    return step(type, probe, build, classes, condition.residual(), Trees.list(join.output()));
  }

  /**
   * Appends a join to the probe side.
   *
   * @param classes each has a key on both sides
   * @param residual conditions that must be unable to fail, because the engine evaluates them for
   *     pairs that Spark may skip
   */
  static PlannedRows step(
      JoinType type,
      PlannedRows probe,
      PlannedRows build,
      List<KeyClass> classes,
      List<Expression> residual,
      List<Attribute> output) {
    List<Attribute> pair = Stream.concat(probe.output().stream(), build.output().stream()).toList();
    List<Integer> probeKeys = new ArrayList<>();
    List<Integer> buildKeys = new ArrayList<>();
    List<Pipeline.KeyFilter> filters = new ArrayList<>();
    List<Pipeline.KeyFilter> probeFilters = new ArrayList<>();
    List<String> text = new ArrayList<>();
    for (KeyClass equal : classes) {
      KeyClass.Key near = equal.in(probe).orElseThrow();
      KeyClass.Key far = equal.in(build).orElseThrow();
      int nearIndex = PlannedRows.indexOf(near.attribute(), probe.output());
      int farIndex = PlannedRows.indexOf(far.attribute(), build.output());
      NotPushableException.unless(
          PlannedRows.typeOf(near.attribute()).equals(PlannedRows.typeOf(far.attribute())),
          "the keys have different types");
      probeKeys.add(nearIndex);
      buildKeys.add(farIndex);
      text.add(near.column().name() + " = " + far.column().name());
      if (type == JoinType.INNER || type == JoinType.SEMI) {
        filters.add(equal.filter(far, farIndex, key -> !key.equals(far)));
      }
      if (type != JoinType.INNER && type != JoinType.NULL_AWARE_ANTI) {
        probeFilters.add(equal.filter(near, nearIndex, far::equals));
      }
    }
    filters.removeIf(filter -> filter.targets().isEmpty());
    probeFilters.removeIf(filter -> filter.targets().isEmpty());
    residual.forEach(condition -> text.add(Trees.sql(condition)));
    PlanStep step =
        new PlanStep.HashJoin(
            type,
            probeKeys,
            new BuildSide(NO_ID, build.pipeline().types(), buildKeys, Optional.empty()),
            residual.stream()
                .reduce(And::new)
                .map(PlannedRows.translator(pair, probe.calls())::translate)
                .map(probe.calls()::requireInfallible),
            output.stream().map(column -> PlannedRows.indexOf(column, pair)).toList());
    double pairs =
        KeyClass.joinRows(probe, build, classes)
            * (residual.isEmpty() ? 1 : PlannedRows.SELECTIVITY);
    double rows =
        switch (type) {
          case INNER -> pairs;
          case LEFT -> Math.max(probe.rows(), pairs);
          case SEMI -> Math.min(probe.rows(), pairs);
          case ANTI, NULL_AWARE_ANTI ->
              Math.max(probe.rows() - pairs, probe.rows() * PlannedRows.SELECTIVITY);
        };
    String name =
        type.name().toLowerCase(Locale.ROOT).replace('_', ' ').replace("null ", "null-") + " join";
    Map<ExprId, PlannedRows.Domain> domains = new HashMap<>(probe.domains());
    domains.putAll(build.domains());
    Pipeline.Build side = new Pipeline.Build(build.pipeline(), filters, probeFilters);
    return new PlannedRows(
        probe
            .pipeline()
            .then(
                new Pipeline.Step(
                    step,
                    text.isEmpty() ? name : name + " on " + String.join(" AND ", text),
                    Math.max(1, rows),
                    Optional.of(side))),
        List.copyOf(output),
        domains,
        probe.scope());
  }
}
