package io.arrowraft.spark.extensions.write;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.version.SparkInternals;
import io.arrowraft.spark.write.WriteMetrics;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.plans.logical.Command;
import org.apache.spark.sql.catalyst.plans.logical.CommandResult;
import org.apache.spark.sql.catalyst.plans.logical.LocalRelation;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.RowLevelWrite;
import org.apache.spark.sql.catalyst.plans.logical.Statistics;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.trees.TreeNodeTag;
import org.apache.spark.sql.catalyst.trees.TreePattern;
import org.apache.spark.sql.connector.write.RowLevelOperation;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.metric.SQLMetric;
import org.apache.spark.sql.types.DataTypes;
import scala.Enumeration;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Makes {@code UPDATE}, {@code DELETE} and {@code MERGE} return their row counts, in the columns
 * that Delta Lake uses. This command is the parent of the write. Spark runs the write first, and
 * {@link Report} then replaces both with the counts.
 */
public final class RowCounts extends LogicalPlan implements Command {
  private static final String AFFECTED = "num_affected_rows";

  /** Marks a write that already has this parent, in case Spark analyzes it again to run it. */
  private static final TreeNodeTag<Boolean> COUNTED = new TreeNodeTag<>("tikv.counted");

  private final Seq<Attribute> output;
  private final LogicalPlan write;

  /** Public, because Spark copies nodes by reflection. */
  public RowCounts(Seq<Attribute> output, LogicalPlan write) {
    this.output = output;
    this.write = write;
  }

  /** Adds the command at the end of analysis. */
  public static final class Request extends Rule<LogicalPlan> {
    @Override
    public LogicalPlan apply(LogicalPlan plan) {
      boolean isInsertOnly = SparkInternals.isInsertOnlyMerge(plan);
      if (!(plan instanceof RowLevelWrite || isInsertOnly)
          || !plan.resolved()
          || !TikvTable.isTargetOf((V2WriteCommand) plan)
          || plan.getTagValue(COUNTED).isDefined()) {
        return plan;
      }
      plan.setTagValue(COUNTED, true);
      List<String> names =
          isInsertOnly
                  || ((RowLevelWrite) plan).operation().command() == RowLevelOperation.Command.MERGE
              ? List.of(AFFECTED, "num_updated_rows", "num_deleted_rows", "num_inserted_rows")
              : List.of(AFFECTED);
      return new RowCounts(
          Trees.seq(
              names.stream()
                  .<Attribute>map(name -> Trees.attribute(name, DataTypes.LongType, true))
                  .toList()),
          plan);
    }
  }

  /** Replaces the command with its result, or with the write if that is only being explained. */
  public static final class Report extends Rule<LogicalPlan> {
    @Override
    public LogicalPlan apply(LogicalPlan plan) {
      if (!(plan instanceof RowCounts command)) {
        return plan;
      }
      if (!(command.write instanceof CommandResult result)) {
        return command.write;
      }
      Object[] counts = Arrays.copyOf(counts(result.commandPhysicalPlan()), command.output.size());
      return LocalRelation.fromExternalRows(
          command.output, Trees.seq(List.of(RowFactory.create(counts))));
    }

    private static Object[] counts(SparkPlan write) {
      Map<String, SQLMetric> metrics = CollectionConverters.asJava(write.metrics());
      long inserted =
          metrics.getOrDefault(WriteMetrics.INSERTED, metrics.get(WriteMetrics.ROWS)).value();
      long updated =
          metrics.containsKey(WriteMetrics.UPDATED) ? metrics.get(WriteMetrics.UPDATED).value() : 0;
      long deleted = metrics.get(WriteMetrics.DELETED).value();
      return new Object[] {inserted + updated + deleted, updated, deleted, inserted};
    }
  }

  @Override
  public Seq<Attribute> output() {
    return output;
  }

  @Override
  public Seq<Enumeration.Value> nodePatterns() {
    return Trees.seq(List.of(TreePattern.COMMAND()));
  }

  /** Required by the Scala trait, whose initializer a Java class does not run. */
  @Override
  public void org$apache$spark$sql$catalyst$plans$logical$Command$_setter_$nodePatterns_$eq(
      Seq<Enumeration.Value> patterns) {}

  @Override
  public AttributeSet producedAttributes() {
    return outputSet();
  }

  @Override
  public Statistics stats() {
    return Statistics.DUMMY();
  }

  @Override
  public Seq<LogicalPlan> children() {
    return Trees.seq(List.of(write));
  }

  @Override
  public LogicalPlan withNewChildrenInternal(IndexedSeq<LogicalPlan> children) {
    return new RowCounts(output, children.head());
  }

  @Override
  public int productArity() {
    return 2;
  }

  @Override
  public Object productElement(int position) {
    return position == 0 ? output : write;
  }

  @Override
  public boolean canEqual(Object other) {
    return other instanceof RowCounts;
  }
}
