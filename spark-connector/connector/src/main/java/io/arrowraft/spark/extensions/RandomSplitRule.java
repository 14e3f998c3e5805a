package io.arrowraft.spark.extensions;

import io.arrowraft.spark.catalog.ConnectorTable;
import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.TikvSample;
import io.arrowraft.spark.planner.version.SparkInternals;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GreaterThanOrEqual;
import org.apache.spark.sql.catalyst.expressions.LessThan;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.RowOrdering;
import org.apache.spark.sql.catalyst.expressions.ShiftRightUnsigned;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.expressions.XxHash64;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.RepartitionByExpression;
import org.apache.spark.sql.catalyst.plans.logical.Sample;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.plans.logical.View;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.DataTypes;
import scala.Option;

/**
 * Makes the splits of {@code randomSplit} disjoint and complete. Spark samples each split
 * separately, by a row's position in its partition. Partitions follow regions, so the splits would
 * overlap after a region split or merge.
 *
 * <p>Rows that still include their primary key are sampled by its hash instead, which is also
 * stable under writes. Other rows are first hash-partitioned by their values. The rule runs before
 * Spark's cache lookup, so caching does not change the sample.
 */
public final class RandomSplitRule extends Rule<LogicalPlan> {
  /**
   * Number of hash bits compared with the sample bounds, equal to the precision of a {@code
   * double}.
   */
  private static final int DRAW_BITS = 53;

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.transformUpWithSubqueries(
        Trees.everywhere(
            node ->
                node instanceof Sample part
                        && part.child() instanceof Sort sort
                        && isRandomSplit(part, sort)
                    ? stableSample(part, sort)
                    : node));
  }

  /**
   * Returns whether the sample comes from {@code randomSplit}, which sorts each partition by all
   * columns before sampling.
   */
  private static boolean isRandomSplit(Sample sample, Sort sort) {
    List<? extends Attribute> orderable =
        Trees.list(sort.output()).stream()
            .filter(column -> RowOrdering.isOrderable(column.dataType()))
            .toList();
    return !sample.withReplacement()
        && !sort.global()
        && sortKeys(sort).equals(orderable)
        && !(sort.child() instanceof RepartitionByExpression done
            && Trees.list(done.partitionExpressions()).equals(orderable))
        && sort.exists(
            node ->
                node instanceof DataSourceV2Relation read
                    && read.table() instanceof ConnectorTable);
  }

  private LogicalPlan stableSample(Sample part, Sort sort) {
    LogicalPlan rows = sort.child();
    Optional<DataSourceV2Relation> source = sourceOf(rows);
    List<Expression> key = source.map(RandomSplitRule::primaryKey).orElse(List.of());
    if (key.isEmpty()
        || !key.stream().allMatch(column -> column.references().subsetOf(rows.outputSet()))) {
      // An explicit partition count keeps adaptive execution from coalescing partitions.
      LogicalPlan shuffled =
          new RepartitionByExpression(
              Trees.seq(sortKeys(sort)),
              rows,
              Option.apply(conf().defaultNumShufflePartitions()),
              Option.empty());
      return part.withNewChildren(
          Trees.seq(List.of(sort.withNewChildren(Trees.seq(List.of(shuffled))))));
    }
    // Vary the seed, so that splitting a split again with the same seed is an independent sample.
    long seed =
        TikvSample.seedIn(
            schemaOf(source.orElseThrow()), SparkInternals.seedOf(part) + filtersIn(rows));
    Expression draw =
        new ShiftRightUnsigned(
            new XxHash64(Trees.seq(key), seed),
            new Literal(Long.SIZE - DRAW_BITS, DataTypes.IntegerType));
    return new Filter(
        new And(
            new GreaterThanOrEqual(draw, bound(part.lowerBound())),
            new LessThan(draw, bound(part.upperBound()))),
        rows);
  }

  /**
   * Returns the table relation whose rows map one-to-one to {@code rows}, or empty if there is
   * none.
   */
  private static Optional<DataSourceV2Relation> sourceOf(LogicalPlan rows) {
    if (rows instanceof Project
        || rows instanceof Filter
        || rows instanceof SubqueryAlias
        || rows instanceof View) {
      return sourceOf(rows.children().head());
    }
    return rows instanceof DataSourceV2Relation read && read.table() instanceof TikvTable
        ? Optional.of(read)
        : Optional.empty();
  }

  private static TableSchema schemaOf(DataSourceV2Relation read) {
    return ((TikvTable) read.table()).tableSchema();
  }

  private static List<Expression> primaryKey(DataSourceV2Relation read) {
    List<String> names = schemaOf(read).primaryKeyColumns().stream().map(Column::name).toList();
    return Trees.list(read.output()).stream()
        .filter(column -> names.contains(column.name()))
        .map(Expression.class::cast)
        .toList();
  }

  private static int filtersIn(LogicalPlan chain) {
    return chain.children().isEmpty()
        ? 0
        : filtersIn(chain.children().head()) + (chain instanceof Filter ? 1 : 0);
  }

  private static Literal bound(double fraction) {
    return new Literal((long) Math.scalb(fraction, DRAW_BITS), DataTypes.LongType);
  }

  private static List<Expression> sortKeys(Sort sort) {
    return Trees.list(sort.order()).stream().map(SortOrder::child).toList();
  }
}
