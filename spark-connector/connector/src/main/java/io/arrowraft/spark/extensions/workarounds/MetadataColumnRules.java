package io.arrowraft.spark.extensions.workarounds;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.error.TikvException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.analysis.UnresolvedRelation;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.MetadataAttribute;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.Assignment;
import org.apache.spark.sql.catalyst.plans.logical.DeleteFromTable;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.MergeIntoTable;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.RowLevelWrite;
import org.apache.spark.sql.catalyst.plans.logical.UpdateTable;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.Metadata;
import scala.Option;
import scala.collection.immutable.Seq;

/**
 * Lets {@code UPDATE}, {@code DELETE} and {@code MERGE} read the metadata columns of their target,
 * such as {@code _commit_ts}. Depending on the pass in which a statement is resolved, Spark either
 * adds no such column to the target's scan, or adds them all and then treats them as columns to
 * write. {@link Hide} prevents the second case, and {@link Supply} adds the columns once Spark has
 * rewritten the statement. Spark also discards assignments to them, which {@link RejectWrites}
 * turns into an error.
 *
 * <p>Affects Spark 4.1 and 4.2. No Spark ticket is known.
 */
public final class MetadataColumnRules {
  private MetadataColumnRules() {}

  /**
   * Rejects an assignment to a metadata column. Spark discards it in the pass that resolves the
   * target, so this rule resolves the target first.
   */
  public static final class RejectWrites extends Rule<LogicalPlan> {
    private final SparkSession session;

    public RejectWrites(SparkSession session) {
      this.session = session;
    }

    @Override
    public LogicalPlan apply(LogicalPlan plan) {
      for (LogicalPlan node : Trees.nodes(plan, LogicalPlan.class)) {
        if (node instanceof MergeIntoTable || node instanceof UpdateTable) {
          Trees.list(node.expressions()).stream()
              .flatMap(part -> Trees.nodes(part, Assignment.class).stream())
              .forEach(assignment -> check(node.children().head(), assignment.key()));
        }
      }
      return plan;
    }

    private void check(LogicalPlan reference, Expression key) {
      // All metadata columns begin with an underscore, so other names need no catalog lookup.
      if (!(key instanceof UnresolvedAttribute name) || !name.nameParts().last().startsWith("_")) {
        return;
      }
      LogicalPlan target = reference.resolveOperatorsUp(Trees.everywhere(this::resolved));
      if (target.resolved()
          && target.collectLeaves().head() instanceof DataSourceV2Relation relation
          && relation.table() instanceof TikvTable table
          && target
              .resolve(name.nameParts(), conf().resolver())
              .exists(column -> MetadataAttribute.isValid(column.metadata()))) {
        throw TikvException.of(
            TikvException.Code.INVALID_REQUEST,
            "The metadata column %s of table %s is read-only. Remove the assignment."
                .formatted(name.nameParts().last(), table.name()));
      }
    }

    private LogicalPlan resolved(LogicalPlan node) {
      return node instanceof UnresolvedRelation name
          ? RelationOptionsRule.resolveUncached(session, name)
          : node;
    }
  }

  /** Disguises the references to the target's metadata columns as ordinary attributes. */
  public static final class Hide extends Rule<LogicalPlan> {
    @Override
    public LogicalPlan apply(LogicalPlan plan) {
      return plan.resolveOperatorsUp(Trees.everywhere(Hide::hidden));
    }

    private static LogicalPlan hidden(LogicalPlan node) {
      if (!(node instanceof MergeIntoTable
          || node instanceof UpdateTable
          || node instanceof DeleteFromTable)) {
        return node;
      }
      LogicalPlan target = node.children().head();
      if (!target.resolved()
          || !(target.collectLeaves().head() instanceof DataSourceV2Relation relation)
          || !(relation.table() instanceof TikvTable)) {
        return node;
      }
      LogicalPlan disguised =
          node.transformExpressionsUp(
              Trees.everywhere(
                  part ->
                      part instanceof Attribute column
                              && column.resolved()
                              && Trees.indexOf(column, Trees.list(relation.metadataOutput())) >= 0
                          ? column.withMetadata(Metadata.empty())
                          : part));
      // Spark also recognizes a metadata column by its id, which is new in a clone of the relation.
      return disguised.fastEquals(node)
          ? node
          : Trees.copy(disguised, Map.of(node.productElementName(0), old -> target.clone()));
    }
  }

  /** Adds the metadata columns that the rewritten statement lacks to the scan of its target. */
  public static final class Supply extends Rule<LogicalPlan> {
    @Override
    public LogicalPlan apply(LogicalPlan plan) {
      return plan.resolveOperators(Trees.everywhere(Supply::supplied));
    }

    private static LogicalPlan supplied(LogicalPlan node) {
      if (!(node instanceof V2WriteCommand write)
          || !write.query().resolved()
          || !TikvTable.isTargetOf(write)) {
        return node;
      }
      Object target = write instanceof RowLevelWrite rows ? rows.originalTable() : write.table();
      return node.mapChildren(query -> supplied(query, (DataSourceV2Relation) target, List.of()));
    }

    /** Returns the plan with the attributes that its ancestors need appended to its output. */
    private static LogicalPlan supplied(
        LogicalPlan plan, DataSourceV2Relation target, List<Attribute> needed) {
      if (!plan.exists(node -> isScanOf(target, node))) {
        return plan;
      }
      if (plan instanceof DataSourceV2Relation scan) {
        return needed.isEmpty() ? scan : withColumns(scan, target, needed);
      }
      List<Attribute> all = new ArrayList<>(needed);
      for (Attribute missing : Trees.list(plan.missingInput().toSeq())) {
        if (named(missing, target.metadataOutput()).isPresent()
            && Trees.indexOf(missing, all) < 0) {
          all.add(missing);
        }
      }
      LogicalPlan extended = plan.mapChildren(child -> supplied(child, target, all));
      return extended instanceof Project project && !needed.isEmpty()
          ? new Project(
              Trees.seq(
                  Stream.<NamedExpression>concat(
                          Trees.list(project.projectList()).stream(), needed.stream())
                      .toList()),
              project.child())
          : extended;
    }

    private static boolean isScanOf(DataSourceV2Relation target, LogicalPlan node) {
      return node instanceof DataSourceV2Relation
          && node.outputSet().contains(target.output().head());
    }

    private static LogicalPlan withColumns(
        DataSourceV2Relation scan, DataSourceV2Relation target, List<Attribute> needed) {
      List<Attribute> read = new ArrayList<>(Trees.list(scan.output()));
      List<NamedExpression> columns = new ArrayList<>(read);
      for (Attribute reference : needed) {
        if (named(reference, Trees.seq(read)).isEmpty()) {
          read.add(named(reference, target.metadataOutput()).orElseThrow().newInstance());
        }
        columns.add(
            new Alias(
                named(reference, Trees.seq(read)).orElseThrow(),
                reference.name(),
                reference.exprId(),
                Trees.seq(List.of()),
                Option.apply(Metadata.empty()),
                Trees.seq(List.of())));
      }
      return new Project(
          Trees.seq(columns),
          Trees.<LogicalPlan>copy(scan, Map.of("output", old -> Trees.seq(read))));
    }

    private static Optional<Attribute> named(Attribute wanted, Seq<? extends Attribute> columns) {
      return Trees.list(columns).stream()
          .filter(column -> column.name().equalsIgnoreCase(wanted.name()))
          .map(Attribute.class::cast)
          .findFirst();
    }
  }
}
