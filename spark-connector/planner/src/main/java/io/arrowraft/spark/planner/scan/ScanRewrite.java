package io.arrowraft.spark.planner.scan;

import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.GroupFilter;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.options.IndexChoice;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.pushdown.FunctionCallTranslator;
import io.arrowraft.spark.planner.pushdown.NestedColumns;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.TikvAggregates;
import io.arrowraft.spark.planner.pushdown.TikvFilters;
import io.arrowraft.spark.planner.pushdown.TikvOrder;
import io.arrowraft.spark.planner.pushdown.VariantColumns;
import io.arrowraft.table.DataType;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A builder with which the optimizer rule pushes more operators into a scan that Spark has already
 * built. Expressions refer to the table's columns. A method that throws {@link
 * NotPushableException} leaves the builder unchanged. Confined to the planning thread.
 */
public final class ScanRewrite {
  private static final int SQL_SHOWN = 80;

  private final TikvScan original;
  private final Set<String> notPushed;
  private ScanSpec spec;

  ScanRewrite(TikvScan original, ScanSpec spec, List<String> notPushed) {
    this.original = original;
    this.spec = spec;
    this.notPushed = new LinkedHashSet<>(notPushed);
  }

  /**
   * Returns whether the scan accepts further pushdown, which requires that it has no aggregation,
   * limit, offset or extracted columns.
   */
  public boolean isOpen() {
    return returnsRows() && !spec.hasLimitOrOffset() && spec.extracted().isEmpty();
  }

  /** Returns whether the scan has no aggregation, so that its output columns can be changed. */
  public boolean returnsRows() {
    return spec.aggregates().isEmpty();
  }

  public FunctionCallTranslator calls() {
    return new FunctionCallTranslator(spec.session());
  }

  public TikvReadOptions options() {
    return spec.options();
  }

  public void filter(Expression condition) {
    filter(condition, calls()::requireInfallible);
  }

  /** Pushes a condition of which all predecessors, which may guard it, have been pushed. */
  public void filterInOrder(Expression condition) {
    filter(condition, calls()::requireTolerableErrors);
  }

  private void filter(Expression condition, Consumer<Expression> checkErrors) {
    requireOption(options().pushFilters(), ConnectorOption.PUSH_FILTERS);
    TikvFilters narrower = spec.filters().and(condition);
    if (!narrower.equals(spec.filters())) {
      checkErrors.accept(condition);
      push(spec.withFilters(narrower));
    }
  }

  /**
   * Pushes a condition that fails for variants that it cannot cast, after its {@link
   * VariantColumns#relaxed} form. The caller must push all conditions that Spark still evaluates,
   * in their order, so the reasons for not pushing them no longer apply.
   */
  public void strictFilter(Expression condition) {
    NotPushableException.unless(
        VariantColumns.failsLikeSpark(condition), "stores parse only the usual date formats");
    filter(VariantColumns.relaxed(condition));
    push(spec.withFilters(spec.filters().and(condition)));
    notPushed.clear();
  }

  /** Adds a part of a variant to the output, unless it is already there, and returns its index. */
  public int extract(Expression.PathReference part) {
    if (!spec.extracted().contains(part)) {
      push(spec.withExtracted(Stream.concat(spec.extracted().stream(), Stream.of(part)).toList()));
    }
    return spec.outputs().size() + spec.extracted().indexOf(part);
  }

  /** Returns the part of a variant that the output has at an index, or empty for a table column. */
  public Optional<Expression.PathReference> extracted(int index) {
    int first = spec.outputs().size();
    return index < first ? Optional.empty() : Optional.of(spec.extracted().get(index - first));
  }

  /** Pushes an aggregation, after which the scan outputs {@link TikvAggregates#readSchema}. */
  public void aggregate(TikvAggregates aggregates) {
    requireOption(options().pushAggregates(), ConnectorOption.PUSH_AGGREGATES);
    push(spec.withAggregates(Optional.of(aggregates)));
  }

  /** Requires that the stores may evaluate the aggregation for rows that Spark would skip. */
  public void requireInfallibleAggregation() {
    TikvAggregates all = spec.aggregates().orElseThrow();
    all.groupBy().forEach(calls()::requireInfallible);
    all.aggregates().forEach(call -> call.inputs().forEach(calls()::requireInfallible));
  }

  /**
   * Appends the missing output columns of another scan of the same rows, and returns the index of
   * each of its columns. Either both scans return rows, or both aggregate without grouping keys.
   */
  public List<Integer> include(TikvScan other) {
    ScanSpec added = other.batch().spec();
    NotPushableException.unless(
        source(spec).equals(source(added))
            && spec.filters().conditions().equals(added.filters().conditions())
            && original.timestamp().cluster().isSameAs(other.timestamp().cluster())
            && original.timestamp().isSameAs(other.timestamp())
            && returnsRows() == other.rewrite().returnsRows()
            && groupingKeys() + other.rewrite().groupingKeys() + spec.extracted().size() == 0,
        "the scans read different rows");
    if (returnsRows()) {
      push(spec.withOutputs(union(spec.outputs(), added.outputs())));
      return added.outputs().stream().map(spec.outputs()::indexOf).toList();
    }
    List<AggregateCall> wanted = added.aggregates().orElseThrow().aggregates();
    List<AggregateCall> all = union(spec.aggregates().orElseThrow().aggregates(), wanted);
    aggregate(TikvAggregates.of(List.of(), all, spec.schema()));
    return wanted.stream().map(all::indexOf).toList();
  }

  /** Removes the output, and the filters, whose Spark predicates are not always comparable. */
  private static ScanSpec source(ScanSpec spec) {
    return spec.withOutputs(List.of())
        .withAggregates(Optional.empty())
        .withFilters(TikvFilters.none());
  }

  private static <T> List<T> union(List<T> present, List<T> added) {
    return Stream.concat(
            present.stream(), added.stream().distinct().filter(each -> !present.contains(each)))
        .toList();
  }

  /**
   * Returns the indexes of the output columns that form a prefix of the primary key, or an empty
   * list if the scan does not read all its rows in key order.
   */
  public List<Integer> keyPrefix() {
    return original.batch().readsInKeyOrder() && !spec.hasLimitOrOffset() && !spec.hasFixedTasks()
        ? KeyOrder.prefix(spec)
        : List.of();
  }

  /** Returns the number of grouping keys, which are the first output columns of an aggregation. */
  public int groupingKeys() {
    return spec.aggregates().map(aggregates -> aggregates.groupBy().size()).orElse(0);
  }

  /**
   * Lets the stores omit the complete groups that fail a condition on the aggregation's output.
   * Requires a {@link #keyPrefix}. Spark must still evaluate the condition.
   */
  public void having(Expression condition) {
    requireOption(options().pushFilters(), ConnectorOption.PUSH_FILTERS);
    push(inKeyOrder().withHaving(Optional.of(new GroupFilter(keyPrefix(), condition))));
  }

  /** Makes each task read one of the ranges. Requires a {@link #keyPrefix}. */
  public void align(AlignedRanges ranges) {
    spec = inKeyOrder().withAligned(Optional.of(ranges));
  }

  /** Returns the spec with indexes disabled, so that a runtime filter cannot select one. */
  private ScanSpec inKeyOrder() {
    return spec.withOptions(options().withIndex(IndexChoice.NONE));
  }

  /** Pushes a top-N, after which each region returns only its first rows. */
  public void topN(TikvOrder order, int rows) {
    requireOption(options().pushLimit(), ConnectorOption.PUSH_LIMIT);
    push(spec.withTopN(order, rows));
  }

  /** Pushes a limit on ranks, after which each region returns the first rows of each partition. */
  public void partitionTopN(PlanStep.PartitionTopN topN) {
    requireOption(options().pushLimit(), ConnectorOption.PUSH_LIMIT);
    push(spec.withPartitionTopN(Optional.of(topN)));
  }

  /** Returns whether the scan has received a {@link #partitionTopN}. */
  public boolean hasPartitionTopN() {
    return spec.partitionTopN().isPresent();
  }

  /** Prunes the output to the columns at these indexes, which must be ascending. */
  public void keep(List<Integer> indexes) {
    List<Integer> outputs = spec.outputs();
    spec =
        spec.withExtracted(indexes.stream().flatMap(index -> extracted(index).stream()).toList())
            .withOutputs(
                indexes.stream()
                    .filter(index -> index < outputs.size())
                    .map(outputs::get)
                    .toList());
  }

  /** Prunes the output column at an index to the struct fields of a type. */
  public void keepFields(int index, org.apache.spark.sql.types.DataType required) {
    int position = spec.outputs().get(index);
    DataType declared = spec.schema().columns().get(position).declared();
    Map<Integer, DataType> pruned = new HashMap<>(spec.pruned());
    pruned.put(position, NestedColumns.pruned(declared, required));
    spec = spec.withPruned(pruned);
  }

  /** Records for EXPLAIN why an operation was not pushed down. */
  public void explain(String what, NotPushableException why) {
    String shown = what.length() > SQL_SHOWN ? what.substring(0, SQL_SHOWN) + "..." : what;
    notPushed.add(shown + ": " + why.getMessage());
  }

  public TikvScan build() {
    return original.rewritten(spec, List.copyOf(notPushed));
  }

  private static void requireOption(boolean value, ConnectorOption name) {
    NotPushableException.unless(value, "the option " + name + " is false");
  }

  private void push(ScanSpec pushed) {
    NotPushableException.unless(pushed.canBePushed(), "the plan would be too large");
    spec = pushed;
  }
}
