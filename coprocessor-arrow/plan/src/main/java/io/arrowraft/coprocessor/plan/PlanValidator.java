package io.arrowraft.coprocessor.plan;

import io.arrowraft.coprocessor.plan.PlanException.Code;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import java.util.List;

/**
 * Validates the structure, indexes, types and size of a plan. A valid plan can be executed without
 * further checks. An invalid plan raises a {@link PlanException} that identifies the offending
 * part.
 */
public final class PlanValidator {
  /** Maximum number of steps in a plan, including the scan. */
  public static final int STEPS_MAX = 32;

  /** Maximum number of output columns of a step. */
  public static final int COLUMNS_MAX = 4096;

  /** Maximum row count of a top-N step. */
  public static final int TOP_N_ROWS_MAX = 65_536;

  private final ExpressionValidator expressions = new ExpressionValidator();

  private PlanValidator() {}

  /** Validates {@code request} and returns it. */
  public static PlanRequest validate(PlanRequest request) {
    Plan plan = request.plan();
    if (plan.steps().size() >= STEPS_MAX) {
      throw new PlanException(Code.TOO_LARGE, "A plan can have at most " + STEPS_MAX + " steps");
    }
    PlanValidator validator = new PlanValidator();
    plan.scan().columns().forEach(validator::checkScanColumn);
    checkSources(plan.scan());
    List<DataType> columns = checkColumnCount(plan.scan().types());
    boolean streaming = true;
    for (PlanStep step : plan.steps()) {
      require(
          streaming || !(step instanceof PlanStep.HashJoin),
          "A join cannot follow an aggregation, a top-N or a limit");
      streaming &= step.isStreaming();
      validator.check(step, columns);
      columns = checkColumnCount(step.columns(columns));
      if (step instanceof PlanStep.PartialAggregation aggregation
          && aggregation.groupFilter().isPresent()) {
        validator.checkGroupFilter(plan, aggregation, columns);
      }
    }
    return request;
  }

  private void checkGroupFilter(
      Plan plan, PlanStep.PartialAggregation aggregation, List<DataType> output) {
    GroupFilter filter = aggregation.groupFilter().orElseThrow();
    if (plan.scan().indexId().isPresent()
        || !plan.steps().subList(0, plan.steps().size() - 1).stream()
            .allMatch(PlanStep.Selection.class::isInstance)) {
      throw new PlanException(
          Code.INVALID,
          "An aggregation with a group filter must be the last step, and follow only a table scan and selections");
    }
    int keys = aggregation.groupBy().size();
    if (filter.keyPrefix().isEmpty()
        || filter.keyPrefix().size() > keys
        || filter.keyPrefix().stream().anyMatch(key -> key < 0 || key >= keys)) {
      throw new PlanException(
          Code.INVALID,
          "The key prefix of a group filter must list some of the " + keys + " group keys");
    }
    check(new PlanStep.Selection(List.of(filter.condition())), output);
  }

  private static void checkSources(TableScan scan) {
    for (ScanColumn column : scan.columns()) {
      ColumnSource source = column.source();
      if (source.isIndexOnly() != scan.indexId().isPresent()
          || (source instanceof ColumnSource.Metadata && column.type().kind() != Kind.BIGINT)
          || (source instanceof ColumnSource.IndexHandle && column.type().kind() != Kind.BINARY)) {
        throw new PlanException(
            Code.INVALID,
            "A scan of %s cannot read column id %d of type %s from %s"
                .formatted(
                    scan.indexId().isPresent() ? "an index" : "rows",
                    column.columnId(),
                    column.type().sql(),
                    source));
      }
    }
  }

  private static List<DataType> checkColumnCount(List<DataType> columns) {
    if (columns.size() > COLUMNS_MAX) {
      throw new PlanException(
          Code.TOO_LARGE,
          "A step returns "
              + columns.size()
              + " columns, but at most "
              + COLUMNS_MAX
              + " are allowed");
    }
    return columns;
  }

  private void check(PlanStep step, List<DataType> input) {
    if (step instanceof PlanStep.Selection selection) {
      for (Expression condition : selection.conditions()) {
        expressions.check(condition, input);
        ExpressionValidator.require(
            condition.type().kind() == Kind.BOOLEAN,
            "A condition must be BOOLEAN, not ",
            condition);
      }
    } else if (step instanceof PlanStep.Projection projection) {
      projection.expressions().forEach(expression -> expressions.check(expression, input));
    } else if (step instanceof PlanStep.PartialAggregation aggregation) {
      aggregation.groupBy().forEach(expression -> checkKey(expression, input));
      aggregation.aggregates().forEach(aggregate -> checkAggregate(aggregate, input));
      if (aggregation.groupBy().isEmpty() && aggregation.aggregates().isEmpty()) {
        throw new PlanException(
            Code.INVALID, "An aggregation needs at least one group key or aggregate");
      }
    } else if (step instanceof PlanStep.HashJoin join) {
      checkJoin(join, input);
    } else if (step instanceof PlanStep.TopN topN) {
      checkTopN(topN, input);
    } else if (step instanceof PlanStep.PartitionTopN topN) {
      checkPartitionTopN(topN, input);
    } else if (step instanceof PlanStep.Limit limit && limit.count() < 0) {
      throw new PlanException(Code.INVALID, "A limit must not be negative: " + limit.count());
    }
  }

  private void checkJoin(PlanStep.HashJoin join, List<DataType> input) {
    List<DataType> build = join.build().types();
    List<DataType> pair = checkColumnCount(join.pairColumns(input));
    require(build.stream().allMatch(DataType::isScalar), "A build side cannot have nested columns");
    List<DataType> keys = typesAt(join.build().keys(), build, "build key");
    List<DataType> probeKeys = typesAt(join.probeKeys(), input, "probe key");
    require(
        keys.equals(probeKeys), "The build keys and the probe keys of a join have different types");
    typesAt(join.outputs(), join.type().returnsBuildColumns() ? pair : input, "join output");
    require(
        join.type() != JoinType.NULL_AWARE_ANTI || (keys.size() == 1 && join.residual().isEmpty()),
        "A null-aware anti join must have one key and no residual condition");
    check(new PlanStep.Selection(join.residual().stream().toList()), pair);
  }

  private static List<DataType> typesAt(
      List<Integer> indexes, List<DataType> columns, String role) {
    for (int index : indexes) {
      if (index < 0 || index >= columns.size()) {
        throw new PlanException(
            Code.INVALID,
            "The %s %d is out of range for %d columns".formatted(role, index, columns.size()));
      }
    }
    return checkColumnCount(indexes.stream().map(columns::get).toList());
  }

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw new PlanException(Code.INVALID, message);
    }
  }

  private void checkScanColumn(ScanColumn column) {
    column
        .defaultValue()
        .ifPresent(
            value -> {
              if (!value.type().equals(column.isNested() ? DataType.BINARY : column.type())) {
                throw new PlanException(
                    Code.INVALID,
                    "Column id "
                        + column.columnId()
                        + " is "
                        + column.type().sql()
                        + " but its default is "
                        + value.type().sql());
              }
            });
    if (column.path().extraction() instanceof ColumnPath.Presence
        && column.type().kind() != Kind.BOOLEAN) {
      throw new PlanException(
          Code.INVALID,
          "The presence of column id "
              + column.columnId()
              + " is BOOLEAN, not "
              + column.type().sql());
    }
    VariantTargets.check(column);
    if (column.source() instanceof ColumnSource.Handle
        && !column.type().isInteger()
        && !column.type().equals(DataType.BINARY)) {
      throw new PlanException(
          Code.INVALID,
          "Column id "
              + column.columnId()
              + " is read from an integer handle, but has type "
              + column.type().sql());
    }
  }

  private void checkAggregate(AggregateCall aggregate, List<DataType> input) {
    require(
        aggregate.ordering().isPresent() == aggregate.function().hasOrdering(),
        "MIN_BY and MAX_BY, and no other aggregates, must have an ordering");
    aggregate.ordering().ifPresent(ordering -> checkKey(ordering, input));
    if (aggregate.function() == AggregateFunction.COUNT_ALL) {
      if (aggregate.argument().isPresent() || aggregate.type().kind() != Kind.BIGINT) {
        throw new PlanException(Code.INVALID, "COUNT(*) must have no argument and return BIGINT");
      }
      return;
    }
    Expression argument =
        aggregate
            .argument()
            .orElseThrow(
                () ->
                    new PlanException(
                        Code.INVALID, aggregate.function().symbol() + " requires an argument"));
    expressions.check(argument, input);
    DataType from = argument.type();
    DataType to = aggregate.type();
    boolean fits =
        switch (aggregate.function()) {
          case COUNT_ALL, COUNT -> to.kind() == Kind.BIGINT;
          case SUM -> sumFits(from, to);
          case MIN, MAX, FIRST, MIN_BY, MAX_BY ->
              from.equals(to) && from.kind() != Kind.JSON && from.isScalar();
          case BIT_AND, BIT_OR, BIT_XOR -> from.equals(to) && from.isInteger();
          case MOMENTS ->
              (from.kind() == Kind.DOUBLE || from.kind() == Kind.BINARY)
                  && to.kind() == Kind.BINARY;
          case SQUARED_DEVIATIONS -> from.kind() == Kind.BINARY && to.kind() == Kind.DOUBLE;
          case HLL_SKETCH -> from.kind() == Kind.INTEGER && to.kind() == Kind.BINARY;
        };
    if (!fits) {
      throw new PlanException(
          Code.INVALID,
          aggregate.function().symbol() + " over " + from.sql() + " cannot return " + to.sql());
    }
  }

  private static boolean sumFits(DataType from, DataType to) {
    if (from.isInteger()) {
      return to.kind() == Kind.BIGINT;
    }
    if (from instanceof DataType.Decimal argument && to instanceof DataType.Decimal partial) {
      return argument.scale() == partial.scale() && argument.precision() <= partial.precision();
    }
    return from.isFloating() && to.kind() == Kind.DOUBLE;
  }

  private void checkTopN(PlanStep.TopN topN, List<DataType> input) {
    if (topN.keys().isEmpty()) {
      throw new PlanException(Code.INVALID, "A top-N step needs at least one sort key");
    }
    if (topN.count() < 0 || topN.count() > TOP_N_ROWS_MAX) {
      throw new PlanException(
          Code.TOO_LARGE,
          "The row count of a top-N step must be 0 to " + TOP_N_ROWS_MAX + ", not " + topN.count());
    }
    topN.keys().forEach(key -> checkKey(key.expression(), input));
  }

  private void checkPartitionTopN(PlanStep.PartitionTopN topN, List<DataType> input) {
    require(
        topN.rankMax() > 0,
        "The rank limit of a partition must be positive, not " + topN.rankMax());
    checkColumnCount(topN.keyExpressions().stream().map(Expression::type).toList());
    topN.keyExpressions().forEach(key -> checkKey(key, input));
  }

  /** Rejects nested keys: equal nested values can have different stored forms. */
  private void checkKey(Expression key, List<DataType> input) {
    expressions.check(key, input);
    ExpressionValidator.require(key.type().isScalar(), "Cannot group or sort by ", key);
  }
}
