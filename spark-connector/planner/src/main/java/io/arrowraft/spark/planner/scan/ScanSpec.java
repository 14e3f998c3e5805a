package io.arrowraft.spark.planner.scan;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.GroupFilter;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanException;
import io.arrowraft.coprocessor.plan.PlanPrinter;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.pushdown.HiddenColumn;
import io.arrowraft.spark.planner.pushdown.JoinKeys;
import io.arrowraft.spark.planner.pushdown.NativeColumn;
import io.arrowraft.spark.planner.pushdown.NestedColumns;
import io.arrowraft.spark.planner.pushdown.PlanningSession;
import io.arrowraft.spark.planner.pushdown.ScanPlan;
import io.arrowraft.spark.planner.pushdown.TikvAggregates;
import io.arrowraft.spark.planner.pushdown.TikvFilters;
import io.arrowraft.spark.planner.pushdown.TikvKeyRanges;
import io.arrowraft.spark.planner.pushdown.TikvOrder;
import io.arrowraft.spark.planner.pushdown.TikvSample;
import io.arrowraft.spark.planner.pushdown.UnwrappedConditions;
import io.arrowraft.spark.planner.pushdown.VariantColumns;
import io.arrowraft.spark.planner.types.MappedColumn;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An immutable description of what a scan reads.
 *
 * @param outputs table positions of the output columns; unused with aggregates
 * @param pruned the types of the nested columns in the output, with only the required fields, by
 *     position
 * @param extracted the parts of variants that the scan outputs after its {@code outputs}
 * @param having a condition by which the stores omit complete groups
 * @param aligned the key ranges of the tasks, if Spark relies on them to avoid a shuffle
 * @param order the sort order to which the limit applies, if any
 * @param limit maximum number of rows that each region returns
 * @param offset if present, a single task reads in key order and returns exactly the rows from this
 *     offset up to the limit
 * @param partitionTopN a limit for each partition of a window, over the table's columns
 * @param joinKeys empty until the query runs
 * @param steps the steps of a pipeline that follow the scan in the stores; empty until the query
 *     runs. Their build sides have no rows, and {@link #readSchema} does not reflect them
 * @param onlyIfCheap whether stores reject the scan unless they have column chunks
 */
@RecordBuilder
record ScanSpec(
    TableSchema schema,
    List<Integer> outputs,
    Map<Integer, DataType> pruned,
    List<Expression.PathReference> extracted,
    TikvFilters filters,
    Optional<TikvAggregates> aggregates,
    Optional<GroupFilter> having,
    Optional<AlignedRanges> aligned,
    TikvOrder order,
    OptionalInt limit,
    OptionalInt offset,
    Optional<PlanStep.PartitionTopN> partitionTopN,
    Optional<TikvSample> sample,
    List<JoinKeys> joinKeys,
    List<PlanStep> steps,
    boolean onlyIfCheap,
    TikvReadOptions options,
    PlanningSession session)
    implements ScanSpecBuilder.With {
  private static final Logger LOG = LoggerFactory.getLogger(ScanSpec.class);

  ScanSpec {
    outputs = List.copyOf(outputs);
    pruned = Map.copyOf(pruned);
    extracted = List.copyOf(extracted);
    joinKeys = List.copyOf(joinKeys);
  }

  /** Returns a scan of all columns with nothing pushed down. */
  static ScanSpec of(TableSchema schema, TikvReadOptions options, PlanningSession session) {
    return new ScanSpec(
        schema,
        IntStream.range(0, schema.columns().size()).boxed().toList(),
        Map.of(),
        List.of(),
        TikvFilters.none(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        TikvOrder.NONE,
        OptionalInt.empty(),
        OptionalInt.empty(),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        List.of(),
        false,
        options,
        session);
  }

  TableMapping mapping() {
    return new TableMapping(schema, options.nativeTypes(), session.timeZone());
  }

  /** Returns whether a position is that of a table column whose stored values Spark sees. */
  boolean isStoredColumn(int position) {
    return position < schema.columns().size() && mapping().isStored(schema.columns().get(position));
  }

  ScanSpec withTopN(TikvOrder wanted, int rows) {
    return withOrder(wanted).withLimit(OptionalInt.of(rows));
  }

  /**
   * Returns all conditions that a row must satisfy, over the table's columns. Those that can fail
   * come last, so that the stores evaluate them only for rows that satisfy the others.
   */
  List<Expression> conditions() {
    List<Expression> all = new ArrayList<>();
    joinKeys.forEach(keys -> all.addAll(keys.conditions()));
    all.addAll(filters.conditions());
    sample.ifPresent(drawn -> all.addAll(drawn.conditions()));
    all.sort(Comparator.comparing(VariantColumns::isStrict));
    return all;
  }

  /**
   * Returns whether the scan has a filter other than the IS NOT NULL checks that Spark adds for
   * every join.
   */
  boolean isSelective() {
    return !joinKeys.isEmpty()
        || !conditions().stream().allMatch(UnwrappedConditions::isNotNullTest);
  }

  /**
   * Returns whether Spark depends on how rows are assigned to tasks, which requires a table scan.
   */
  boolean hasFixedTasks() {
    return offset.isPresent() || KeyGroups.of(this).isPresent();
  }

  /**
   * Returns whether the scan has a limit or an offset, so that an additional filter would select
   * different rows.
   */
  boolean hasLimitOrOffset() {
    return limit.isPresent() || offset.isPresent() || partitionTopN.isPresent();
  }

  /** Returns the table position of the output column at an index, if it is a plain table column. */
  Optional<Integer> positionOf(int index) {
    if (aggregates.isEmpty()) {
      return outputs.stream().skip(index).findFirst().filter(this::isStoredColumn);
    }
    List<Expression> keys = aggregates.get().groupBy();
    return index < keys.size() && keys.get(index) instanceof Expression.ColumnReference column
        ? Optional.of(column.index()).filter(this::isStoredColumn)
        : Optional.empty();
  }

  /**
   * Like {@link #positionOf}, but also for a mapped column whose stored values can be compared with
   * Spark's join keys.
   */
  Optional<Integer> joinKeyPositionOf(int index) {
    return positionOf(index)
        .or(
            () ->
                outputs.stream()
                    .skip(index)
                    .findFirst()
                    .filter(position -> aggregates.isEmpty() && keepsRepresentation(position)));
  }

  private boolean keepsRepresentation(int position) {
    return position < schema.columns().size()
        && mapping()
            .mapped(schema.columns().get(position))
            .filter(MappedColumn::keepsRepresentation)
            .isPresent();
  }

  /**
   * Returns whether the stores accept this scan's plan even if it outputs all columns. The check
   * assumes all columns because Spark prunes columns last, when earlier pushdown can no longer be
   * undone.
   */
  boolean canBePushed() {
    List<Integer> all = new ArrayList<>(of(schema, options, session).outputs());
    HiddenColumn.of(schema).forEach(hidden -> all.add(hidden.position()));
    NativeColumn.all(schema).forEach(stored -> all.add(stored.position()));
    Collections.reverse(all);
    return withOutputs(all).isRunnable();
  }

  /** Returns whether the stores accept the plan, and logs the reason if not. */
  boolean isRunnable() {
    return isRunnable(UnaryOperator.identity());
  }

  /** Like {@link #isRunnable()}, for a request that is completed before it is sent. */
  boolean isRunnable(UnaryOperator<PlanRequest> completion) {
    try {
      PlanCodec.encode(completion.apply(request()));
      return true;
    } catch (PlanException rejected) {
      LOG.info(
          "Pushdown was rejected, so Spark evaluates the operation: table={}, reason={}",
          schema.tableName(),
          rejected.getMessage());
      return false;
    }
  }

  StructType readSchema() {
    if (aggregates.isPresent()) {
      return aggregates.get().readSchema();
    }
    StructType result = new StructType();
    for (int position : outputs) {
      result =
          result.add(
              HiddenColumn.at(schema, position)
                  .map(HiddenColumn::field)
                  .or(() -> NativeColumn.at(schema, position).map(NativeColumn::field))
                  .orElseGet(() -> field(position)));
    }
    for (Expression.PathReference part : extracted) {
      result = result.add(part.name(), SparkTypes.toSpark(part.type()));
    }
    return result;
  }

  private StructField field(int position) {
    StructField whole = mapping().field(schema.columns().get(position));
    return pruned.containsKey(position)
        ? new StructField(
            whole.name(),
            SparkTypes.toSpark(pruned.get(position)),
            whole.nullable(),
            whole.metadata())
        : whole;
  }

  PlanRequest request() {
    Plan plan =
        aggregates.isPresent()
            ? ScanPlan.aggregation(schema, aggregates.get(), having, conditions())
            : planOfRows();
    for (PlanStep step : steps) {
      plan = plan.then(step);
    }
    return PlanRequest.of(plan)
        .withBatchRowsMax(options.batchRows())
        .withSessionTimeZone(session.timeZone())
        .withOnlyIfCheap(onlyIfCheap)
        .withAnsi(session.ansi())
        .withRowsOnly(!options.columnar());
  }

  private Plan planOfRows() {
    List<Expression> columns = new ArrayList<>(NestedColumns.outputs(mapping(), outputs, pruned));
    columns.addAll(extracted);
    return partitionTopN.isPresent()
        ? ScanPlan.partitionTopN(schema, columns, conditions(), partitionTopN.get())
        : ScanPlan.columns(
            schema, columns, conditions(), offset.isPresent() ? TikvOrder.NONE : order, limit);
  }

  List<KeyRange> ranges() {
    List<KeyRange> ranges =
        joinKeys.stream().anyMatch(keys -> keys.size() == 0)
            ? List.of()
            : TikvKeyRanges.of(schema, conditions());
    if (ranges.isEmpty() && aggregates.filter(each -> each.groupBy().isEmpty()).isPresent()) {
      // A count over no rows must be 0, so one store has to respond: Spark sums zero partial counts
      // to NULL.
      return List.of(KeyRange.point(TableKeys.rowPrefix(schema.tableId())));
    }
    return ranges;
  }

  private String hiddenName(ScanColumn column) {
    return HiddenColumn.of(schema).stream()
        .filter(hidden -> hidden.source().equals(column.source()))
        .findFirst()
        .orElseThrow()
        .name();
  }

  /** Returns the names of all columns that the stores read. */
  private List<String> scannedColumns() {
    return request().plan().scan().columns().stream()
        .map(
            column ->
                schema
                    .columnById(column.columnId())
                    .map(
                        stored ->
                            column.isNested()
                                ? NestedColumns.describe(schema, stored, column)
                                : stored.name())
                    .orElseGet(() -> hiddenName(column)))
        .toList();
  }

  List<String> aggregatedColumns() {
    List<String> names = schema.columns().stream().map(Column::name).toList();
    return aggregates.stream()
        .flatMap(
            pushed ->
                Stream.concat(
                    pushed.groupBy().stream().map(key -> PlanPrinter.print(key, names)),
                    pushed.aggregates().stream().map(call -> PlanPrinter.print(call, names))))
        .toList();
  }

  /** Describes the scan in one line, for EXPLAIN. */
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
    having.ifPresent(
        filter ->
            text.append(", pushed having=")
                .append(PlanPrinter.print(filter.condition(), aggregatedColumns())));
    aligned.ifPresent(ranges -> text.append(", aligned key ranges=").append(ranges.count()));
    if (!order.keys().isEmpty()) {
      text.append(", pushed order=").append(order.text());
    }
    limit.ifPresent(rows -> text.append(", pushed limit=").append(rows));
    offset.ifPresent(rows -> text.append(", pushed offset=").append(rows));
    partitionTopN.ifPresent(
        topN ->
            text.append(", pushed rank limit=[")
                .append(PlanPrinter.print(topN, names))
                .append(']'));
    sample.ifPresent(drawn -> text.append(", pushed sample=").append(drawn.text()));
    return text.toString();
  }
}
