package io.arrowraft.spark.planner.scan;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.KeySet;
import io.arrowraft.spark.planner.pushdown.JoinKeys;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.TikvExpressions;
import io.arrowraft.spark.planner.pushdown.TikvFilters;
import io.arrowraft.table.Column;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.connector.expressions.Literal;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.jspecify.annotations.Nullable;

/**
 * The tasks of a scan together with its runtime filters. Any runtime filter can be dropped, for
 * example if the plan would become too large, because the original join or filter is still
 * evaluated.
 */
final class RuntimeFilteredBatch implements Batch {
  private final TikvBatch unfiltered;
  private final List<JoinFilter> filters;

  /** The batch with its join filters applied, or null until tasks are planned. */
  private volatile @Nullable TikvBatch filtered;

  /** The tasks of an aligned scan with its join filters applied, or null until the scan starts. */
  private volatile @Nullable List<InputPartition> filteredTasks;

  RuntimeFilteredBatch(TikvBatch unfiltered, List<JoinFilter> filters) {
    this.unfiltered = unfiltered;
    this.filters = List.copyOf(filters);
  }

  TikvBatch unfiltered() {
    return unfiltered;
  }

  List<JoinFilter> filters() {
    return filters;
  }

  /**
   * Returns a copy with Spark's runtime predicates added, such as broadcast keys or a subquery
   * result.
   */
  RuntimeFilteredBatch and(Predicate[] predicates) {
    ScanSpec spec = unfiltered.spec();
    TikvExpressions expressions = TikvExpressions.over(spec.mapping(), spec.session());
    for (Predicate predicate : predicates) {
      ScanSpec before = spec;
      spec =
          listedColumn(predicate, expressions)
              .map(position -> withKeys(before, position, listedValues(predicate)))
              .orElseGet(() -> withFilter(before, predicate, expressions));
    }
    RuntimeFilteredBatch narrower = new RuntimeFilteredBatch(unfiltered.with(spec), filters);
    narrower.filtered(); // The scan is starting, so the keys need not be deferred.
    return narrower;
  }

  /** Returns the column position if the predicate is {@code column IN (literal, ...)}. */
  private static Optional<Integer> listedColumn(Predicate predicate, TikvExpressions expressions) {
    var arguments = predicate.children();
    return predicate.name().equals("IN")
            && arguments[0] instanceof NamedReference
            && Arrays.stream(arguments).skip(1).allMatch(Literal.class::isInstance)
            && NotPushableException.attempt(() -> expressions.translate(arguments[0])).orElse(null)
                instanceof Expression.ColumnReference column
            && KeySet.supportsType(column.type())
        ? Optional.of(column.index())
        : Optional.empty();
  }

  private static List<Object> listedValues(Predicate in) {
    return Arrays.stream(in.children())
        .skip(1)
        .<Object>map(each -> ((Literal<?>) each).value())
        .toList();
  }

  private static ScanSpec withFilter(
      ScanSpec spec, Predicate predicate, TikvExpressions expressions) {
    List<TikvFilters.Pushed> pushed = new ArrayList<>(spec.filters().pushed());
    pushed.addAll(TikvFilters.of(new Predicate[] {predicate}, expressions).pushed());
    ScanSpec narrower = spec.withFilters(spec.filters().pushingOnly(pushed));
    return narrower.isRunnable() ? narrower : spec;
  }

  private static ScanSpec withKeys(ScanSpec spec, int position, List<Object> values) {
    if (values.size() > KeySet.KEYS_MAX) {
      return spec;
    }
    List<JoinKeys> keys = new ArrayList<>(spec.joinKeys());
    keys.add(JoinKeys.of(spec.schema(), position, values));
    ScanSpec narrower = spec.withJoinKeys(keys);
    return narrower.isRunnable() ? narrower : spec;
  }

  /**
   * Returns the batch with its join filters applied. The first call blocks while the keys are read.
   */
  synchronized TikvBatch filtered() {
    if (filtered == null) {
      ScanSpec spec = unfiltered.spec();
      for (JoinFilter filter : filters) {
        Optional<List<Object>> values = filter.source().values();
        if (values.isPresent()) {
          spec = withKeys(spec, filter.position(), values.get());
        }
      }
      filtered = spec.equals(unfiltered.spec()) ? unfiltered : unfiltered.with(spec);
    }
    return filtered;
  }

  /** Returns the number of join keys that the tasks filter by. */
  long keys() {
    return filtered == null
        ? 0
        : filtered.spec().joinKeys().stream().mapToLong(JoinKeys::size).sum();
  }

  /** Describes the join filters for EXPLAIN, or returns an empty string if there are none. */
  String describe() {
    List<Column> columns = unfiltered.spec().schema().columns();
    return filters.isEmpty()
        ? ""
        : ", join filters="
            + filters.stream()
                .map(filter -> columns.get(filter.position()).name() + " IN " + filter.source())
                .toList();
  }

  /**
   * Spark requests the tasks of an aligned scan while it plans the query, also for EXPLAIN. To
   * avoid reading join keys then, such tasks receive their keys when they are sent to an executor.
   */
  @Override
  public InputPartition[] planInputPartitions() {
    if (!defersKeys()) {
      return filtered().planInputPartitions();
    }
    InputPartition[] tasks = unfiltered.planInputPartitions();
    Arrays.setAll(
        tasks,
        range ->
            ((TikvInputPartition.Keyed) tasks[range])
                .sentAs(() -> Optional.ofNullable(filteredTasks).map(all -> all.get(range))));
    return tasks;
  }

  private boolean defersKeys() {
    return unfiltered.spec().aligned().isPresent() && !filters.isEmpty() && filtered == null;
  }

  /** Spark calls this method on the query's thread, before it submits the scan's tasks. */
  @Override
  public PartitionReaderFactory createReaderFactory() {
    if (unfiltered.spec().aligned().isPresent() && !filters.isEmpty()) {
      filteredTasks = List.of(filtered().planInputPartitions());
    }
    return unfiltered.createReaderFactory();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RuntimeFilteredBatch that
        && unfiltered.equals(that.unfiltered)
        && filters.equals(that.filters);
  }

  @Override
  public int hashCode() {
    return unfiltered.hashCode();
  }
}
