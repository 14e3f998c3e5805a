package io.arrowraft.spark.extensions;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.changelog.ChangeFeed;
import io.arrowraft.spark.changelog.reader.ChangeRows;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.version.SparkInternals;
import io.arrowraft.spark.write.StreamUpserts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.BitwiseOr;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.In;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Literal$;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.ShiftLeft;
import org.apache.spark.sql.catalyst.optimizer.InlineCTE;
import org.apache.spark.sql.catalyst.plans.logical.CollectMetrics;
import org.apache.spark.sql.catalyst.plans.logical.EventTimeWatermark;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.Generate;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.RepartitionOperation;
import org.apache.spark.sql.catalyst.plans.logical.ResolvedHint;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.plans.logical.Union;
import org.apache.spark.sql.catalyst.plans.logical.View;
import org.apache.spark.sql.catalyst.plans.logical.WithCTE;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.execution.datasources.v2.StreamingDataSourceV2ScanRelation;
import org.apache.spark.sql.execution.streaming.sources.WriteToMicroBatchDataSource;
import org.apache.spark.sql.types.DataTypes;
import scala.Option;

/**
 * Carries the commit order of a change stream to the sink, as the hidden column {@link
 * StreamUpserts#CHANGE_SEQUENCE}, even if the query selects none of the change metadata. The column
 * passes through stateless operators only: it must not become part of a stream's state. Without it
 * the sink rejects a batch that has several versions of a key, so no result depends on this rule.
 */
public final class ChangeSequenceRule extends Rule<LogicalPlan> {
  /** Operators that emit the columns of their only streaming child unchanged. */
  private static final List<Class<?>> TRANSPARENT =
      List.of(
          Filter.class,
          SubqueryAlias.class,
          View.class,
          ResolvedHint.class,
          RepartitionOperation.class,
          EventTimeWatermark.class,
          CollectMetrics.class,
          Generate.class,
          Join.class);

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    if (plan instanceof WriteToMicroBatchDataSource write
        && SparkInternals.sinkOf(write) instanceof DataSourceV2Relation sink
        && sink.table() instanceof TikvTable) {
      return withSequence(write.child())
          .map(query -> plan.withNewChildren(Trees.seq(List.of(query))))
          .orElse(plan);
    }
    return plan;
  }

  /**
   * Returns the plan with the change sequence appended as its last column, or empty if its rows
   * have no commit order.
   */
  private static Optional<LogicalPlan> withSequence(LogicalPlan plan) {
    if (plan instanceof StreamingDataSourceV2ScanRelation scan) {
      return ChangeFeed.of(scan.relation().table()).map(feed -> append(plan, sequenceOf(plan)));
    }
    if (plan instanceof Project project) {
      return withSequence(project.child())
          .map(child -> project(Trees.list(project.projectList()), child.output().last(), child));
    }
    if (plan instanceof WithCTE) {
      LogicalPlan inlined = SparkInternals.create(InlineCTE.class).apply(plan);
      return inlined instanceof WithCTE ? Optional.empty() : withSequence(inlined);
    }
    List<LogicalPlan> children = Trees.list(plan.children());
    if (plan instanceof Union) {
      return unionWithSequence(plan, children);
    }
    List<LogicalPlan> streams = children.stream().filter(LogicalPlan::isStreaming).toList();
    if (streams.size() != 1 || !isTransparent(plan)) {
      return Optional.empty();
    }
    return withSequence(streams.get(0)).flatMap(child -> passThrough(plan, child));
  }

  static boolean isTransparent(LogicalPlan plan) {
    return TRANSPARENT.stream().anyMatch(kind -> kind.isInstance(plan));
  }

  private static Optional<LogicalPlan> passThrough(LogicalPlan plan, LogicalPlan stream) {
    LogicalPlan extended = plan.mapChildren(child -> child.isStreaming() ? stream : child);
    return Trees.list(extended.output()).stream()
        .filter(column -> column.exprId().equals(stream.output().last().exprId()))
        .findFirst()
        .map(sequence -> project(Trees.list(plan.output()), sequence, extended));
  }

  private static Optional<LogicalPlan> unionWithSequence(
      LogicalPlan union, List<LogicalPlan> children) {
    List<LogicalPlan> extended = new ArrayList<>();
    boolean hasSequence = false;
    for (LogicalPlan child : children) {
      Optional<LogicalPlan> ordered = withSequence(child);
      hasSequence |= ordered.isPresent();
      extended.add(ordered.orElseGet(() -> append(child, new Literal(null, DataTypes.LongType))));
    }
    return hasSequence ? Optional.of(union.withNewChildren(Trees.seq(extended))) : Optional.empty();
  }

  /**
   * Returns the sequence expression: twice the commit version, plus one for inserts and update
   * post-images.
   */
  private static Expression sequenceOf(LogicalPlan scan) {
    Expression isAfterImage =
        new In(
            column(scan, ChangeRows.CHANGE_TYPE),
            Trees.seq(List.of(constant("insert"), constant("update_postimage"))));
    return new BitwiseOr(
        new ShiftLeft(column(scan, ChangeRows.COMMIT_VERSION), constant(1)),
        new If(isAfterImage, constant(1L), constant(0L)));
  }

  private static Literal constant(Object value) {
    return Literal$.MODULE$.apply(value);
  }

  private static Attribute column(LogicalPlan plan, String name) {
    return plan.output().find(column -> column.name().equals(name)).get();
  }

  private static LogicalPlan append(LogicalPlan plan, Expression sequence) {
    Alias named =
        new Alias(
            sequence,
            StreamUpserts.CHANGE_SEQUENCE,
            NamedExpression.newExprId(),
            Trees.seq(List.of()),
            Option.empty(),
            Trees.seq(List.of()));
    return project(Trees.list(plan.output()), named, plan);
  }

  private static LogicalPlan project(
      List<? extends NamedExpression> columns, NamedExpression last, LogicalPlan child) {
    List<NamedExpression> all = new ArrayList<>(columns);
    all.add(last);
    return new Project(Trees.seq(all), child);
  }
}
