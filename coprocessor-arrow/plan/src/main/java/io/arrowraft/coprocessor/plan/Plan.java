package io.arrowraft.coprocessor.plan;

import io.arrowraft.keys.Bytes;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * A query plan that a store runs over one table. For example, {@code SELECT b FROM t WHERE a > 5}
 * is a scan of {@code a} and {@code b}, followed by a selection and a projection.
 *
 * @param steps the steps in execution order; each consumes the output of the previous one
 */
public record Plan(TableScan scan, List<PlanStep> steps) {
  public Plan {
    Objects.requireNonNull(scan, "scan");
    steps = List.copyOf(steps);
  }

  /** Creates a plan that consists only of a scan. */
  public static Plan of(TableScan scan) {
    return new Plan(scan, List.of());
  }

  /** Returns a copy of this plan with {@code step} appended. */
  public Plan then(PlanStep step) {
    List<PlanStep> longer = new ArrayList<>(steps);
    longer.add(step);
    return new Plan(scan, longer);
  }

  /** Returns the types of the output columns, in order. */
  public List<DataType> columns() {
    List<DataType> columns = scan.types();
    for (PlanStep step : steps) {
      columns = step.columns(columns);
    }
    return columns;
  }

  /** Returns the build sides of the joins, in order. */
  public List<BuildSide> buildSides() {
    return steps.stream()
        .filter(PlanStep.HashJoin.class::isInstance)
        .map(step -> ((PlanStep.HashJoin) step).build())
        .toList();
  }

  /** Returns a copy in which each build side has the rows that a function returns for it. */
  public Plan withBuildRows(Function<BuildSide, Optional<Bytes>> rows) {
    return new Plan(
        scan,
        steps.stream()
            .map(
                step ->
                    step instanceof PlanStep.HashJoin join
                        ? join.withBuild(join.build().withRows(rows.apply(join.build())))
                        : step)
            .toList());
  }

  /** Returns the name of result column {@code index} in the Arrow schema. */
  public static String columnName(int index) {
    return "c" + index;
  }
}
