package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.AggregateFunction;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.GroupFilter;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Builds the plan that the stores execute: a scan of only the required columns, then the filters,
 * then either a partial aggregation or a projection and limit.
 */
public final class ScanPlan {

  private final TableSchema schema;

  /** The columns to scan, in table order, with their indexes in the scan. */
  private final Map<ScanColumn, Integer> scanned = new LinkedHashMap<>();

  private ScanPlan(TableSchema schema, List<Expression> expressions) {
    this.schema = schema;
    List<Expression> references = new ArrayList<>();
    expressions.forEach(expression -> collect(expression, references));
    references.sort(Comparator.comparingInt(ScanPlan::positionOf));
    references.forEach(reference -> scanned.putIfAbsent(column(reference), scanned.size()));
  }

  /**
   * Returns a plan that outputs columns.
   *
   * @param outputs expressions over the table's columns or parts of them
   * @param conditions filters over the table's columns
   * @param limit maximum number of rows; a top-N if {@code order} has keys
   */
  public static Plan columns(
      TableSchema schema,
      List<Expression> outputs,
      List<Expression> conditions,
      TikvOrder order,
      OptionalInt limit) {
    List<Expression> needed = new ArrayList<>(outputs);
    needed.addAll(conditions);
    order.keys().forEach(key -> needed.add(key.expression()));
    ScanPlan scan = new ScanPlan(schema, needed);
    Plan plan = scan.filtered(conditions);
    if (!order.keys().isEmpty()) {
      plan = plan.then(new PlanStep.TopN(scan.renumberKeys(order.keys()), limit.orElseThrow()));
    }
    plan = scan.projected(plan, outputs);
    return limit.isPresent() && order.keys().isEmpty()
        ? plan.then(new PlanStep.Limit(limit.getAsInt()))
        : plan;
  }

  /** Returns a plan that outputs columns of the top rows of each partition. */
  public static Plan partitionTopN(
      TableSchema schema,
      List<Expression> outputs,
      List<Expression> conditions,
      PlanStep.PartitionTopN topN) {
    List<Expression> needed = new ArrayList<>(outputs);
    needed.addAll(conditions);
    needed.addAll(topN.keyExpressions());
    ScanPlan scan = new ScanPlan(schema, needed);
    PlanStep step =
        new PlanStep.PartitionTopN(
            topN.function(),
            topN.partitionBy().stream().map(scan::renumber).toList(),
            scan.renumberKeys(topN.orderBy()),
            topN.rankMax());
    return scan.projected(scan.filtered(conditions).then(step), outputs);
  }

  private Plan projected(Plan plan, List<Expression> outputs) {
    boolean outputsScannedColumns =
        outputs.stream().allMatch(ScanPlan::isReference)
            && outputs.stream().map(this::column).toList().equals(plan.scan().columns());
    return outputsScannedColumns
        ? plan
        : plan.then(new PlanStep.Projection(outputs.stream().map(this::renumber).toList()));
  }

  private List<SortKey> renumberKeys(List<SortKey> keys) {
    return keys.stream().map(key -> key.withExpression(renumber(key.expression()))).toList();
  }

  /** Returns a plan that computes a partial aggregation. */
  public static Plan aggregation(
      TableSchema schema,
      TikvAggregates aggregates,
      Optional<GroupFilter> having,
      List<Expression> conditions) {
    List<Expression> needed = new ArrayList<>(conditions);
    needed.addAll(aggregates.groupBy());
    aggregates.aggregates().forEach(call -> needed.addAll(narrowed(call).inputs()));
    ScanPlan scan = new ScanPlan(schema, needed);
    List<AggregateCall> calls =
        aggregates.aggregates().stream()
            .map(call -> narrowed(call).mapInputs(scan::renumber))
            .toList();
    List<Expression> groupBy = aggregates.groupBy().stream().map(scan::renumber).toList();
    return scan.filtered(conditions).then(new PlanStep.PartialAggregation(groupBy, calls, having));
  }

  /** A count of nested values reads only whether they are NULL. */
  private static AggregateCall narrowed(AggregateCall call) {
    return call.function() == AggregateFunction.COUNT
        ? call.mapInputs(NestedColumns::presence)
        : call;
  }

  private static int positionOf(Expression reference) {
    return reference instanceof Expression.PathReference part
        ? part.index()
        : ((Expression.ColumnReference) reference).index();
  }

  private ScanColumn column(Expression reference) {
    int position = positionOf(reference);
    if (reference instanceof Expression.PathReference part) {
      return ScanColumn.of(schema, schema.columns().get(position), part.path(), part.declared());
    }
    return HiddenColumn.at(schema, position)
        .map(hidden -> hidden.scanColumn(schema))
        .orElseGet(() -> ScanColumn.of(schema, schema.columns().get(position)));
  }

  private Plan filtered(List<Expression> conditions) {
    List<ScanColumn> columns = List.copyOf(scanned.keySet());
    Plan scan = Plan.of(new TableScan(schema.tableId(), columns, false));
    return conditions.isEmpty()
        ? scan
        : scan.then(new PlanStep.Selection(conditions.stream().map(this::renumber).toList()));
  }

  private static boolean isReference(Expression expression) {
    return expression instanceof Expression.ColumnReference
        || expression instanceof Expression.PathReference;
  }

  private static void collect(Expression expression, List<Expression> references) {
    if (isReference(expression)) {
      references.add(expression);
    } else if (expression instanceof Expression.Call call) {
      call.arguments().forEach(argument -> collect(argument, references));
    }
  }

  private Expression renumber(Expression expression) {
    if (isReference(expression)) {
      ScanColumn column = column(expression);
      return Expression.column(
          Objects.requireNonNull(scanned.get(column)),
          expression.type() instanceof TextType ? column.type() : expression.type());
    }
    if (expression instanceof Expression.Call call) {
      return new Expression.Call(
          call.function(), call.arguments().stream().map(this::renumber).toList(), call.type());
    }
    return expression;
  }
}
