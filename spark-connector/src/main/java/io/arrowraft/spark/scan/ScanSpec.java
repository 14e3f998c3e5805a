package io.arrowraft.spark.scan;

import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanPrinter;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.options.TikvReadOptions;
import io.arrowraft.spark.pushdown.RowIdColumn;
import io.arrowraft.spark.pushdown.ScanPlan;
import io.arrowraft.spark.pushdown.SparkTypes;
import io.arrowraft.spark.pushdown.TikvAggregates;
import io.arrowraft.spark.pushdown.TikvFilters;
import io.arrowraft.spark.pushdown.TikvKeyRanges;
import io.arrowraft.spark.pushdown.TikvOrder;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableKeys;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.apache.spark.sql.types.StructType;

/**
 * Specification of a scan: what it reads, as a value.
 *
 * @param outputs positions in the table of the columns that Spark wants; unused with aggregates
 * @param order in which the limit counts, if any
 * @param limit rows that each region needs to send at most
 */
record ScanSpec(
    TableSchema schema,
    List<Integer> outputs,
    TikvFilters filters,
    Optional<TikvAggregates> aggregates,
    TikvOrder order,
    OptionalInt limit,
    TikvReadOptions options,
    PlanningSession session) {
  ScanSpec {
    outputs = List.copyOf(outputs);
  }

  /** A scan of all columns, with nothing pushed down. */
  static ScanSpec of(TableSchema schema, TikvReadOptions options, PlanningSession session) {
    return new ScanSpec(
        schema,
        IntStream.range(0, schema.columns().size()).boxed().toList(),
        TikvFilters.none(),
        Optional.empty(),
        TikvOrder.NONE,
        OptionalInt.empty(),
        options,
        session);
  }

  ScanSpec withOutputs(List<Integer> positions) {
    return new ScanSpec(schema, positions, filters, aggregates, order, limit, options, session);
  }

  ScanSpec withFilters(TikvFilters pushed) {
    return new ScanSpec(schema, outputs, pushed, aggregates, order, limit, options, session);
  }

  ScanSpec withAggregates(TikvAggregates pushed) {
    return new ScanSpec(
        schema, outputs, filters, Optional.of(pushed), order, limit, options, session);
  }

  ScanSpec withFirst(TikvOrder wanted, int rows) {
    return new ScanSpec(
        schema, outputs, filters, aggregates, wanted, OptionalInt.of(rows), options, session);
  }

  /**
   * The longest plan that this can become: Spark names its columns last, when nothing can be taken
   * back any more.
   */
  ScanSpec withEveryColumnProjected() {
    List<Integer> all = new ArrayList<>(of(schema, options, session).outputs());
    RowIdColumn.of(schema).ifPresent(hidden -> all.add(RowIdColumn.position(schema)));
    Collections.reverse(all);
    return withOutputs(all);
  }

  StructType readSchema() {
    if (aggregates.isPresent()) {
      return aggregates.get().readSchema();
    }
    StructType result = new StructType();
    for (int position : outputs) {
      result =
          result.add(
              position == RowIdColumn.position(schema)
                  ? rowId().field()
                  : SparkTypes.field(schema.columns().get(position)));
    }
    return result;
  }

  PlanRequest request() {
    Plan plan =
        aggregates.isPresent()
            ? ScanPlan.aggregation(schema, aggregates.get(), filters.conditions())
            : ScanPlan.columns(schema, outputs, filters.conditions(), order, limit);
    return PlanRequest.of(plan)
        .withBatchRowsMax(options.batchRows())
        .withSessionTimeZone(session.timeZone())
        .withAnsi(session.ansi())
        .withFloatingSumAllowed(options.floatingSum())
        .withRowsOnly(!options.columnar());
  }

  List<KeyRange> ranges() {
    List<KeyRange> ranges = TikvKeyRanges.of(schema, filters.conditions());
    if (ranges.isEmpty() && aggregates.filter(each -> each.groupBy().isEmpty()).isPresent()) {
      // A count over no rows is 0, and only a store can say so: Spark makes NULL of no answers.
      return List.of(KeyRange.point(TableKeys.rowPrefix(schema.tableId())));
    }
    return ranges;
  }

  private RowIdColumn rowId() {
    return RowIdColumn.of(schema).orElseThrow();
  }

  /** The columns that stores read, for whatever purpose. */
  private List<String> scannedColumns() {
    return request().plan().scan().columns().stream()
        .map(
            column ->
                schema
                    .columnById(column.columnId())
                    .map(Column::name)
                    .orElseGet(() -> rowId().name()))
        .toList();
  }

  /** The scan in one line, for EXPLAIN. */
  String describe() {
    StringBuilder text = new StringBuilder("tikv ").append(schema.tableName());
    List<String> names = schema.columns().stream().map(Column::name).toList();
    text.append(" columns=").append(scannedColumns());
    text.append(", pushed filters=")
        .append(
            filters.conditions().stream()
                .map(condition -> PlanPrinter.print(condition, names))
                .toList());
    text.append(", pushed aggregates=").append(aggregates.map(TikvAggregates::text).orElse("[]"));
    if (!order.keys().isEmpty()) {
      text.append(", pushed order=").append(order.text());
    }
    limit.ifPresent(rows -> text.append(", pushed limit=").append(rows));
    return text.toString();
  }
}
