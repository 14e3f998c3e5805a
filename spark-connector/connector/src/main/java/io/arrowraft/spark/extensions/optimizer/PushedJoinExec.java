package io.arrowraft.spark.extensions.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pipeline.PipelineScan;
import java.util.List;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.classic.SparkSession;
import org.apache.spark.sql.execution.CommandExecutionMode;
import org.apache.spark.sql.execution.FilterExec;
import org.apache.spark.sql.execution.ProjectExec;
import org.apache.spark.sql.execution.QueryExecution;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.SparkStrategy;
import org.apache.spark.sql.execution.datasources.v2.BatchScanExec;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Strategy;
import org.apache.spark.sql.internal.SQLConf;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Seq;

/**
 * Runs the scan of a pushed join, or the {@linkplain PipelineScan#replacement plan that replaces
 * it}. The choice depends on the build sides, which are read only when the query runs.
 */
public final class PushedJoinExec extends SparkPlan {
  private static final long serialVersionUID = 1L;

  private final SparkPlan child;

  /** Creates the operator above the scan of a {@link PipelineScan}. */
  public PushedJoinExec(SparkPlan child) {
    this.child = child;
  }

  /** Plans the relations that {@link StoreJoinRule} creates. */
  public static final class Strategy extends SparkStrategy {
    @Override
    public Seq<SparkPlan> apply(LogicalPlan plan) {
      LogicalPlan leaf = plan;
      while (leaf instanceof Project || leaf instanceof Filter) {
        leaf = leaf.children().head();
      }
      if (PipelineScan.of(leaf).isEmpty()) {
        return Trees.seq(List.of());
      }
      // Spark's strategy would plan the projections and filters together with the scan.
      SparkPlan planned =
          plan instanceof Project project
              ? new ProjectExec(project.projectList(), planLater(project.child()))
              : plan instanceof Filter filter
                  ? new FilterExec(filter.condition(), planLater(filter.child()))
                  : new PushedJoinExec(
                      new DataSourceV2Strategy(SparkSession.active()).apply(plan).head());
      return Trees.seq(List.of(planned));
    }
  }

  @Override
  public RDD<InternalRow> doExecute() {
    PipelineScan scan = (PipelineScan) ((BatchScanExec) child.collectLeaves().head()).scan();
    return session().withActive(() -> scan.replacement().map(this::run).orElseGet(child::execute));
  }

  private RDD<InternalRow> run(LogicalPlan plan) {
    plan.setAnalyzed();
    QueryExecution execution =
        session().sessionState().executePlan(plan, CommandExecutionMode.SKIP());
    SQLConf.withExistingConf(withoutJoinPushDown(), execution::optimizedPlan);
    return execution.toRdd();
  }

  /** With the rule, an abandoned join would be pushed down and abandoned endlessly. */
  private SQLConf withoutJoinPushDown() {
    SQLConf settings = conf().clone();
    String key = SQLConf.OPTIMIZER_EXCLUDED_RULES().key();
    settings.setConfString(
        key, settings.getConfString(key, "") + "," + new StoreJoinRule().ruleName());
    return settings;
  }

  @Override
  public Seq<Attribute> output() {
    return child.output();
  }

  @Override
  public Seq<SparkPlan> children() {
    return Trees.seq(List.of(child));
  }

  @Override
  public SparkPlan withNewChildrenInternal(IndexedSeq<SparkPlan> children) {
    return new PushedJoinExec(children.head());
  }

  @Override
  public int productArity() {
    return 1;
  }

  @Override
  public Object productElement(int index) {
    return List.of(child).get(index);
  }

  @Override
  public boolean canEqual(Object other) {
    return other instanceof PushedJoinExec;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PushedJoinExec that && child.equals(that.child);
  }

  @Override
  public int hashCode() {
    return child.hashCode();
  }
}
