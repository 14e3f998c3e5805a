package io.arrowraft.spark.extensions.workarounds;

import io.arrowraft.spark.catalog.ConnectorCatalog;
import io.arrowraft.spark.catalog.ConnectorTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.version.SparkInternals;
import io.arrowraft.spark.version.CatalogLookup;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.UnresolvedRelation;
import org.apache.spark.sql.catalyst.plans.logical.InsertIntoStatement;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/**
 * Workaround for a Spark bug: the analyzer caches a resolved table by its name alone, so all
 * references to one table in a statement get the options of the first. {@code INSERT INTO t WITH
 * (upsert = true) SELECT ... FROM t} would lose its option, and {@code t WITH (timestamp = ...)
 * JOIN t} would read both sides in the past. This rule resolves references with options early,
 * bypassing that cache.
 *
 * <p>An insert whose target is resolved here commits by itself, even in a transactional catalog.
 *
 * <p>Affects Spark 4.1 and 4.2. Spark 4.3 has the fix, SPARK-58330.
 */
public final class RelationOptionsRule extends Rule<LogicalPlan> {
  private final SparkSession session;

  public RelationOptionsRule(SparkSession session) {
    this.session = session;
  }

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.resolveOperatorsUp(Trees.everywhere(this::rewrite));
  }

  private LogicalPlan rewrite(LogicalPlan node) {
    if (node instanceof InsertIntoStatement || node instanceof V2WriteCommand) {
      // The target of a write is not a child of its command.
      return Trees.field(node, "table")
          .flatMap(this::resolved)
          .map(target -> Trees.copy(node, Map.of("table", old -> target.child())))
          .orElse(node);
    }
    return resolved(node).map(LogicalPlan.class::cast).orElse(node);
  }

  /**
   * Resolves a reference with options to one of the connector's tables. Returns empty for any other
   * node.
   */
  private Optional<SubqueryAlias> resolved(Object node) {
    return node instanceof UnresolvedRelation reference
            && !reference.isStreaming()
            && !reference.clearWritePrivileges().options().isEmpty()
            && CatalogLookup.of(session, reference.multipartIdentifier())
                instanceof ConnectorCatalog
            && resolveUncached(session, reference) instanceof SubqueryAlias alias
            && alias.child() instanceof DataSourceV2Relation relation
            && relation.table() instanceof ConnectorTable
        ? Optional.of(alias)
        : Optional.empty();
  }

  /** Resolves a reference without reading or filling the analyzer's cache of tables. */
  public static LogicalPlan resolveUncached(SparkSession session, UnresolvedRelation reference) {
    var cache = SparkInternals.relationCache();
    var entries = cache.toList();
    cache.clear();
    try {
      return session.sessionState().analyzer().ResolveRelations().apply(reference);
    } finally {
      cache.clear();
      cache.addAll(entries);
    }
  }
}
