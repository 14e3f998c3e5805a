package io.arrowraft.spark.planner.scan;

import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.cluster.ReadableCluster;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.pushdown.HiddenColumn;
import io.arrowraft.spark.planner.pushdown.NativeColumn;
import io.arrowraft.spark.planner.pushdown.NestedColumns;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.OrderedPushDown;
import io.arrowraft.spark.planner.pushdown.PlanningSession;
import io.arrowraft.spark.planner.pushdown.TikvAggregates;
import io.arrowraft.spark.planner.pushdown.TikvExpressions;
import io.arrowraft.spark.planner.pushdown.TikvFilters;
import io.arrowraft.spark.planner.pushdown.TikvOrder;
import io.arrowraft.spark.planner.pushdown.TikvSample;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.spark.sql.connector.expressions.SortOrder;
import org.apache.spark.sql.connector.expressions.aggregate.Aggregation;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.connector.read.SampleMethod;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.SupportsPushDownAggregates;
import org.apache.spark.sql.connector.read.SupportsPushDownLimit;
import org.apache.spark.sql.connector.read.SupportsPushDownOffset;
import org.apache.spark.sql.connector.read.SupportsPushDownRequiredColumns;
import org.apache.spark.sql.connector.read.SupportsPushDownTableSample;
import org.apache.spark.sql.connector.read.SupportsPushDownTopN;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * Collects what Spark pushes down, in the order in which Spark offers it: sample, filters,
 * aggregates, limit, offset, columns.
 */
public final class TikvScanBuilder
    implements SupportsPushDownRequiredColumns,
        OrderedPushDown,
        SupportsPushDownAggregates,
        SupportsPushDownLimit,
        SupportsPushDownTopN,
        SupportsPushDownOffset,
        SupportsPushDownTableSample {

  private final ReadableCluster cluster;
  private final QueryTimestamp timestamp;
  private final TikvExpressions expressions;

  /** Everything that has been pushed down so far. */
  private ScanSpec spec;

  private boolean rowLevel;
  private boolean acceptsAggregations = true;

  public TikvScanBuilder(
      ReadableCluster cluster,
      TableSchema schema,
      TikvReadOptions options,
      QueryTimestamp timestamp) {
    PlanningSession session = PlanningSession.current();
    this.cluster = cluster;
    this.timestamp = timestamp;
    this.spec = ScanSpec.of(schema, options, session);
    this.expressions = TikvExpressions.over(spec.mapping(), session);
  }

  /**
   * Accepts a pushdown if the stores can run the resulting plan. All pushdown goes through this
   * method, so an operation that plan validation rejects is left to Spark.
   */
  private boolean tryPush(ScanSpec pushed) {
    if (!pushed.canBePushed()) {
      return false;
    }
    spec = pushed;
    return true;
  }

  /** Marks the scan as finding the target rows of an UPDATE, DELETE or MERGE. */
  public TikvScanBuilder forRowLevelOperation() {
    rowLevel = true;
    return this;
  }

  /**
   * Disables Spark's aggregate pushdown. The connector's optimizer rule, which sees the original
   * aggregates, pushes them instead.
   */
  public TikvScanBuilder decliningAggregations() {
    acceptsAggregations = false;
    return this;
  }

  @Override
  @SuppressWarnings("deprecation") // the overload that Spark 4.1 calls
  public boolean pushTableSample(double lower, double upper, boolean withReplacement, long seed) {
    return spec.options().pushSample()
        && !withReplacement
        && spec.sample().isEmpty()
        && tryPush(spec.withSample(Optional.of(TikvSample.of(spec.schema(), lower, upper, seed))));
  }

  /**
   * Pushes down a sample, regardless of the sampling method. SYSTEM sampling lets the source choose
   * the block size, and here each block is one row.
   */
  @Override
  public boolean pushTableSample(
      double lower, double upper, boolean withReplacement, long seed, SampleMethod method) {
    return pushTableSample(lower, upper, withReplacement, seed);
  }

  @Override
  public Predicate[] pushPredicates(Predicate[] predicates) {
    if (!spec.options().pushFilters()) {
      return predicates;
    }
    TikvFilters all = TikvFilters.of(predicates, expressions);
    if (!tryPush(spec.withFilters(all))) {
      // Push predicates one by one, so that an oversized IN list does not block the others.
      List<TikvFilters.Pushed> taken = new ArrayList<>();
      for (TikvFilters.Pushed predicate : all.pushed()) {
        taken.add(predicate);
        if (!tryPush(spec.withFilters(all.pushingOnly(taken)))) {
          taken.remove(taken.size() - 1);
        }
      }
      spec = spec.withFilters(all.pushingOnly(taken));
    }
    return spec.filters().residual().toArray(Predicate[]::new);
  }

  @Override
  public Predicate[] pushedFilters() {
    return spec.filters().pushedPredicates();
  }

  @Override
  public boolean supportCompletePushDown(Aggregation aggregation) {
    // A group may span several regions.
    return false;
  }

  @Override
  public boolean pushAggregation(Aggregation aggregation) {
    TikvReadOptions options = spec.options();
    return options.pushAggregates()
        && acceptsAggregations
        && spec.filters().residual().isEmpty()
        && NotPushableException.attempt(() -> TikvAggregates.of(aggregation, expressions))
            .filter(aggregates -> tryPush(spec.withAggregates(Optional.of(aggregates))))
            .isPresent();
  }

  @Override
  public boolean pushLimit(int rows) {
    return acceptsLimit()
        && !spec.hasLimitOrOffset()
        && tryPush(spec.withTopN(TikvOrder.NONE, rows));
  }

  @Override
  public boolean pushTopN(SortOrder[] orders, int rows) {
    return acceptsLimit()
        && !spec.hasLimitOrOffset()
        && NotPushableException.attempt(() -> TikvOrder.of(orders, expressions))
            .map(order -> spec.withTopN(order, rows))
            .filter(
                first -> tryPush(suitsOneTask(first) ? first.withOffset(OptionalInt.of(0)) : first))
            .isPresent();
  }

  @Override
  public boolean pushOffset(int rows) {
    return acceptsLimit()
        && spec.offset().orElse(0) == 0
        && suitsOneTask(spec)
        && tryPush(spec.withOffset(OptionalInt.of(rows)));
  }

  /**
   * Returns whether the requested rows are the first rows of the key ranges, so that more tasks
   * would only read more data.
   */
  private boolean suitsOneTask(ScanSpec first) {
    return cluster.host().uncommitted().isEmpty()
        && KeyOrder.satisfies(first.schema(), first.order())
        && KeyOrder.isOnlyBounded(first);
  }

  private boolean acceptsLimit() {
    // After an aggregation the limit counts groups, which are complete only in Spark.
    return spec.options().pushLimit()
        && spec.aggregates().isEmpty()
        && spec.filters().residual().isEmpty();
  }

  /**
   * Returns whether Spark must still apply the limit. Each region applies the limit separately, so
   * it is exact only if a single task reads all rows.
   */
  @Override
  public boolean isPartiallyPushed() {
    return spec.offset().isEmpty();
  }

  @Override
  public void pruneColumns(StructType required) {
    TableSchema schema = spec.schema();
    List<Integer> positions = new ArrayList<>();
    for (String name : required.fieldNames()) {
      positions.add(
          schema
              .column(name)
              .map(column -> schema.indexOf(column.id()))
              .or(
                  () ->
                      HiddenColumn.of(schema).stream()
                          .filter(hidden -> hidden.name().equals(name))
                          .map(HiddenColumn::position)
                          .findFirst())
              .or(() -> NativeColumn.named(schema, name).map(NativeColumn::position))
              .orElseThrow(
                  () ->
                      new IllegalArgumentException(
                          "Table " + schema.tableName() + " has no column " + name + ".")));
    }
    Map<Integer, DataType> pruned = new HashMap<>();
    for (StructField field : required.fields()) {
      // The SQL server reads columns with a Spark collation as binary strings.
      schema
          .column(field.name())
          .filter(
              column ->
                  column.type() instanceof TextType
                      && CollationCalls.isBinaryString(field.dataType()))
          .ifPresent(column -> pruned.put(schema.indexOf(column.id()), DataType.STRING));
      schema
          .column(field.name())
          .filter(column -> column.type().isNested())
          .ifPresent(
              column ->
                  pruned.put(
                      schema.indexOf(column.id()),
                      NestedColumns.pruned(column.declared(), field.dataType())));
    }
    spec = spec.withOutputs(positions).withPruned(pruned);
  }

  @Override
  public Scan build() {
    TikvBatch batch = new TikvBatch(cluster, spec, timestamp);
    batch.prefetch();
    return new TikvScan(new RuntimeFilteredBatch(batch, List.of()), timestamp, rowLevel, List.of());
  }
}
